/** Tags and varints. See https://protobuf.dev/programming-guides/encoding. */

/** `bytes` also carries strings, nested messages and packed lists. */
export const WIRE_TYPE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;

export function tagOf(field: number, wireType: number): number {
  return field * 8 + wireType;
}

/** Encoded size of a length-delimited field with a number below 16. */
export function delimitedSize(length: number): number {
  return 1 + lengthSize(length) + length;
}

/**
 * Encoded size of a tag or length. It has its own functions, apart from those for 64-bit numbers, since
 * V8 compiles them to integer instructions.
 */
export function lengthSize(value: number): number {
  let size = 1;
  for (let rest = value >>> 7; rest > 0; rest >>>= 7) size++;
  return size;
}

/** Writes a tag or length at `at`, and returns the position behind it. */
export function writeLength(target: Uint8Array, at: number, value: number): number {
  let end = at;
  let rest = value;
  for (; rest >= 0x80; rest >>>= 7) target[end++] = rest & 0x7f | 0x80;
  target[end++] = rest;
  return end;
}

const HALVES = new DataView(new ArrayBuffer(8));

/** Writes a 64-bit number at `at`, and returns the position behind it. */
export function writeVarint(target: Uint8Array, at: number, value: number | bigint): number {
  let end = at;
  if (typeof value === "number" && value >= 0) {
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) target[end++] = rest % 0x80 | 0x80;
    target[end++] = rest;
    return end;
  }
  // Arithmetic with bigints allocates. Negative numbers are in two's complement.
  HALVES.setBigUint64(0, BigInt(value));
  let high = HALVES.getUint32(0);
  let low = HALVES.getUint32(4);
  for (; high > 0 || low >= 0x80; high >>>= 7) {
    target[end++] = low & 0x7f | 0x80;
    low = (low >>> 7 | high << 25) >>> 0;
  }
  target[end++] = low;
  return end;
}
