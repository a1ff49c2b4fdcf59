/** What the number in a cell means, by its format. No time zone is involved. */
import { format, getFormatInfo, tokenize } from "numfmt";
import { clockText, dateOf, daysOf } from "../../model/values/mod.ts";
import type { KnownCell } from "../typing/typing.ts";

export type Style =
  | { readonly kind: "number" | "date" | "datetime" | "time" | "duration" }
  /** Pads whole numbers with zeros. */
  | { readonly kind: "code"; readonly pattern: string };

export const NUMBER: Style = { kind: "number" };

const DAY_MS = 86_400_000;
/** 1899-12-30 and 1904-01-01, in days since 1970. */
const EPOCH_1900 = -25_569;
const EPOCH_1904 = -24_107;
/** Excel counts 1900-02-29, which did not exist. */
const FALSE_LEAP_DAY = 60;
/** 0001-01-01 and 9999-12-31. */
const FIRST_DAY = -719_162;
const LAST_DAY = 2_932_896;
/** A larger number with the format of a time is a timestamp. */
const MAX_DURATION_DAYS = 366;
const ISO = /^(?:(\d{4})-(\d\d)-(\d\d))?(?:T?(\d\d):(\d\d)(?::(\d\d(?:\.\d+)?))?)?$/;
const ISO_DURATION = /^(-?)P(?=.*\d)(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/;

/** The formats that a workbook only refers to (ECMA-376, 18.8.30), with those of East Asia and Thailand. */
export function builtInStyle(id: number): Style {
  const isIn = (from: number, to: number): boolean => id >= from && id <= to;
  if (id === 46 || id === 79) return { kind: "duration" };
  if (id === 22 || id === 77) return { kind: "datetime" };
  if (isIn(18, 21) || isIn(32, 33) || isIn(45, 47) || isIn(75, 76) || isIn(78, 80)) {
    return { kind: "time" };
  }
  const isDate = isIn(14, 17) || isIn(27, 36) || isIn(50, 58) || isIn(71, 81);
  return isDate ? { kind: "date" } : NUMBER;
}

export function styleOf(pattern: string): Style {
  try {
    const { type } = getFormatInfo(pattern);
    if (type === "error") return styleByLetters(pattern);
    const [first = ""] = tokenize(pattern).map((it) => `${it.type}`).join(" ").split("BREAK");
    if (first.includes("DURATION")) return { kind: "duration" };
    if (type === "date" || type === "datetime" || type === "time") return { kind: type };
    const isCode = type === "number" && /ZERO.*ZERO/.test(first) && !/POINT|SCALE/.test(first);
    return isCode ? { kind: "code", pattern } : NUMBER;
  } catch {
    return styleByLetters(pattern);
  }
}

/** Guesses the style of a number format that the library refuses, such as one with microseconds. */
function styleByLetters(pattern: string): Style {
  const [first = ""] = pattern.replaceAll(/"[^"]*"|[\\_*].|general/gi, "").split(";");
  if (/\[(h+|m+|s+)\]/i.test(first)) return { kind: "duration" };
  const letters = first.replaceAll(/\[[^\]]*\]/g, "");
  const hasDate = /yy|dd|d\W*m|m\W*d/i.test(letters);
  const hasTime = /h:m|m:s/i.test(letters);
  if (hasDate) return { kind: hasTime ? "datetime" : "date" };
  return hasTime ? { kind: "time" } : NUMBER;
}

/** Undefined if `text` is not a number. */
export function numberCell(text: string, style: Style, is1904: boolean): KnownCell | undefined {
  const value = Number(text);
  if (!Number.isFinite(value)) return undefined;
  if (style.kind === "code" && Number.isSafeInteger(value) && value >= 0) {
    return { kind: "text", text: format(style.pattern, value, { nbsp: false }) };
  }
  const isTime = style.kind !== "number" && style.kind !== "code";
  return (isTime && timeCell(value, style, is1904)) ||
    { kind: "number", text: numberText(text, value) };
}

