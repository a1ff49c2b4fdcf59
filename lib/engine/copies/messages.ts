/** Requests about copies, from one node to another. Only sent from `COPIES_VERSION` on. */
import { concatBytes, type NodeId } from "../../base/mod.ts";
import type { PartitionEpoch, PartitionId } from "../../cluster/state/mod.ts";
import type { DeadLetterKey, NewDeadLetter } from "../../cluster/storage/mod.ts";
import { decodeWithHeader, encodeWithHeader, type RemotePush } from "./ownership/remote_push.ts";
import { fromBinaryString, toBinaryString } from "../store/idempotency_key_log.ts";
import { type CopyHead, packCopyHead, unpackCopyHead } from "../store/item_head.ts";
import { decodeJson, encodeJson } from "../store/notes.ts";
import { distanceIn } from "../wire/batch_records.ts";
import { decodeBatch } from "../wire/record_batch.ts";
import type { PackedSpan } from "./spans.ts";

/** Records of one partition, as a holder stores them. */
export type Copy = { readonly head: CopyHead; readonly content: Uint8Array };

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

/** Answered in JSON. */
export type LetterAction =
  | { readonly action: "store"; readonly letters: readonly NewDeadLetter[] }
  | { readonly action: "remove"; readonly keys: readonly DeadLetterKey[] }
  /** Returns the stages of which the holder has copies. */
  | { readonly action: "stages" }
  /** Returns the positions of which it has no copy. */
  | { readonly action: "compare"; readonly page: LetterPage }
  /** Returns `LetterDigests` of the node's own dead letters. */
  | { readonly action: "digests"; readonly stage: StageKey; readonly after: number }
  /** From `PRESENCE_VERSION` on. Answered by `encodeLetters`, with the next copies of the stage. */
  | { readonly action: "list"; readonly stage: StageKey; readonly after: number }
  /** It has all, while no further node is removed; with null it no longer has. */
  | { readonly action: "complete"; readonly removalCount: number | null };

export type LetterRequest = LetterAction & { readonly type: "letters"; readonly origin: NodeId };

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

/** From `PRESENCE_VERSION` on. */
export type ComparisonRequest =
  /** Answered by `Inventory`. */
  | {
    readonly type: "inventory";
    readonly origin: NodeId;
    readonly partitions: readonly PartitionEpoch[];
  }
  /** Deletes copies that an inventory has listed, unless the node has made a newer one for `origin`. */
  | {
    readonly type: "drop";
    readonly origin: NodeId;
    readonly token: string;
    readonly partitions: readonly PartitionSpans[];
  }
  /** To the owner. Answered by a `Holding` per span. `allOf`: that node has nothing else of the partition. */
  | PartitionSpans & { readonly type: "offer"; readonly allOf?: NodeId | undefined }
  /** Answered by the content of a copy that has the record; empty if there is none. */
  | PartitionId & { readonly type: "fetch"; readonly number: string }
  /** Answered by `Room`. `totalBytes`: of the copies on all nodes. */
  | {
    readonly type: "room";
    readonly sourceIds: readonly string[];
    readonly owners: readonly number[];
    readonly totalBytes: number;
  }
  /** Answered by the `since` of its presence; null while it starts, or verifies its copies. */
  | { readonly type: "presence" };

export type CopyRequest =
  | LetterRequest
  | ComparisonRequest
  /** Answered by `encodeRefusals`. */
  | { readonly type: "records"; readonly copies: readonly Copy[] }
  /** Idempotency keys for a new owner, as binary strings. */
  | { readonly type: "keys"; readonly sourceId: string; readonly keys: readonly string[] };

type Header =
  | ComparisonRequest
  | { readonly type: "records"; readonly heads: readonly ReturnType<typeof packCopyHead>[] }
  | { readonly type: "keys"; readonly sourceId: string }
  | Exclude<LetterRequest, { readonly action: "store" }>
  | {
    readonly type: "letters";
    readonly action: "store";
    readonly origin: NodeId;
    readonly keys: readonly DeadLetterKey[];
  };

/** A push starts with 0, and JSON with a brace. */
const MARK = 1;

export function isCopyRequest(request: Uint8Array): boolean {
  return request[0] === MARK;
}

export function encodeCopyRequest(request: CopyRequest): Uint8Array {
  const [header, parts] = takeBytes(request);
  const sizes = parts.map(({ length }) => length);
  return concatBytes([
    Uint8Array.of(MARK),
    encodeWithHeader([header, sizes], new Uint8Array()),
    ...parts,
  ]);
}

function takeBytes(request: CopyRequest): readonly [Header, readonly Uint8Array[]] {
  if (request.type === "keys") {
    return [{ type: "keys", sourceId: request.sourceId }, request.keys.map(fromBinaryString)];
  }
  if (request.type === "records") {
    const heads = request.copies.map(({ head }) => packCopyHead(head));
    return [{ type: "records", heads }, request.copies.map(({ content }) => content)];
  }
  if (request.type !== "letters" || request.action !== "store") return [request, []];
  const { letters, ...rest } = request;
  const keys = letters.map(({ pipelineId, stageId, position }) => ({
    pipelineId,
    stageId,
    position,
  }));
  return [{ ...rest, keys }, letters.flatMap(({ info, payload }) => [info, payload])];
}

export function decodeCopyRequest(bytes: Uint8Array): CopyRequest {
  const { header: [header, sizes], body } = decodeWithHeader<[Header, number[]]>(bytes.subarray(1));
  let at = 0;
  const parts = sizes.map((size) => body.subarray(at, at += size));
  if (header.type === "letters") {
    if (header.action !== "store") return header;
    const letters = header.keys.map((key, i) => {
      return { ...key, info: parts[2 * i] as Uint8Array, payload: parts[2 * i + 1] as Uint8Array };
    });
    return { ...header, letters };
  }
  if (header.type === "keys") {
    return { type: "keys", sourceId: header.sourceId, keys: parts.map(toBinaryString) };
  }
  if (header.type !== "records") return header;
  const copies = header.heads.map((head, i) => {
    return { head: unpackCopyHead(head), content: parts[i] as Uint8Array };
  });
  return { type: "records", copies };
}

export function encodeLetters(origin: NodeId, letters: readonly NewDeadLetter[]): Uint8Array {
  return encodeCopyRequest({ type: "letters", origin, action: "store", letters });
}

export function decodeLetters(response: Uint8Array): readonly NewDeadLetter[] {
  const decoded = decodeCopyRequest(response);
  return decoded.type === "letters" && decoded.action === "store" ? decoded.letters : [];
}

/** The indexes of the copies whose epoch has ended. */
export function encodeRefusals(indexes: readonly number[]): Uint8Array {
  return encodeJson(indexes);
}

export function decodeRefusals(response: Uint8Array): ReadonlySet<number> {
  return new Set(decodeJson<number[]>(response));
}

export function encodeContent({ batch, ...header }: CopyContent): Uint8Array {
  return encodeWithHeader(header, batch);
}

export function decodeContent(bytes: Uint8Array): CopyContent {
  const { header, body: batch } = decodeWithHeader<Omit<CopyContent, "batch">>(bytes);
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
