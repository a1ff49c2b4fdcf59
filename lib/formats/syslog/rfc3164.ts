/** The header of RFC 3164, and what devices send in its place. */
import { FACILITIES, type Parameters, type Parts, SEVERITIES } from "./message.ts";
import { isKnownZone, readTime, TIME, type TimeContext, YEAR } from "./times.ts";

const BSD_START = new RegExp(`^ ?(${TIME}) `);
/** The program `date` writes the zone and the year after the time. */
const ZONE_AND_YEAR = new RegExp(`^([A-Z]{3,4}) (${YEAR}) `);
const PRIORITY = `(${FACILITIES.join("|")})\\.(${SEVERITIES.join("|")}|warn) `;
const NO_HOST = new RegExp(`^(?:last message repeated \\d|${PRIORITY})`);
const AIX_HOST = /^Message forwarded from ([\w.-]{1,255}): /;
/**
 * A word that ends with a colon is the tag of a message without a host, unless it is an IPv6 address.
 * Junos can put a second space before its name, and Cisco's ASA puts a colon after it.
 */
const HOST = /^(?: (?=\S+ \S+: ))?([\w.:%-]{0,254}\w|[\da-f:]{0,34}::) (?:: (?=%))?/i;
/**
 * The start of JSON, logfmt or CEF is no tag.
 * rsyslog writes no colon when it forwards a message of RFC 5424.
 */
const TAG = /^(?!CEF: \d\|)([^\s:[\]{}"'=|]{1,128})(?:\[([^\s\]]{1,128})\]:?|:)(?: |$)/;
/** BusyBox writes the priority into its files as words. */
const PRIORITY_WORDS = new RegExp(`^${PRIORITY}`);

/** Each part but the time depends on a setting of IOS, IOS XR, NX-OS or ASA. */
const CISCO = new RegExp(
  String.raw`^ ?(?:(?<counter>\d{1,20}): |: ?)?` +
    String.raw`(?:(?!\d+:)(?<host>[\w.-]{1,255})(?:: | (?=\w{1,8}/)))?` +
    String.raw`(?:(?<sequence>\d{1,20}): )?` +
    String.raw`(?:(?<node>\w{1,8}/[\w/]{1,32}):)?` +
    String.raw`(?<clock>[*.])?(?<time>${TIME})(?: (?<zone>[A-Za-z][\w+-]{0,15})| )?: `,
);

const RELAYED_CISCO = new RegExp(String.raw`^(?=\d+: )${CISCO.source}`);

/** FortiAnalyzer changes the order of the pairs, and a setting puts commas between them. */
const FORTIGATE = /^(?:logver|date)=\d/;
const FORTIGATE_TIME = /(?:^|[ ,])date=(\d{4}-\d\d-\d\d)[ ,]time=(\d\d:\d\d:\d\d)[ ,]/;
const FORTIGATE_HOST = /[ ,]devname=(?:"([^"\\]+)"|([^\s",]+))[ ,]/;
const FORTIGATE_OFFSET = /[ ,]tz="([+-]\d{4})"/;

export function parseRfc3164(
  text: string,
  context: TimeContext,
  hasPriority: boolean,
): Parts | undefined {
  const start = splitTime(text, context);
  if (start === undefined) return undefined;
  const { time, afterTime } = start;
  const host = NO_HOST.test(afterTime) ? null : AIX_HOST.exec(afterTime) ?? HOST.exec(afterTime);
  const afterHost = afterTime.slice(host?.[0].length);
  const words = hasPriority ? null : PRIORITY_WORDS.exec(afterHost);
  const rest = afterHost.slice(words?.[0].length);
  return {
    time,
    host: host?.[1] ?? null,
    // A relay writes its own header before that of Cisco, whose counter is no tag.
    ...RELAYED_CISCO.test(rest) ? { message: rest } : splitTag(rest),
    ...words && { facility: words[1]!, severity: words[2] === "warn" ? "warning" : words[2]! },
  };
}

function splitTime(
  text: string,
  context: TimeContext,
): { readonly time: string; readonly afterTime: string } | undefined {
  const match = BSD_START.exec(text);
  if (match === null) return undefined;
  const [start, written = ""] = match;
  const afterTime = text.slice(start.length);
  const [added, zone = "", year] = ZONE_AND_YEAR.exec(afterTime) ?? [];
  const zoned = added && isKnownZone(zone) && readTime(`${written} ${year}`, context, zone);
  if (zoned) return { time: zoned, afterTime: afterTime.slice(added.length) };
  const time = readTime(written, context);
  return time === undefined ? undefined : { time, afterTime };
}

/** The parts for which syslog has no field become the element `cisco` of the structured data. */
export function parseCisco(text: string, context: TimeContext): Parts | undefined {
  const match = CISCO.exec(text);
  if (match === null) return undefined;
  const { host = null, time: written = "", ...others } = match.groups!;
  const { counter, zone } = others;
  const rest = text.slice(match[0].length);
  if (counter === undefined && !rest.startsWith("%")) return undefined;
  const isZoneATag = text.trimStart().startsWith(written) && zone !== undefined &&
    !isKnownZone(zone);
  const time = isZoneATag ? undefined : readTime(written, context, zone);
  if (time === undefined) return undefined;
  const present = Object.entries(others).filter(([, value]) => value !== undefined);
  const cisco: Parameters = Object.fromEntries(present);
  return { time, host, structured_data: present.length > 0 ? { cisco } : null, ...splitTag(rest) };
}

/** FortiGate has no header. Its time and name are in the message, which stays whole. */
export function parseFortiGate(text: string, context: TimeContext): Parts | undefined {
  if (!FORTIGATE.test(text)) return undefined;
  const [, day, clock] = FORTIGATE_TIME.exec(text) ?? [];
  const [, quotedHost, plainHost] = FORTIGATE_HOST.exec(text) ?? [];
  const host = quotedHost ?? plainHost;
  if (day === undefined || host === undefined) return undefined;
  const time = readTime(`${day}T${clock}${FORTIGATE_OFFSET.exec(text)?.[1] ?? ""}`, context);
  return time === undefined ? undefined : { time, host };
}

function splitTag(text: string): Parts {
  const tag = TAG.exec(text);
  return {
    app: tag?.[1] ?? null,
    process_id: tag?.[2] ?? null,
    message: text.slice(tag?.[0].length),
  };
}
