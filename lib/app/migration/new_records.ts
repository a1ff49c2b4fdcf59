/**
 * The heads and notes of version 0.2.0, which every later version reads. They are encoded here, so that
 * later changes of `engine/store` do not change what the migration writes.
 */
import { Buffer } from "node:buffer";
import { RECORD_LIMITS } from "../../base/mod.ts";
import { encodeFullRecordId } from "../../engine/mod.ts";
import type { NoteChange } from "../../cluster/storage/mod.ts";
import type { OldWatermark } from "./old_records.ts";
import type { PlannedRecord } from "./plan_records.ts";

const HEAD_KIND = 2;
const NO_TIMESTAMP = -1;

/** The state of a record that waits for all its pipelines. */
export const WAITING = 1;

export function encodeHead({ id, isNumbered }: PlannedRecord, audienceId: number): Uint8Array {
  const prefix = Buffer.of(HEAD_KIND, 0, 0, 0, 0);
  prefix.writeUInt32BE(audienceId, 1);
  return Buffer.concat([
    prefix,
    encodeFullRecordId({ ...id, sequence: isNumbered ? id.sequence : 0n }),
  ]);
}

export function audienceNote(id: number, { pipelineId, stageId }: PlannedRecord): NoteChange {
  return { key: `audience\0${id}`, value: encodeJson({ pipelines: [pipelineId], stage: stageId }) };
}

/** Version 0.1.0 had no ledgers, so they start with what is stored. */
export function ledgerNote(pipelineId: string, waiting: number, dead: number): NoteChange {
  return { key: `ledger\0${pipelineId}`, value: encodeJson([waiting + dead, 0, 0, dead]) };
}

/** Each watermark waits until the offset has passed the records that were accepted before it. */
export function watermarksNote(
  partitionKey: string,
  watermarks: readonly OldWatermark[],
  records: readonly PlannedRecord[],
): NoteChange {
  const newest = watermarks.toSorted((a, b) => a.id - b.id).slice(-RECORD_LIMITS.pendingWatermarks);
  const values = newest.map(({ epoch, position, timestamp }) => {
    const after = records.reduce(
      (last, { epoch: own, id: { sequence } }) => own <= epoch && sequence > last ? sequence : last,
      0n,
    );
    const value = Buffer.alloc(8 + 8 + 8 + 4);
    value.writeBigUInt64BE(BigInt(position), 0);
    value.writeBigUInt64BE(after, 8);
    value.writeBigInt64BE(BigInt(timestamp?.seconds ?? 0), 16);
    value.writeInt32BE(timestamp?.nanos ?? NO_TIMESTAMP, 24);
    return value;
  });
  return { key: `watermarks\0${partitionKey}`, value: Buffer.concat(values) };
}

export function encodeJson(value: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}
