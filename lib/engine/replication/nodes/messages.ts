/** What nodes exchange about copies. */
import type { NodeId } from "../../../base/mod.ts";
import type { PartitionEpoch } from "../../../cluster/state/mod.ts";
import type { DeadLetterKey, NewDeadLetter } from "../../../cluster/storage/mod.ts";
import type { Holder } from "../core/mod.ts";
import type { RemotePush } from "../../ownership/remote_push.ts";
import { fromBinaryString, toBinaryString } from "../../store/idempotency_key_log.ts";
import { type CopyHead, packCopyHead, unpackCopyHead } from "../../store/item_head.ts";
import * as c from "../../wire/peer_codecs.ts";
import { distanceIn } from "../../wire/batch_records.ts";
import { decodeBatch } from "../../wire/record_batch.ts";
import type { PackedSpan } from "./spans.ts";

/** Records of one partition, as a holder stores them. */
export type RecordCopy = { readonly head: CopyHead; readonly content: Uint8Array };

/** What it takes to hand the records of a copy over. */
export type CopyContent = Pick<RemotePush, "batch" | "pipelineIds" | "numbers">;

export type StageKey = Pick<DeadLetterKey, "pipelineId" | "stageId">;

/** The dead letters that a stage has at positions above `after`, up to `upTo`. */
export type LetterPage = StageKey & {
  readonly after: number;
  readonly upTo: number;
  /** Of their infos, by position. */
  readonly checksums: readonly (readonly [position: number, checksum: number])[];
  /** Whether the holder keeps the copies that are not among them. */
  readonly keepsOthers: boolean;
};

export type StageCursor = { readonly stage: StageKey; readonly after: number };

export type PartitionSpans = PartitionEpoch & { readonly spans: readonly PackedSpan[] };

/** The copies of a node, by partition of the request. */
export type Inventory = {
  readonly token: string;
  readonly spans: readonly (readonly PackedSpan[])[];
};

/** What an owner has of a span that another node offers. */
export type Holding = "missing" | "stored" | "copied";

export type Room = {
  /** Of its copies of the partitions. */
  readonly bytes: number;
  /** Whether it has room for what the other nodes have. */
  readonly hasRoom: boolean;
};

export type RoomRequest = {
  readonly sourceIds: readonly string[];
  readonly owners: readonly number[];
  /** Of the copies on all nodes. */
  readonly totalBytes: number;
};

/** Sent to the owner. `allOf`: that node has nothing else of the partition. */
export type Offer = PartitionSpans & { readonly allOf?: NodeId | undefined };

/** Records or dead letters that are on two disks only while these nodes run as this node knows them. */
export type Reliance = { readonly holders: readonly Holder[]; readonly count: number };

/** Idempotency keys for a new owner, as binary strings. */
type Keys = { readonly sourceId: string; readonly keys: readonly string[] };

type Letters = { readonly origin: NodeId; readonly letters: readonly NewDeadLetter[] };

export const RECORDS: c.RequestCodec<readonly RecordCopy[]> = c.packed(
  c.encodeWithParts,
  (copies: readonly RecordCopy[]) => ({
    fields: { heads: copies.map(({ head }) => packCopyHead(head)) },
    parts: copies.map(({ content }) => content),
  }),
  ({ fields, parts }) =>
    fields.heads.map((head, i) => ({ head: unpackCopyHead(head), content: parts[i]! })),
);

export const KEYS: c.RequestCodec<Keys> = c.packed(
  c.encodeWithParts,
  ({ sourceId, keys }: Keys) => ({ fields: { sourceId }, parts: keys.map(fromBinaryString) }),
  ({ fields: { sourceId }, parts }) => ({ sourceId, keys: parts.map(toBinaryString) }),
);

export const LETTERS: c.RequestCodec<Letters> = c.packed(
  c.encodeWithParts,
  ({ origin, letters }: Letters) => ({
    fields: {
      origin,
      keys: letters.map(({ pipelineId, stageId, position }) => ({ pipelineId, stageId, position })),
    },
    parts: letters.flatMap(({ info, payload }) => [info, payload]),
  }),
  ({ fields: { origin, keys }, parts }) => ({
    origin,
    letters: keys.map((key, i) => ({ ...key, info: parts[2 * i]!, payload: parts[2 * i + 1]! })),
  }),
);

/** A response with the bytes of a request to store them. */
export const LISTED_LETTERS: c.Codec<Letters> = {
  encode: (letters) => LETTERS.encode("letters/store", letters),
  decode: (bytes) => LETTERS.decode(c.decodeFrame(bytes)),
};

export function encodeContent({ batch, ...header }: CopyContent): Uint8Array {
  return c.encodeWithHeader(header, batch);
}

export function decodeContent(bytes: Uint8Array): CopyContent {
  const { header, body: batch } = c.decodeWithHeader<Omit<CopyContent, "batch">>(bytes);
  return { ...header, batch };
}

/** The records of an encoded `CopyContent`, by their numbers. */
export function recordsOfCopy(content: Uint8Array): ReadonlyMap<bigint, Uint8Array> {
  const { batch, numbers } = decodeContent(content);
  const { records } = decodeBatch(batch);
  const found = new Map<bigint, Uint8Array>();
  for (const range of records.ranges) {
    const { id, from, count } = range;
    for (let i = 0; i < count && id !== undefined; i++) {
      const number = numbers?.[from + i] ?? id.sequence + BigInt(distanceIn(range, i));
      found.set(BigInt(number), records.record(from + i));
    }
  }
  return found;
}
