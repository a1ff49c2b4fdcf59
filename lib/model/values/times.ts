/** Dates and times in ISO 8601, and as counts of days or units. */
import { dateOf, daysOf } from "./calendar.ts";
import type { Integer, Notation, TimeType } from "./notation.ts";

const DAY_SECONDS = 86_400;
/** 0001-01-01 and 9999-12-31. */
const FIRST_DAY = -719_162;
const LAST_DAY = 2_932_896;

const MINUTES = String.raw`:([0-5]\d)(?::([0-5]\d)(?:\.(\d+))?)?`;
const OFFSET = String.raw`[Zz]|([+-])([01]\d|2[0-3])(?::?([0-5]\d)(?::([0-5]\d))?)?`;
const CLOCK = new RegExp(String.raw`^(-?)(\d{1,3})${MINUTES}$`);
const DATE_TIME = new RegExp(
  String.raw`^([-+]?\d{4,7}-\d\d-\d\d)(?:[Tt ]([01]\d|2[0-4])${MINUTES}(?: ?(${OFFSET}))?)?( BC)?$`,
);
/** The usual form of a timestamp, whose parts have fixed places. */
const PLAIN_TIMESTAMP =
  /^[1-9]\d{3}-\d\d-\d\dT(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z|\+00:00)?$/;

export type Clock = {
  readonly seconds: number;
  /** The digits after the point, without zeros at the end. */
  readonly fraction: string;
};

export type DateTime = {
  /** As written; the day may not exist. */
  readonly date: string;
  readonly isBeforeChrist: boolean;
  readonly clock: Clock | undefined;
  readonly offsetSeconds: number | undefined;
};

/** Undefined unless it is a date, with or without a time. */
export function splitDateTime(text: string): DateTime | undefined {
  const match = DATE_TIME.exec(text);
  if (match === null) return undefined;
  const [, date = "", hours, minutes, seconds, digits, zone, sign] = match;
  const clock = hours === undefined ? undefined : clockOf(hours, minutes, seconds, digits);
  if (clock !== undefined && isAfterDay(clock)) return undefined;
  const offset = sign === undefined ? 0 : secondsOf(match[8], match[9], match[10]);
  const offsetSeconds = zone === undefined ? undefined : sign === "-" ? -offset : offset;
  return { date, isBeforeChrist: match[11] !== undefined, clock, offsetSeconds };
}

/** A time of day, or a duration such as `-100:30:00`. */
export function splitTime(text: string): (Clock & { readonly isNegative: boolean }) | undefined {
  const [, sign, hours, minutes, seconds, digits] = CLOCK.exec(text) ?? [];
  if (hours === undefined) return undefined;
  return { ...clockOf(hours, minutes, seconds, digits), isNegative: sign === "-" };
}

/** The count of days or units. Undefined unless the type has exactly this value. */
export function parseTime(text: string, type: TimeType, notation: Notation): Integer | undefined {
  if (type.kind === "time") {
    const time = splitTime(text);
    if (time === undefined) return undefined;
    if (!notation.hasDurations && (time.isNegative || isAfterDay(time))) return undefined;
    const count = countOf(time.seconds, time.fraction, type.precision);
    return count !== undefined && time.isNegative ? -count : count;
  }
  if (type.kind === "timestamp" && PLAIN_TIMESTAMP.test(text)) {
    const zoneChars = text.endsWith("Z") ? 1 : text[text.length - 6] === "+" ? 6 : 0;
    if (type.hasZone === zoneChars > 0) return parsePlain(text, zoneChars, type.precision);
  }
  const parts = splitDateTime(text);
  const days = parts && daysIn(parts);
  if (parts === undefined || days === undefined) return undefined;
  if (notation.hasCounts && (days < FIRST_DAY || days > LAST_DAY)) return undefined;
  const { clock, offsetSeconds } = parts;
  if (type.kind === "date") return clock === undefined && days === (days | 0) ? days : undefined;
  const isAccepted = clock === undefined
    ? notation.acceptsDates
    : offsetSeconds === undefined
    ? !type.hasZone || notation.assumesUtc
    : type.hasZone;
  if (!isAccepted) return undefined;
  const seconds = days * DAY_SECONDS + (clock?.seconds ?? 0) - (offsetSeconds ?? 0);
  return countOf(seconds, clock?.fraction ?? "", type.precision);
}

