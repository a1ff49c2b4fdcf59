/** The values of a Parquet column as JSON, without loss. */
import { Buffer, isUtf8 } from "node:buffer";
import type { SchemaElement } from "hyparquet";
import { type FieldType, isJson, RecordError } from "../../../model/record/mod.ts";

/** Gets a physical value. Throws RecordError. */
// deno-lint-ignore no-explicit-any
export type ToJson = (value: any) => string;

export type LeafType = { readonly type: FieldType; readonly toJson: ToJson };

const DIGITS = { MILLIS: 3, MICROS: 6, NANOS: 9 } as const;
const DAY_SECONDS = 86_400;
const JULIAN_1970 = 2_440_588n;
const MAX_SCALE = 1_000;

export function leafTypeOf(element: SchemaElement): LeafType {
  const { type, logical_type: logical, converted_type: converted = "" } = element;
  const [, old = "", oldUnit] = /^(.*?)(?:_(MILLIS|MICROS|\d+))?$/.exec(converted) ?? [];
  const name = logical?.type ?? old;
  const isBytes = type?.endsWith("BYTE_ARRAY") === true;
  const isInteger = type === "INT32" || type === "INT64";
  const unit = logical && "unit" in logical ? logical.unit : oldUnit as "MILLIS";
  const precision = DIGITS[unit];
  if (name === "DECIMAL" && (isBytes || isInteger)) {
    const { precision = 38, scale = 0 } = logical?.type === "DECIMAL" ? logical : element;
    const toJson = (value: number | bigint | Uint8Array) =>
      withScale(typeof value === "object" ? signedOf(value) : value, Math.min(scale, MAX_SCALE));
    return { type: { kind: "decimal", precision, scale }, toJson };
  }
  if (isInteger && name === "DATE") {
    return { type: { kind: "date" }, toJson: (days) => `"${dateOf(Number(days))}"` };
  }
  if (isInteger && name === "TIME" && precision) {
    return { type: { kind: "time", precision }, toJson: clock(precision, () => "", "") };
  }
  if (isInteger && name === "TIMESTAMP" && precision) {
    const hasZone = logical?.type === "TIMESTAMP" ? logical.isAdjustedToUTC : true;
    return { type: { kind: "timestamp", hasZone, precision }, toJson: instant(precision, hasZone) };
  }
  if (isInteger) {
    const isSigned = logical?.type === "INTEGER" ? logical.isSigned : name !== "UINT";
    const stored = type === "INT32" ? 32 : 64;
    const bits = (logical?.type === "INTEGER" ? logical.bitWidth : Number(oldUnit) || stored) as 32;
    const unsigned: ToJson = stored === 32
      ? (n) => `${n >>> 0}`
      : (n) => `${BigInt.asUintN(64, n)}`;
    const known: FieldType = name === "NULL"
      ? { kind: "json" }
      : { kind: "integer", bits, isSigned };
    return { type: known, toJson: isSigned ? String : unsigned };
  }
  if (type === "INT96") {
    const toJson = instant(9, false);
    return {
      type: { kind: "timestamp", hasZone: false, precision: 9 },
      toJson: (n: bigint) =>
        toJson(((n >> 64n) - JULIAN_1970) * 86_400_000_000_000n + BigInt.asIntN(64, n)),
    };
  }
  if (type === "BOOLEAN") return { type: { kind: "boolean" }, toJson: String };
  if (type === "DOUBLE") return { type: { kind: "float", bits: 64 }, toJson: doubleOf };
  if (type === "FLOAT") return { type: { kind: "float", bits: 32 }, toJson: floatOf };
  if (name === "FLOAT16" && element.type_length === 2) {
    const toJson = (bytes: Uint8Array) =>
      doubleOf(new Float16Array(bytes.slice().buffer)[0] ?? NaN);
    return { type: { kind: "float", bits: 32 }, toJson };
  }
  if (name === "UUID" && element.type_length === 16) {
    const toJson = (bytes: Uint8Array) =>
      bytes.toHex().replace(/^(.{8})(.{4})(.{4})(.{4})(.*)/, '"$1-$2-$3-$4-$5"');
    return { type: { kind: "uuid" }, toJson };
  }
  if (name === "JSON") return { type: { kind: "json" }, toJson: (it) => jsonOf(it, element.name) };
  if (/^(STRING|UTF8|ENUM)$/.test(name)) {
    return { type: { kind: "string" }, toJson: strings(element.name) };
  }
  const toJson = (bytes: Uint8Array) => `"${bytes.toBase64()}"`;
  return { type: { kind: "bytes", encoding: "base64" }, toJson };
}

