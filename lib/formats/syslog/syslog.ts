/** The syslog parser of `socket` and `parse`. What it does not recognize stays whole in `message`. */
import type { Millis } from "../../base/mod.ts";
import { FACILITIES, SEVERITIES, type SyslogMessage } from "./message.ts";
import { parseCisco, parseFortiGate, parseRfc3164 } from "./rfc3164.ts";
import { parseRfc5424 } from "./rfc5424.ts";

const PRIORITY = /^<(\d{1,3})>/;

/** A time without an offset gets `zone`, and without a year the last one in which it is past. */
export function parseSyslog(text: string, zone: string | undefined, nowMs: Millis): SyslogMessage {
  const [prefix = "", digits] = PRIORITY.exec(text) ?? [];
  const facility = FACILITIES[Math.floor(Number(digits) / 8)] ?? null;
  const rest = facility === null ? text : text.slice(prefix.length);
  const context = { zone, nowMs };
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
    ...parseRfc5424(rest, context) ?? parseCisco(rest, context) ??
      parseRfc3164(rest, context, facility !== null) ?? parseFortiGate(rest, context),
  };
}
