/**
 * Carries receipts from a stop to the next start. The notes name records by their positions in the store,
 * so the start deletes them before it stores another record.
 */
import { RECORD_LIMITS } from "../../base/mod.ts";
import type { NoteChange } from "../../cluster/storage/mod.ts";
import {
  type Partition,
  type Receipt,
  type RecordBuffer,
  type RecordRun,
  type RunReceipt,
  STATUS,
} from "../buffer/mod.ts";
import { decodeJson, encodeJson, NOTE_KEYS } from "./notes.ts";

type Range = [firstPosition: number, count: number];

type StoredReceipt = Omit<Receipt, "indexes" | "hold"> & {
  readonly sourceId: string;
  readonly partition: number;
  readonly pipelineId: string;
  readonly ranges: readonly Range[];
};

/** These two keep a receipt far below the size of a note. */
const MAX_RANGES = 1_000;
const MAX_ERROR_CHARS = 4_000;

/** The notes for the receipts of all stored records that wait. */
export function encodeReceipts(buffer: RecordBuffer): NoteChange[] {
  const notes: StoredReceipt[][] = [];
  let freeBytes = 0;
  for (const receipt of findStorable(buffer)) {
    // With a comma or a bracket.
    const bytes = encodeJson(receipt).length + 1;
    if (bytes > freeBytes) {
      notes.push([]);
      freeBytes = RECORD_LIMITS.noteBytes - 1;
    }
    notes.at(-1)?.push(receipt);
    freeBytes -= bytes;
  }
  return notes.map((receipts, i) => ({ key: NOTE_KEYS.receipts(i), value: encodeJson(receipts) }));
}

/** Call once the buffer has its records. */
export function restoreReceipts(buffer: RecordBuffer, notes: readonly Uint8Array[]): void {
  const all = notes.flatMap((note) => decodeJson<StoredReceipt[]>(note));
  const byPartition = Map.groupBy(all, (it) => buffer.findPartition(it.sourceId, it.partition));
  for (const [partition, own] of byPartition) {
    if (partition === undefined) continue;
    const records = locate(partition, new Set(own.flatMap(({ ranges }) => expand(ranges))));
    for (const { sourceId: _, partition: _number, pipelineId, ranges, ...rest } of own) {
      const found = expand(ranges).flatMap((position) => records.get(position) ?? []);
      for (const [run, inRun] of Map.groupBy(found, ({ run }) => run)) {
        const indexes = inRun.map(({ index }) => index).sort((a, b) => a - b);
        buffer.receipts.add(run, { pipelineId, receipt: { ...rest, indexes } });
      }
    }
  }
}

function* findStorable(buffer: RecordBuffer): Generator<StoredReceipt> {
  for (const source of buffer.sources()) {
    for (const partition of source.partitions()) {
      for (const run of runsOf(partition)) {
        if (!run.isStored) continue;
        for (const entry of buffer.receipts.of(run)) yield* toStored(partition, run, entry);
      }
    }
  }
}

function* toStored(
  { sourceId, number: partition }: Partition,
  run: RecordRun,
  { pipelineId, receipt: { indexes, hold, refusal, ...rest } }: RunReceipt,
): Generator<StoredReceipt> {
  if (hold !== undefined && hold.state !== "written") return;
  const slot = run.slotOf(pipelineId);
  const waiting = indexes.filter((index) => run.statusOf(index, slot) === STATUS.waiting);
  const ranges = toRanges(waiting.map((index) => run.positionOf(index)));
  const short = refusal && { ...refusal, error: refusal.error.slice(0, MAX_ERROR_CHARS) };
  for (let from = 0; from < ranges.length; from += MAX_RANGES) {
    const some = ranges.slice(from, from + MAX_RANGES);
    yield { ...rest, refusal: short, sourceId, partition, pipelineId, ranges: some };
  }
}

function runsOf(partition: Partition): Set<RecordRun> {
  return new Set(partition.logs().flatMap((log) => Array.from(log.parts(), ({ run }) => run)));
}

function locate(
  partition: Partition,
  positions: ReadonlySet<number>,
): ReadonlyMap<number, { readonly run: RecordRun; readonly index: number }> {
  const found = new Map<number, { run: RecordRun; index: number }>();
  for (const run of runsOf(partition)) {
    for (let index = 0; index < run.count; index++) {
      const position = run.positionOf(index);
      if (positions.has(position)) found.set(position, { run, index });
    }
  }
  return found;
}

function toRanges(positions: readonly number[]): Range[] {
  const ranges: Range[] = [];
  for (const position of positions) {
    const last = ranges.at(-1);
    if (last !== undefined && last[0] + last[1] === position) last[1]++;
    else ranges.push([position, 1]);
  }
  return ranges;
}

function expand(ranges: readonly Range[]): number[] {
  return ranges.flatMap(([first, count]) => Array.from({ length: count }, (_, i) => first + i));
}
