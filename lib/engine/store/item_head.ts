import { concatBytes, dataViewOf, FatalError, type Revision } from "../../base/mod.ts";
import { decodeRecordId, type RecordId } from "../../model/record/mod.ts";
import { decodeJson, encodeJson } from "./notes.ts";

/** Kind (1 byte), id of the audience (4 bytes); the record id follows. */
export const HEAD_PREFIX_BYTES = 5;
const KIND = 2;
const COPY_KIND = 3;
/** A record whose transaction continues. */
const TRANSACTION_KIND = 4;

/** What the store returns of an item when it is recovered, besides its size. */
export type ItemHead = {
  readonly audienceId: number;
  readonly id: RecordId;
  readonly isWithinTransaction: boolean;
};

export function encodeItemHead(recordId: Uint8Array, audienceId: number): Uint8Array {
  const head = new Uint8Array(HEAD_PREFIX_BYTES + recordId.length);
  writeHeadPrefix(head, 0, audienceId);
  head.set(recordId, HEAD_PREFIX_BYTES);
  return head;
}

/** Writes everything before the record id. */
export function writeHeadPrefix(
  target: Uint8Array,
  at: number,
  audienceId: number,
  isWithinTransaction = false,
): void {
  target[at] = isWithinTransaction ? TRANSACTION_KIND : KIND;
  target[at + 1] = audienceId >>> 24;
  target[at + 2] = audienceId >>> 16;
  target[at + 3] = audienceId >>> 8;
  target[at + 4] = audienceId;
}

/** Throws FatalError if another version has written it. */
export function decodeItemHead(head: Uint8Array): ItemHead {
  const view = dataViewOf(head);
  const isWithinTransaction = head[0] === TRANSACTION_KIND;
  if (head.length < HEAD_PREFIX_BYTES || (head[0] !== KIND && !isWithinTransaction)) {
    throw new FatalError(
      "the record store was written by another version, which is newer than this one: use that version",
    );
  }
  const id = decodeRecordId(head.subarray(HEAD_PREFIX_BYTES));
  return { audienceId: view.getUint32(1), id, isWithinTransaction };
}

/** Describes records of another node that are stored as one item. */
export type CopyHead = {
  readonly sourceId: string;
  readonly partition: number;
  readonly epoch: Revision;
  readonly first: bigint;
  readonly last: bigint;
  readonly count: number;
};

type PackedCopyHead = [string, number, number, string, string, number];

export function packCopyHead(head: CopyHead): PackedCopyHead {
  const { sourceId, partition, epoch, first, last, count } = head;
  return [sourceId, partition, epoch, `${first}`, `${last}`, count];
}

export function unpackCopyHead(packed: PackedCopyHead): CopyHead {
  const [sourceId, partition, epoch, first, last, count] = packed;
  return { sourceId, partition, epoch, first: BigInt(first), last: BigInt(last), count };
}

export function encodeCopyHead(head: CopyHead): Uint8Array {
  return concatBytes([Uint8Array.of(COPY_KIND), encodeJson(packCopyHead(head))]);
}

/** Undefined for the head of a record. */
export function decodeCopyHead(head: Uint8Array): CopyHead | undefined {
  return head[0] === COPY_KIND ? unpackCopyHead(decodeJson(head.subarray(1))) : undefined;
}
