/** Pages of dead letters, as nodes exchange them and as clients get them. */
import { Buffer } from "node:buffer";
import { ConveyorError, tryParseJson } from "../../base/mod.ts";
import { ProtobufReader, ProtobufWriter, tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";
import type { DeadLetterKey } from "../../cluster/storage/mod.ts";
import type { DeadLetterPage } from "../dead_letters/dead_letter_manager.ts";

/**
 * Where the next page starts: after a dead letter of a node, or at the node's first one. A change ends at
 * a position.
 */
export type DeadLetterCursor = readonly [
  nodeId: number,
  after: DeadLetterKey | null,
  end?: number | null,
];

/** The page of one node. It has the format of `encodeResponse`, but `next` is plain JSON, and so are the keys. */
export function encodeNodePage({ records, keys, next }: DeadLetterPage): Buffer {
  return encodePage(
    records,
    next === undefined ? "" : JSON.stringify(next),
    [],
    JSON.stringify(keys),
  );
}

export function decodeNodePage(bytes: Uint8Array): DeadLetterPage {
  const reader = new ProtobufReader(bytes);
  const records: Uint8Array[] = [];
  let next: DeadLetterKey | undefined;
  let keys: DeadLetterKey[] = [];
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, WIRE_TYPE.bytes)) records.push(reader.delimited());
    else if (tag === tagOf(2, WIRE_TYPE.bytes)) next = JSON.parse(reader.string()) as DeadLetterKey;
    else if (tag === tagOf(3, WIRE_TYPE.bytes)) {
      keys = JSON.parse(reader.string()) as DeadLetterKey[];
    } else reader.skip(tag);
  }
  return { records, keys, next };
}

/** `router.ListDeadRecordsResponse`. */
export function encodeResponse(
  records: readonly Uint8Array[],
  next: DeadLetterCursor | undefined,
  unreachable: readonly number[],
): Buffer {
  return encodePage(records, next === undefined ? "" : encodeCursor(next), unreachable);
}

function encodePage(
  records: readonly Uint8Array[],
  next: string,
  unreachable: readonly number[],
  keys = "",
): Buffer {
  const writer = new ProtobufWriter(
    records.reduce((sum, { length }) => sum + length + 16, next.length + 16),
  );
  for (const record of records) {
    writer.delimited(1, record.length);
    writer.append(record);
  }
  writer.string(2, next);
  writer.string(3, keys);
  writer.numbers(50, unreachable);
  return writer.finish();
}

export function encodeCursor(cursor: DeadLetterCursor): string {
  return Buffer.from(JSON.stringify(cursor)).toString("base64url");
}

/** Throws ConveyorError `invalid_argument`. */
export function decodeCursor(encoded: string): DeadLetterCursor {
  const cursor = tryParseJson(Buffer.from(encoded, "base64url").toString());
  if (isCursor(cursor)) return cursor;
  throw new ConveyorError("invalid_argument", "after: must be the `next` of an earlier response");
}

function isCursor(value: unknown): value is DeadLetterCursor {
  if (!Array.isArray(value) || typeof value[0] !== "number") return false;
  const [, after, end = null] = value as unknown[];
  if (end !== null && !Number.isSafeInteger(end)) return false;
  if (after === null) return true;
  if (typeof after !== "object" || after === undefined) return false;
  const { pipelineId, stageId, position } = after as Record<string, unknown>;
  return typeof pipelineId === "string" && typeof stageId === "string" &&
    Number.isSafeInteger(position);
}
