/** Parsers that return a time as a JSON string in RFC 3339, or a day. */
import {
  compilePattern,
  readIso,
  type TimeParts,
  toEpochMs,
  toPlainDate,
  type Warn,
} from "../model/expressions/mod.ts";
import { type Misfit, notA } from "./misfit.ts";

/**
 * Seconds from 1973 to 2286, or milliseconds from 1973. Fewer digits are rather a year, a day of a
 * spreadsheet or 20261217.
 */
const EPOCH = /^(?:(0|\d{9,10})(?:\.(\d+))?|(\d{12,13})(?:\.(\d+))?)$/;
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
const DIGITS_HINT = '; name its format, such as { timestamp: "%Y%m%d%H%M" }, or "%s" for seconds ' +
  'and "%Q" for milliseconds since 1970';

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
  const [, seconds, fraction = "", ms, rest = ""] = EPOCH.exec(text) ?? [];
  if (ms !== undefined) {
    if (DIGITS_TO_MINUTE.test(text)) return undefined;
    return { epochMs: Number(ms.slice(0, -3)) * 1_000, fraction: ms.slice(-3) + rest };
  }
  if (seconds === undefined) return undefined;
  const epochMs = Number(seconds) * 1_000;
  return epochMs > nowMs + YEAR_MS && DIGITS_TO_HOUR.test(text) ? undefined : { epochMs, fraction };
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
  if (Number.isNaN(date.getTime())) return undefined;
  return `"${date.toISOString().slice(0, -1)}${fraction.slice(3, 9).replace(/0+$/, "")}Z"`;
}
