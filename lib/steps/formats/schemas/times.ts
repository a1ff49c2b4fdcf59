/** Dates and times as counts of units, and as JSON text. */
import type { FieldType } from "../../../model/record/mod.ts";
import type { Integer } from "./bytes.ts";
import { fail, toInteger } from "./values.ts";

/** A count of days, or of 10^-precision seconds since midnight or 1970. */
export type TimeType = FieldType & { readonly kind: "date" | "time" | "timestamp" };

const DAY_SECONDS = 86_400;
const [FIRST_DAY, LAST_DAY] = [-719_162, 2_932_896];
const CLOCK = String.raw`(\d{2,3}):([0-5]\d)(?::([0-5]\d)(?:\.(\d+))?)?`;
const DATE = /^"(\d{4}-\d\d-\d\d)"$/;
const TIME = new RegExp(`^"(-?)${CLOCK}"$`);
const TIMESTAMP = new RegExp(
  String.raw`^"(\d{4}-\d\d-\d\d)[Tt ]${CLOCK}([Zz]|([+-])([01]\d|2[0-3])(?::?([0-5]\d))?)?"$`,
);

/** Outside the years 1 to 9999 it stays a number. */
export function timeText(count: Integer, type: TimeType): string {
  if (type.kind === "date") {
    const date = dateOf(Number(count));
    return date === undefined ? `${count}` : `"${date}"`;
  }
  const { precision } = type;
  if (type.kind === "time") {
    const [seconds, fraction] = split(count < 0 ? -count : count, precision);
    return `"${count < 0 ? "-" : ""}${clockOf(seconds, fraction, precision)}"`;
  }
  const [seconds, fraction] = split(count, precision);
  const days = Math.floor(seconds / DAY_SECONDS);
  const date = dateOf(days);
  if (date === undefined) return `${count}`;
  const clock = clockOf(seconds - days * DAY_SECONDS, fraction, precision);
  return `"${date}T${clock}${type.hasZone ? "Z" : ""}"`;
}

/** A number is the count itself. A time without an offset is UTC. Throws ValueError. */
export function toCount(json: string, type: TimeType): bigint {
  if (/^-?\d/.test(json)) return BigInt(toInteger(json, 64));
  if (type.kind === "date") {
    return BigInt(daysOf(DATE.exec(json)?.[1]) ?? fail(json, "a date, such as 2026-03-01"));
  }
  const { precision } = type;
  const digits = `with ${precision} digits after the point`;
  if (type.kind === "time") {
    const [, sign, ...clock] = TIME.exec(json) ?? [];
    const count = countOf(clock, 0, precision) ?? fail(json, `a time ${digits}`);
    return sign === "-" ? -count : count;
  }
  const [, date, ...rest] = TIMESTAMP.exec(json) ?? [];
  const [zone, sign, hours = "0", minutes = "0"] = rest.slice(4);
  const offset = (sign === "-" ? -60 : 60) * (60 * Number(hours) + Number(minutes));
  const days = daysOf(date);
  const fits = days !== undefined && Number(rest[0]) < 24 && (type.hasZone || zone === undefined);
  return (fits ? countOf(rest, days * DAY_SECONDS - offset, precision) : undefined) ??
    fail(json, `a timestamp ${type.hasZone ? "" : "without a zone, "}${digits}`);
}

/** As `toCount`, for a time within a day. Other programs fail at a message with any other. */
export function toTimeOfDay(json: string, type: TimeType): bigint {
  const count = toCount(json, type);
  const day = BigInt(DAY_SECONDS) * 10n ** BigInt(type.kind === "time" ? type.precision : 0);
  return count >= 0 && count < day ? count : fail(json, "a time of day, before 24:00");
}

/** Into whole seconds, and the units after them. */
function split(count: Integer, precision: number): [seconds: number, fraction: number] {
  const unit = 10 ** precision;
  if (typeof count === "number") return [Math.floor(count / unit), (count % unit + unit) % unit];
  const fraction = (count % BigInt(unit) + BigInt(unit)) % BigInt(unit);
  return [Number((count - fraction) / BigInt(unit)), Number(fraction)];
}

function dateOf(days: number): string | undefined {
  if (days < FIRST_DAY || days > LAST_DAY) return undefined;
  return new Date(days * DAY_SECONDS * 1_000).toISOString().slice(0, 10);
}

function daysOf(date: string | undefined): number | undefined {
  const days = Date.parse(date ?? "") / DAY_SECONDS / 1_000;
  return Number.isInteger(days) && dateOf(days) === date ? days : undefined;
}

function clockOf(seconds: number, fraction: number, precision: number): string {
  const parts = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60, seconds % 60];
  const digits = `${fraction}`.padStart(precision, "0").replace(/(000)+$/, "");
  return parts.map((part) => `${part}`.padStart(2, "0")).join(":") + (digits && `.${digits}`);
}

/** Undefined if digits would be lost. */
function countOf(
  [hours, minutes, seconds = "0", fraction = ""]: readonly (string | undefined)[],
  startSeconds: number,
  precision: number,
): bigint | undefined {
  if (hours === undefined || /[1-9]/.test(fraction.slice(precision))) return undefined;
  const whole = startSeconds + 3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds);
  return BigInt(whole) * 10n ** BigInt(precision) +
    BigInt(fraction.slice(0, precision).padEnd(precision, "0"));
}
