/** Messages of the simulated sources, services and operators, written from proto/ alone. */
import type { Buffer } from "node:buffer";
import { decodeString, ProtobufReader, ProtobufWriter } from "../../../lib/base/protobuf/mod.ts";
import { type Item, parseItem, payloadOf } from "./item.ts";

export type WireRecord = {
  /** An encoded `common.RecordId`. */
  readonly id: Uint8Array;
  readonly payload: Uint8Array;
  readonly item: Item;
  readonly metadata: ReadonlyMap<string, string>;
};

export type DeadLetter = WireRecord & {
  readonly stageId: string;
  readonly error: string;
  /** In its id, for a client that takes the last of repeated messages. */
  readonly sourceId: string;
};

/** What a service answers about a record. A sink has written it if it has outputs. */
export type Verdict =
  | { readonly type: "done"; readonly outputs: readonly Item[] }
  | { readonly type: "refused"; readonly isRetryable: boolean };

const EMPTY = new Uint8Array();

/** The values of a field whose type is bytes, a string or a message. */
function valuesOf(message: Uint8Array, field: number): Uint8Array[] {
  const reader = new ProtobufReader(message);
  const values: Uint8Array[] = [];
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === field * 8 + 2) values.push(reader.delimited());
    else reader.skip(tag);
  }
  return values;
}

function bytesOf(message: Uint8Array, field: number): Uint8Array {
  return valuesOf(message, field).at(-1) ?? EMPTY;
}

function stringOf(message: Uint8Array, field: number): string {
  return decodeString(bytesOf(message, field));
}

function decodeRecord(record: Uint8Array): WireRecord {
  return {
    // Repeated messages are merged.
    id: Uint8Array.from(valuesOf(record, 1).flatMap((part) => [...part])),
    payload: bytesOf(record, 4),
    item: parseItem(stringOf(record, 4)),
    metadata: new Map(valuesOf(record, 5).map((it) => [stringOf(it, 1), stringOf(it, 2)])),
  };
}

/** The records of a `WriteBatchRequest` or `ProcessBatchRequest`. */
export function decodeRequest(request: Uint8Array): WireRecord[] {
  return valuesOf(bytesOf(request, 2), 2).map(decodeRecord);
}

/** A `ListDeadRecordsResponse`. */
export function decodeDeadLetters(
  response: Uint8Array,
): { letters: DeadLetter[]; next: string; hasDamaged: boolean } {
  const all = valuesOf(response, 1);
  const letters = all.filter((letter) => bytesOf(bytesOf(letter, 1), 4).length > 0).map((
    letter,
  ) => ({
    ...decodeRecord(bytesOf(letter, 1)),
    stageId: stringOf(letter, 3),
    error: stringOf(letter, 4),
    sourceId: stringOf(bytesOf(bytesOf(letter, 1), 1), 1),
  }));
  return { letters, next: stringOf(response, 2), hasDamaged: letters.length < all.length };
}

/** A `common.Record` with only a payload. */
export function encodePayload(item: Item): Buffer {
  const writer = new ProtobufWriter();
  writer.string(4, payloadOf(item));
  return writer.finish();
}

/** A `WriteBatchResponse`. */
export function encodeWritten(
  records: readonly WireRecord[],
  verdicts: readonly Verdict[],
): Buffer {
  const writer = new ProtobufWriter();
  const isSuccess = verdicts.every(({ type }) => type === "done");
  writer.number(2, isSuccess ? 1 : 2);
  if (isSuccess) return writer.finish();
  verdicts.forEach((verdict, i) =>
    writer.message(3, () => {
      writer.bytes(1, records[i]!.id);
      if (verdict.type === "done") return writer.number(2, 1);
      writer.string(3, "refused");
      writer.number(4, Number(verdict.isRetryable));
    })
  );
  return writer.finish();
}

/** A `ProcessBatchResponse`. */
export function encodeProcessed(
  records: readonly WireRecord[],
  verdicts: readonly Verdict[],
): Buffer {
  const writer = new ProtobufWriter();
  verdicts.forEach((verdict, i) =>
    writer.message(2, () => {
      writer.bytes(1, records[i]!.id);
      if (verdict.type === "refused") {
        writer.number(2, 3);
        return writer.string(4, "refused");
      }
      const [filtered, success, split] = [2, 1, 4];
      writer.number(2, [filtered, success][verdict.outputs.length] ?? split);
      for (const output of verdict.outputs) writer.bytes(3, encodePayload(output));
    })
  );
  return writer.finish();
}
