import { METER } from "../cel_meter.ts";
import { DURATION, kindOf, TIMESTAMP } from "../cel_values.ts";
import { ROUNDINGS, roundTo, toPlainText } from "../numbers/decimal_arithmetic.ts";
import { Double } from "../numbers/double.ts";
import { isFiniteNumber, numberOf, type Numeric, toDecimal } from "../numbers/numeric.ts";
import type { TimeParts } from "../time/directives.ts";
import { epochParts } from "../time/epoch.ts";
import { compileFormat, dayOfYear, zoneOffsets } from "../time/format.ts";
import { readIso } from "../time/iso.ts";
import { isTimeZone, toEpochMs, toPlainDate } from "../time/parts.ts";
import { compilePattern, notationError, patternError } from "../time/pattern.ts";
import { Duration, isInTimeRange, NANOS_PER_SECOND, Time } from "../time/values.ts";
import type { CelFunction, FunctionGroup } from "./cel_function.ts";

/** Of a pattern, a zone, and a text that is matched with a pattern. */
const MAX_CHARACTERS = 200;
const [CALL_STEPS, ZONE_STEPS, COMPILE_STEPS] = [20, 100, 2_000];
const DURATION_STEPS = 64;
const ISO_HINT = "in ISO 8601; read other formats with parseTime()";
const CACHED_VALUES = 256;

/** `create` throws for a wrong text. Whether a text is cached does not change its cost. */
function cached<T>(create: (text: string) => T): (text: string) => T {
  const values = new Map<string, T>();
  return (text) => {
    if (text.length > MAX_CHARACTERS) {
      throw new RangeError(
        `an argument is ${text.length} characters, the limit is ${MAX_CHARACTERS}`,
      );
    }
    if (values.size > CACHED_VALUES) values.clear();
    if (!values.has(text)) values.set(text, create(text));
    return values.get(text) as T;
  };
}

const offsetsOf = cached((zone) => {
  if (isTimeZone(zone)) return zoneOffsets(zone);
  const name = JSON.stringify(zone);
  throw new RangeError(`the zone ${name} is unknown; use one such as Europe/Berlin, UTC or +01:00`);
});

const formatOf = cached((pattern) => {
  if (!pattern.includes("%")) throw new RangeError(notationError(pattern));
  return compileFormat(pattern);
});

const readerOf = cached((pattern) => {
  const error = patternError(pattern, "the pattern ");
  if (error === undefined) return compilePattern(pattern);
  throw new RangeError(error);
});

/** The UTC fields of `local` are those of the clocks in the zone. */
const PARTS: Readonly<Record<string, (local: Date) => number>> = {
  getFullYear: (local) => local.getUTCFullYear(),
  getMonth: (local) => local.getUTCMonth(),
  getDate: (local) => local.getUTCDate(),
  getDayOfMonth: (local) => local.getUTCDate() - 1,
  getDayOfWeek: (local) => local.getUTCDay(),
  getDayOfYear: dayOfYear,
  getHours: (local) => local.getUTCHours(),
  getMinutes: (local) => local.getUTCMinutes(),
  getSeconds: (local) => local.getUTCSeconds(),
  getMilliseconds: (local) => local.getUTCMilliseconds(),
};

const NANOS_PER_UNIT: Readonly<Record<string, bigint>> = {
  getHours: 3_600n * NANOS_PER_SECOND,
  getMinutes: 60n * NANOS_PER_SECOND,
  getSeconds: NANOS_PER_SECOND,
  getMilliseconds: NANOS_PER_SECOND / 1_000n,
};

/** The methods that the entry `getFullYear` describes. */
export const TIME_PARTS: readonly string[] = Object.keys(PARTS);

const GETTERS: CelFunction = {
  usage: "t.getFullYear([zone]), t.getMonth([zone]), t.getDate([zone]), t.getDayOfWeek([zone]), " +
    "t.getHours([zone]), …",
  description: "parts of a time, in UTC by default; January and Sunday are 0",
  example: ['timestamp("2026-12-17").getMonth()', "11"],
  overloads: Object.fromEntries(
    Object.entries(PARTS).flatMap(([name, read]) => {
      const get = ({ epochMs }: Time, zone?: string) =>
        BigInt(read(new Date(epochMs + offsetAt(epochMs, zone))));
      return ["", "string"].map((type) => [`${TIMESTAMP}.${name}(${type}): int`, get]);
    }),
  ),
  check: (zone = "UTC") => offsetsOf(zone),
};

