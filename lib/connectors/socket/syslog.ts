/** Parses the messages of RFC 5424 and RFC 3164. What fits neither stays in `message`. */
import type { Millis } from "../../base/mod.ts";
import { EvaluationError, toEpochMs } from "../../model/expressions/mod.ts";
import { parseTime } from "../../model/values/mod.ts";

type Parameters = Record<string, string | string[]>;

export type SyslogMessage = {
  readonly facility: string | null;
  readonly severity: string | null;
  readonly time: string | null;
  readonly host: string | null;
  readonly app: string | null;
  readonly process_id: string | null;
  readonly message_id: string | null;
  readonly structured_data: Readonly<Record<string, Parameters>> | null;
  readonly message: string;
};

type Parts = Partial<SyslogMessage>;

const FACILITIES = ("kern user mail daemon auth syslog lpr news uucp cron authpriv ftp ntp audit " +
  "alert clock local0 local1 local2 local3 local4 local5 local6 local7").split(" ");
const SEVERITIES = "emerg alert crit err warning notice info debug".split(" ");
const MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");

const PRIORITY = /^<(\d{1,3})>/;
const ISO_TIME = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)`;
const HEADER = new RegExp(`^1 (-|${ISO_TIME}) ([^ ]+) ([^ ]+) ([^ ]+) ([^ ]+) `);
const ELEMENT = /\[([^ =\]"]+)/y;
const PARAMETER = / ([^ =\]"]+)="([^"\\]*(?:\\.[^"\\]*)*)"/sy;
const OLD_TIME = new RegExp(
  String.raw`^(?:(${ISO_TIME})|(${
    MONTHS.join("|")
  }) {1,2}(\d\d?) ([01]\d|2[0-3]):([0-5]\d):([0-5]\d)(?: (19[7-9]\d|20\d\d))?) `,
);
/** A word that ends with a colon is the tag of a message without a host, unless it is an IPv6 address. */
const HOST = /^([\w.:%-]{0,254}\w|[\da-f:]{0,34}::) /i;
/** rsyslog writes no colon when it forwards a message of RFC 5424. */
const TAG = /^([^\s:[\]]{1,128})(?:\[([^\s\]]{1,128})\]:?|:)(?: |$)/;
const INSTANT = { kind: "timestamp", hasZone: true, precision: 9 } as const;

/** A time of RFC 3164 gets `zone`, and without a year the last one in which it is past. */
export function parseSyslog(text: string, zone: string | undefined, nowMs: Millis): SyslogMessage {
  const [prefix = "", digits] = PRIORITY.exec(text) ?? [];
  const facility = FACILITIES[Math.floor(Number(digits) / 8)] ?? null;
  const rest = facility === null ? text : text.slice(prefix.length);
  return {
    facility,
    severity: facility && (SEVERITIES[Number(digits) % 8] ?? null),
    time: null,
    host: null,
    app: null,
    process_id: null,
    message_id: null,
    structured_data: null,
    message: rest,
    ...parseRfc5424(rest) ?? parseRfc3164(rest, zone, nowMs),
  };
}

function parseRfc5424(text: string): Parts | undefined {
  const match = HEADER.exec(text);
  if (match === null) return undefined;
  const valueAt = (index: number): string | null => match[index] === "-" ? null : match[index]!;
  const time = valueAt(1);
  if (time !== null && !isInstant(time)) return undefined;
  const rest = text.slice(match[0].length);
  return {
    time,
    host: valueAt(2),
    app: valueAt(3),
    process_id: valueAt(4),
    message_id: valueAt(5),
    ...parseStructured(rest) ?? { message: rest },
  };
}

/** Returns undefined if the text starts neither with valid elements nor with `-`. */
function parseStructured(text: string): Parts | undefined {
  const elements: Record<string, Parameters> = Object.create(null);
  let at = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match !== null) at = pattern.lastIndex;
    return match;
  };
  for (let element; (element = take(ELEMENT));) {
    const parameters: Parameters = elements[element[1]!] ??= Object.create(null);
    for (let parameter; (parameter = take(PARAMETER));) {
      const [, name = "", escaped = ""] = parameter;
      const value = escaped.replaceAll(/\\(["\\\]])/g, "$1");
      const earlier = parameters[name];
      if (Array.isArray(earlier)) earlier.push(value);
      else parameters[name] = earlier === undefined ? value : [earlier, value];
    }
    if (text[at++] !== "]") return undefined;
  }
  const hasElements = at > 0;
  if (!hasElements && text[at++] !== "-") return undefined;
  if (at < text.length && text[at] !== " ") return undefined;
  const message = text.slice(at + 1).replace(/^\ufeff/, "");
  return { structured_data: hasElements ? elements : null, message };
}

function parseRfc3164(text: string, zone: string | undefined, nowMs: Millis): Parts | undefined {
  const match = OLD_TIME.exec(text);
  const time = match && (match[1] ?? toIsoTime(match, zone, nowMs));
  if (match === null || !time || !isInstant(time)) return undefined;
  const afterTime = text.slice(match[0].length);
  const host = HOST.exec(afterTime);
  const afterHost = afterTime.slice(host?.[0].length);
  const tag = TAG.exec(afterHost);
  return {
    time,
    host: host?.[1] ?? null,
    app: tag?.[1] ?? null,
    process_id: tag?.[2] ?? null,
    message: afterHost.slice(tag?.[0].length),
  };
}

function toIsoTime(
  [, , month = "", day, hour, minute, second, year]: RegExpExecArray,
  zone: string | undefined,
  nowMs: Millis,
): string | undefined {
  const parts = {
    ...year !== undefined && { year: Number(year) },
    month: MONTHS.indexOf(month) + 1,
    day: Number(day),
    hour: Number(hour),
    minute: Number(minute),
    second: Number(second),
  };
  try {
    const ms = toEpochMs(parts, zone, nowMs);
    return Number.isNaN(ms) ? undefined : new Date(ms).toISOString().replace(".000", "");
  } catch (error) {
    if (!(error instanceof EvaluationError) || zone === undefined) throw error;
    // The clocks of the zone skip this time, so it gets the offset from before their change.
    const local = new Date(toEpochMs(parts, undefined, nowMs)).toISOString().slice(0, -1);
    return Temporal.PlainDateTime.from(local).toZonedDateTime(zone).toInstant().toString();
  }
}

/** The offset of a time in the first or last year could take it out of the range of an event time. */
function isInstant(time: string): boolean {
  return !/^(000|9999)/.test(time) && parseTime(time, INSTANT, {}) !== undefined;
}
