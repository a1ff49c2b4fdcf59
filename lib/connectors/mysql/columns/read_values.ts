/** From a column to JSON. The text of a value is the same in a `select` and in the binary log. */
import { isJson, quoteString } from "../../../model/record/mod.ts";
import { floatText, nearestFloat } from "../../../model/values/mod.ts";
import {
  type DatabaseTraits,
  inNotation,
  type ToJson,
} from "../../../databases/changes/row_format.ts";
import type { Family, MysqlType } from "./types.ts";
import { ZERO_DATE } from "./zero_dates.ts";

export const ROW_TRAITS: DatabaseTraits = { normalizesJson: true };

/** An expression for the text of a value, with all its digits. Bytes are in hex. */
export function textOf(column: string, { family, isZeroNull }: MysqlType): string {
  if (family === "bytes") return `lower(hex(${column}))`;
  if (family === "float" || family === "double") return floatTextOf(column);
  const value = family === "bit" || family === "year" ? `cast(${column} as unsigned)` : column;
  const text = `convert(${value} using utf8mb4)`;
  return isZeroNull ? `if(${text} regexp '${ZERO_DATE.source}', null, ${text})` : text;
}

/** An expression for a `timestamp` as a `datetime` in UTC, whatever the zone of the session. A zero date stays. */
export function utcOf(column: string): string {
  const seconds = `unix_timestamp(${column})`;
  return `if(${seconds} > 0, timestamp '1970-01-01 00:00:00' + interval ${seconds} second, ${column})`;
}

/**
 * MySQL rounds the text of a double to 22 characters, except in JSON. MariaDB does not round, and skips
 * comments with this version. Without `.0`, both give the same text, and so the same checksum.
 * The product makes a double of a float; a sum would lose the sign of a zero.
 */
function floatTextOf(column: string): string {
  const exact = `/*!50708 cast( */ ${column} * 1e0 /*!50708 as json) */`;
  return `trim(trailing '.0' from convert(${exact} using utf8mb4))`;
}

export function converterOf({ family, isZeroNull }: MysqlType): ToJson {
  const convert = converterOfFamily(family);
  return isZeroNull ? (text) => ZERO_DATE.test(text) ? "null" : convert(text) : convert;
}

function converterOfFamily(family: Family): ToJson {
  switch (family) {
    case "integer":
    case "decimal":
    case "bit":
    case "year":
      // `zerofill` adds zeros.
      return inNotation("number", (text) => text[0] === "0" ? text.replace(/^0+(?=\d)/, "") : text);
    case "float":
    case "double": {
      const bits = family === "float" ? 32 : 64;
      return (text) => floatText(nearestFloat(text, bits), bits);
    }
    case "time":
      return (text) => `"${withoutZeros(text)}"`;
    case "datetime":
      return inNotation("padded timestamp", (text) => `"${toIso(text)}"`);
    case "timestamp":
      return inNotation("padded UTC timestamp", (text) => `"${toIso(text)}+00:00"`);
    case "bytes":
      return (text) => `"\\\\x${text}"`;
    case "json":
      // MariaDB stores text, which can be older than its check.
      return (text) => isJson(text) ? text : quoteString(text);
    case "date":
    case "string":
    case "enum":
    case "set":
    case "fixed":
      return quoteString;
    default: {
      const rest: never = family;
      return rest;
    }
  }
}

function toIso(text: string): string {
  return `${text.slice(0, 10)}T${withoutZeros(text.slice(11))}`;
}

function withoutZeros(time: string): string {
  return time.includes(".") ? time.replace(/\.?0*$/, "") : time;
}
