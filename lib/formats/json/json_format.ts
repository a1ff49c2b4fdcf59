/** JSON values in a file: one per line, indented over several lines, or as the items of an array. */
import { Buffer } from "node:buffer";
import { isJson, RecordError } from "../../model/record/mod.ts";
import {
  type Cut,
  cutAt,
  type DetectFormat,
  type FileText,
  type Incomplete,
  LIST_ITEMS,
  NO_LINE_END,
  type PlainLines,
  type RecordFormat,
} from "../file_text.ts";
import { quoteNotFinite } from "./not_finite.ts";

/** When an array at the start of a file is a list of records, and not one record. */
export type ArrayRule = "never" | "several_lines" | "whole_file";

const NO_VALUE_END: Incomplete = { waitsFor: "the end of the JSON value" };
const BYTE_ORDER_MARK = "\xef\xbb\xbf";
const PLAIN: PlainLines = { pattern: "json" };

export function jsonValues(rule: ArrayRule): DetectFormat {
  return (head, detected) => {
    const first = skip(/[ \t\r\n]*/y, head, 0);
    const isArray = detected === undefined ? startsWithList(head, first, rule) : detected === "[";
    if (isArray === undefined) return undefined;
    return isArray ? listFormat(first + 1) : { start: 0, detected: "", cut: cutLine, plain: PLAIN };
  };
}

function listFormat(start: number): RecordFormat {
  let isInList = true;
  const cut: RecordFormat["cut"] = (text, at) => {
    const found = cutItem(text, at);
    if ("waitsFor" in found) return found;
    // The line of a broken item can have the closing bracket.
    const isClosing = found.payload === undefined && text.chars.slice(at, found.end).trim() === "]";
    const isBlank = !isClosing && found.payload === undefined && found.error === undefined;
    if (!isBlank || text.chars[found.end - 1] === "[") {
      isInList = !isClosing && found.error === undefined;
    }
    return found;
  };
  return { start, detected: "[", cut, isInList: () => isInList };
}

/** The lines that `items` makes of a document. Each is one item, and a dead letter unless it is JSON. */
export const ITEM_LINES: DetectFormat = (): RecordFormat => ({
  start: 0,
  detected: LIST_ITEMS,
  plain: PLAIN,
  cut: cutItemLine,
});

function cutItemLine(text: FileText, start: number): Cut | Incomplete {
  const end = text.lineEnd(start);
  return end < 0 ? NO_LINE_END : cutAt(text, end, () => toPayload(text, start, end, true));
}

/** Whether the head of a file is one object that is all of the file, or the start of a longer one. */
export function firstObjectIn(head: FileText): "whole" | "longer" | undefined {
  const first = skip(/[ \t\r\n]*/y, head, 0);
  if (head.chars[first] !== "{") return undefined;
  const end = scanValue(head, first);
  if (end === "incomplete") return head.ending === "more" ? "longer" : undefined;
  const isAll = end !== "invalid" && skip(/[ \t\r\n]*/y, head, end) === head.chars.length;
  return isAll && head.ending === "final" ? "whole" : undefined;
}

/** Undefined if that is not known yet. */
function startsWithList(head: FileText, first: number, rule: ArrayRule): boolean | undefined {
  const { chars, ending } = head;
  if (first === chars.length) return ending === "final" ? false : undefined;
  if (rule === "never" || chars[first] !== "[") return false;
  const next = skip(/[ \t]*/y, head, first + 1);
  if (next === chars.length) return ending === "final" ? false : undefined;
  if (/[\r\n]/.test(chars[next]!)) return true;
  if (!/[{\]]/.test(chars[next]!)) return false;
  const end = scanValue(head, first);
  const lineEnd = head.lineEnd(first);
  if (lineEnd >= 0 && (typeof end !== "number" || end > lineEnd)) return true;
  if (rule === "several_lines") return lineEnd < 0 && ending !== "more" ? undefined : false;
  if (typeof end !== "number") return ending === "more" ? true : undefined;
  return skip(/[ \t\r\n]*/y, head, end) === chars.length;
}

