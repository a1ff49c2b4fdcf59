/** Notes are small named values that the record store keeps besides the items. */
import { Buffer } from "node:buffer";
import { dataViewOf, type Millis, RECORD_LIMITS, type Revision } from "../../base/mod.ts";
import type { PendingWatermark, StoredLedger } from "../buffer/mod.ts";
import type { FinishedReplays, SourcePosition } from "../../cluster/state/mod.ts";

/** Ids have no control characters. */
const SEPARATOR = "\0";

export const NOTE_KEYS = {
  audience: (id: number) => ["audience", id].join(SEPARATOR),
  /** Revision up to which the partitions were in step with their owners. */
  syncedRevision: "synced_revision",
  /** The store has been used in a cluster whose nodes report their starts. */
  joined: "joined",
  /** See `DiskStamps`. */
  stamp: "stamp",
  /** Nodes that may have the only copies of dead letters; see `LetterRecovery`. */
  unaskedHolders: "unasked_holders",
  /** The highest position that a dead letter of this node has had. */
  lastDeadLetter: "last_dead_letter",
  /** No record is from before a reset of its partition up to this revision. */
  lastReset: "last_reset",
  /** See `Unconfirmed`. */
  unconfirmed: (sourceId: string, partition: number) => {
    return ["unconfirmed", sourceId, partition].join(SEPARATOR);
  },
  /** See `encodeReceipts`. */
  receipts: (number: number) => ["receipts", number].join(SEPARATOR),
  ledger: (pipelineId: string) => ["ledger", pipelineId].join(SEPARATOR),
  idempotencyKeys: (sourceId: string, number: number) => {
    return ["keys", sourceId, number].join(SEPARATOR);
  },
  /** This node has copies of all dead letters of another. */
  completeLetters: (nodeId: number) => ["letters", nodeId].join(SEPARATOR),
  /** The dead letters of a removed node that this one has adopted. */
  adoptedLetters: (nodeId: number) => ["adopted", nodeId].join(SEPARATOR),
  watermarks: (sourceId: string, partition: number) => {
    return ["watermarks", sourceId, partition].join(SEPARATOR);
  },
  /** Of a built-in source after a stored record that does not have it, until it is committed. */
  position: (sourceId: string, partition: number) => {
    return ["position", sourceId, partition].join(SEPARATOR);
  },
} as const;

export type NoteKey =
  | { readonly kind: "audience"; readonly id: number }
  | { readonly kind: "synced_revision" | "joined" | "last_dead_letter" | "last_reset" }
  | { readonly kind: "stamp" | "unasked_holders" | "receipts" }
  | { readonly kind: "letters" | "adopted"; readonly nodeId: number }
  | { readonly kind: "ledger"; readonly pipelineId: string }
  | { readonly kind: "keys"; readonly sourceId: string; readonly number: number }
  | {
    readonly kind: "watermarks" | "position" | "unconfirmed";
    readonly sourceId: string;
    readonly partition: number;
  };

/** Undefined for an unknown kind. */
export function parseNoteKey(key: string): NoteKey | undefined {
  const [kind, first = "", second] = key.split(SEPARATOR);
  switch (kind) {
    case "audience":
      return { kind, id: Number(first) };
    case "synced_revision":
    case "joined":
    case "stamp":
    case "unasked_holders":
    case "last_dead_letter":
    case "last_reset":
    case "receipts":
      return { kind };
    case "letters":
    case "adopted":
      return { kind, nodeId: Number(first) };
    case "ledger":
      return { kind, pipelineId: first };
    case "keys":
      return { kind, sourceId: first, number: Number(second) };
    case "watermarks":
    case "position":
    case "unconfirmed":
      return { kind, sourceId: first, partition: Number(second) };
    default:
      return undefined;
  }
}

type LedgerNote = readonly [
  accepted?: number,
  delivered?: number,
  filtered?: number,
  dead?: number,
  createdRevision?: Revision,
  inheritedDead?: StoredLedger["inheritedDead"],
];

