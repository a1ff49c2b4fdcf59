/** Reads single fields of a response: decoding all of it would slow down the load generator. */
import protobuf from "protobufjs";

function readAll<T>(message: Uint8Array, field: number, read: (reader: protobuf.Reader) => T): T[] {
  const reader = new protobuf.Reader(message);
  const values: T[] = [];
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag >>> 3 === field) values.push(read(reader));
    else reader.skipType(tag & 7);
  }
  return values;
}

export function readNumber(message: Uint8Array, field: number): number {
  return readAll(message, field, (reader) => reader.uint32())[0] ?? 0;
}

export function readMessages(message: Uint8Array, field: number): Uint8Array[] {
  return readAll(message, field, (reader) => reader.bytes());
}

/** `path` has the numbers of the enclosing fields, then that of the string. */
export function readString(message: Uint8Array, [field = 0, ...path]: readonly number[]): string {
  if (path.length === 0) return readAll(message, field, (reader) => reader.string())[0] ?? "";
  const [inner] = readMessages(message, field);
  return inner === undefined ? "" : readString(inner, path);
}
