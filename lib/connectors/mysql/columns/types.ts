/** The types of MySQL, and those of fields. */
import type { Field, FieldType } from "../../../model/record/mod.ts";
import { fitOf, roundTo } from "../../../model/values/mod.ts";
import type { ColumnValues } from "../../../databases/sql/dialect.ts";
import { roundNumbers } from "./json_numbers.ts";
import type { Server } from "../connection/link.ts";

export type Family =
  | "integer"
  | "bit"
  | "year"
  | "decimal"
  | "float"
  | "double"
  | "date"
  | "time"
  | "datetime"
  | "timestamp"
  | "string"
  | "enum"
  | "set"
  | "bytes"
  | "json"
  /** `uuid`, `inet4` and `inet6` of MariaDB. */
  | "fixed";

export type MysqlType = {
  /** The session that reads or writes it is not in UTC. */
  readonly isInZone?: boolean;
  /** The name of the server's time zone, for a sink. Undefined if that is UTC. */
  readonly serverZone?: string | undefined;
  /** As in a column definition, without a display width, character set or collation. */
  readonly type: string;
  /** Its first word. */
  readonly base: string;
  readonly family: Family;
  readonly isUnsigned: boolean;
  /** The column is declared as `tinyint(1) unsigned`, which `type` does not show. */
  readonly isUnsignedFlag?: boolean;
  /** The numbers in parentheses. */
  readonly size: number | undefined;
  readonly scale: number | undefined;
  readonly labels: readonly string[];
  /** A date with a zero in it is read as null. */
  readonly isZeroNull?: boolean;
  /** MariaDB writes and shows -0.0 as 0, even where its log has the sign. */
  readonly isZeroUnsigned?: boolean;
};

const INTEGER_BITS = new Map<string, 8 | 16 | 32 | 64>([
  ["tinyint", 8],
  ["smallint", 16],
  ["mediumint", 32],
  ["int", 32],
  ["bigint", 64],
]);
const UNSIGNED_FLAG = "tinyint(1) unsigned";
const OWN_FAMILY = /^(bit|year|decimal|float|double|date|time|datetime|timestamp|enum|set|json)$/;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", 0: "\0", Z: "\x1a" };
const [MAX_DIGITS, MAX_SCALE, MAX_TIME_DIGITS] = [65, 30, 6];
/** A row of such columns in utf8mb4 soon exceeds the limit of 64 kB. */
const MAX_COPIED_CHARS = 500;

/** `written`: as `information_schema.columns` has it. */
export function parseType(written: string): MysqlType {
  const base = /^\w*/.exec(written)?.[0] ?? "";
  const family = familyOf(base);
  if (family === "enum" || family === "set") {
    const labels = Array.from(
      written.matchAll(/'((?:[^'\\]|''|\\.)*)'/gs),
      ([, label = ""]) => label.replaceAll(/''|\\(.)/gs, (_, char = "'") => ESCAPES[char] ?? char),
    );
    return {
      type: written,
      base,
      family,
      isUnsigned: false,
      size: undefined,
      scale: undefined,
      labels,
    };
  }
  const plain = written.replace(/ zerofill| \/\*.*/g, "");
  const hasWidth = (family === "integer" || family === "year") && plain !== "tinyint(1)";
  const type = hasWidth ? plain.replace(/\(\d+\)/, "") : plain;
  const [size, scale] = /\((\d+(?:,\d+)?)\)/.exec(type)?.[1]?.split(",").map(Number) ?? [];
  const isUnsigned = type.endsWith("unsigned");
  return {
    type,
    base,
    family,
    isUnsigned,
    ...plain === UNSIGNED_FLAG && { isUnsignedFlag: true },
    size: plain === "year(2)" ? 2 : size,
    scale,
    labels: [],
  };
}

function familyOf(base: string): Family {
  if (INTEGER_BITS.has(base)) return "integer";
  if (OWN_FAMILY.test(base)) return base as Family;
  if (/^(uuid|inet[46])$/.test(base)) return "fixed";
  return /(char|text)$/.test(base) ? "string" : "bytes";
}

export function toField(name: string, type: MysqlType, isNullable: boolean, id?: number): Field {
  const native = {
    dialect: "mysql",
    name: type.type,
    ...type.isUnsignedFlag && { aliases: ["tinyint(1)", UNSIGNED_FLAG] },
  };
  return { name, id, isNullable, native, type: fieldTypeOf(type) };
}

