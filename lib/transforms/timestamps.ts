/** Parsers that return a time as a JSON string in RFC 3339, or a day. */
import {
  compilePattern,
  epochParts,
  isInTimeRange,
  readIso,
  type TimeParts,
  toEpochMs,
  toPlainDate,
  type Warn,
} from "../model/expressions/mod.ts";
import { type Misfit, notA } from "./misfit.ts";

/**
 * Seconds, milliseconds, microseconds or nanoseconds from 1973 to 2286, or as far before 1970. Fewer digits are
 * rather a year, a day of a spreadsheet or 20261217.
 */
const EPOCH = /^(?:0|-?(\d{9,10}(?:\d{3}){0,3}))(?:\.\d+)?$/;
const SECONDS_DIGITS = 9;
const MONTH_DAY_HOUR = String.raw`(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])([01]\d|2[0-3])`;
/** 202603011000 and 260301100000. */
const DIGITS_TO_MINUTE = new RegExp(
  String.raw`^((19|20)\d\d${MONTH_DAY_HOUR}|[23]\d${MONTH_DAY_HOUR}[0-5]\d)[0-5]\d$`,
);
/** 2026030110. As seconds it is a time from 2033 on. */
const DIGITS_TO_HOUR = new RegExp(String.raw`^20\d\d${MONTH_DAY_HOUR}$`);
const YEAR_MS = 365 * 86_400_000;
/** Longer texts are not matched with a pattern. */
const MAX_CHARACTERS = 200;

const FORMAT_HINT = '; name its format, as in { timestamp: "%d/%m/%Y %H:%M", zone: Europe/Berlin }';
const DIGITS_HINT = '; name its format, such as { timestamp: "%Y%m%d%H%M" }, or "%s", "%Q", ' +
  '"%s%f" or "%s%N" for seconds, milliseconds, microseconds or nanoseconds since 1970';

export type TimeParser = (text: string, nowMs: number, warn?: Warn) => string | Misfit;

/** For ISO 8601 and times since 1970. `zone` is that of times without an offset. */
export function isoParser(zone?: string): TimeParser {
  return (text, nowMs, warn) => {
    const trimmed = text.trim();
    const parts = readIso(trimmed) ?? readEpoch(trimmed, nowMs);
    const json = parts && toJson(parts, zone, nowMs, warn);
    if (json === undefined) {
      return notA(
        `a timestamp${parts ? "" : /^-?\d+$/.test(trimmed) ? DIGITS_HINT : FORMAT_HINT}`,
        text,
      );
    }
    const isNormal = trimmed[10] === "T" && trimmed[16] === ":" && trimmed.endsWith("Z") &&
      !/[, ]/.test(trimmed);
    return isNormal ? `"${trimmed}"` : json;
  };
}

/** `pattern` has the directives of strftime. */
export function patternParser(pattern: string, zone?: string): TimeParser {
  const read = compilePattern(pattern);
  // The lines of a busy log have the same second.
  let last: { readonly text: string; readonly nowMs: number; readonly json: string } | undefined;
  return (text, nowMs, warn) => {
    if (last?.nowMs === nowMs && last.text === text) return last.json;
    const trimmed = text.trim();
    const parts = trimmed.length > MAX_CHARACTERS ? undefined : read(trimmed);
    const json = parts && toJson(parts, zone, nowMs, warn);
    if (json === undefined) return notA(`a timestamp like ${pattern}`, text);
    last = { text, nowMs, json };
    return json;
  };
}

/** Returns a day as YYYY-MM-DD. Without `pattern`, it reads what `isoParser` does. */
export function dateParser(pattern?: string, zone?: string): TimeParser {
  const read = pattern === undefined
    ? (text: string, nowMs: number) => readIso(text) ?? readEpoch(text, nowMs)
    : compilePattern(pattern);
  const expected = pattern === undefined
    ? 'a date; name its format, as in { date: "%d/%m/%Y" }'
    : `a date like ${pattern}`;
  return (text, nowMs) => {
    const trimmed = text.trim();
    const parts = trimmed.length > MAX_CHARACTERS ? undefined : read(trimmed, nowMs);
    const date = parts && toPlainDate(parts, zone, nowMs);
    if (date === undefined) return notA(expected, text);
    return `"${date}"`;
  };
}

/** Undefined for digits that can also be a date. */
function readEpoch(text: string, nowMs: number): TimeParts | undefined {
  const match = text.length > MAX_CHARACTERS ? null : EPOCH.exec(text);
  if (match === null) return undefined;
  const { length } = match[1] ?? "";
  const unitDigits = Math.max(0, length - SECONDS_DIGITS - length % 3);
  const parts = epochParts(text, unitDigits);
  const isFarAhead = (parts.epochMs ?? 0) > nowMs + YEAR_MS;
  const canBeDate = unitDigits === 0
    ? isFarAhead && DIGITS_TO_HOUR.test(text)
    : (length % 3 === 0 || (isFarAhead && length > 13)) && !text.includes(".") &&
      DIGITS_TO_MINUTE.test(text.slice(0, 12));
  return canBeDate ? undefined : parts;
}

/** Keeps digits beyond milliseconds. */
function toJson(
  parts: TimeParts,
  zone: string | undefined,
  nowMs: number,
  warn: Warn | undefined,
): string | undefined {
  const { fraction = "" } = parts;
  const date = new Date(
    toEpochMs(parts, zone, nowMs, warn) + Number(fraction.slice(0, 3).padEnd(3, "0")),
  );
  // A count since 1970 in a smaller unit than the pattern says would give a year of five digits.
  const isValid = parts.epochMs === undefined
    ? !Number.isNaN(date.getTime())
    : isInTimeRange(date.getTime());
  if (!isValid) return undefined;
  return `"${date.toISOString().slice(0, -1)}${fraction.slice(3).replace(/(?<!0)0+$/, "")}Z"`;
}
