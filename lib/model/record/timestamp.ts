import type { Millis, Timestamp } from "../../base/mod.ts";
import { ProtobufReader, ProtobufWriter, tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";

/** Reads a nested `google.protobuf.Timestamp`. */
export function readTimestamp(reader: ProtobufReader): Timestamp {
  const outerEnd = reader.enter();
  let seconds = 0n;
  let nanos = 0;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, WIRE_TYPE.varint)) seconds = BigInt.asIntN(64, reader.varint64());
    else if (tag === tagOf(2, WIRE_TYPE.varint)) nanos = reader.varint32() | 0;
    else reader.skip(tag);
  }
  reader.leave(outerEnd);
  return { seconds, nanos };
}

/** The last `google.protobuf.Timestamp` in this field of a message. */
export function findTimeMs(message: Uint8Array, field: number): Millis | undefined {
  const reader = new ProtobufReader(message);
  let time: Timestamp | undefined;
  while (reader.find(tagOf(field, WIRE_TYPE.bytes))) time = readTimestamp(reader);
  return time && Number(time.seconds) * 1_000 + time.nanos / 1e6;
}

/**
 * Writes a `google.protobuf.Timestamp` with both fields, even if they are 0: it replaces an earlier
 * occurrence in the same message.
 */
export function writeTimestamp(writer: ProtobufWriter, field: number, wallMs: Millis): void {
  const { seconds, nanos } = timestampOf(wallMs);
  writer.message(field, () => {
    writer.numberOrZero(1, seconds);
    writer.numberOrZero(2, nanos);
  });
}

export function timestampOf(wallMs: Millis): Timestamp {
  // A clock before 1970 would make the timestamp invalid.
  const time = Math.max(0, wallMs);
  const seconds = Math.floor(time / 1_000);
  return { seconds: BigInt(seconds), nanos: Math.floor((time - seconds * 1_000) * 1e6) };
}
