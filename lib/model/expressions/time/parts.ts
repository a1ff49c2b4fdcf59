/** Makes an instant of the parts of a time. */
import type { Warn } from "../warn.ts";
import { EvaluationError } from "../evaluation_error.ts";
import type { TimeParts } from "./directives.ts";
import { isInTimeRange } from "./values.ts";
import { isZoneName, offsetOfName } from "./zone_names.ts";

const DAY_MS = 86_400_000;
/** Allows for zones and wrong clocks. */
const MAX_AHEAD_MS = 3 * DAY_MS;

const REPEATED_TIME = "some local times occur twice, as the clocks go back, and are read as the " +
  "first; only an offset in the input tells them apart";

/** Milliseconds since 1970, without the fraction; NaN if there is no such day or time. */
export function toEpochMs(
  parts: TimeParts,
  zone: string | undefined,
  nowMs: number,
  warn?: Warn,
): number {
  if (parts.epochMs !== undefined) return parts.epochMs;
  const { hour = 0, minute = 0, second = 0, halfDay, offset } = parts;
  if (halfDay === 0 && hour > 12) return NaN;
  const hours = halfDay === undefined ? hour : hour % 12 + halfDay;
  const localMs = dayOf(parts, nowMs) + ((hours * 60 + minute) * 60 + second) * 1_000;
  if (Number.isNaN(localMs)) return NaN;
  if (offset !== undefined) return localMs - offsetMs(offset.toUpperCase(), zone, localMs);
  return zone === undefined ? localMs : inZone(localMs, zone, warn);
}

/**
 * The day as YYYY-MM-DD; undefined if there is none such. It is the day that is written, unless the
 * parts name an instant and `zone` is set.
 */
export function toPlainDate(
  parts: TimeParts,
  zone: string | undefined,
  nowMs: number,
): string | undefined {
  const { offset, ...local } = parts;
  const isConverted = zone !== undefined && (offset ?? parts.epochMs) !== undefined;
  const ms = isConverted ? toEpochMs(parts, zone, nowMs) : toEpochMs(local, undefined, nowMs);
  if (!isInTimeRange(ms)) return undefined;
  return new Date(isConverted ? ms + zoneOffsetMs(zone, ms) : ms).toISOString().split("T")[0];
}

function zoneOffsetMs(zone: string, epochMs: number): number {
  const zoned = Temporal.Instant.fromEpochMilliseconds(epochMs).toZonedDateTimeISO(zone);
  return zoned.offsetNanoseconds / 1e6;
}

export function isTimeZone(name: string): boolean {
  try {
    Temporal.Instant.fromEpochMilliseconds(0).toZonedDateTimeISO(name);
    return true;
  } catch {
    return false;
  }
}

/** Without a year, as in syslog, the last such day. */
function dayOf(parts: TimeParts, nowMs: number): number {
  if (parts.year !== undefined) return dayIn(parts.year, parts);
  if (parts.month === undefined) return dayIn(1900, parts);
  const year = new Date(nowMs).getUTCFullYear();
  // 29 February can be four years ago.
  const days = [1, 0, -1, -2, -3, -4].map((i) => dayIn(year + i, parts));
  return days.find((day) => day <= nowMs + MAX_AHEAD_MS) ?? NaN;
}

function dayIn(year: number, parts: TimeParts): number {
  const { month = 1, day = 1, dayOfYear, weekday, isoWeek, sundayWeek, mondayWeek } = parts;
  // Date.UTC takes the year 26 for 1926.
  const date = new Date(0);
  const week = isoWeek ?? sundayWeek ?? mondayWeek;
  if (week !== undefined && parts.day === undefined) {
    const firstWeekday = sundayWeek === undefined ? 1 : 0;
    const daysInto = (weekday: number) => (weekday + 7 - firstWeekday) % 7;
    // This day is always in week 1.
    date.setUTCFullYear(year, 0, isoWeek === undefined ? 7 : 4);
    const days = (week - 1) * 7 + daysInto(weekday ?? firstWeekday) - daysInto(date.getUTCDay());
    return date.getTime() + days * DAY_MS;
  }
  if (dayOfYear !== undefined) {
    date.setUTCFullYear(year, 0, dayOfYear);
    return date.getUTCFullYear() === year ? date.getTime() : NaN;
  }
  date.setUTCFullYear(year, month - 1, day);
  return date.getUTCMonth() === month - 1 && date.getUTCDate() === day ? date.getTime() : NaN;
}

function offsetMs(offset: string, zone: string | undefined, localMs: number): number {
  if (isZoneName(offset)) {
    const ms = offsetOfName(offset, zone === undefined ? undefined : zoneOffsetMs(zone, localMs));
    if (ms !== undefined) return ms;
    throw new EvaluationError(
      `${offset} is ambiguous; set zone to one that uses it, such as America/Chicago for CST`,
    );
  }
  const [hours = 0, minutes = 0, seconds = 0] = offset.match(/\d\d/g)?.map(Number) ?? [];
  if (hours > 23 || minutes > 59 || seconds > 59) return NaN;
  return (offset.includes("-") ? -1_000 : 1_000) * ((hours * 60 + minutes) * 60 + seconds);
}

/** Of a time that the clocks show twice, the first. */
function inZone(localMs: number, zone: string, warn: Warn | undefined): number {
  const local = Temporal.PlainDateTime.from(new Date(localMs).toISOString().slice(0, -1));
  const zoned = local.toZonedDateTime(zone);
  if (zoned.epochMilliseconds + zoned.offsetNanoseconds / 1e6 !== localMs) {
    throw new EvaluationError(`${local} does not exist in ${zone}: the clocks skip it; check zone`);
  }
  const later = local.toZonedDateTime(zone, { disambiguation: "later" });
  if (warn !== undefined && later.epochMilliseconds !== zoned.epochMilliseconds) {
    warn(REPEATED_TIME);
  }
  return zoned.epochMilliseconds;
}