/** For a cell that has its date in ISO 8601. */
export function isoCell(text: string, style: Style): KnownCell {
  const [all, year, month, day, hours, minutes = 0, seconds = 0] = ISO.exec(text) ?? [];
  if (all === undefined) return isoDurationCell(text, style) ?? { kind: "time", text };
  const ms = Math.round(
    ((Number(hours ?? 0) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000,
  );
  const days = daysOf(Number(year), Number(month), Number(day));
  if (year === undefined || (style.kind === "time" && year === "1899")) {
    return { kind: "time", text: clockOf(ms) };
  }
  if (days === undefined) return { kind: "text", text };
  return momentCell(days * DAY_MS + ms, hours === undefined || style.kind === "date");
}

/** A strict workbook has `PT36H30M0S` for a duration. */
function isoDurationCell(text: string, style: Style): KnownCell | undefined {
  const [all, sign, days = 0, hours = 0, minutes = 0, seconds = 0] = ISO_DURATION.exec(text) ?? [];
  if (all === undefined) return undefined;
  const allMinutes = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes);
  const ms = Math.round((allMinutes * 60 + Number(seconds)) * 1_000);
  const isOfDay = style.kind === "time" && sign === "" && ms < DAY_MS;
  return { kind: isOfDay ? "time" : "text", text: sign + clockOf(ms) };
}

/** Below a microsecond of a time since 1970, and far below a cent. */
const MAX_NOISE = 5e-7;

function numberText(text: string, value: number): string {
  if (Number.isInteger(value)) return /^-?[1-9]\d*$/.test(text) ? text : `${value}`;
  const exact = `${value}`;
  if (exact.length <= 15) return exact;
  // 0.1 + 0.2 is 0.3 in the 15 digits that Excel shows. A third keeps all its digits.
  const shown = Number(value.toPrecision(15));
  const isNoise = shown === Number(value.toPrecision(12)) && Math.abs(value - shown) < MAX_NOISE;
  return isNoise ? `${shown}` : exact;
}

/** Undefined if the number is no date. Excel has milliseconds. */
function timeCell(serial: number, { kind }: Style, is1904: boolean): KnownCell | undefined {
  const ms = Math.round(serial * DAY_MS);
  if (!Number.isSafeInteger(ms)) return undefined;
  const days = Math.floor(ms / DAY_MS);
  const hasNoDate = kind === "time" || (kind === "datetime" && !is1904);
  if (days === 0 && hasNoDate) return { kind: "time", text: clockOf(ms) };
  if (kind === "duration" || (kind === "time" && days < MAX_DURATION_DAYS)) {
    return { kind: "text", text: `${ms < 0 ? "-" : ""}${clockOf(Math.abs(ms))}` };
  }
  if (!is1904 && days === 0) return undefined;
  if (!is1904 && days === FALSE_LEAP_DAY) {
    return {
      kind: "text",
      text: `1900-02-29${ms % DAY_MS === 0 ? "" : `T${clockOf(ms % DAY_MS)}`}`,
    };
  }
  const epoch = is1904 ? EPOCH_1904 : EPOCH_1900 + (days > 0 && days < FALSE_LEAP_DAY ? 1 : 0);
  if (epoch + days < FIRST_DAY || epoch + days > LAST_DAY) return undefined;
  return momentCell(epoch * DAY_MS + ms, kind === "date");
}

/** A time of day is kept also if the format hides it. */
function momentCell(ms: number, showsOnlyDate: boolean): KnownCell {
  const days = Math.floor(ms / DAY_MS);
  const ofDay = ms - days * DAY_MS;
  const time = showsOnlyDate && ofDay === 0 ? "" : `T${clockOf(ofDay)}`;
  return { kind: "time", text: dateOf(days) + time };
}

function clockOf(ms: number): string {
  const fraction = `${ms % 1_000}`.padStart(3, "0").replace(/0+$/, "");
  return clockText({ seconds: Math.floor(ms / 1_000), fraction });
}
