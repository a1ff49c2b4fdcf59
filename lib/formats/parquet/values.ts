/** The values of a Parquet column as JSON, without loss. */
import { Buffer, isUtf8 } from "node:buffer";
import type { SchemaElement } from "hyparquet";
import { type FieldType, isJson, quoteString, RecordError } from "../../model/record/mod.ts";
import {
  decimalText,
  floatText,
  integerOfBytes,
  MAX_DIGITS,
  printerOf,
  type ScalarType,
} from "../../model/values/mod.ts";
import { MAX_INT32, MAX_INT64 } from "./scalars.ts";

/** Gets a physical value. Throws RecordError. */
// deno-lint-ignore no-explicit-any
export type ToJson = (value: any) => string;

export type LeafType = {
  readonly type: FieldType;
  readonly toJson: ToJson;
  /** Its values are UTF-8. */
  readonly isString?: true;
};

const DIGITS = { MILLIS: 3, MICROS: 6, NANOS: 9 } as const;
const JULIAN_1970 = 2_440_588n;
const DAY_NANOS = 86_400_000_000_000n;
const INTERVAL_BYTES = 12;

/** For a type whose physical values need no unpacking. */
function leafOf(type: ScalarType): LeafType {
  return { type, toJson: printerOf(type, {}) };
}

/** DuckDB writes the largest value for infinity, and its negative for -infinity. */
function withInfinity({ type, toJson }: LeafType, max: number | bigint): LeafType {
  const min = -max;
  return {
    type,
    toJson: (value) => value === max ? '"infinity"' : value === min ? '"-infinity"' : toJson(value),
  };
}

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
    const digits = Math.max(0, Math.min(scale, MAX_DIGITS));
    const toJson = (value: number | bigint | Uint8Array) =>
      decimalText(typeof value === "object" ? integerOfBytes(value) : value, digits);
    return { type: { kind: "decimal", precision, scale }, toJson };
  }
  if (isInteger && name === "DATE") return withInfinity(leafOf({ kind: "date" }), MAX_INT32);
  if (isInteger && name === "TIME" && precision) return leafOf({ kind: "time", precision });
  if (isInteger && name === "TIMESTAMP" && precision) {
    const hasZone = logical?.type === "TIMESTAMP" ? logical.isAdjustedToUTC : true;
    const leaf = leafOf({ kind: "timestamp", hasZone, precision });
    // The last nanosecond is a time that programs use, in the year 2262.
    return precision === DIGITS.NANOS ? leaf : withInfinity(leaf, MAX_INT64);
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
    const print = printerOf({ kind: "timestamp", hasZone: false, precision: 9 }, {});
    return {
      // Spark, which writes this type, has microseconds and the year 9999. Finer values widen their column.
      type: { kind: "timestamp", hasZone: false, precision: 6 },
      toJson: (n: bigint) => print(((n >> 64n) - JULIAN_1970) * DAY_NANOS + BigInt.asIntN(64, n)),
    };
  }
  if (type === "BOOLEAN") return leafOf({ kind: "boolean" });
  if (type === "DOUBLE") return leafOf({ kind: "float", bits: 64 });
  if (type === "FLOAT") return leafOf({ kind: "float", bits: 32 });
  if (name === "FLOAT16" && element.type_length === 2) {
    const toJson = (bytes: Uint8Array) =>
      floatText(new Float16Array(bytes.slice().buffer)[0] ?? NaN, 64);
    return { type: { kind: "float", bits: 32 }, toJson };
  }
  if (name === "UUID" && element.type_length === 16) return leafOf({ kind: "uuid" });
  if (name === "INTERVAL" && element.type_length === INTERVAL_BYTES) {
    return { type: { kind: "string" }, toJson: intervalOf };
  }
  if (name === "JSON") return { type: { kind: "json" }, toJson: (it) => jsonOf(it, element.name) };
  if (/^(STRING|UTF8|ENUM)$/.test(name)) {
    const toJson: ToJson = (bytes) => quoteString(textOf(bytes, element.name));
    return { type: { kind: "string" }, toJson, isString: true };
  }
  return leafOf({ kind: "bytes", encoding: "base64" });
}

/** Months, days and milliseconds as a duration of ISO 8601. */
function intervalOf({ buffer, byteOffset }: Uint8Array): string {
  const view = new DataView(buffer, byteOffset, INTERVAL_BYTES);
  const [months, days, ms = 0] = [0, 4, 8].map((at) => view.getUint32(at, true));
  return `"P${months}M${days}DT${ms / 1_000}S"`;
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
