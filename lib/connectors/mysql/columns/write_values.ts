/** From JSON to a column. MySQL rounds, pads and guesses even in strict mode, so such values are refused here. */
import { Buffer } from "node:buffer";
import type { FieldType } from "../../../model/record/mod.ts";
import {
  clockText,
  isExactFloat,
  parseBytes,
  parseFloatOf,
  plainDecimal,
  splitDateTime,
  splitTime,
  toUtc,
} from "../../../model/values/mod.ts";
import { fitOfColumn, isNotFinite } from "../../../databases/sql/allowed_changes.ts";
import { invalidValue, parseString } from "../../../databases/sql/rows.ts";
import { quoteText } from "../connection/quote.ts";
import { findInexactNumber } from "./json_numbers.ts";
import { hasCollation, holdsNegativeZero, type MysqlType, valuesOf } from "./types.ts";

export type Target = MysqlType & {
  readonly name: string;
  /** JSON is stored as numbers, not as its text. */
  readonly isBinaryJson?: boolean;
};

const PLAIN_INTEGER = /^(0|-?[1-9]\d{0,19})$/;
const PLAIN_FRACTION = /^-?(0|[1-9]\d{0,19})\.\d{0,29}[1-9]$/;
/** Of a decimal: more are out of range, whatever their exponent. */
const MAX_DIGITS = 65;
const OUT_OF_RANGE = "9999-12-31 00:00:00";

/**
 * One text for all notations of a value that is not null. Throws WriteError if the column would change it.
 * `given`: the type of its field.
 */
export function toText(json: string, column: Target, given?: FieldType): string {
  const { family, name } = column;
  if (family === "json") return column.isBinaryJson ? checkNumbers(json, column) : json;
  const text = json[0] !== '"'
    ? json
    : json.includes("\\")
    ? parseString(json, name)
    : json.slice(1, -1);
  const result = convert(text, column, given);
  if (result !== undefined) return result;
  const isOtherFormat = /^(date|timestamp)/.test(family) && splitDateTime(text) === undefined;
  const isInexact = fitOfColumn(valuesOf(column))?.(json) === "rounded";
  const cause = isOtherFormat ? "unknown_date_format" : isInexact ? "inexact_value" : undefined;
  const remedy = isInexact || isNotFinite(json) ? "" : "; change the column's type";
  throw invalidValue(
    name,
    json,
    `is not a value that ${column.type} holds exactly${remedy}`,
    cause,
  );
}

/** `toText` drops the sign of a zero, since a key finds its row with either. */
export function isNegativeZero(json: string, column: MysqlType): boolean {
  return json[0] === "-" && holdsNegativeZero(column) && Number(json) === 0;
}

export function toLiteral(text: string, { family, isInZone }: MysqlType): string {
  switch (family) {
    case "timestamp":
      return isInZone ? toInstant(text) : quoteText(text);
    case "integer":
    case "bit":
    case "year":
    case "decimal":
      return text;
    case "float":
    case "double":
      return text.includes("e") ? text : `${text}e0`;
    case "bytes":
      return `x'${text}'`;
    default:
      return quoteText(text);
  }
}

/**
 * A time in UTC as an expression that means it in every zone. A zero date stays. One that is out of range must
 * be refused in every zone too.
 */
function toInstant(text: string): string {
  const [whole = "", fraction] = text.split(".");
  const seconds = Date.parse(`${whole.replace(" ", "T")}Z`) / 1_000;
  const isDay = Number.isFinite(seconds) &&
    new Date(1_000 * seconds).toISOString().startsWith(text.slice(0, 10));
  if (!isDay) return quoteText(text);
  const instant = `from_unixtime(${seconds}${fraction === undefined ? "" : `.${fraction}`})`;
  if (seconds < 1) return quoteText(OUT_OF_RANGE);
  return seconds < 2 ** 31 ? instant : `coalesce(${instant}, ${quoteText(OUT_OF_RANGE)})`;
}

/** What is equal only for the same characters, whatever the collation. */
export function exactly(expression: string, column: MysqlType): string {
  return hasCollation(column) ? `cast(convert(${expression} using utf8mb4) as binary)` : expression;
}

