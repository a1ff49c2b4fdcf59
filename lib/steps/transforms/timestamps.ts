import { utcFormat, utcParse } from "d3-time-format";
import { notA } from "./parse_values.ts";

const ISO = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)\s*(Z|[+-]\d\d:?\d\d)?)?$/i;
/** 5 to 8 digits are rather a day of a spreadsheet, or 20261217, than a time before 1973. */
const EPOCH = /^(?:\d{1,4}|\d{9,13})(?:\.\d+)?$/;
const FROM_FRACTION_OR_ZONE = /%[LfZ].*/;
const LAST_ZONE = /[+-]\d\d(?::?\d\d)?(?!.*(?:[+-]\d|Z))/;
/** Below this a number is in seconds: as milliseconds it would be a time before 1973. */
const FIRST_EPOCH_MS = 1e11;

/** ISO 8601 or a time since 1970, as a JSON string in RFC 3339. */
export function parseTimestamp(text: string): string {
  const trimmed = text.trim();
  const [, date, time = "00:00", zone = "Z"] = ISO.exec(trimmed) ?? [];
  if (date !== undefined) {
    // Date turns 30 February into a day in March.
    if (new Date(date).getUTCDate() !== Number(date.slice(-2))) throw notA("a timestamp", text);
    // A date keeps fractions of a millisecond if it can stay as it is.
    const isNormal = trimmed[10] === "T" && trimmed.endsWith("Z") && time.length >= 8;
    if (isNormal && !Number.isNaN(Date.parse(trimmed))) return `"${trimmed}"`;
    return toJson(new Date(`${date}T${time}${zone}`), text);
  }
  if (!EPOCH.test(trimmed)) throw notA("a timestamp", text);
  const epoch = Number(trimmed);
  return toJson(new Date(epoch < FIRST_EPOCH_MS ? epoch * 1_000 : epoch), text);
}

/** `pattern` has the directives of strftime. */
export function timestampParser(pattern: string): (text: string) => string {
  const parse = utcParse(pattern);
  const format = utcFormat(pattern.replace(FROM_FRACTION_OR_ZONE, ""));
  const hasZone = pattern.includes("%Z");
  return (text) => {
    const trimmed = text.trim();
    const date = parse(trimmed);
    // The parser carries over: month 17 would be May of the next year.
    const local = hasZone ? parse(trimmed.replace(LAST_ZONE, "Z")) : date;
    const isValid = local !== null && digitsOf(trimmed).startsWith(digitsOf(format(local)));
    return toJson(isValid ? date : null, text, ` like ${pattern}`);
  };
}

/** Without zeros, which are optional as padding. */
function digitsOf(text: string): string {
  return text.replace(/[^1-9]/g, "");
}

function toJson(date: Date | null, text: string, like = ""): string {
  if (date === null || Number.isNaN(date.getTime())) throw notA(`a timestamp${like}`, text);
  return `"${date.toISOString()}"`;
}
