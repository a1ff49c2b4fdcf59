/** The Parquet type of each type of a field, and its values as the library takes them. */
import type { SchemaElement } from "hyparquet";
import {
  type Integer,
  MAX_DECIMAL_DIGITS,
  type Notation,
  parserOf,
  type ScalarType,
  textOf,
} from "../../model/values/mod.ts";

export type Element = Omit<SchemaElement, "name">;

/** Gets JSON other than `null`. Undefined unless the type has this value. */
export type Convert = (json: string) => unknown;

/** Of a decimal that most engines can read. */
export const DECIMAL_DIGITS = 38;

export const MAX_INT32: number = 2 ** 31 - 1;
export const MAX_INT64: bigint = 2n ** 63n - 1n;

/** The marker of JSON null in a column of JSON, where `null` is no value. No valid Unicode has this string. */
export const JSON_NULL = '"\\udc00null"';

const NOTATION: Notation = { acceptsStrings: true, acceptsDates: true };
const UNITS = { 3: "MILLIS", 6: "MICROS", 9: "NANOS" } as const;

const UTF8 = {
  type: "BYTE_ARRAY",
  converted_type: "UTF8",
  logical_type: { type: "STRING" },
} as const;

export const NULL_ELEMENT: Element = { type: "INT32", logical_type: { type: "NULL" } };

/** The type that a file has for it. Spark reads no UUID, time of day, nanoseconds or long decimals. */
export function storedType(type: ScalarType, isForSpark: boolean): ScalarType {
  switch (type.kind) {
    case "decimal": {
      const limit = isForSpark ? DECIMAL_DIGITS : MAX_DECIMAL_DIGITS;
      return (type.precision ?? 0) > limit ? { kind: "string" } : type;
    }
    case "uuid":
      return isForSpark ? { kind: "string" } : type;
    case "time":
      return isForSpark ? { kind: "string" } : { ...type, precision: digitsOf(type.precision) };
    case "timestamp":
      return { ...type, precision: Math.min(digitsOf(type.precision), isForSpark ? 6 : 9) };
    default:
      return type;
  }
}

function digitsOf(precision: number): keyof typeof UNITS {
  return precision <= 3 ? 3 : precision <= 6 ? 6 : 9;
}

/** For a result of `storedType`. */
export function elementOf(type: ScalarType): Element {
  switch (type.kind) {
    case "string":
      return UTF8;
    case "json":
      return { ...UTF8, logical_type: { type: "JSON" } };
    case "boolean":
      return { type: "BOOLEAN" };
    case "integer": {
      const { bits, isSigned } = type;
      const stored = bits === 64 ? "INT64" : "INT32";
      if (isSigned && bits >= 32) return { type: stored };
      // No logical type: the library writes its width with a wrong type, and pyarrow then refuses the file.
      return { type: stored, converted_type: `${isSigned ? "" : "U"}INT_${bits}` };
    }
    case "decimal":
      return decimalElement(type.precision ?? DECIMAL_DIGITS, type.scale ?? 0);
    case "float":
      return { type: type.bits === 32 ? "FLOAT" : "DOUBLE" };
    case "bytes":
      return { type: "BYTE_ARRAY" };
    case "uuid":
      return { type: "FIXED_LEN_BYTE_ARRAY", type_length: 16, logical_type: { type: "UUID" } };
    case "date":
      return { type: "INT32", converted_type: "DATE" };
    case "time": {
      const unit = UNITS[digitsOf(type.precision)];
      const logical = { type: "TIME", isAdjustedToUTC: false, unit } as const;
      return { type: unit === "MILLIS" ? "INT32" : "INT64", logical_type: logical };
    }
    case "timestamp": {
      const unit = UNITS[digitsOf(type.precision)];
      return {
        type: "INT64",
        logical_type: { type: "TIMESTAMP", isAdjustedToUTC: type.hasZone, unit },
        ...type.hasZone && unit !== "NANOS" && { converted_type: `TIMESTAMP_${unit}` },
      };
    }
    default: {
      const rest: never = type;
      return rest;
    }
  }
}

function decimalElement(precision: number, scale: number): Element {
  const length = Math.ceil((precision * Math.log2(10) + 1) / 8);
  const physical: Element = precision <= 18
    ? { type: precision <= 9 ? "INT32" : "INT64" }
    : { type: "FIXED_LEN_BYTE_ARRAY", type_length: length };
  const logical = { type: "DECIMAL", precision, scale } as const;
  return { ...physical, converted_type: "DECIMAL", precision, scale, logical_type: logical };
}

/** DuckDB writes the largest value for infinity, and its negative for -infinity. In nanoseconds, that is a time. */
function withInfinity(parse: Convert, type: ScalarType): Convert {
  if (type.kind !== "date" && (type.kind !== "timestamp" || type.precision > 6)) return parse;
  const max = type.kind === "date" ? MAX_INT32 : MAX_INT64;
  return (json) =>
    parse(json) ?? (json === '"infinity"' ? max : json === '"-infinity"' ? -max : undefined);
}

/** For a result of `storedType`. A string stores other values as their JSON. An empty cell of CSV is null. */
export function converterOf(type: ScalarType): Convert {
  if (type.kind === "string") return textOf;
  const parse = withInfinity(parserOf(type, NOTATION), type);
  if (type.kind === "json") return (json) => json === JSON_NULL ? "null" : parse(json);
  if (type.kind === "bytes") return parse;
  if (type.kind === "decimal" || elementOf(type).type !== "INT64") {
    return (json) => json === '""' ? null : parse(json);
  }
  const isSigned = type.kind !== "integer" || type.isSigned;
  return (json) => {
    const value = json === '""' ? null : parse(json) as Integer | undefined;
    if (typeof value === "number") return BigInt(value);
    return value && isSigned && BigInt.asIntN(64, value) !== value ? undefined : value;
  };
}