export const TIMES: FunctionGroup = {
  now: {
    usage: "now()",
    description: "the time at which the step handles the record; later when it is repeated",
    example: ['now() > timestamp("2026-01-01T00:00:00Z")', "true"],
    overloads: { [`now(): ${TIMESTAMP}`]: () => new Time(Math.floor(nowMs())) },
  },
  timestamp: {
    usage: "timestamp(x)",
    description: "the time for ISO 8601, in UTC without an offset, or for seconds since 1970",
    example: ["timestamp(1797501600.5)", '"2026-12-17T10:00:00.500Z"'],
    overloads: {
      [`timestamp(string): ${TIMESTAMP}`]: fromText,
      [`timestamp(int): ${TIMESTAMP}`]: fromSeconds,
      [`timestamp(double): ${TIMESTAMP}`]: fromSeconds,
      [`timestamp(${TIMESTAMP}): ${TIMESTAMP}`]: (time: Time) => time,
    },
  },
  string: {
    usage: "string(t), int(t), double(t)",
    description: "a time as RFC 3339, as whole seconds since 1970, as seconds in a double",
    example: ['int(timestamp("2026-12-17T11:00:00+01:00"))', "1797501600"],
    overloads: {
      [`string(${TIMESTAMP}): string`]: String,
      [`string(${DURATION}): string`]: String,
      [`int(${TIMESTAMP}): int`]: ({ epochMs }: Time) => BigInt(Math.floor(epochMs / 1_000)),
      [`double(${TIMESTAMP}): double`]: ({ epochMs, nanos }: Time) =>
        new Double(epochMs / 1e3 + nanos / 1e9),
    },
  },
  duration: {
    usage: "duration(s)",
    description:
      "a span in `d` (24 hours), `h`, `m`, `s` and `ms`, to add to a time or subtract from it",
    example: ['string(timestamp("2026-12-17") - duration("1h30m"))', '"2026-12-16T22:30:00Z"'],
    overloads: {
      [`duration(string): ${DURATION}`]: (text: string) => {
        METER.charge(DURATION_STEPS);
        return Duration.parse(text);
      },
      [`duration(${DURATION}): ${DURATION}`]: (span: Duration) => span,
    },
  },
  "duration.getHours": {
    usage: "d.getHours(), d.getMinutes(), d.getSeconds(), d.getMilliseconds()",
    description: "all of a duration in that unit, without a fraction",
    example: ['duration("1d1h").getHours()', "25"],
    overloads: Object.fromEntries(
      Object.entries(NANOS_PER_UNIT).map(([name, unit]) => [
        `${DURATION}.${name}(): int`,
        ({ nanos }: Duration) => nanos / unit,
      ]),
    ),
  },
  getFullYear: GETTERS,
  date: {
    usage: "date(t[, zone])",
    description: "the day of a time, or of what `timestamp` takes, as a string; that of a string " +
      "as it is written, unless it has an offset and `zone` is set",
    example: ['date("2026-12-17T23:30:00Z", "Europe/Berlin")', '"2026-12-18"'],
    overloads: { "date(dyn): string": date, "date(dyn, string): string": date },
    check: (_: unknown, zone = "UTC") => offsetsOf(zone),
  },
  parseDate: {
    usage: "parseDate(s, pattern)",
    description: "the day in a text, as a string",
    example: ['parseDate("15.12.26", "%d.%m.%y")', '"2026-12-15"'],
    overloads: { "parseDate(string, string): string": parseDate },
    check: (_: unknown, pattern = "%F") => readerOf(pattern),
  },
  formatTime: {
    usage: "formatTime(t, pattern[, zone])",
    description: "a time, or what `timestamp` takes, as text; in UTC by default",
    example: [
      'formatTime("2026-12-17T23:30:00Z", "%d.%m.%Y %H:%M", "Europe/Berlin")',
      '"18.12.2026 00:30"',
    ],
    overloads: {
      "formatTime(dyn, string): string": formatTime,
      "formatTime(dyn, string, string): string": formatTime,
    },
    check: (_: unknown, pattern = "%F", zone = "UTC") => [formatOf(pattern), offsetsOf(zone)],
  },
  parseTime: {
    usage: "parseTime(s, pattern[, zone])",
    description: "the time in a text or a number; `zone` counts if it has no offset",
    example: [
      'parseTime("17/12/2026 11:00", "%d/%m/%Y %H:%M", "Europe/Berlin")',
      '"2026-12-17T10:00:00.000Z"',
    ],
    overloads: Object.fromEntries(["string", "double", "int"].flatMap((type) => [
      [`parseTime(${type}, string): ${TIMESTAMP}`, parseTime],
      [`parseTime(${type}, string, string): ${TIMESTAMP}`, parseTime],
    ])),
    check: (_: unknown, pattern = "%F", zone = "UTC") => [readerOf(pattern), offsetsOf(zone)],
  },
};

function nowMs(): number {
  const { nowMs } = METER.context;
  if (nowMs === undefined) throw new RangeError("the current time is not available here");
  return nowMs;
}

function fromSeconds(seconds: Numeric): Time {
  const near = Number(seconds);
  if (!isInTimeRange(near * 1_000)) {
    throw new RangeError(
      `${near} is not a time in seconds since 1970; divide milliseconds by 1000, ` +
        "microseconds by 1e6 and nanoseconds by 1e9",
    );
  }
  const decimal = toDecimal(seconds);
  if (decimal.scale === 0) return new Time(near * 1_000);
  const rounded = decimal.scale > 9 ? roundTo(decimal, 9, ROUNDINGS.round) : decimal;
  const text = toPlainText(rounded);
  return fromParts(epochParts(text, 0)) ?? notATime(text, "in seconds since 1970");
}