/** A value that would be rounded is refused. */
export function valuesOf(
  column: MysqlType & { readonly collation?: string | null; readonly isBinaryJson?: boolean },
): ColumnValues {
  const { family, size, scale, labels } = column;
  const isText = ["string", "set", "bytes", "json"].includes(family);
  // A float with a scale, as in `float(7,2)`, rounds like a decimal.
  const places = (family === "float" || family === "double") && scale !== undefined
    ? { kind: "decimal", precision: size ?? scale, scale } as const
    : undefined;
  return {
    // In `tinyint(1)`, true and false are numbers.
    type: column.type === "tinyint(1)" ? { kind: "boolean" } : fieldTypeOf(column),
    maxChars: family === "string" ? size : undefined,
    ignoresCase: column.collation?.endsWith("_ci"),
    rounds: false,
    fit: places && fitOf(places),
    round: column.isBinaryJson ? roundNumbers : places && ((json) => roundTo(places, json)),
    serverZone: family === "timestamp" ? column.serverZone : undefined,
    hasEmptyString: isText || labels.includes(""),
    lacksNegativeZero: (family === "float" || family === "double") && !holdsNegativeZero(column),
  };
}

export function holdsNegativeZero({ family, scale, isZeroUnsigned }: MysqlType): boolean {
  return (family === "float" || family === "double") && scale === undefined && !isZeroUnsigned;
}

function fieldTypeOf({ family, base, isUnsigned, size, scale }: MysqlType): FieldType {
  switch (family) {
    case "integer":
      return { kind: "integer", bits: INTEGER_BITS.get(base) ?? 64, isSigned: !isUnsigned };
    case "bit": {
      const bits = ([8, 16, 32] as const).find((it) => it >= (size ?? 1)) ?? 64;
      return { kind: "integer", bits, isSigned: false };
    }
    case "year":
      return { kind: "integer", bits: 16, isSigned: true };
    case "decimal":
      return size === undefined
        ? { kind: family }
        : { kind: family, precision: size, scale: scale ?? 0 };
    case "float":
    case "double":
      return { kind: "float", bits: family === "float" ? 32 : 64 };
    case "date":
    case "json":
      return { kind: family };
    case "time":
      return { kind: family, precision: size ?? 0 };
    case "datetime":
    case "timestamp":
      return { kind: "timestamp", hasZone: family === "timestamp", precision: size ?? 0 };
    case "bytes":
      return { kind: family, encoding: "hex" };
    case "fixed":
      return { kind: base === "uuid" ? "uuid" : "string" };
    case "string":
    case "enum":
    case "set":
      return { kind: "string" };
    default: {
      const rest: never = family;
      return rest;
    }
  }
}

/** The type of a new column. */
export function columnTypeOf({ native, type }: Field, { isMariaDb }: Server): string {
  if (native?.dialect !== "mysql") return typeFor(type);
  const { base, family, size = 0, scale = 0, labels } = parseType(native.name);
  const isCopied = family === "string"
    // In utf8mb4, the same text can need more bytes.
    ? base.endsWith("char") && size <= MAX_COPIED_CHARS
    : family === "fixed"
    ? isMariaDb
    // The catalog shows an emoji as `?`.
    : base !== "vector" && scale <= MAX_SCALE && !labels.some((it) => it.includes("?"));
  return isCopied && native.name !== "decimal" ? native.name : typeFor(type);
}

export function typeFor(type: FieldType): string {
  switch (type.kind) {
    case "integer": {
      const name = { 8: "tinyint", 16: "smallint", 32: "int", 64: "bigint" }[type.bits];
      return type.isSigned ? name : `${name} unsigned`;
    }
    case "decimal": {
      const { precision = MAX_DIGITS, scale = MAX_SCALE } = type;
      return precision > MAX_DIGITS || scale > MAX_SCALE
        ? "longtext"
        : `decimal(${precision},${scale})`;
    }
    case "float":
      return type.bits === 32 ? "float" : "double";
    case "string":
      return "longtext";
    case "bytes":
      return "longblob";
    case "boolean":
      return "tinyint(1)";
    case "date":
      return "date";
    case "uuid":
      return "char(36)";
    case "time":
      return type.precision > MAX_TIME_DIGITS ? "longtext" : "time(6)";
    case "timestamp":
      // A `timestamp` ends in 2038.
      return type.precision > MAX_TIME_DIGITS ? "longtext" : "datetime(6)";
    case "list":
    case "json":
    case "object":
      return "json";
    default: {
      const rest: never = type;
      return rest;
    }
  }
}

export function hasCollation({ family }: MysqlType): boolean {
  return family === "string" || family === "enum" || family === "set";
}
