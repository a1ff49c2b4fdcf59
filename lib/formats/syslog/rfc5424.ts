/** The header and the structured data of RFC 5424. */
import type { Parameters, Parts } from "./message.ts";
import { EPOCH_TIME, ISO_TIME, readTime, type TimeContext } from "./times.ts";

const TIME_AND_HOST = new RegExp(`^1 (-|${ISO_TIME}|${EPOCH_TIME}) ([^ ]+) `);
/** The program, its process, and the type of the message. Security products send their event here. */
const NAMES = /^(?!CEF:|LEEF:|\{)([^ ]+) ([^ ]+) ([^ ]+) /;
/** An element with another id needs `@` or a parameter, since a message can start with `[INFO]`. */
const REGISTERED_IDS: readonly string[] = ["timeQuality", "origin", "meta"];
const ELEMENT = /\[([^ =\]"]+)/y;
const PARAMETER = / ([^ =\]"]+)="([^"\\]*(?:\\.[^"\\]*)*)"/sy;

export function parseRfc5424(text: string, context: TimeContext): Parts | undefined {
  const match = TIME_AND_HOST.exec(text);
  if (match === null) return undefined;
  const [start, written = "", host = ""] = match;
  const time = written === "-" ? null : readTime(written, context);
  const rest = text.slice(start.length);
  const parts = parseNames(rest);
  if (time === undefined || (time === null && parts === undefined)) return undefined;
  return { time, host: orNull(host), ...parts ?? { message: rest } };
}

/** Returns undefined if the three words after the host are more likely the start of the message. */
function parseNames(text: string): Parts | undefined {
  const match = NAMES.exec(text);
  if (match === null) return undefined;
  const [start, app = "", process = "", type = ""] = match;
  const rest = text.slice(start.length);
  const structured = parseStructured(rest);
  const isHeader = structured !== undefined || rest.startsWith("[") ||
    [app, process, type].includes("-") || /^\d+$/.test(process);
  if (!isHeader) return undefined;
  return {
    app: orNull(app),
    process_id: orNull(process),
    message_id: orNull(type),
    ...structured ?? { message: rest },
  };
}

function orNull(word: string): string | null {
  return word === "-" ? null : word;
}

/** Returns undefined if the text starts neither with valid elements nor with `-`. */
function parseStructured(text: string): Parts | undefined {
  const elements: Record<string, Parameters> = Object.create(null);
  let at = 0;
  let isData = false;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match !== null) at = pattern.lastIndex;
    return match;
  };
  for (let element; (element = take(ELEMENT));) {
    const id = element[1]!;
    const parameters: Parameters = elements[id] ??= Object.create(null);
    isData ||= text[at] === " " || id.includes("@") || REGISTERED_IDS.includes(id);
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
  if (hasElements ? !isData : text[at++] !== "-") return undefined;
  if (at < text.length && text[at] !== " ") return undefined;
  const message = text.slice(at + 1).replace(/^\ufeff/, "");
  return { structured_data: hasElements ? elements : null, message };
}
