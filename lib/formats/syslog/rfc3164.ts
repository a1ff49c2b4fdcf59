/** The header of RFC 3164, and what devices send in its place. */
import { FACILITIES, type Parameters, type Parts, SEVERITIES } from "./message.ts";
import { isKnownZone, readTime, TIME, type TimeContext } from "./times.ts";

const BSD_START = new RegExp(`^ ?(${TIME}) `);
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
const PRIORITY_WORDS = new RegExp(`^(${FACILITIES.join("|")})\\.(${SEVERITIES.join("|")}|warn) `);

/** Each part but the time depends on a setting of IOS, IOS XR, NX-OS or ASA. */
const CISCO = new RegExp(
  String.raw`^(?:(?<counter>\d{1,20}): |: ?)?` +
    String.raw`(?:(?!\d+:)(?<host>[\w.-]{1,255})(?:: | (?=\w{1,8}/)))?` +
    String.raw`(?:(?<sequence>\d{1,20}): )?` +
    String.raw`(?:(?<node>\w{1,8}/[\w/]{1,32}):)?` +
    String.raw`(?<clock>[*.])?(?<time>${TIME})(?: (?<zone>[A-Za-z][\w+-]{0,15})| )?: `,
);

const FORTIGATE =
  /^(?:logver=\d+ )?date=(\d{4}-\d\d-\d\d) time=(\d\d:\d\d:\d\d) devname=(?:"([^"\\]+)"|([^\s"]+)) /;
const FORTIGATE_OFFSET = / tz="([+-]\d{4})"/;

export function parseRfc3164(
  text: string,
  context: TimeContext,
  hasPriority: boolean,
): Parts | undefined {
  const match = BSD_START.exec(text);
  const time = match && readTime(match[1]!, context);
  if (!time) return undefined;
  const afterTime = text.slice(match[0].length);
  const host = HOST.exec(afterTime);
  const afterHost = afterTime.slice(host?.[0].length);
  const words = hasPriority ? null : PRIORITY_WORDS.exec(afterHost);
  return {
    time,
    host: host?.[1] ?? null,
    ...splitTag(afterHost.slice(words?.[0].length)),
    ...words && { facility: words[1]!, severity: words[2] === "warn" ? "warning" : words[2]! },
  };
}

/** The parts for which syslog has no field become the element `cisco` of the structured data. */
export function parseCisco(text: string, context: TimeContext): Parts | undefined {
  const match = CISCO.exec(text);
  if (match === null) return undefined;
  const { host = null, time: written = "", ...others } = match.groups!;
  const { counter, zone } = others;
  const rest = text.slice(match[0].length);
  if (counter === undefined && !rest.startsWith("%")) return undefined;
  const isZoneATag = text.startsWith(written) && zone !== undefined && !isKnownZone(zone);
  const time = isZoneATag ? undefined : readTime(written, context, zone);
  if (time === undefined) return undefined;
  const present = Object.entries(others).filter(([, value]) => value !== undefined);
  const cisco: Parameters = Object.fromEntries(present);
  return { time, host, structured_data: present.length > 0 ? { cisco } : null, ...splitTag(rest) };
}

/** FortiGate has no header. Its time and name are in the message, which stays whole. */
export function parseFortiGate(text: string, context: TimeContext): Parts | undefined {
  const match = FORTIGATE.exec(text);
  if (match === null) return undefined;
  const [, day, clock, quotedHost, host = null] = match;
  const time = readTime(`${day}T${clock}${FORTIGATE_OFFSET.exec(text)?.[1] ?? ""}`, context);
  return time === undefined ? undefined : { time, host: quotedHost ?? host };
}

function splitTag(text: string): Parts {
  const tag = TAG.exec(text);
  return {
    app: tag?.[1] ?? null,
    process_id: tag?.[2] ?? null,
    message: text.slice(tag?.[0].length),
  };
}
