/** The value of `${since}`: a time or a number, written as the option `since.start` is. */
import type { Millis } from "../../../base/mod.ts";

export type SinceOptions = {
  readonly field?: string | undefined;
  readonly start: string;
  readonly overlap?: Millis | undefined;
};

/** Millionths of a second since 1970, or of a number: ids need more digits than a double has. */
export type Level = bigint;

const UNIT = 1_000_000n;
const DEFAULT_OVERLAP_MS: Millis = 60_000;
const NUMBER = /^(\d{1,30})(?:\.(\d+))?$/;
const TIME =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?)?$/i;

export function isStart(text: string): boolean {
  return (numberOf(text) ?? timeOf(text)) !== undefined;
}

function numberOf(text: string): Level | undefined {
  const [, whole, fraction = ""] = NUMBER.exec(text) ?? [];
  return whole === undefined ? undefined : BigInt(whole + fraction.padEnd(6, "0").slice(0, 6));
}

/** A time without an offset counts as UTC. */
function timeOf(text: string): Level | undefined {
  const [, date, time = "00:00", zone = "Z"] = TIME.exec(text) ?? [];
  const offset = /^[+-]/.test(zone)
    ? `${zone.slice(0, 3)}:${zone.slice(3).slice(-2) || "00"}`
    : "Z";
  const ms = date === undefined ? NaN : Date.parse(`${date}T${time}${offset}`);
  return Number.isNaN(ms) ? undefined : levelOfMs(ms);
}

function levelOfMs(ms: Millis): Level {
  return BigInt(Math.floor(ms)) * 1_000n;
}

/** Of a Unix time: 1 for seconds, 1,000 for milliseconds, and so on. */
function unitsPerSecond(level: Level): bigint {
  let units = 1n;
  while (level / UNIT / units >= 100_000_000_000n) units *= 1_000n;
  return units;
}

/** Of the value of an item's field. Undefined if it is not of the kind of `start`. */
export function levelOf(text: string, { start }: SinceOptions): Level | undefined {
  const number = numberOf(text);
  if (NUMBER.test(start)) return number;
  return number === undefined ? timeOf(text) : number / unitsPerSecond(number);
}

/**
 * The level for the poll after one that started at `startedAt` and saw `highest`. It is not later than that
 * start, since an item on an earlier page can have changed while the later ones were read.
 */
export function nextLevel(
  options: SinceOptions,
  current: Level | undefined,
  highest: Level | undefined,
  startedAt: Millis,
): Level | undefined {
  const { field, start, overlap } = options;
  const isNumber = NUMBER.test(start);
  const floor = current ?? levelOf(start, options) ?? 0n;
  if (field !== undefined && highest === undefined) return current;
  let next = highest ?? 0n;
  if (!isNumber || overlap !== undefined || field === undefined) {
    const units = isNumber ? unitsPerSecond(highest ?? floor) : 1n;
    const started = levelOfMs(startedAt) * units;
    if (highest === undefined || highest > started) next = started - started % UNIT;
    next -= levelOfMs(overlap ?? DEFAULT_OVERLAP_MS) * units;
  }
  return next > floor ? next : current;
}

/** Rounds down to what `start` can say. */
export function formatLevel(level: Level | undefined, { start }: SinceOptions): string {
  if (level === undefined) return start;
  if (NUMBER.test(start)) {
    const fraction = level % UNIT;
    return `${level / UNIT}${fraction === 0n ? "" : `.${String(fraction).padStart(6, "0")}`}`;
  }
  const [, , time, zone] = TIME.exec(start) ?? [];
  const iso = new Date(Number(level / UNIT) * 1_000).toISOString();
  if (time === undefined) return iso.slice(0, 10);
  const clock = iso.slice(11, -1).padEnd(time.length, "0").slice(0, time.length);
  return `${iso.slice(0, 10)}${start[10]}${clock}${zone === undefined ? "" : "Z"}`;
}
