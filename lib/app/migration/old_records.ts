/**
 * Reads the records database of version 0.1.0. Its blocks and notes are stored as today; the heads of
 * items, their states, the kinds of notes and the header of dead letters differ.
 */
import { Buffer } from "node:buffer";
import { existsSync } from "node:fs";
import { concatBytes, DamagedDataError, FatalError } from "../../base/mod.ts";
import { decodeRecordId } from "../../engine/mod.ts";
import type { DeadLetterKey, NoteChange, RecordStore } from "../../cluster/storage/mod.ts";

/** Kind (1 byte), epoch (4), position of the source's record or 0 (8); the record id follows. */
const HEAD_PREFIX_BYTES = 13;
const HEAD_KIND = 1;
/** Behind the header of a block and that of its first item. */
const FIRST_HEAD_OFFSET = 9 + 14;
/** The header of a dead letter was 4 bytes shorter, so today's store reads these as part of it. */
const INFO_START = '{"er';
const INFO_OFFSET = 4 + 8;

/** A record, or an output of a transform, that waits for one stage. */
export type OldRecord = {
  readonly position: number;
  /** Of the source's record: the order of acceptance. */
  readonly rootPosition: number;
  readonly epoch: number;
  readonly id: ReturnType<typeof decodeRecordId>;
  readonly bytes: number;
  readonly pipelineId: string;
  readonly stageId: string;
};

/** It is reached when the records of its source up to `epoch` are finished. */
export type OldWatermark = {
  readonly sourceId: string;
  readonly partition: number;
  readonly id: number;
  readonly epoch: number;
  readonly position: string;
  readonly timestamp?: { readonly seconds: string; readonly nanos: number };
};

/** Has the same fields in both versions. */
export type DeadLetterInfo = {
  readonly error: string;
  readonly attempts: number;
  readonly failedAt: number;
  readonly sourceId: string;
  readonly partition: number;
  readonly sequence: string;
};

export type OldContent = {
  readonly records: readonly OldRecord[];
  readonly watermarks: readonly OldWatermark[];
  readonly idempotencyKeys: readonly NoteChange[];
};

/** Reads three values at most. Throws FatalError if the database cannot be read. */
export async function hasOldRecords(file: string): Promise<boolean> {
  if (!existsSync(file)) return false;
  try {
    using kv = await Deno.openKv(file);
    const first = async (selector: Deno.KvListSelector) => {
      const [entry] = await Array.fromAsync(kv.list(selector, { limit: 1 }));
      return entry?.value instanceof Uint8Array ? Buffer.from(entry.value) : undefined;
    };
    const heads = await first({ prefix: ["heads"] });
    const dead = await first({ prefix: ["dead"] });
    const watermark = await first({
      start: ["note", "watermark\0"],
      end: ["note", "watermark\x01"],
    });
    return heads?.[FIRST_HEAD_OFFSET] === HEAD_KIND || watermark !== undefined ||
      dead?.toString("latin1", INFO_OFFSET, INFO_OFFSET + INFO_START.length) === INFO_START;
  } catch (error) {
    throw new FatalError(`cannot read the records database: ${error}`);
  }
}

/** Reads everything but payloads and dead letters. */
export async function readOldContent(store: RecordStore): Promise<OldContent> {
  const records: OldRecord[] = [];
  const watermarks: OldWatermark[] = [];
  const idempotencyKeys: NoteChange[] = [];
  // The state of an item is the number of a set of stages, which notes define in parts.
  const definitions = new Map<number, Uint8Array[]>();
  const stageSets = new Map<number, readonly [pipelineId: string, stageId: string][]>();
  const stagesOf = (state: number) => {
    const parts = definitions.get(state);
    if (parts === undefined) {
      throw new DamagedDataError(
        `the records database is damaged: state ${state} has no definition`,
      );
    }
    if (!stageSets.has(state)) stageSets.set(state, parseJson(concatBytes(parts)));
    return stageSets.get(state) ?? [];
  };
  await store.recover({
    note(key, value) {
      const [kind, id, part] = key.split("\0");
      if (kind === "keys") idempotencyKeys.push({ key, value });
      else if (kind === "watermark") watermarks.push(parseJson(value));
      else if (kind === "stages") {
        const parts = definitions.get(Number(id)) ?? [];
        parts[Number(part)] = value;
        definitions.set(Number(id), parts);
      }
    },
    item(position, head, state, bytes) {
      const view = new DataView(head.buffer, head.byteOffset, head.byteLength);
      const [epoch, rootPosition] = [view.getUint32(1), view.getFloat64(5) || position];
      const id = decodeRecordId(head.subarray(HEAD_PREFIX_BYTES));
      for (const [pipelineId, stageId] of stagesOf(state)) {
        records.push({ position, rootPosition, epoch, id, bytes, pipelineId, stageId });
      }
    },
  });
  return { records, watermarks, idempotencyKeys };
}

export type OldDeadLetter = DeadLetterKey & {
  readonly info: DeadLetterInfo;
  /** Undefined if it is damaged. */
  readonly payload: Uint8Array | undefined;
};

/** Yields pages of at most `limit` dead letters. Call it after `readOldContent`. */
export async function* readOldDeadLetters(
  store: RecordStore,
  limit: number,
): AsyncGenerator<OldDeadLetter[]> {
  for (const { pipelineId, stageId } of store.deadLetterCounts()) {
    let after: DeadLetterKey | undefined;
    for (;;) {
      const page = await store.listDeadLetters({ pipelineId, stageId, after, limit });
      after = page.at(-1);
      if (after === undefined) break;
      yield page.map((letter) => ({
        ...letter,
        info: parseJson(concatBytes([Buffer.from(INFO_START), letter.info])),
      }));
    }
  }
}

function parseJson<T>(bytes: Uint8Array): T {
  return JSON.parse(Buffer.from(bytes).toString()) as T;
}
