/** JSON values as SQLite stores them without a change. */
import { Buffer } from "node:buffer";
import type { Field, FieldType } from "../../model/record/mod.ts";
import { isExactFloat, isSameNumber, parseDecimal, parseInteger } from "../../model/values/mod.ts";
import type { ColumnValues } from "../../databases/sql/dialect.ts";
import { invalidValue, parseString } from "../../databases/sql/rows.ts";
import type { SqliteColumn } from "./table.ts";
import { inNotationOf } from "./time_notation.ts";

export type Value = null | string | number | bigint | Uint8Array;

/** Matches a number with a point and at most 14 digits, which a float holds exactly. */
const SHORT_FRACTION = /^(?=.{3,15}$)-?\d+\.\d+$/;

/** The type of a new column. Without one, SQLite does not round numbers that are stored as text. */
export function typeOf(type: FieldType, blobs = true): string {
  if (type.kind === "bytes" && blobs) return "blob";
  if (type.kind === "integer") return type.isSigned || type.bits < 64 ? "integer" : "";
  if (type.kind === "decimal") return "";
  return type.kind === "float" ? "real" : type.kind === "boolean" ? "boolean" : "text";
}

export function valuesOf(column: SqliteColumn): ColumnValues {
  const { affinity, isCreated } = column;
  switch (affinity) {
    case "real":
      return {
        type: { kind: "float", bits: 64 },
        rounds: true,
        hasEmptyString: false,
        lacksNegativeZero: true,
      };
    case "numeric": {
      const type = { kind: "integer", bits: 64, isSigned: true } as const;
      return { type, holds: meaningOf(column.type), rounds: false, round, hasEmptyString: false };
    }
    case "text":
      return { type: undefined, holds: "text", rounds: false, hasEmptyString: true };
    case "none": {
      // A created column without a type is for numbers.
      const holds = isCreated && column.type === "" ? "number" : "other";
      return { type: undefined, holds, rounds: false, hasEmptyString: !isCreated, round };
    }
  }
}

/** SQLite gives every type that it does not know the affinity of numbers. */
function meaningOf(type: string): ColumnValues["holds"] {
  if (/bool/.test(type)) return "boolean";
  if (/date|timestamp/.test(type)) return "time";
  return /int|num|dec|money/.test(type) ? "number" : "other";
}

/** Returns the nearest float for a number that is neither one nor an integer of 64 bits. */
function round(json: string): string {
  const isInexact = /^-?\d/.test(json) && toExact(json) === undefined;
  return isInexact && Number.isFinite(Number(json)) ? `${Number(json)}` : json;
}

/** Throws WriteError if the column cannot hold the value. */
export function toValue(json: string, column: SqliteColumn): Value {
  switch (json[0]) {
    case "n":
      return null;
    case "t":
      return 1n;
    case "f":
      return 0n;
    case "{":
    case "[":
      return json;
    case '"': {
      const text = parseString(json, column.name);
      const isConverted = column.affinity === "numeric" || column.affinity === "real";
      return isConverted && parseDecimal(text) ? numberOfText(text, column) : text;
    }
    default:
      return toNumber(json, column);
  }
}

/** Converts the strings that are bytes, infinite floats, or times from another SQLite database, and booleans among strings. */
export function fromField(
  value: Value,
  field: Field | undefined,
  { affinity }: SqliteColumn,
  blobs: boolean,
): Value {
  // For a column of text, only a boolean is an integer. As 1 it would equal the number and the string.
  if (typeof value === "bigint" && affinity === "text" && field?.type.kind === "string") {
    return String(value === 1n);
  }
  if (field === undefined || typeof value !== "string") return value;
  const { type, native, literal } = field;
  const isNumber = type.kind === "float" || type.kind === "decimal";
  if (isNumber && affinity !== "text" && /^-?Infinity$/.test(value)) {
    return Number(value);
  }
  if (type.kind === "bytes" && blobs && affinity !== "text") {
    // The driver binds null for an empty array that has no memory.
    const bytes = Buffer.from(type.encoding === "hex" ? value.slice(2) : value, type.encoding);
    return bytes.length > 0 ? bytes : new Uint8Array(1).subarray(1);
  }
  if (native?.dialect !== "sqlite" || native.sample === undefined) return value;
  return literal ?? inNotationOf(native.sample, value);
}

/** The other form in which a column without a type may have a key: 1 for "1", and "1" for 1. */
export function twinOf(value: Value): Value {
  if (value instanceof Uint8Array) return value;
  if (typeof value !== "string") return String(value);
  return /^-?(0|[1-9]\d*)(\.\d+)?$/.test(value) ? toExact(value) ?? value : value;
}

/** A column with a type such as `uuid` or `string` converts numbers too, and would make 100000 of the id 1e5. */
function numberOfText(text: string, column: SqliteColumn): Value {
  const value = toNumber(text, column);
  const isForNumbers = column.affinity === "real" || meaningOf(column.type) === "number";
  if (isForNumbers || `${value}` === text) return value;
  throw invalidValue(
    column.name,
    JSON.stringify(text),
    `would become ${value}; make the column \`text\``,
  );
}

function toNumber(text: string, { name, affinity, isKey }: SqliteColumn): Value {
  if (affinity === "text") return text;
  if (affinity === "none") return toExact(text) ?? text;
  const float = Number(text);
  const integer = affinity === "numeric" ? toInteger(text) : undefined;
  if (integer !== undefined) return integer;
  if (isSameNumber(text, String(float))) return float;
  // Two notations of one float must not merge two keys.
  if (!isKey && isExactFloat(text, 64)) return float;
  throw invalidValue(name, text, "would be rounded to a float", "inexact_value");
}

/** Undefined for integers of more than 64 bits, and for what a float would round. */
function toExact(text: string): number | bigint | undefined {
  if (/^-?\d+$/.test(text)) return text.length < 19 ? BigInt(text) : toInteger(text);
  const float = Number(text);
  if (SHORT_FRACTION.test(text)) return float;
  const isExact = isSameNumber(text, String(float));
  // Above 2^53 a float equals another integer than the one that it is printed as.
  if (isExact && Math.abs(float) <= Number.MAX_SAFE_INTEGER) return float;
  return toInteger(text) ?? (isExact ? float : undefined);
}

function toInteger(text: string): bigint | undefined {
  const integer = parseInteger(text, 64, true);
  return integer === undefined ? undefined : BigInt(integer);
}
