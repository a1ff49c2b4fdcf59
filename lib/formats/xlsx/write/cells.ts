/** The cell for a JSON value. What Excel would change is written as text, or reported. Pure. */
import { type FieldType, stringOf } from "../../../model/record/mod.ts";
import { daysOf } from "../../../model/values/mod.ts";
import { decimalStyle, STYLES } from "./styles.ts";

/** Each text follows "3 values were" in a warning. */
const CHANGES = {
  digits: "written as text, since Excel would round a number of more than 15 digits",
  rounded: "rounded to a number of Excel, which shows 15 digits",
  notNumber: "written as text, since Excel has no such number",
  notTime:
    "written as text, since Excel has only the dates from March 1900 to 9999, and times of day",
  zone: "written in UTC, since Excel has no time zones",
  fraction: "cut to milliseconds, since Excel has no finer times",
} as const;

export function describeChange(change: keyof typeof CHANGES, place: string): string {
  const remedy = change === "rounded"
    ? "; to keep all digits as text, cast the column to text in the query, or give it the type string"
    : "";
  return `${CHANGES[change]}, in ${place}${remedy}`;
}

export type OnChange = (change: keyof typeof CHANGES) => void;

export type Cell =
  | { readonly kind: "text"; readonly text: string }
  /** `width`: the characters that it shows. */
  | {
    readonly kind: "number";
    readonly text: string;
    readonly style: number;
    readonly width: number;
  }
  | { readonly kind: "boolean"; readonly text: "0" | "1" };

const EXACT_DIGITS = 15;
/** The general format shows a longer whole number with an exponent. */
const GENERAL_DIGITS = 11;
const SMALLEST = 1e-307;
const LARGEST = 9.99999999999999e307;
const DAY_MS = 86_400_000;
/** 1970-01-01 as a serial number. */
const EPOCH_DAYS = 25_569;
/** 1900-03-01. Excel counts a leap day before it that other programs do not. */
const FIRST_SERIAL = 61;
const LAST_SERIAL = 2_958_465;
const MOMENT =
  /^(?:(\d{4})-(\d\d)-(\d\d))?(?:[T ]?([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.(\d+))?)?(Z|[+-]\d\d(?::?\d\d){0,2})?)?$/;

/** Undefined for null. Only `type` makes a date of a string. */
export function cellOf(
  json: string,
  type: FieldType | undefined,
  onChange: OnChange,
): Cell | undefined {
  switch (json[0]) {
    case "n":
      return undefined;
    case "t":
    case "f":
      return { kind: "boolean", text: json[0] === "t" ? "1" : "0" };
    case "{":
    case "[":
      return { kind: "text", text: json };
    case '"':
      return stringCell(stringOf(json), type?.kind, onChange);
    default:
      return numberCell(json, type, onChange);
  }
}

function stringCell(text: string, kind: FieldType["kind"] | undefined, onChange: OnChange): Cell {
  if (kind === "date" || kind === "time" || kind === "timestamp") {
    const cell = timeCell(text, onChange);
    if (cell !== undefined) return cell;
    onChange("notTime");
  }
  if (kind === "float" || kind === "decimal") onChange("notNumber");
  return { kind: "text", text };
}

function numberCell(text: string, type: FieldType | undefined, onChange: OnChange): Cell {
  const isWhole = !/[.eE]/.test(text);
  const isShort = text.length <= EXACT_DIGITS && !/[eE]/.test(text);
  const change = isShort ? undefined : findLoss(text, type);
  if (change !== undefined) onChange(change);
  if (change === "digits" || change === "notNumber") return { kind: "text", text };
  const scale = type?.kind === "decimal" ? type.scale ?? 0 : 0;
  const style = decimalStyle(scale) ??
    (isWhole && text.length > GENERAL_DIGITS ? STYLES.whole : STYLES.general);
  const stored = change === "rounded" ? String(Number(text)) : text;
  return {
    kind: "number",
    text: stored,
    style,
    width: stored.length + (isWhole ? scale + 1 : scale),
  };
}

function findLoss(
  text: string,
  type: FieldType | undefined,
): "digits" | "rounded" | "notNumber" | undefined {
  const digits = text.replace(/[eE].*/, "").replace(/[-.]/g, "").replace(/^0+|0+$/g, "");
  const size = Math.abs(Number(text));
  if (digits !== "" && (size < SMALLEST || size > LARGEST)) return "notNumber";
  // A cell stores a double with all its digits.
  if (type?.kind === "float") return undefined;
  // The zeros at the end of a long id count, so that all ids of its length are text.
  const wholeDigits = /^-?(\d*)/.exec(text)?.[1] ?? "";
  if (wholeDigits.length > EXACT_DIGITS) return "digits";
  const isDouble = type === undefined && String(Number(text)) === text;
  return digits.length > EXACT_DIGITS && !isDouble ? "rounded" : undefined;
}

function timeCell(text: string, onChange: OnChange): Cell | undefined {
  const [all, year, month, day, hours, minutes = 0, seconds = 0, fraction = "", zone] =
    MOMENT.exec(text) ?? [];
  if (!all || (year === undefined && zone !== undefined)) return undefined;
  const days = year === undefined ? -EPOCH_DAYS : daysOf(Number(year), Number(month), Number(day));
  if (days === undefined) return undefined;
  const ofSecond = Number(fraction.slice(0, 3).padEnd(3, "0"));
  const ofDay = toSeconds([hours ?? 0, minutes, seconds]) - offsetSeconds(zone);
  const serial = ((days + EPOCH_DAYS) * DAY_MS + ofDay * 1_000 + ofSecond) / DAY_MS;
  if (year !== undefined && (serial < FIRST_SERIAL || serial >= LAST_SERIAL + 1)) return undefined;
  if (zone !== undefined) onChange("zone");
  if (/[1-9]/.test(fraction.slice(3))) onChange("fraction");
  const style = hours === undefined
    ? STYLES.date
    : STYLES[`${year === undefined ? "time" : "timestamp"}${ofSecond > 0 ? "Ms" : ""}`];
  const width = (year === undefined ? 0 : 11) + (hours === undefined ? 0 : 8) + (ofSecond && 4);
  return { kind: "number", text: String(serial), style, width };
}

function offsetSeconds(zone = "Z"): number {
  return (zone[0] === "-" ? -1 : 1) * toSeconds(zone.match(/\d\d/g) ?? []);
}

function toSeconds([hours = 0, minutes = 0, seconds = 0]: readonly (string | number)[]): number {
  return Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds);
}
