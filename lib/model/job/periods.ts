/** The periods of a schedule, each from one slot to the next. */
import { ConveyorError, type Millis } from "../../base/mod.ts";
import { lastSlot, nextSlot, type Schedule } from "./schedule.ts";

/** `start` is included, and `end` is not. */
export type Period = { readonly start: Millis; readonly end: Millis };

/** After these times, a part of a local time returns: when the clocks go back, or in the next cycle. */
const RECURRENCES = ["PT30M", "PT1H", "PT2H", "PT12H", "P1D", "P1W", "P1M", "P1Y"];

/** Returns the last period that has ended at a time, or undefined. */
export function lastPeriod(schedule: Schedule, now: Millis): Period | undefined {
  const end = lastSlot(schedule, now);
  const start = end && lastSlot(schedule, end - 1);
  return end === undefined || start === undefined ? undefined : { start, end };
}

/** Returns the earlier periods whose times are most likely to be formatted like those of this one. */
export function listEarlierPeriods(schedule: Schedule, { start, end }: Period): Period[] {
  const local = Temporal.Instant.fromEpochMilliseconds(end).toZonedDateTimeISO(schedule.timeZone);
  const ends = RECURRENCES.map((it) => Math.min(start, local.subtract(it).epochMilliseconds));
  return [...new Set([start, ...ends])].flatMap((it) => lastPeriod(schedule, it) ?? []);
}

/** Returns the first period of a range that `findBackfill` has returned. */
export function firstPeriod(schedule: Schedule, { start, end }: Period): Period {
  return { start, end: Math.min(nextSlot(schedule, start), end) };
}

/**
 * Returns the range of the periods that start at or after `from`, and before `to`. It leaves out those that have not
 * ended at `now`. Throws ConveyorError `invalid_argument` if there is none, or if a time is invalid.
 * The limits of a range in `missing` count as slots, since an earlier schedule can have made them.
 */
export function findBackfill(
  schedule: Schedule,
  { from, to }: { readonly from: string; readonly to: string },
  now: Millis,
  missing: readonly Period[] = [],
): Period {
  const { cron, timeZone } = schedule;
  const limits = missing.flatMap(({ start, end }) => [start, end]);
  const toSlot = (time: Millis): Millis =>
    limits.includes(time) ? time : nextSlot(schedule, time - 1);
  const start = toSlot(parseLocalTime("from", from, timeZone));
  const wanted = toSlot(parseLocalTime("to", to, timeZone));
  const end = Math.min(wanted, Math.max(lastSlot(schedule, now) ?? start, ...limits));
  if (start < end) return { start, end };
  throw new ConveyorError(
    "invalid_argument",
    `no complete period of "${cron}" starts from ${from} and before ${to}; ` +
      "the end of the range is not included, so one day is --from 2026-03-01 --to 2026-03-02",
  );
}

/** Formats a time as RFC 3339 in a time zone. */
export function formatLocalTime(time: Millis, timeZone: string): string {
  const instant = Temporal.Instant.fromEpochMilliseconds(Math.floor(time));
  return instant.toString({ smallestUnit: "second", ...timeZone !== "UTC" && { timeZone } });
}

export function formatPeriod({ start, end }: Period, timeZone: string): string {
  return `${formatLocalTime(start, timeZone)} to ${formatLocalTime(end, timeZone)}`;
}

export function overlaps(a: Period, b: Period): boolean {
  return a.start < b.end && b.start < a.end;
}

function parseLocalTime(name: string, text: string, timeZone: string): Millis {
  try {
    const hasOffset = /[T ].*(Z|[+-]\d\d(:?\d\d)?)$/i.test(text);
    const time = hasOffset
      ? Temporal.Instant.from(text)
      : Temporal.PlainDateTime.from(text).toZonedDateTime(timeZone);
    return time.epochMilliseconds;
  } catch {
    const rule = "must be a date or time such as 2026-03-01 or 2026-03-01T14:00";
    throw new ConveyorError("invalid_argument", `${name}: ${rule}, got ${JSON.stringify(text)}`);
  }
}
