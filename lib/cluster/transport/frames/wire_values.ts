/** Validates single values decoded by protobufjs, because protobuf fields are optional. */

/** The checksum is correct, but the content is not valid in this protocol. */
export class FormatError extends Error {
  override readonly name = "FormatError";
}

/** A 64-bit integer in protobufjs. */
type Wide = { readonly low: number; readonly high: number };

/** Accepts integers up to 2^53 - 1. */
export function readInteger(value: number | string | Wide | undefined): number {
  if (typeof value === "number") return value;
  if (typeof value !== "object") throw new FormatError("missing number");
  const wide = value.high * 0x1_0000_0000 + (value.low >>> 0);
  // The high half of a number above 2^63 is negative.
  if (wide < 0 || !Number.isSafeInteger(wide)) throw new FormatError("number out of range");
  return wide;
}

export function readString(value: string | undefined): string {
  if (value === undefined) throw new FormatError("missing string");
  return value;
}

/** Returns a copy. The log's cache keeps entries for long, and a view would keep its whole buffer. */
export function readBytes(value: Uint8Array | string | undefined): Uint8Array {
  if (typeof value !== "object") throw new FormatError("missing bytes");
  return new Uint8Array(value);
}

export function required<T>(value: T): NonNullable<T> {
  if (value === null || value === undefined) throw new FormatError("missing field");
  return value;
}
