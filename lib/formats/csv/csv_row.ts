/** Finds the rows of a CSV file (RFC 4180), also where quotes are wrong. */
import type { Message } from "../../base/mod.ts";
import { parseCsvRow, type Quoting } from "./csv.ts";
import { RecordError } from "../../model/record/mod.ts";
import { type FileText, type Incomplete, NO_LINE_END } from "../file_text.ts";
import { guessKind } from "../header/cells.ts";

export type Dialect = Quoting & { readonly delimiter: string };

export type Row =
  | { readonly end: number; readonly values: readonly string[]; readonly error?: never }
  | { readonly end: number; readonly values?: never; readonly error: Message };

/** A row at the beginning of a file. */
export type SampleRow = Row & { readonly start: number };

export type CsvHead = Dialect & {
  /** The first row, which can be a header, and some that follow it. */
  readonly rows: readonly SampleRow[];
  /** Whether only later text can show if quotes are plain text. */
  readonly isQuoteOpen?: boolean;
};

const NO_CLOSING_QUOTE: Incomplete = { waitsFor: "the closing quote of a value" };
const STRAY_QUOTE = "a quote is not closed; close it, and write a quote within a value as two";

/** `columnCount` helps to tell a stray quote from a value that is still being written. */
export function readRow(
  text: FileText,
  start: number,
  dialect: Dialect,
  columnCount?: number,
): Row | Incomplete {
  const { delimiter, quote, escape } = dialect;
  const lineEnd = text.lineEnd(start);
  if (lineEnd < 0) return NO_LINE_END;
  const line = text.chars.slice(start, lineEnd);
  const mayContinue = (quote !== undefined && line.includes(quote)) ||
    (escape !== undefined && line.endsWith(escape));
  const end = mayContinue ? findRowEnd(text, start, dialect) : lineEnd;
  if (end < 0 && !isStrayQuote(text, lineEnd, delimiter, columnCount)) return NO_CLOSING_QUOTE;
  if (end < 0) return { end: lineEnd, error: quoteError(STRAY_QUOTE, line, dialect) };
  try {
    return { end, values: parseCsvRow(text.decode(start, end), delimiter, undefined, dialect) };
  } catch (error) {
    if (!(error instanceof RecordError)) throw error;
    // The quote that seems to close it opens a value of a later row.
    if (end > lineEnd && !isWellQuoted(text.chars.slice(start, end), dialect)) {
      return { end: lineEnd, error: quoteError(STRAY_QUOTE, line, dialect) };
    }
    const { data } = error;
    return { end, error: data.options ? data : quoteError(data.text, line, dialect) };
  }
}

/** Whether each line of a row that has several would be a whole row if quotes were plain text. */
export function spansWholeRows(row: string, delimiter: string, columnCount: number): boolean {
  const lines = row.split(/[\r\n]+/).map((line) => line.split(delimiter));
  if (columnCount < 2 || lines.length < 2) return false;
  if (lines.some((values) => values.length !== columnCount)) return false;
  if (delimiter === "\t") return true;
  // Other delimiters are common within text, so a column must also have a number or time in each line.
  return (lines[0] ?? []).some((_, i) =>
    lines.every((values) => /number|time/.test(guessKind(values[i] ?? "")))
  );
}

export function widthOf(row: Pick<Row, "values"> | undefined): number {
  return row?.values?.length ?? 0;
}

/** Counts the values of the row, without empty ones at its end. */
export function filledWidthOf(row: Pick<Row, "values"> | undefined): number {
  return (row?.values?.findLastIndex((value) => value.trim() !== "") ?? -1) + 1;
}

function quoteError(text: string, line: string, { quote, escape }: Dialect): Message {
  const isEscaped = escape === undefined && line.includes(`\\${quote}`);
  if (!isEscaped) return { text, options: [["quote", "none"]] };
  return {
    text: `${text}; if \\${quote} is a quote within a value, set escape: backslash`,
    options: [["escape", "backslash"]],
  };
}

/** Line breaks within quotes belong to the value. Quotes count only at the start of a value. */
function findRowEnd(text: FileText, start: number, dialect: Dialect): number {
  const { chars } = text;
  const { delimiter, quote, escape } = dialect;
  let state: "start" | "unquoted" | "closed" = "start";
  for (let at = start; at < chars.length; at++) {
    const char = chars[at] as string;
    // A doubled quote within quotes closes and opens them again.
    if (char === quote && state !== "unquoted") {
      at = findClosingQuote(chars, at, escape);
      if (at < 0) return -1;
      state = "closed";
    } else if (char === escape) {
      at++;
      state = "unquoted";
    } else if (char === "\n" || char === "\r") return text.lineEnd(at);
    else if (char === delimiter) state = "start";
    else if (char !== " " || state === "closed") state = "unquoted";
  }
  return text.lineEnd(chars.length);
}

function findClosingQuote(chars: string, opening: number, escape: string | undefined): number {
  const quote = chars[opening] as string;
  if (escape === undefined) return chars.indexOf(quote, opening + 1);
  for (let at = opening + 1; at < chars.length; at++) {
    if (chars[at] === quote) return at;
    if (chars[at] === escape) at++;
  }
  return -1;
}

function isStrayQuote(
  text: FileText,
  lineEnd: number,
  delimiter: string,
  columnCount: number | undefined,
): boolean {
  if (text.ending === "final") return true;
  if (text.ending !== "resting" || columnCount === 1) return false;
  const next = text.nextLine(lineEnd);
  const end = text.lineEnd(next);
  return end >= 0 && text.chars.slice(next, end).split(delimiter).length === columnCount;
}

function isWellQuoted(row: string, dialect: Dialect): boolean {
  try {
    parseCsvRow(row, dialect.delimiter, undefined, dialect);
    return true;
  } catch (error) {
    if (!(error instanceof RecordError)) throw error;
    return false;
  }
}
