/** Writes times with the directives of strftime. */
import { ALIASES, DIRECTIVES, MONTHS, WEEKDAYS } from "./directives.ts";
import { NANOS_PER_SECOND } from "./values.ts";

const DAY_MS = 86_400_000;
const DIRECTIVE = /%([-_0:]?)(.?)/gs;
/** The names that `parseTime` takes for other directives are padded or written in their own way. */
const OWN_FORMS: ReadonlyMap<string, string> = new Map([["e", "%_d"], ["k", "%_H"], ["l", "%_I"]]);

/** The UTC fields of `local` are those of the clocks in the zone. */
type Time = { readonly local: Date; readonly offsetMs: number; readonly nanos: number };
type Field = (time: Time, flag: string) => string;

function padded(width: number, read: (local: Date) => number): Field {
  return ({ local }, flag) =>
    String(read(local)).padStart(flag === "-" ? 0 : width, flag === "_" ? " " : "0");
}

function fraction(width: number): Field {
  return (time, flag) => {
    const nanos = time.local.getUTCMilliseconds() * 1e6 + time.nanos;
    return padded(width, () => Math.floor(nanos / 10 ** (9 - width)))(time, flag);
  };
}

function named(list: string, read: (local: Date) => number, length?: number): Field {
  const names = list.split(" ").map((it) => it.charAt(0).toUpperCase() + it.slice(1, length));
  return ({ local }) => names[read(local)] ?? "";
}

/** From 0. */
export function dayOfYear(local: Date): number {
  return Math.round((local.getTime() - new Date(local).setUTCMonth(0, 1)) / DAY_MS);
}

const fromMonday = (local: Date): number => (local.getUTCDay() + 6) % 7;

/** It decides the year and the number of an ISO week. */
function thursdayOf(local: Date): Date {
  return new Date(local.getTime() + (3 - fromMonday(local)) * DAY_MS);
}

function offset({ offsetMs }: Time, flag: string): string {
  const minutes = Math.round(Math.abs(offsetMs) / 60_000);
  const parts = [Math.floor(minutes / 60), minutes % 60].map((it) => String(it).padStart(2, "0"));
  return (offsetMs < 0 ? "-" : "+") + parts.join(flag === ":" ? ":" : "");
}

const FIELDS: ReadonlyMap<string, Field> = new Map(Object.entries<Field>({
  Y: padded(4, (it) => it.getUTCFullYear()),
  y: padded(2, (it) => it.getUTCFullYear() % 100),
  G: padded(4, (it) => thursdayOf(it).getUTCFullYear()),
  g: padded(2, (it) => thursdayOf(it).getUTCFullYear() % 100),
  m: padded(2, (it) => it.getUTCMonth() + 1),
  b: named(MONTHS, (it) => it.getUTCMonth(), 3),
  B: named(MONTHS, (it) => it.getUTCMonth()),
  q: padded(1, (it) => Math.floor(it.getUTCMonth() / 3) + 1),
  d: padded(2, (it) => it.getUTCDate()),
  j: padded(3, (it) => dayOfYear(it) + 1),
  H: padded(2, (it) => it.getUTCHours()),
  I: padded(2, (it) => it.getUTCHours() % 12 || 12),
  p: ({ local }) => local.getUTCHours() < 12 ? "AM" : "PM",
  P: ({ local }) => local.getUTCHours() < 12 ? "am" : "pm",
  M: padded(2, (it) => it.getUTCMinutes()),
  S: padded(2, (it) => it.getUTCSeconds()),
  L: padded(3, (it) => it.getUTCMilliseconds()),
  f: fraction(6),
  N: fraction(9),
  a: named(WEEKDAYS, (it) => it.getUTCDay(), 3),
  A: named(WEEKDAYS, (it) => it.getUTCDay()),
  u: padded(1, (it) => fromMonday(it) + 1),
  w: padded(1, (it) => it.getUTCDay()),
  V: padded(2, (it) => Math.floor(dayOfYear(thursdayOf(it)) / 7) + 1),
  U: padded(2, (it) => Math.floor((dayOfYear(it) + 7 - it.getUTCDay()) / 7)),
  W: padded(2, (it) => Math.floor((dayOfYear(it) + 7 - fromMonday(it)) / 7)),
  s: ({ local, offsetMs }) => String(Math.floor((local.getTime() - offsetMs) / 1_000)),
  Q: ({ local, offsetMs }) => String(local.getTime() - offsetMs),
  z: offset,
  Z: (time) => time.offsetMs === 0 ? "UTC" : offset(time, ":"),
  n: () => "\n",
  t: () => "\t",
  "%": () => "%",
}));