/** A condition for the rows whose `columns` have one of these lists of literals. It can use their index. */
export function matches(
  columns: readonly (readonly [expression: string, type: Target])[],
  rows: readonly (readonly string[])[],
): string {
  const [[first, firstType] = [], ...rest] = columns;
  if (firstType !== undefined && rest.length === 0 && firstType.family === "integer") {
    if (rows.every(([literal]) => literal !== "null")) return `${first} in (${rows.join()})`;
  }
  return rows.map((literals) =>
    columns.map(([name, column], i) => {
      const literal = literals[i] ?? "null";
      if (literal === "null") return `${name} is null`;
      if (column.isBinaryJson) return `${name} = cast(${literal} as json)`;
      const isEqual = `${name} = ${literal}`;
      if (!hasCollation(column)) return isEqual;
      return `${isEqual} and ${exactly(name, column)} = cast(${literal} as binary)`;
    }).join(" and ")
  ).join(" or ");
}

function convert(text: string, column: Target, given: FieldType | undefined): string | undefined {
  const { family, base, labels, size } = column;
  switch (family) {
    case "integer":
    case "bit":
      if (PLAIN_INTEGER.test(text)) return family === "bit" && text[0] === "-" ? undefined : text;
      return text === "true" ? "1" : text === "false" ? "0" : toDecimal(text, 0);
    case "year":
      // Smaller numbers get a century.
      return /^(0|\d{4})$/.exec(toDecimal(text, 0) ?? "")?.[0];
    case "decimal":
      return PLAIN_INTEGER.test(text)
        ? text
        : toDecimal(text, column.scale ?? (size ? 0 : MAX_DIGITS));
    case "float":
    case "double":
      return toFloat(text, column);
    case "date":
    case "datetime":
    case "timestamp":
      return toDateTime(text, column);
    case "time": {
      const time = splitTime(text);
      if (time === undefined || time.fraction.length > (size ?? 0)) return undefined;
      return `${time.isNegative ? "-" : ""}${clockText(time)}`;
    }
    case "string":
      return base === "char" && text.endsWith(" ") ? undefined : text;
    case "enum":
    case "set": {
      // The catalog shows an emoji as `?`. A number would be taken for the position of a label.
      const parts = family === "enum" ? [text] : text.split(",").filter(() => text !== "");
      const places = parts.map((it) =>
        labels.indexOf(it.replaceAll(/[\u{10000}-\u{10ffff}]/gu, "?"))
      );
      if (places.includes(-1)) return undefined;
      return parts.map((it, i) => [places[i] ?? 0, it] as const).sort(([a], [b]) => a - b)
        .map(([, it]) => it).join();
    }
    case "bytes": {
      const hex = toHex(text, given);
      return base === "binary" && hex?.length !== 2 * (size ?? 1) ? undefined : hex;
    }
    case "fixed":
    case "json":
      return text.toLowerCase();
    default: {
      const rest: never = family;
      return rest;
    }
  }
}

/** Without an exponent or needless zeros. */
function toDecimal(text: string, scale: number): string | undefined {
  if (PLAIN_FRACTION.test(text) && text.length - text.indexOf(".") <= scale + 1) return text;
  return plainDecimal(text, scale, MAX_DIGITS);
}

function toFloat(text: string, { family, scale }: Target): string | undefined {
  const bits = family === "float" ? 32 : 64;
  const value = parseFloatOf(text, bits);
  if (value === undefined || !isExactFloat(text, bits)) return undefined;
  if (scale !== undefined && toDecimal(text, scale) === undefined) return undefined;
  return `${value}`;
}

/** In UTC. A day that does not exist, such as 0000-00-00, is left to the server. */
function toDateTime(text: string, { family, size = 0 }: Target): string | undefined {
  const given = splitDateTime(text);
  const utc = given && toUtc(given);
  if (utc === undefined || utc.isBeforeChrist || utc.date.length !== 10) return undefined;
  const { date, clock = { seconds: 0, fraction: "" } } = utc;
  if (clock.fraction.length > size) return undefined;
  if (family !== "date") return `${date} ${clockText(clock)}`;
  return clock.seconds === 0 ? date : undefined;
}

function toHex(text: string, given: FieldType | undefined): string | undefined {
  if (given?.kind === "bytes" && given.encoding === "base64") return parseBytes(text)?.toHex();
  const isHex = given?.kind !== "string" && text.startsWith("\\x");
  return ((isHex ? parseBytes(text) : undefined) ?? Buffer.from(text)).toHex();
}

function checkNumbers(json: string, { name }: Target): string {
  const inexact = findInexactNumber(json);
  if (inexact === undefined) return json;
  throw invalidValue(name, inexact, "would be rounded in a json column", "inexact_value");
}
