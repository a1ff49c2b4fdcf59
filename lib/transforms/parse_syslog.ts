/** Makes a row of a syslog message, or of a line of a file such as /var/log/syslog. */
import type { SyslogMessage } from "../formats/syslog/message.ts";
import { parseSyslog } from "../formats/syslog/syslog.ts";
import { Name, Row } from "../model/record/mod.ts";
import { type Misfit, notA } from "./misfit.ts";

type Parser = (text: string, nowMs: number) => Row | Misfit;

/** Applications also start a line with a time, and have their level where syslog has the host. */
const LEVEL = /^(?:trace|debug|info|notice|warn|warning|error|severe|fatal|critical)$/i;

export function syslogParser(zone: string | undefined): Parser {
  return (text, nowMs) => {
    const parsed = parseSyslog(text, zone, nowMs);
    if (parsed.time !== null || parsed.message !== text) return toRow(parsed);
    return notA("syslog: it starts with neither a priority nor a time", text);
  };
}

/** Returns a parser for text of which much is not syslog. */
export function syslogDetector(zone: string | undefined): Parser {
  return (text, nowMs) => {
    const parsed = parseSyslog(text, zone, nowMs);
    const { facility, host, app } = parsed;
    if (facility !== null || (host !== null && app !== null && !LEVEL.test(host))) {
      return toRow(parsed);
    }
    return notA("syslog: it starts with neither a priority nor a time, host and tag", text);
  };
}

function toRow(message: SyslogMessage): Row {
  const values = Object.values(message).map((value) => JSON.stringify(value));
  return Row.ofNames(Object.keys(message).map(Name.of), values);
}
