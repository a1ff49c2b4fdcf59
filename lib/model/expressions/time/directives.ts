/** The directives of strptime. */
import { ZONE_NAMES } from "./zone_names.ts";

/** What a text says about a time. */
export type TimeParts = Partial<Record<Part, number>> & { fraction?: string; offset?: string };

export type Part =
  | "year"
  | "month"
  | "day"
  | "dayOfYear"
  | "hour"
  | "minute"
  | "second"
  /** 0 or 12. */
  | "halfDay"
  /** 0 is Sunday. */
  | "weekday"
  | "isoWeek"
  | "sundayWeek"
  | "mondayWeek"
  | "epochMs";

export type Directive = {
  readonly part: keyof TimeParts;
  /** Of a regular expression, without groups. */
  readonly source: string;
  /** Digits of a number whose padding is optional if no other number touches it. */
  readonly width?: number;
  /** Returns NaN for a value that is out of range. */
  readonly read: (text: string) => number | string;
  /** The unit of a time since 1970 is 10^-`unitDigits` seconds. */
  readonly unitDigits?: number;
};

export const MONTHS =
  "january february march april may june july august september october november " +
  "december";
export const WEEKDAYS = "sunday monday tuesday wednesday thursday friday saturday";
export const OFFSET = String.raw`Z|UTC?|GMT|(?:UTC|GMT)?[+-]\d\d(?::?\d\d){0,2}|${
  ZONE_NAMES.join("|")
}`;

function number(part: Part, width: number, min: number, max: number): Directive {
  const read = (text: string) => Number(text) >= min && Number(text) <= max ? Number(text) : NaN;
  return { part, source: `\\d{1,${width}}`, width, read };
}

function name(part: Part, list: string, first: number): Directive {
  const names = list.split(" ");
  const source = names.map((one) => `${one.slice(0, 3)}(?:${one.slice(3)})?`).join("|");
  const read = (text: string) => first + names.findIndex((it) => it.startsWith(text.toLowerCase()));
  return { part, source, read };
}

/** A count of milliseconds or less. Behind a decimal mark, `FRACTION` takes its place. */
function subsecond(width: number): Directive {
  return {
    part: "fraction",
    source: `\\d{1,${width}}`,
    width,
    read: (it) => it.padStart(width, "0"),
  };
}

function epoch(unitDigits: number): Directive {
  return { part: "epochMs", source: "-?\\d+", read: (text) => text, unitDigits };
}

export const FRACTION: Directive = { part: "fraction", source: "\\d{1,9}", read: (text) => text };

const YEAR: Directive = { part: "year", source: "\\d{4}", width: 4, read: Number };
const SHORT_YEAR: Directive = {
  part: "year",
  source: "\\d\\d",
  width: 2,
  read: (text) => Number(text) + (Number(text) > 68 ? 1900 : 2000),
};
const ZONE: Directive = { part: "offset", source: OFFSET, read: (text) => text };

export const DIRECTIVES: ReadonlyMap<string, Directive> = new Map(Object.entries<Directive>({
  Y: YEAR,
  G: YEAR,
  y: SHORT_YEAR,
  g: SHORT_YEAR,
  m: number("month", 2, 1, 12),
  b: name("month", MONTHS, 1),
  B: name("month", MONTHS, 1),
  q: { part: "month", source: "[1-4]", width: 1, read: (text) => Number(text) * 3 - 2 },
  d: number("day", 2, 1, 31),
  j: number("dayOfYear", 3, 1, 366),
  H: number("hour", 2, 0, 23),
  I: number("hour", 2, 0, 12),
  p: { part: "halfDay", source: "[ap]m", read: (text) => /p/i.test(text) ? 12 : 0 },
  M: number("minute", 2, 0, 59),
  S: number("second", 2, 0, 59),
  L: subsecond(3),
  f: subsecond(6),
  N: subsecond(9),
  a: name("weekday", WEEKDAYS, 0),
  A: name("weekday", WEEKDAYS, 0),
  u: number("weekday", 1, 1, 7),
  w: number("weekday", 1, 0, 6),
  V: number("isoWeek", 2, 1, 53),
  U: number("sundayWeek", 2, 0, 53),
  W: number("mondayWeek", 2, 0, 53),
  s: epoch(0),
  Q: epoch(3),
  z: ZONE,
  Z: ZONE,
}));

/** Directives that stand for others. */
export const ALIASES: ReadonlyMap<string, string> = new Map(Object.entries({
  F: "%Y-%m-%d",
  D: "%m/%d/%y",
  T: "%H:%M:%S",
  R: "%H:%M",
  r: "%I:%M:%S %p",
  x: "%m/%d/%Y",
  X: "%I:%M:%S %p",
  c: "%m/%d/%Y, %I:%M:%S %p",
  e: "%d",
  h: "%b",
  k: "%H",
  l: "%I",
  P: "%p",
  n: " ",
  t: " ",
}));
