/** The times in the headers of syslog messages. */
import type { Millis } from "../../base/mod.ts";
import {
  EvaluationError,
  offsetOfName,
  readIso,
  type TimeParts,
  toEpochMs,
} from "../../model/expressions/mod.ts";
import { parseTime } from "../../model/values/mod.ts";

/** Completes a time that lacks its offset or its year. */
export type TimeContext = { readonly zone: string | undefined; readonly nowMs: Millis };

const MONTHS: readonly string[] = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");
export const YEAR: string = String.raw`(?:19[7-9]\d|20\d\d)`;
const DAY = String.raw`(?:${MONTHS.join("|")}) {1,2}\d\d?`;
const CLOCK = String.raw`(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,9})?`;
const DAY_MS = 86_400_000;
const INSTANT = { kind: "timestamp", hasZone: true, precision: 9 } as const;

export const ISO_TIME: string = String
  .raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:?\d\d)?`;
/** Meraki writes seconds since 1970. */
export const EPOCH_TIME: string = String.raw`\d{10}\.\d{1,9}`;
/** Devices put the year into any of three places. */
export const TIME: string =
  `${ISO_TIME}|${DAY} ${CLOCK}(?: ${YEAR})?|${DAY} ${YEAR} ${CLOCK}|${YEAR} ${DAY} ${CLOCK}`;

const OFFSET = /(?:Z|[+-]\d\d:?\d\d)$/;
const EPOCH_PARTS = /^(\d+)(\.\d+)$/;
const BSD_PARTS = /^(\d+ )?(\w+) +(\d+) (\d+ )?(\d+):(\d+):(\d+)\.?(\d*)( \d+)?$/;

/** The messages of a busy sender have the same time, and its conversion costs more than all else. */
let last: { readonly key: string; readonly time: string | undefined } | undefined;

/** Whether an abbreviation gives the offset without a zone, as CET does and CST does not. */
export function isKnownZone(name: string): boolean {
  return name === "UTC" || name === "GMT" || offsetOfName(name, undefined) !== undefined;
}

/** Converts a match of `TIME` or `EPOCH_TIME` to RFC 3339. Returns undefined if there is no such time. */
export function readTime(text: string, context: TimeContext, zoneName = ""): string | undefined {
  // The year of a time depends only on the current day.
  const key = `${text}|${zoneName}|${context.zone}|${Math.floor(context.nowMs / DAY_MS)}`;
  if (last?.key !== key) last = { key, time: convert(text, context, zoneName) };
  return last.time;
}

function convert(text: string, context: TimeContext, zoneName: string): string | undefined {
  const [, seconds, fraction = ""] = EPOCH_PARTS.exec(text) ?? [];
  if (seconds) return new Date(Number(seconds) * 1_000).toISOString().replace(".000", fraction);
  // The offset of a time in the first or last year could take it out of the range of an event time.
  if (/^(000|9999)/.test(text)) return undefined;
  if (OFFSET.test(text)) {
    const time = text.replace(/([+-]\d\d)(\d\d)$/, "$1:$2");
    return parseTime(time, INSTANT, {}) === undefined ? undefined : time;
  }
  const parts = readBsd(text) ?? readIso(text);
  if (parts === undefined) return undefined;
  const ms = toInstantMs(
    zoneName && isKnownZone(zoneName) ? { ...parts, offset: zoneName } : parts,
    context,
  );
  if (Number.isNaN(ms)) return undefined;
  return new Date(ms).toISOString().replace(".000", parts.fraction ? `.${parts.fraction}` : "");
}

function readBsd(text: string): TimeParts | undefined {
  const match = BSD_PARTS.exec(text);
  if (match === null) return undefined;
  const [, firstYear, month = "", day, middleYear, hour, minute, second, fraction = "", lastYear] =
    match;
  const year = firstYear ?? middleYear ?? lastYear;
  return {
    month: MONTHS.indexOf(month) + 1,
    day: Number(day),
    hour: Number(hour),
    minute: Number(minute),
    second: Number(second),
    fraction,
    ...year !== undefined && { year: Number(year) },
  };
}

function toInstantMs(parts: TimeParts, { zone, nowMs }: TimeContext): number {
  try {
    return toEpochMs(parts, zone, nowMs);
  } catch (error) {
    if (!(error instanceof EvaluationError) || zone === undefined) throw error;
    // The clocks of the zone skip this time, so it gets the offset from before their change.
    const local = new Date(toEpochMs(parts, undefined, nowMs)).toISOString().slice(0, -1);
    return Temporal.PlainDateTime.from(local).toZonedDateTime(zone).epochMilliseconds;
  }
}
