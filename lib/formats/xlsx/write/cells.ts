/** The cell for a JSON value. What Excel would change is written as text, apart from the rules in docs/types.md. Pure. */
import { type Field, type FieldType, stringOf } from "../../../model/record/mod.ts";
import { daysOf, isExactFloat } from "../../../model/values/mod.ts";
import { decimalStyle, STYLES } from "./styles.ts";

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
  field: Field | undefined,
  isQuotient: boolean,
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
      return stringCell(stringOf(json), field?.type.kind);
    default:
      return numberCell(json, field, isQuotient);
  }
}

function stringCell(text: string, kind: FieldType["kind"] | undefined): Cell {
  const isTime = kind === "date" || kind === "time" || kind === "timestamp";
  return (isTime ? timeCell(text) : undefined) ?? { kind: "text", text };
}

function numberCell(text: string, field: Field | undefined, isQuotient: boolean): Cell {
  const type = field?.type;
  const isWhole = !/[.eE]/.test(text);
  const isShort = text.length <= EXACT_DIGITS && !/[eE]/.test(text);
  const stored = isShort ? text : storedNumber(text, field, isQuotient);
  if (stored === undefined) return { kind: "text", text };
  const scale = type?.kind === "decimal" ? type.scale ?? 0 : 0;
  const style = decimalStyle(scale) ??
    (isWhole && text.length > GENERAL_DIGITS ? STYLES.whole : STYLES.general);
  return {
    kind: "number",
    text: stored,
    style,
    width: stored.length + (isWhole ? scale + 1 : scale),
  };
}

/** Undefined if the number must be text. */
function storedNumber(
  text: string,
  field: Field | undefined,
  isQuotient: boolean,
): string | undefined {
  const digits = text.replace(/[eE].*/, "").replace(/[-.]/g, "").replace(/^0+|0+$/g, "");
  const size = Math.abs(Number(text));
  if (digits !== "" && (size < SMALLEST || size > LARGEST)) return undefined;
  // A cell stores a double with all its digits.
  const type = field?.type;
  if (type?.kind === "float") return isExactFloat(text, 64) ? text : undefined;
  if (isQuotient) return String(Number(text));
  // The zeros at the end of a long id count, so that all ids of its length are text.
  const wholeDigits = /^-?(\d*)/.exec(text)?.[1] ?? "";
  if (wholeDigits.length > EXACT_DIGITS) return undefined;
  if (digits.length <= EXACT_DIGITS) return text;
  const nearest = String(Number(text));
  // A file has doubles as decimals.
  if (field?.native === undefined) return nearest === text ? text : undefined;
  // A database gives an average as a decimal without a size, with as many digits as it likes.
  return type?.kind === "decimal" && type.precision === undefined ? nearest : undefined;
}

/** A time is written in UTC and cut to milliseconds, since Excel has no zones and no finer times. */
function timeCell(text: string): Cell | undefined {
  const [all, year, month, day, hours, minutes = 0, seconds = 0, fraction = "", zone] =
    MOMENT.exec(text) ?? [];
  if (!all || (year === undefined && zone !== undefined)) return undefined;
  const days = year === undefined ? -EPOCH_DAYS : daysOf(Number(year), Number(month), Number(day));
  if (days === undefined) return undefined;
  const ofSecond = Number(fraction.slice(0, 3).padEnd(3, "0"));
  const ofDay = toSeconds([hours ?? 0, minutes, seconds]) - offsetSeconds(zone);
  const serial = ((days + EPOCH_DAYS) * DAY_MS + ofDay * 1_000 + ofSecond) / DAY_MS;
  if (year !== undefined && (serial < FIRST_SERIAL || serial >= LAST_SERIAL + 1)) return undefined;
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
