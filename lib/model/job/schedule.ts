/** The slots of a schedule. Croner matches the fields on a clock without a zone, and Temporal places its times in the zone. */
import { Cron, CronPattern } from "croner";
import { messageOf, type Millis } from "../../base/mod.ts";

export type Schedule = { readonly cron: string; readonly timeZone: string };

/** February 29 comes at least every eight years. */
const LONGEST_GAP_MS: Millis = 16 * 366 * 86_400_000;

/** Returns why a cron expression is invalid, or undefined. */
export function checkCron(cron: string): string | undefined {
  const rule = 'must be a cron expression such as "0 2 * * *"';
  try {
    new CronPattern(cron);
    return matchAfter(parse(cron), 0) === Infinity ? `${rule}: it matches no date` : undefined;
  } catch (error) {
    return `${rule}: ${messageOf(error).replace("CronPattern: ", "")}`;
  }
}

/** Returns why a time zone is invalid, or undefined. */
export function checkTimeZone(timeZone: string): string | undefined {
  try {
    return void inZone(0, timeZone);
  } catch {
    return `must be a time zone such as Europe/Berlin, got ${JSON.stringify(timeZone)}`;
  }
}

/** Returns the first slot after a time, or Infinity. */
export function nextSlot(schedule: Schedule, after: Millis): Millis {
  return slotsAfter(schedule, after).next().value ?? Infinity;
}

/** Yields the slots after a time, in order. */
export function* slotsAfter({ cron, timeZone }: Schedule, after: Millis): Generator<Millis, void> {
  const pattern = parse(cron);
  const find = new CronPattern(cron).hour.every(Boolean) ? findByElapsedTime : findByLocalTime;
  let slot = find(pattern, timeZone, after);
  for (; slot < Infinity; slot = find(pattern, timeZone, slot)) yield slot;
}

/** Returns the last slot up to and including a time, or undefined. */
export function lastSlot(schedule: Schedule, upTo: Millis): Millis | undefined {
  const hasSlotAfter = (time: Millis): boolean => nextSlot(schedule, time) <= upTo;
  let distance = 1_000;
  for (; !hasSlotAfter(upTo - distance); distance *= 2) {
    if (distance > LONGEST_GAP_MS) return undefined;
  }
  // Slots are whole seconds, so only one follows `before` at the end of the bisection.
  let before = upTo - distance;
  let behind = upTo;
  while (behind - before > 1_000) {
    const middle = Math.floor((before + behind) / 2);
    if (hasSlotAfter(middle)) before = middle;
    else behind = middle;
  }
  return nextSlot(schedule, before);
}

/** A skipped time runs when the clocks change, and a repeated one the first time. */
function findByLocalTime(pattern: Cron, timeZone: string, after: Millis): Millis {
  for (let local = after + offsetOf(inZone(after, timeZone));;) {
    local = matchAfter(pattern, local);
    if (local === Infinity) return Infinity;
    const plain = inZone(local, "UTC").toPlainDateTime();
    const zoned = plain.toZonedDateTime(timeZone, { disambiguation: "earlier" });
    const slot = zoned.toPlainDateTime().equals(plain)
      ? zoned.epochMilliseconds
      : transitionAfter(zoned);
    if (slot > after) return slot;
  }
}

/** A schedule for every hour runs in both passes of a repeated hour. */
function findByElapsedTime(pattern: Cron, timeZone: string, after: Millis): Millis {
  for (let from = Math.floor(after);;) {
    const zoned = inZone(from + 1, timeZone);
    const slot = matchAfter(pattern, from + offsetOf(zoned)) - offsetOf(zoned);
    const transition = transitionAfter(zoned);
    if (slot < transition || slot === Infinity) return slot;
    from = transition - 1;
  }
}

/** As in crontab, a date matches by its day or by its weekday, unless one of these fields starts with `*`. */
function parse(cron: string): Cron {
  const fields = cron.trim().split(/\s+/);
  const [day, , weekday] = fields.slice(fields.length === 5 ? 2 : 3);
  const domAndDow = [day, weekday].some((it) => it?.startsWith("*"));
  return new Cron(cron, { utcOffset: 0, domAndDow });
}

function matchAfter(pattern: Cron, local: Millis): Millis {
  return pattern.nextRun(new Date(local))?.getTime() ?? Infinity;
}

function inZone(time: Millis, timeZone: string): Temporal.ZonedDateTime {
  return Temporal.Instant.fromEpochMilliseconds(Math.floor(time)).toZonedDateTimeISO(timeZone);
}

function offsetOf({ offsetNanoseconds }: Temporal.ZonedDateTime): Millis {
  return offsetNanoseconds / 1e6;
}

function transitionAfter(zoned: Temporal.ZonedDateTime): Millis {
  return zoned.getTimeZoneTransition("next")?.epochMilliseconds ?? Infinity;
}
