/** Finds the rows of a CSV file (RFC 4180), also where quotes are wrong. */
import type { Message } from "../../base/mod.ts";
import { parseCsvRow } from "../csv.ts";
import { RecordError } from "../../model/record/mod.ts";
import { type FileText, type Incomplete, NO_LINE_END } from "./file_text.ts";

export type Row =
  | { readonly end: number; readonly values: readonly string[]; readonly error?: never }
  | { readonly end: number; readonly values?: never; readonly error: Message };

const NO_CLOSING_QUOTE: Incomplete = { waitsFor: "the closing quote of a value" };
const STRAY_QUOTE: Message = {
  text: "a quote is not closed; close it, and write a quote within a value as two",
};

/** `columnCount` helps to tell a stray quote from a value that is still being written. */
export function readRow(
  text: FileText,
  start: number,
  delimiter: string,
  columnCount?: number,
): Row | Incomplete {
  const lineEnd = text.lineEnd(start);
  if (lineEnd < 0) return NO_LINE_END;
  const line = text.chars.slice(start, lineEnd);
  const end = line.includes('"') ? findRowEnd(text, start, delimiter) : lineEnd;
  if (end < 0 && !isStrayQuote(text, lineEnd, delimiter, columnCount)) return NO_CLOSING_QUOTE;
  if (end < 0) return { end: lineEnd, error: STRAY_QUOTE };
  try {
    return { end, values: parseCsvRow(text.decode(start, end), delimiter) };
  } catch (error) {
    if (!(error instanceof RecordError)) throw error;
    // The quote that seems to close it opens a value of a later row.
    const isStray = end > lineEnd && !isWellQuoted(text.chars.slice(start, end), delimiter);
    return isStray ? { end: lineEnd, error: STRAY_QUOTE } : { end, error: error.data };
  }
}

/** Line breaks within quotes belong to the value. Quotes count only at the start of a value. */
function findRowEnd(text: FileText, start: number, delimiter: string): number {
  const { chars } = text;
  let state: "start" | "unquoted" | "closed" = "start";
  for (let at = start; at < chars.length; at++) {
    const char = chars[at];
    // A doubled quote within quotes closes and opens them again.
    if (char === '"' && state !== "unquoted") {
      at = chars.indexOf('"', at + 1);
      if (at < 0) return -1;
      state = "closed";
    } else if (char === "\n" || char === "\r") return text.lineEnd(at);
    else if (char === delimiter) state = "start";
    else if (char !== " " || state === "closed") state = "unquoted";
  }
  return text.lineEnd(chars.length);
}

function isStrayQuote(
  text: FileText,
  lineEnd: number,
  delimiter: string,
  columnCount: number | undefined,
): boolean {
  if (text.ending === "final" || text.ending === "limit") return true;
  if (text.ending !== "resting" || columnCount === 1) return false;
  const next = text.nextLine(lineEnd);
  const end = text.lineEnd(next);
  return end >= 0 && text.chars.slice(next, end).split(delimiter).length === columnCount;
}

function isWellQuoted(row: string, delimiter: string): boolean {
  try {
    parseCsvRow(row, delimiter);
    return true;
  } catch (error) {
    if (!(error instanceof RecordError)) throw error;
    return false;
  }
}