function cutLine(text: FileText, start: number): Cut | Incomplete {
  const end = text.lineEnd(start);
  // Files that were joined have a mark at the start of each.
  if (text.chars.startsWith(BYTE_ORDER_MARK, start)) return { end: start + BYTE_ORDER_MARK.length };
  const line = end < 0 ? NO_LINE_END : cutAt(text, end, () => toPayload(text, start, end));
  if ("payload" in line) return line;
  const first = skip(/[ \t]*/y, text, start);
  if (text.chars[first] !== "{" && text.chars[first] !== "[") return line;
  const value = cutValue(text, start, first);
  if (!("payload" in value)) return "error" in value && value.end <= end ? line : value;
  const next = skip(/[ \t]*,?[ \t]*/y, text, value.end);
  if (/[^\r\n{[]/.test(text.chars[next] ?? "")) return value.end <= end ? line : value;
  return { ...value, end: next };
}

function cutItem(text: FileText, start: number): Cut | Incomplete {
  const { chars, ending } = text;
  const separatorEnd = skip(/[ \t]*(?:,|\][ \t\r\n]*\[)/y, text, start);
  if (separatorEnd > start) return { end: separatorEnd };
  const first = skip(/[ \t]*/y, text, start);
  if (first === chars.length) return ending === "final" ? { end: first } : NO_VALUE_END;
  // An empty line gets here only if the LF of its CRLF can be in the next part.
  if (chars[first] === "\r") return NO_VALUE_END;
  if (chars[first] === "{" || chars[first] === "[") return cutValue(text, start, first);
  if (chars[first] === "]") {
    // Another array can follow.
    const next = skip(/[ \t\r\n]*/y, text, first + 1);
    return next < chars.length || ending === "final" ? { end: next } : { waitsFor: "" };
  }
  const end = skip(/"(?:[^"\\\r\n]+|\\.)*"?|[^,\]\r\n]+/y, text, first);
  if (end === chars.length && ending !== "final") return NO_VALUE_END;
  return cutAt(text, end, () => toPayload(text, first, end));
}

/** An object or array that starts at `first`, behind the indentation from `start` on. */
function cutValue(text: FileText, start: number, first: number): Cut | Incomplete {
  const end = scanValue(text, first);
  if (typeof end === "number") {
    const cut = cutAt(text, end, () => compact(toPayload(text, first, end)));
    return { ...cut, isOpenEnded: false };
  }
  if (end === "incomplete" && text.ending !== "final" && text.ending !== "limit") {
    return NO_VALUE_END;
  }
  const brokenEnd = findBrokenEnd(text, start, first - start);
  return brokenEnd < 0
    ? NO_LINE_END
    : cutAt(text, brokenEnd, () => toPayload(text, first, brokenEnd));
}

/** A value without a proper end takes the lines that are indented below it, and its closing one. */
function findBrokenEnd(text: FileText, start: number, indentation: number): number {
  for (let end = text.lineEnd(start);;) {
    if (end < 0) return end;
    const line = text.nextLine(end);
    const first = skip(/[ \t]*/y, text, line);
    const isClosing = first - line === indentation && /[}\]]/.test(text.chars[first] ?? "");
    if (first - line <= indentation && !isClosing) return end;
    const next = text.lineEnd(first);
    if (next < 0) return text.ending === "limit" ? end : next;
    if (isClosing) return next;
    end = next;
  }
}

/** Finds the closing bracket. It gives up early on a torn line, so that the next line is a record. */
function scanValue({ bytes }: FileText, first: number): number | "invalid" | "incomplete" {
  const open: string[] = [];
  let previous = "[";
  for (let at = first; at < bytes.length; at++) {
    const char = String.fromCharCode(bytes[at]!);
    if (char === " " || char === "\t" || char === "\r" || char === "\n") continue;
    if (char === '"') {
      for (at++; at < bytes.length && bytes[at] !== 0x22; at++) {
        if (bytes[at] === 0x5c) at++;
        if (bytes[at] === 0x0a || bytes[at] === 0x0d) return "invalid";
      }
    } else if (char === "{" || char === "[") {
      const isValue = previous === "[" || previous === ":" ||
        (previous === "," && open.at(-1) === "[");
      if (!isValue) return "invalid";
      open.push(char);
    } else if (char === "}" || char === "]") {
      if (open.pop() !== (char === "}" ? "{" : "[")) return "invalid";
      if (open.length === 0) return at + 1;
    }
    previous = char;
  }
  return "incomplete";
}

/** The value as it is written, but with `NaN` and the infinities as strings. Throws RecordError if it is not JSON. */
function toPayload(text: FileText, start: number, end: number, isItem = false): Uint8Array {
  if (text.isUtf8(start, end) && isJson(text.scanned.part(start, end))) {
    return text.view(start, end);
  }
  const written = text.decode(start, end);
  const json = quoteNotFinite(written) ?? written;
  try {
    // Parsing takes many times the size of a value in memory, so it only names the error.
    if (!isJson(json)) JSON.parse(json);
  } catch (error) {
    if (!isItem && !/^\s*(\{|\[\s*["[{])/.test(json)) {
      throw new RecordError({
        text: "is not JSON; set format to csv, text or raw for other files",
        options: [["format", "csv"], ["format", "text"]],
      });
    }
    const cause = (error as Error).message.replace(/ in JSON at .*|, (\.\.\.)?".*/s, "");
    throw new RecordError(`is not valid JSON: ${cause[0]?.toLowerCase()}${cause.slice(1)}`);
  }
  return Buffer.from(json);
}

/** Valid JSON on one line. Numbers and strings stay as they are written. */
function compact(json: Uint8Array): Uint8Array {
  if (!json.includes(0x0a) && !json.includes(0x0d)) return json;
  const result = Buffer.allocUnsafe(json.length);
  let length = 0;
  let isInString = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at]!;
    if (byte === 0x22) isInString = !isInString;
    if (isInString || byte > 0x20) result[length++] = byte;
    if (byte === 0x5c) result[length++] = json[++at]!;
  }
  return result.subarray(0, length);
}

/** Behind what the sticky `pattern` matches at `from`. */
function skip(pattern: RegExp, { chars }: FileText, from: number): number {
  pattern.lastIndex = from;
  return pattern.test(chars) ? pattern.lastIndex : from;
}
