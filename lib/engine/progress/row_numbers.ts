/**
 * The position of a database does not determine which rows follow it, and a number must never name another
 * record. So its source counts from the clock, and the node notes a digest for each number until it is committed.
 * Rows that come again, equal and in the same order, get their numbers back.
 */
import { ConveyorError, NO_BYTES } from "../../base/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { SourceRecord } from "../../model/record/mod.ts";
import { encodeNumberedRows, NOTE_KEYS, type NumberedRows } from "../store/notes.ts";
import type { RecordWriter } from "../store/record_writer.ts";

export type { NumberedRows };

export class RowNumbers {
  /** By `after`. Rows that have followed a number replace those that followed it before. */
  readonly #rows = new Map<Partition, Map<bigint, NumberedRows>>();

  constructor(
    private readonly writer: Pick<RecordWriter, "write" | "writeOnce">,
    recovered: readonly (readonly [Partition, NumberedRows])[],
  ) {
    for (const [partition, rows] of recovered) this.#keep(partition, rows);
  }

  /** The rows that have followed the row `after`, in their order. */
  following(partition: Partition, after: bigint): NumberedRows[] {
    const all = this.#rows.get(partition) ?? new Map<bigint, NumberedRows>();
    const found: NumberedRows[] = [];
    let last = after;
    let rows = all.get(last) ?? all.values().find((it) => it.first <= last && last < lastOf(it));
    for (; rows !== undefined && rows.first > rows.after; rows = all.get(last)) {
      const [before, end] = [last, lastOf(rows)];
      const first = last = rows.first > last ? rows.first : last + 1n;
      while (last < end && !all.has(last)) last++;
      const digests = rows.digests.subarray(
        Number(first - rows.first),
        Number(last - rows.first) + 1,
      );
      found.push({ after: before, first, digests });
    }
    return found;
  }

  /** Call before the rows can be delivered. With a full disk they are delivered all the same. */
  async add(partition: Partition, rows: NumberedRows): Promise<void> {
    this.#keep(partition, rows);
    const notes = [{ key: keyOf(partition, rows), value: encodeNumberedRows(rows) }];
    await this.writer.writeOnce({ notes }).catch((error: unknown) => {
      if (!(error instanceof ConveyorError)) throw error;
    });
  }

  /** Forgets the rows up to a committed position; without one, all. */
  remove(partition: Partition, upTo?: bigint): void {
    const all = this.#rows.get(partition);
    if (all === undefined) return;
    const passed = [...all.values()].filter((it) => upTo === undefined || lastOf(it) <= upTo);
    for (const { after } of passed) all.delete(after);
    if (all.size === 0) this.#rows.delete(partition);
    const notes = passed.map((rows) => ({ key: keyOf(partition, rows), value: undefined }));
    if (notes.length > 0) void this.writer.write({ notes });
  }

  /** Those that have rows. */
  get partitions(): Partition[] {
    return [...this.#rows.keys()];
  }

  #keep(partition: Partition, rows: NumberedRows): void {
    const all = this.#rows.get(partition) ?? new Map<bigint, NumberedRows>();
    this.#rows.set(partition, all.set(rows.after, rows));
  }
}

function lastOf({ first, digests }: NumberedRows): bigint {
  return first + BigInt(digests.length - 1);
}

function keyOf({ sourceId, number }: Partition, { after }: NumberedRows): string {
  return NOTE_KEYS.rows(sourceId, number, after);
}

const [FNV_BASIS, FNV_PRIME] = [0x811c9dc5 | 0, 0x01000193];

/** FNV-1a. 32 bits are enough: a restart compares only one pair of rows that differ. */
export function digestsOf(records: readonly SourceRecord[]): Uint32Array {
  let ofMetadata = FNV_BASIS;
  const addText = (text: string): void => {
    let hash = ofMetadata;
    for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), FNV_PRIME);
    ofMetadata = Math.imul(hash ^ text.length, FNV_PRIME);
  };
  return new Uint32Array(records.length).map((_, i) => {
    const { payload, key = NO_BYTES, metadata } = records[i] as SourceRecord;
    ofMetadata = FNV_BASIS;
    metadata?.forEach(addText);
    return addBytes(addBytes(ofMetadata, key), payload);
  });
}

function addBytes(before: number, bytes: Uint8Array): number {
  let hash = before;
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ bytes[i]!, FNV_PRIME);
  return Math.imul(hash ^ bytes.length, FNV_PRIME);
}
