/**
 * The format of snapshots: one byte of version, then records, each a length (uint32, big endian) and
 * a msgpack record [kind, ...fields]. The first is HEAD [revision, time], the last is END [count of
 * the records between].
 *
 * Records are sorted by id, or by source and partition, so that equal states have equal snapshots.
 */
import { STATE_LIMITS } from "../../../base/mod.ts";
import { DecodeError } from "../encoding/record_codec.ts";

export const SNAPSHOT_VERSION = 1;
export const LENGTH_BYTES = 4;

/** Kinds of records: never change a number. */
export const KIND = {
  HEAD: 0,
  SERVICE: 1,
  OFFSET: 2,
  END: 3,
  /** The members follow. */
  GROUP: 4,
  GROUP_MEMBER: 5,
  PIPELINE: 6,
  /** The next field is one of the next two kinds. */
  SIDECAR: 7,
  SIDECAR_RECORD: 0,
  SIDECAR_ASSIGNMENT: 1,
  WATERMARK: 8,
  GROUP_OFFSET: 9,
  /** The data follows. */
  CHECKPOINT: 10,
  CHECKPOINT_DATA: 11,
  /** The events follow. Optional, and after everything else. */
  EVENT_HISTORY: 12,
  /** The parts follow, as CHECKPOINT_DATA. */
  UPLOAD: 13,
  EVENT: 14,
  REMOVED_NODE: 15,
  LOST_RECORDS: 16,
  EPOCH_ENDS: 17,
  FINISHED_COUNTS: 18,
  COPIES: 19,
  PRESENCE: 20,
  DELETED_OFFSETS: 21,
  FINISHED_REPLAYS: 22,
  NOTICES: 23,
  /** Replaces REMOVED_NODE for a node that never started. */
  REMOVED_UNSTARTED_NODE: 24,
  DISK_STAMP: 25,
  WORKERS: 26,
  /** Follows COPIES. */
  VOTER_MARK: 27,
  TOKEN: 30,
  /** Before everything else, unless it is the first one. */
  FEATURES: 40,
  GONE_INPUT: 50,
  IDLE_GROUP: 51,
  EXPIRED_TOKEN: 52,
  FORGOTTEN: 53,
  LOSSES: 60,
  ALERT: 61,
  LAST_RECORD: 62,
  /** Follows its dead letters and the chunks of its data directory. */
  JOB: 70,
  JOB_LETTER: 71,
  JOB_CHUNK: 72,
} as const;

/** The length of the first record with its prefix; Infinity if the prefix is incomplete. */
export function recordLength(bytes: Uint8Array): number {
  if (bytes.length < LENGTH_BYTES) return Infinity;
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
  const limit = STATE_LIMITS.snapshotRecordBytes;
  if (length > limit) throw new DecodeError(`a record is ${length} bytes; the limit is ${limit}`);
  return LENGTH_BYTES + length;
}