function parsePlain(text: string, zoneChars: number, precision: number): Integer | undefined {
  const year = 100 * twoDigitsAt(text, 0) + twoDigitsAt(text, 2);
  const days = daysOf(year, twoDigitsAt(text, 5), twoDigitsAt(text, 8));
  if (days === undefined) return undefined;
  const clock = 3_600 * twoDigitsAt(text, 11) + 60 * twoDigitsAt(text, 14) + twoDigitsAt(text, 17);
  let end = text.length - zoneChars;
  while (end > 20 && text[end - 1] === "0") end--;
  return countOf(days * DAY_SECONDS + clock, text.slice(20, end), precision);
}

function twoDigitsAt(text: string, at: number): number {
  return 10 * (text.charCodeAt(at) - 0x30) + text.charCodeAt(at + 1) - 0x30;
}

/** The function returns JSON. */
export function timePrinter(type: TimeType, notation: Notation): (count: Integer) => string {
  const isCount = (days: number) => notation.hasCounts && (days < FIRST_DAY || days > LAST_DAY);
  if (type.kind === "date") {
    return (count) => isCount(Number(count)) ? `${count}` : `"${dateOf(Number(count))}"`;
  }
  const { precision } = type;
  const unit = 10 ** precision;
  const zeros = notation.padsFractions ? /(000)+$/ : /0+$/;
  const textOf = (units: number) => {
    const part = units % unit;
    const fraction = part === 0 ? "" : `${part}`.padStart(precision, "0").replace(zeros, "");
    return clockText({ seconds: Math.floor(units / unit), fraction });
  };
  if (type.kind === "time") {
    return (count) => `"${count < 0 ? "-" : ""}${textOf(Math.abs(Number(count)))}"`;
  }
  const perDay = BigInt(unit * DAY_SECONDS);
  const zone = type.hasZone ? "Z" : "";
  // Neighbours mostly have the same day.
  let last = { days: NaN, date: "" };
  return (count) => {
    const whole = BigInt(count);
    const rest = Number(whole % perDay);
    const days = Number(whole / perDay) - (rest < 0 ? 1 : 0);
    if (isCount(days)) return `${count}`;
    if (days !== last.days) last = { days, date: dateOf(days) };
    return `"${last.date}T${textOf(rest < 0 ? rest + unit * DAY_SECONDS : rest)}${zone}"`;
  };
}

const TWO_DIGITS = Array.from({ length: 60 }, (_, i) => `${i}`.padStart(2, "0"));

export function clockText({ seconds, fraction }: Clock): string {
  const hours = Math.floor(seconds / 3_600);
  const minutes = TWO_DIGITS[Math.floor(seconds / 60) % 60];
  const time = `${TWO_DIGITS[hours] ?? hours}:${minutes}:${TWO_DIGITS[seconds % 60]}`;
  return fraction === "" ? time : `${time}.${fraction}`;
}

/** The same instant in UTC. Undefined if its day does not exist. */
export function toUtc(parts: DateTime): DateTime | undefined {
  const { clock, offsetSeconds = 0 } = parts;
  if (clock === undefined || (offsetSeconds === 0 && clock.seconds < DAY_SECONDS)) return parts;
  const days = daysIn(parts);
  if (days === undefined) return undefined;
  const seconds = clock.seconds - offsetSeconds;
  const shift = Math.floor(seconds / DAY_SECONDS);
  return {
    date: dateOf(days + shift),
    isBeforeChrist: false,
    clock: { seconds: seconds - shift * DAY_SECONDS, fraction: clock.fraction },
    offsetSeconds: 0,
  };
}

function daysIn({ date, isBeforeChrist }: DateTime): number | undefined {
  const year = Number(date.slice(0, -6));
  return daysOf(
    isBeforeChrist ? 1 - year : year,
    Number(date.slice(-5, -3)),
    Number(date.slice(-2)),
  );
}

function clockOf(hours: string, minutes?: string, seconds?: string, digits = ""): Clock {
  let end = digits.length;
  while (digits[end - 1] === "0") end--;
  return { seconds: secondsOf(hours, minutes, seconds), fraction: digits.slice(0, end) };
}

function secondsOf(hours = "0", minutes = "0", seconds = "0"): number {
  return 3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds);
}

/** 24:00:00 is still within the day. */
function isAfterDay({ seconds, fraction }: Clock): boolean {
  return seconds > DAY_SECONDS || (seconds === DAY_SECONDS && fraction !== "");
}

/** Undefined if digits would be lost. */
function countOf(seconds: number, fraction: string, precision: number): Integer | undefined {
  if (fraction.length > precision) return undefined;
  const part = fraction === "" ? 0 : Number(fraction.padEnd(precision, "0"));
  const whole = seconds * 10 ** precision;
  if (Math.abs(whole) + part <= Number.MAX_SAFE_INTEGER) return whole + part;
  return BigInt(seconds) * 10n ** BigInt(precision) + BigInt(part);
}
