/** The binary JSON of MySQL, as a `select` writes it. */
import type { Buffer } from "node:buffer";
import { Bytes, Undecodable } from "./bytes.ts";
import { dateTimeOf, readDecimal, timeOf } from "./numbers.ts";

const [LARGE_OBJECT, LARGE_ARRAY, LITERAL, UINT16, UINT32, STRING, OPAQUE] = [
  1,
  3,
  4,
  6,
  8,
  12,
  15,
];
const [TIMESTAMP, DATE, TIME, DATETIME, DECIMAL] = [7, 10, 11, 12, 246];
const LITERALS = ["null", "true", "false"];
/** MySQL allows 100 levels. */
const MAX_DEPTH = 150;
/** Beyond it, a double is written with an exponent. */
const PLAIN_DIGITS = 15;

export function jsonTextOf(value: Buffer): string {
  if (value.length === 0) return "null";
  const bytes = new Bytes(value);
  return read(bytes.byte(), bytes, 0, { values: value.length });
}

/** `left` ends a damaged value whose parts refer to each other. */
function read(type: number, bytes: Bytes, depth: number, left: { values: number }): string {
  if (depth > MAX_DEPTH || left.values-- === 0) throw new Undecodable("has damaged JSON");
  if (type <= LARGE_ARRAY) return readContainer(type, bytes, depth, left);
  switch (type) {
    case LITERAL:
      return LITERALS[bytes.byte()] ?? "null";
    case 5:
      return String(bytes.uint(2) << 16 >> 16);
    case UINT16:
      return String(bytes.uint(2));
    case 7:
      return String(bytes.uint(4) | 0);
    case UINT32:
      return String(bytes.uint(4));
    case 9:
      return String(BigInt.asIntN(64, bytes.uint64()));
    case 10:
      return String(bytes.uint64());
    case 11:
      return doubleOf(bytes.buffer.readDoubleLE(bytes.skip(8)));
    case STRING:
      return JSON.stringify(bytes.text(readLength(bytes)));
    case OPAQUE:
      return opaqueOf(bytes.byte(), new Bytes(bytes.slice(readLength(bytes))));
    default:
      throw new Undecodable(`has JSON of the unknown type ${type}`);
  }
}

function readContainer(
  type: number,
  bytes: Bytes,
  depth: number,
  left: { values: number },
): string {
  const [isObject, width] = [type <= LARGE_OBJECT, type % 2 === 1 ? 4 : 2];
  const { buffer, at: start, end } = bytes;
  const at = (offset: number) => new Bytes(buffer, start + offset, end);
  const count = bytes.uint(width);
  bytes.skip(width);
  const parts: string[] = [];
  for (let i = 0; isObject && i < count; i++) {
    parts.push(`${JSON.stringify(at(bytes.uint(width)).text(bytes.uint(2)))}: `);
  }
  for (let i = 0; i < count; i++) {
    const [kind, entry] = [bytes.byte(), new Bytes(bytes.slice(width))];
    const isInline = kind >= LITERAL && kind <= (width === 4 ? UINT32 : UINT16);
    parts[i] = (parts[i] ?? "") +
      read(kind, isInline ? entry : at(entry.uint(width)), depth + 1, left);
  }
  return isObject ? `{${parts.join(", ")}}` : `[${parts.join(", ")}]`;
}

function readLength(bytes: Bytes): number {
  for (let [length, factor] = [0, 1];; factor *= 128) {
    const byte = bytes.byte();
    length += (byte & 0x7f) * factor;
    if (byte < 0x80) return length;
  }
}

function doubleOf(value: number): string {
  const [mantissa = "", power] = Math.abs(value).toExponential().split("e");
  const [digits, point] = [mantissa.replace(".", ""), Number(power) + 1];
  const sign = value < 0 || Object.is(value, -0) ? "-" : "";
  if (point <= -PLAIN_DIGITS || (point > PLAIN_DIGITS && point >= digits.length)) {
    return `${sign}${mantissa}e${Number(power)}`;
  }
  if (point <= 0) return `${sign}0.${"0".repeat(-point)}${digits}`;
  return `${sign}${digits.slice(0, point).padEnd(point, "0")}.${digits.slice(point) || "0"}`;
}

function opaqueOf(type: number, bytes: Bytes): string {
  if (type === DECIMAL) return readDecimal(bytes, bytes.byte(), bytes.byte());
  if (![TIMESTAMP, DATE, TIME, DATETIME].includes(type)) {
    return JSON.stringify(
      `base64:type${type}:${bytes.slice().toString("base64").replace(/.{76}(?=.)/g, "$&\n")}`,
    );
  }
  const packed = BigInt.asIntN(64, bytes.uint64());
  const magnitude = packed < 0n ? -packed : packed;
  const [value, fraction] = [
    Number(magnitude >> 24n),
    String(magnitude & 0xffffffn).padStart(6, "0"),
  ];
  if (type === TIME) return `"${packed < 0n ? "-" : ""}${timeOf(value)}.${fraction}"`;
  return type === DATE
    ? `"${dateTimeOf(value).slice(0, 10)}"`
    : `"${dateTimeOf(value)}.${fraction}"`;
}
