/** The header and the structured data of RFC 5424. */
import type { Parameters, Parts } from "./message.ts";
import { ISO_TIME, readTime, type TimeContext } from "./times.ts";

const HEADER = new RegExp(`^1 (-|${ISO_TIME}) ([^ ]+) ([^ ]+) ([^ ]+) ([^ ]+) `);
const ELEMENT = /\[([^ =\]"]+)/y;
const PARAMETER = / ([^ =\]"]+)="([^"\\]*(?:\\.[^"\\]*)*)"/sy;

export function parseRfc5424(text: string, context: TimeContext): Parts | undefined {
  const match = HEADER.exec(text);
  if (match === null) return undefined;
  const valueAt = (index: number): string | null => match[index] === "-" ? null : match[index]!;
  const time = match[1] === "-" ? null : readTime(match[1]!, context);
  if (time === undefined) return undefined;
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