/** A time since 1970 and the fraction behind it are one number, with one sign: `%s%L` counts milliseconds. */
function epochWithFraction(unitDigits: number, mark: string, width: number): Field {
  return ({ local, offsetMs, nanos }) => {
    const total = BigInt(local.getTime() - offsetMs) * 1_000_000n + BigInt(nanos);
    const count = total * 10n ** BigInt(unitDigits + width) / NANOS_PER_SECOND;
    const digits = String(count < 0n ? -count : count).padStart(width + 1, "0");
    return `${count < 0n ? "-" : ""}${digits.slice(0, -width)}${mark}${digits.slice(-width)}`;
  };
}

/** `nanos` are those after `epochMs`. */
export type TimeFormat = (epochMs: number, offsetMs: number, nanos: number) => string;

/** Throws RangeError for an unknown directive. */
export function compileFormat(pattern: string): TimeFormat {
  const pieces = pattern.replaceAll(DIRECTIVE, (all, flag: string, letter: string) => {
    const own = OWN_FORMS.get(letter);
    if (own !== undefined) return flag === "" ? own : own.replace("_", flag);
    return FIELDS.has(letter) ? all : ALIASES.get(letter) ?? all;
  }).split(DIRECTIVE);
  const parts: ((time: Time) => string)[] = [];
  for (let i = 1; i < pieces.length; i += 3) {
    const [flag = "", letter = "", text = ""] = pieces.slice(i, i + 3);
    const field = FIELDS.get(letter);
    if (field === undefined) {
      const known = [...new Set([...FIELDS.keys(), ...ALIASES.keys()])].join(" %");
      throw new RangeError(`the directive %${flag}${letter} is unknown; use %${known}`);
    }
    const unitDigits = DIRECTIVES.get(letter)?.unitDigits;
    const { part, width = 0 } = DIRECTIVES.get(pieces[i + 4] ?? "") ?? {};
    if (unitDigits !== undefined && part === "fraction" && /^[.,]?$/.test(text)) {
      const joined = epochWithFraction(unitDigits, text, width);
      const after = pieces[i + 5] ?? "";
      parts.push((time) => joined(time, flag) + after);
      i += 3;
    } else parts.push((time) => field(time, flag) + text);
  }
  return (epochMs, offsetMs, nanos) => {
    const time = { local: new Date(epochMs + offsetMs), offsetMs, nanos };
    return parts.reduce((text, part) => text + part(time), pieces[0] ?? "");
  };
}

/** Returns the offset of `zone` at a time. Times near the previous one need no look-up. */
export function zoneOffsets(zone: string): (epochMs: number) => number {
  let [from, to, offsetMs] = [0, 0, 0];
  return (epochMs) => {
    if (epochMs >= from && epochMs < to) return offsetMs;
    const zoned = Temporal.Instant.fromEpochMilliseconds(epochMs).toZonedDateTimeISO(zone);
    const justAfter = zoned.add({ nanoseconds: 1 });
    from = justAfter.getTimeZoneTransition("previous")?.epochMilliseconds ?? -Infinity;
    to = zoned.getTimeZoneTransition("next")?.epochMilliseconds ?? Infinity;
    return offsetMs = zoned.offsetNanoseconds / 1e6;
  };
}