/** A pipeline that was created before feature version 6 has no `createdRevision`. */
export function encodeLedger(ledger: StoredLedger): Uint8Array {
  const { accepted, delivered, filtered, dead, createdRevision, inheritedDead = [] } = ledger;
  const totals = [accepted, delivered, filtered, dead];
  if (inheritedDead.length > 0) {
    const value = encodeJson([...totals, createdRevision, inheritedDead]);
    if (value.length <= RECORD_LIMITS.noteBytes) return value;
  }
  const counts = inheritedDead.map(([log, count]) => [log, count]);
  // The inherited records of logs that do not fit into the note count as dead after a restart.
  for (let count = inheritedDead.length; count > 0; count >>= 1) {
    const value = encodeJson([...totals, createdRevision, counts.slice(0, count)]);
    if (value.length <= RECORD_LIMITS.noteBytes) return value;
  }
  return encodeJson(createdRevision > 0 ? [...totals, createdRevision] : totals);
}

export function decodeLedger(value: Uint8Array): StoredLedger {
  const [accepted = 0, delivered = 0, filtered = 0, dead = 0, createdRevision = 0, inheritedDead] =
    decodeJson<LedgerNote>(value);
  const ledger = { accepted, delivered, filtered, dead, createdRevision };
  return inheritedDead === undefined ? ledger : { ...ledger, inheritedDead };
}

/** Position, committed offset that reaches it, seconds, nanoseconds. */
const WATERMARK_BYTES = 8 + 8 + 8 + 4;
const NO_TIMESTAMP = -1;

/** Binary, since each push with a watermark writes all that are pending. */
export function encodeWatermarks(watermarks: readonly PendingWatermark[]): Uint8Array {
  const bytes = new Uint8Array(watermarks.length * WATERMARK_BYTES);
  const view = new DataView(bytes.buffer);
  watermarks.forEach(({ position, after, timestamp }, i) => {
    const at = i * WATERMARK_BYTES;
    view.setBigUint64(at, position);
    view.setBigUint64(at + 8, after);
    view.setBigInt64(at + 16, timestamp?.seconds ?? 0n);
    view.setInt32(at + 24, timestamp?.nanos ?? NO_TIMESTAMP);
  });
  return bytes;
}

export function decodeWatermarks(value: Uint8Array): PendingWatermark[] {
  const view = dataViewOf(value);
  return Array.from({ length: value.length / WATERMARK_BYTES }, (_, i) => {
    const at = i * WATERMARK_BYTES;
    const nanos = view.getInt32(at + 24);
    return {
      position: view.getBigUint64(at),
      after: view.getBigUint64(at + 8),
      timestamp: nanos === NO_TIMESTAMP ? undefined : { seconds: view.getBigInt64(at + 16), nanos },
    };
  });
}

/** The stored format has the epoch, which nothing reads. */
export type AcceptedPosition = SourcePosition & { readonly epoch: Revision };

export function encodePosition({ epoch, sequence, bytes }: AcceptedPosition): Uint8Array {
  return encodeJson([epoch, String(sequence), Buffer.from(bytes).toString("base64")]);
}

export function decodePosition(value: Uint8Array): AcceptedPosition {
  const [epoch, sequence, bytes] = decodeJson<[Revision, string, string]>(value);
  return { epoch, sequence: BigInt(sequence), bytes: Buffer.from(bytes, "base64") };
}

type StoredSpan = [first: number, last: number, failedAt: Millis];

export function encodeSpans(spans: readonly FinishedReplays[]): Uint8Array {
  return encodeJson(spans.map(({ first, last, failedAt }): StoredSpan => [first, last, failedAt]));
}

export function decodeSpans(value: Uint8Array): FinishedReplays[] {
  return decodeJson<StoredSpan[]>(value).map(([first, last, failedAt]) => ({
    first,
    last,
    failedAt,
  }));
}

export function encodeJson(value: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}

export function decodeJson<T>(bytes: Uint8Array): T {
  return JSON.parse(Buffer.from(bytes).toString()) as T;
}