function signedOf(bytes: Uint8Array): bigint {
  return bytes.length === 0 ? 0n : BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toHex()}`));
}

function withScale(unscaled: number | bigint, scale: number): string {
  if (scale <= 0) return `${unscaled}`;
  const digits = `${unscaled < 0 ? -unscaled : unscaled}`.padStart(scale + 1, "0");
  return `${unscaled < 0 ? "-" : ""}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

function doubleOf(value: number): string {
  return !Number.isFinite(value) ? `"${value}"` : Object.is(value, -0) ? "-0.0" : `${value}`;
}

/** The shortest number that is read as the same 32 bits. */
function floatOf(value: number): string {
  for (let digits = 6; digits < 10 && value !== 0 && Number.isFinite(value); digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return `${short}`;
  }
  return doubleOf(value);
}

/** `Date` ends at the year 275760, and the calendar repeats every 400 years. */
function dateOf(days: number): string {
  const eras = Math.floor(days / 146_097);
  const text = new Date((days - eras * 146_097) * DAY_SECONDS * 1_000).toISOString();
  const year = Number(text.slice(0, 4)) + 400 * eras;
  const digits = `${Math.abs(year)}`;
  const isShort = year >= 0 && year <= 9_999;
  return (isShort ? digits.padStart(4, "0") : (year < 0 ? "-" : "+") + digits.padStart(6, "0")) +
    text.slice(4, 10);
}

function instant(precision: number, hasZone: boolean): ToJson {
  let [lastDays, date] = [NaN, ""];
  const dayOf = (days: number) => days === lastDays ? date : date = `${dateOf(lastDays = days)}T`;
  return clock(precision, dayOf, hasZone ? "Z" : "");
}

const TWO_DIGITS = Array.from({ length: 60 }, (_, i) => `${i}`.padStart(2, "0"));

function clock(precision: number, dayOf: (days: number) => string, zone: string): ToJson {
  const perDay = 10n ** BigInt(precision) * BigInt(DAY_SECONDS);
  return (value: number | bigint) => {
    const ticks = BigInt(value);
    let [days, rest] = [Number(ticks / perDay), Number(ticks % perDay)];
    if (rest < 0) [days, rest] = [days - 1, rest + Number(perDay)];
    const [seconds, part] = [Math.floor(rest / 10 ** precision), rest % 10 ** precision];
    const fraction = part === 0 ? "" : `.${`${part}`.padStart(precision, "0").replace(/0+$/, "")}`;
    const day = dayOf(days);
    // A time of day can be 24:00:00.
    const hours = Math.floor(seconds / 3_600) + (day === "" && days === 1 ? 24 : 0);
    return `"${day}${TWO_DIGITS[hours]}:${TWO_DIGITS[Math.floor(seconds / 60) % 60]}:${
      TWO_DIGITS[seconds % 60]
    }${fraction}${zone}"`;
  };
}

const NOT_PLAIN = /[^ !#-[\]-~]/;

/** The values of a page are views of one buffer. Slices of its text cost less than decoding each. */
function strings(column: string): ToJson {
  let [known, text]: [ArrayBufferLike | undefined, string] = [undefined, ""];
  return (bytes: Uint8Array) => {
    const { buffer, byteOffset, length } = bytes;
    if (buffer !== known) text = Buffer.from(known = buffer).toString("latin1");
    const value = text.slice(byteOffset, byteOffset + length);
    return NOT_PLAIN.test(value) ? JSON.stringify(textOf(bytes, column)) : `"${value}"`;
  };
}

function textOf(bytes: Uint8Array, column: string): string {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  if (!text.includes("\ufffd") || isUtf8(bytes)) return text;
  const shown = bytes.subarray(0, 100).toHex();
  throw new RecordError(`the string in ${column} is not UTF-8; its bytes start with ${shown}`);
}

function jsonOf(bytes: Uint8Array, column: string): string {
  const text = textOf(bytes, column).trim();
  if (isJson(text)) return text.replaceAll(/[\r\n]/g, " ");
  throw new RecordError(
    `the value in ${column} is not JSON: ${JSON.stringify(text.slice(0, 100))}`,
  );
}