function nowFor({ year, epochMs }: TimeParts): number {
  return year === undefined && epochMs === undefined ? nowMs() : 0;
}

function fromParts(parts: TimeParts | undefined, zone?: string): Time | undefined {
  if (parts === undefined) return undefined;
  const digits = (parts.fraction ?? "").padEnd(9, "0");
  const ms = toEpochMs(parts, zone, nowFor(parts), METER.context.warn) + Number(digits.slice(0, 3));
  return isInTimeRange(ms) ? new Time(ms, Number(digits.slice(3, 9))) : undefined;
}

function notATime(text: string, form: string): never {
  throw new RangeError(`${JSON.stringify(text.slice(0, MAX_CHARACTERS))} is not a time ${form}`);
}

function isoParts(text: string): TimeParts | undefined {
  return text.length > MAX_CHARACTERS ? undefined : readIso(text);
}

function fromText(text: string): Time {
  const parts = isoParts(text);
  return (parts === undefined ? fromOtherFormat(text) : fromParts(parts)) ??
    notATime(text, ISO_HINT);
}

/**
 * Stored pipelines rely on `Date` for texts such as `Thu, 17 Dec 2026 10:00:00 GMT`. It guesses, takes 30
 * February for a day in March, and a time without an offset for one in the zone of the machine.
 */
function fromOtherFormat(text: string): Time | undefined {
  if (text.length < 20 || text.length > 30 || !/\b\d{4}\b/.test(text)) return undefined;
  const hasClearMonth =
    /^\d{4}[-/]\d\d?[-/]\d|\b(jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec)|[ap]m\b/i;
  if (!hasClearMonth.test(text)) return undefined;
  const zone = /\s*(Z|\b(UTC?|GMT|[ECMP][SD]T)\b.*|(?<=:\d\d(\.\d+)?\s*)[+-]\d\d:?\d\d)$/i.exec(
    text,
  );
  const local = new Date(`${text.slice(0, zone?.index).replace(/(?<=\d)T/, " ")} UTC`);
  const days = text.replace(/\d+:[\d:.]+.*?(?=\d{4}$|$)/, "").match(/\d+/g)?.map(Number);
  const ms = (zone === null ? local : new Date(text)).getTime();
  if (!days?.includes(local.getUTCDate()) || !isInTimeRange(ms)) return undefined;
  const beyondMs = /:\d\d\.\d{3}(\d{1,6})/.exec(text)?.[1] ?? "";
  return new Time(ms, Number(beyondMs.padEnd(6, "0")));
}

function chargeFor(text: string | undefined): void {
  if (text !== undefined) METER.charge(METER.isLiteral(text) ? CALL_STEPS : COMPILE_STEPS);
}

function offsetAt(epochMs: number, zone: string | undefined): number {
  if (zone === undefined) return 0;
  chargeFor(zone);
  METER.charge(ZONE_STEPS);
  return offsetsOf(zone)(epochMs);
}

function formatTime(time: unknown, pattern: string, zone?: string): string {
  chargeFor(pattern);
  const { epochMs, nanos } = toTime(time);
  return formatOf(pattern)(epochMs, offsetAt(epochMs, zone), nanos);
}

function toTime(value: unknown): Time {
  if (value instanceof Time) return value;
  if (typeof value === "string") return fromParts(isoParts(value)) ?? notATime(value, ISO_HINT);
  const seconds = numberOf(value);
  if (seconds !== undefined) return fromSeconds(seconds);
  throw new RangeError(
    `a time, a string in ISO 8601, or seconds since 1970 are needed, got ${kindOf(value)}`,
  );
}

function date(time: unknown, zone?: string): string {
  const parts = typeof time === "string" ? isoParts(time) : undefined;
  if (parts === undefined || (zone !== undefined && parts.offset !== undefined)) {
    const { epochMs } = toTime(time);
    return formatOf("%F")(epochMs, offsetAt(epochMs, zone), 0);
  }
  return toPlainDate(parts, undefined, 0) ?? notATime(String(time), ISO_HINT);
}

function readParts(text: string, pattern: string): TimeParts | undefined {
  chargeFor(pattern);
  METER.charge(ZONE_STEPS);
  const read = readerOf(pattern);
  return text.length > MAX_CHARACTERS ? undefined : read(text.trim());
}

function parseDate(text: string, pattern: string): string {
  const parts = readParts(text, pattern);
  return (parts && toPlainDate(parts, undefined, nowFor(parts))) ??
    notATime(text, `like ${pattern}`);
}

function parseTime(value: string | Numeric, pattern: string, zone?: string): Time {
  const isText = typeof value === "string" || !isFiniteNumber(value);
  const text = isText ? String(value) : toPlainText(toDecimal(value));
  chargeFor(zone);
  if (zone !== undefined) offsetsOf(zone);
  return fromParts(readParts(text, pattern), zone) ?? notATime(text, `like ${pattern}`);
}
