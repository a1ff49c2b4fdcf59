/** The rows of a CSV file as JSON objects. */
import { Buffer } from "node:buffer";
import type { NamedOption } from "../../base/mod.ts";
import { encodeRowHeader } from "./corrected_row.ts";
import { parseCsvRow, trySplitRow } from "./csv.ts";
import { Layout, quoteString, RecordError } from "../../model/record/mod.ts";
import { readCsvHeader, refuseMarkup, skipTitle } from "./csv_header.ts";
import { type CsvHead, type Dialect, filledWidthOf, readRow, spansWholeRows } from "./csv_row.ts";
import { readCsvHead, textOf } from "./csv_sample.ts";
import { measureLongRow } from "./long_row.ts";
import { hasOpeningQuote, TabQuotes } from "./tab_quotes.ts";
import {
  type Cut,
  cutAt,
  type DetectFormat,
  type DoubtfulFooter,
  type FileText,
  type Incomplete,
  NO_LINE_END,
  NO_SCAN,
  type PlainLines,
  quote,
  type RecordFormat,
  type TextParts,
} from "../file_text.ts";
import { hasValue } from "../footer.ts";
import {
  countDataRows,
  findDoubtfulFooter,
  looksForFooter,
  mayEndFooter,
} from "../header/find_footer.ts";
import { doubtOf, type FormatOptions } from "../read_options.ts";
import type { SkipReason } from "../skipped_rows.ts";
import { literalPattern } from "../typing/reading.ts";
import { typedPlainRows } from "../typing/typed_rows.ts";
import type { Cell, PlainColumn, RowTyping, TableLabel } from "../typing/typing.ts";

const MAX_PLAIN_COLUMNS = 1_000;
const SHORT_ROW_OPTIONS: readonly NamedOption[] = [["padShortRows", "true"], [
  "skipFooter",
  "LINES",
]];
const HEADER_OPTIONS: readonly NamedOption[] = [["skipRows", "LINES"], ["delimiter", "CHARACTER"]];

export function csvRows(options: FormatOptions): DetectFormat {
  return (text, detected) => {
    if (detected === undefined) refuseMarkup(text, options);
    const head = readCsvHead(text, options, detected);
    if (head === undefined) return undefined;
    return new CsvFormat(text, skipTitle(text, head, options), options, detected !== undefined);
  };
}

class CsvFormat implements RecordFormat {
  readonly start: number;
  /** The delimiter. */
  readonly detected: string;
  readonly label: TableLabel | undefined;
  /** Undefined unless the values of a row are strings as they stand. */
  readonly rowHeader: string | undefined;
  readonly findFooter: RecordFormat["findFooter"];
  readonly skippedAbove: readonly SkipReason[];
  #dialect: Dialect;
  /** See `CsvHead`. */
  #isQuoteOpen: boolean;
  readonly #typed: RowTyping | undefined;
  /** Undefined if no row is plain. */
  readonly #patterns: RowPatterns | undefined;
  #plain: PlainLines | undefined;
  /** What `#plain` was made of. */
  #plainColumns: readonly PlainColumn[] | undefined;
  /** The JSON before the value of each column. */
  readonly #prefixes: readonly string[];
  /** Columns behind these have no name, and are fields only where they have a value. */
  readonly #namedCount: number;
  /** The rows of the header, which files that were joined repeat. */
  readonly #headers: readonly (readonly string[])[];
  /** Whether a space follows each delimiter. */
  readonly #isPadded: boolean;
  readonly #hasTrailingDelimiters: boolean;
  /** Ends the message about a row that does not fit. */
  readonly #hint: string;
  /** The first row, if it is not clear whether it is data. */
  readonly #doubtful: string | undefined;

  constructor(
    text: FileText,
    head: CsvHead,
    private readonly options: FormatOptions,
    isResumed: boolean,
  ) {
    const { rows, isQuoteOpen = false, ...dialect } = head;
    const { delimiter } = dialect;
    const { typing, comment } = options;
    const header = readCsvHeader(text, head, options, isResumed);
    const { names } = header;
    if (names.length > 0) options.checkColumns?.(names.slice(0, header.namedCount), isResumed);
    const [first] = rows;
    const values = first?.values ?? [];
    const hasHeader = header.rows.length > 0;
    const data = rows.slice(header.rows.length);
    this.start = header.rows.at(-1)?.end ?? first?.start ?? text.bytes.length;
    this.detected = delimiter;
    this.#dialect = dialect;
    this.#isQuoteOpen = isQuoteOpen;
    this.skippedAbove = text.chars.slice(0, first?.start).split(/[\r\n]+/).flatMap((line) => {
      if (comment !== undefined && line.startsWith(comment)) return "comment";
      // Above a header, such a row is only a margin.
      return !hasHeader && line.startsWith(delimiter) ? "empty" : [];
    });
    this.findFooter = looksForFooter(options) ? (lines) => this.#findFooter(lines) : undefined;
    this.#prefixes = names.map((name, i) => `${i === 0 ? "{" : ","}${JSON.stringify(name)}:`);
    this.#namedCount = header.namedCount;
    this.#headers = header.rows.flatMap(({ values = [] }) => values.length > 1 ? [values] : []);
    this.#isPadded = hasHeader && values.length > 1 && values.slice(1).every((it) => it[0] === " ");
    this.#hasTrailingDelimiters = data.slice(0, 3).every((row) =>
      (row.values?.length ?? 0) > names.length && filledWidthOf(row) <= names.length
    );
    const isHeaderDoubtful = hasHeader && first &&
      !data.some((it) => it.values?.length === names.length);
    this.#hint = isHeaderDoubtful
      ? ` of the header ${textOf(text, first)}; set skipRows or delimiter if that is not the header`
      : "";
    this.#doubtful = header.doubtful?.join();
    const isRegular = this.#namedCount === names.length && !this.#isPadded &&
      this.#doubtful === undefined && new Set(names).size === names.length;
    const starts = [...this.#headers.map(([name = ""]) => name), ...comment ? [comment] : []];
    // While the use of quotes is open, a row that has one is not plain.
    const plainDialect = isQuoteOpen ? { ...dialect, quote: undefined } : dialect;
    this.#patterns = isRegular ? patternsOf(names, plainDialect, starts, options.nulls) : undefined;
    if (typing === undefined) {
      if (isRegular && !isQuoteOpen) this.rowHeader = encodeRowHeader({ ...dialect, names });
      this.#plain = this.#patterns && plainRows(names, delimiter, this.#patterns);
    } else if (names.length > 0) {
      this.#typed = typing.rows({ names, namedCount: this.#namedCount, delimiter });
    }
    this.label = this.#typed?.label;
  }

  /** In a first pass, the pattern widens with the types. */
  get plain(): PlainLines | undefined {
    const typed = this.#typed;
    if (typed === undefined || this.#patterns === undefined) return this.#plain;
    const columns = typed.plainColumns();
    if (columns === this.#plainColumns) return this.#plain;
    this.#plainColumns = columns;
    return this.#plain = typedPlainRows(typed, columns, this.detected, this.#patterns);
  }

  cut(text: FileText, start: number): Cut | Incomplete {
    const { comment } = this.options;
    if (comment !== undefined && text.chars.startsWith(comment, start)) {
      const end = text.lineEnd(start);
      return end < 0 ? NO_LINE_END : { end, skipped: "comment" };
    }
    if (this.#isQuoteOpen && this.#needsScan(text, start)) return NO_SCAN;
    const row = readRow(text, start, this.#dialect, this.#prefixes.length);
    if ("waitsFor" in row) return row;
    const skipped = row.values && this.#whySkipped(row.values);
    if (skipped !== undefined) return { end: row.end, skipped };
    return cutAt(text, row.end, () => {
      if (row.error !== undefined) throw new RecordError(row.error);
      if (row.end > text.lineEnd(start)) this.#checkQuotes(text, start, row.end);
      const values = this.#pad(row.values);
      this.#check(values);
      const json = this.#typed === undefined
        ? this.#toJson(values)
        : this.#typed.toJson(this.#toCells(values, text, start, row.end));
      return json === undefined ? undefined : Buffer.from(json);
    });
  }

  async scan(parts: TextParts, isFinal: boolean): Promise<void> {
    const quotes = new TabQuotes();
    for await (const part of parts) quotes.add(part, false);
    const { use, hasOpenQuote } = quotes.add("", isFinal);
    if (use !== undefined || !hasOpenQuote) this.#settleQuotes(use === "text");
  }

  measureLong(parts: TextParts, isFinal: boolean, line: number): Promise<number | undefined> {
    return measureLongRow(parts, this.#dialect, isFinal, line);
  }

  /** A log or stream cannot be scanned, so the text at hand decides. */
  #needsScan(text: FileText, start: number): boolean {
    const end = text.lineEnd(start);
    if (end < 0 || !hasOpeningQuote(text.chars.slice(start, end))) return false;
    if (!this.options.follow && !this.options.isForwardOnly) return true;
    const { use } = new TabQuotes().add(text.chars.slice(start), text.ending === "final");
    if (use !== undefined) this.#settleQuotes(use === "text");
    return false;
  }

  #settleQuotes(areText: boolean): void {
    this.#isQuoteOpen = false;
    if (areText) this.#dialect = { ...this.#dialect, quote: undefined };
  }

  countDataLines(above: readonly string[], lines: readonly string[]): number {
    const rows = this.#toRows(lines);
    return countDataRows(this.#toRows(above), rows, this.options, (row) => this.#isLoaded(row));
  }

  #findFooter(lines: readonly string[]): DoubtfulFooter | undefined {
    if (!mayEndFooter(this.#toValues(lines.findLast(hasValue) ?? ""))) return undefined;
    return findDoubtfulFooter(this.#toRows(lines), (row) => this.#isLoaded(row));
  }

  #toRows(lines: readonly string[]): (readonly string[])[] {
    return lines.filter(hasValue).map((line) => this.#toValues(line));
  }

  #toValues(line: string): readonly string[] {
    const values = trySplitRow(line, this.detected, this.#dialect.quote);
    // Such a line is a part of a row, so it is no footer.
    return typeof values === "string" ? Array(Math.max(2, this.#namedCount)).fill("?") : values;
  }

  #isLoaded(row: readonly string[]): boolean {
    const { comment, padShortRows } = this.options;
    return !(comment && row[0]?.startsWith(comment)) &&
      (padShortRows === true || row.length >= this.#namedCount);
  }

  #whySkipped(values: readonly string[]): SkipReason | undefined {
    if (values.length > 1 && values.every((value) => value === "")) return "empty";
    const isHeader = this.#headers.some((header) =>
      header.length === values.length &&
      values.every((value, i) => (i === 0 ? value.replace("\ufeff", "") : value) === header[i])
    );
    return isHeader ? "header" : undefined;
  }

  /** A file that never quotes can have a value that starts with a quote, and a later one that ends with one. Throws FileError. */
  #checkQuotes(text: FileText, start: number, end: number): void {
    if (this.options.quote !== undefined) return;
    if (!spansWholeRows(text.chars.slice(start, end), this.detected, this.#prefixes.length)) return;
    // The other steps have no option that could decide.
    if (!this.options.offersItems) return;
    throw doubtOf({
      text: `a value in quotes spans lines that look like whole rows, ${
        quote(text.decode(start, end))
      }; set quote: none if they are, or quote: '"' if they are one value`,
      options: [["quote", "none"], ["quote", '"']],
    }, this.options);
  }

  #pad(values: readonly string[]): readonly string[] {
    const length = this.#namedCount;
    if (!this.options.padShortRows || values.length >= length) return values;
    return Array.from({ length }, (_, i) => values[i] ?? "");
  }

  #check(values: readonly string[]): void {
    const prefixes = this.#prefixes;
    if (this.#doubtful !== undefined && values.join() === this.#doubtful) {
      throw new RecordError({
        text: "the row looks like a header; set header to true or false",
        options: [["header", "true"], ["header", "false"]],
      });
    }
    // An empty value at the end can also come from a delimiter within another value.
    const isTrailing = this.#hasTrailingDelimiters && filledWidthOf({ values }) <= prefixes.length;
    if (values.length < this.#namedCount || (values.length > prefixes.length && !isTrailing)) {
      const count = `${values.length} ${values.length === 1 ? "value" : "values"}`;
      const columns = `${this.#namedCount} ${this.#namedCount === 1 ? "column" : "columns"}`;
      throw new RecordError({
        text: `the row has ${count} for ${this.#hint && "the "}${columns}${this.#hint}`,
        options: [
          ...values.length < this.#namedCount ? SHORT_ROW_OPTIONS : [],
          ...this.#hint === "" ? [] : HEADER_OPTIONS,
        ],
      });
    }
  }

  /** An empty value is null, unless it is in quotes. So is a word of `nulls` with spaces, in a column of strings. */
  #toCells(values: readonly string[], text: FileText, start: number, end: number): Cell[] {
    const quoted = new Set<number>();
    const { quote: mark } = this.#dialect;
    const { nulls } = this.options;
    const isPaddedWord = (value: string): boolean =>
      nulls !== undefined && value !== value.trim() && nulls.includes(value.trim());
    const hasEmpty = mark && values.includes("") &&
      text.chars.slice(start, end).includes(mark + mark);
    if (hasEmpty || values.some(isPaddedWord)) {
      parseCsvRow(text.decode(start, end), this.detected, quoted, this.#dialect);
    }
    return values.map((given, i) => {
      const value = this.#isPadded && i > 0 ? given.replace(/^ /, "") : given;
      if (quoted.has(i) && isPaddedWord(value)) return { kind: "string", text: value };
      return value === "" && !quoted.has(i) ? null : value;
    });
  }

  #toJson(values: readonly string[]): string {
    const prefixes = this.#prefixes;
    let json = "";
    for (let i = 0; i < prefixes.length && i < values.length; i++) {
      const value = this.#isPadded && i > 0 ? values[i]!.replace(/^ /, "") : values[i]!;
      if (i < this.#namedCount || value !== "") json += prefixes[i] + quoteString(value);
    }
    return `${json}}`;
  }
}

/** A plain row counts without the names that its record gets, and V8 refuses a long pattern. */
const MAX_PLAIN_NAME_CHARS = 8_192;

type RowPatterns = { readonly start: string; readonly anyValue: string };

/** Patterns that match rows whose values need no escape in JSON, except empty rows and those with one of `starts`. */
function patternsOf(
  names: readonly string[],
  { delimiter, quote, escape }: Dialect,
  starts: readonly string[],
  nulls: readonly string[] = [],
): RowPatterns | undefined {
  if (!/^[\t,;|:]$/.test(delimiter) || names.length > MAX_PLAIN_COLUMNS) return undefined;
  if (names.join("").length > MAX_PLAIN_NAME_CHARS) return undefined;
  const separator = literalPattern(delimiter);
  const skipped = starts.map((start) => {
    // The pattern sees bytes, so only the ASCII at the start can be compared.
    const [ascii = ""] = /^[\0-\x7f]*/.exec(start) ?? [];
    const next = ascii !== start ? String.raw`[\x80-\xff]` : "";
    const text = start === "" ? `(?:"")?${separator}` : `"?${literalPattern(ascii)}${next}`;
    return `|${text}`;
  });
  // The values of a plain row are cut out with the usual quotes.
  const special = (quote === '"' ? "" : `"${quote ?? ""}`) + (escape ?? "");
  const unusual = special && String.raw`|[^\r\n]*[${literalPattern(special)}]`;
  // Only `cut` tells whether the spaces around a word of `nulls` are in quotes.
  const word = `(?:${nulls.map(literalPattern).join("|")})`;
  const space = String.raw`[ \x80-\xff]`;
  const padded = nulls.length === 0
    ? ""
    : `(?!"(?=${space}|${word}${space})${space}*${word}${space}*")`;
  return {
    start: String.raw`(?!\xef\xbb\xbf|[${separator}"]*(?:[\r\n]|$)${skipped.join("")}${unusual})`,
    anyValue: String.raw`${padded}(?:"[^"\\\0-\x1f]*"|[^"\\\0-\x1f${separator}]*)`,
  };
}

function plainRows(
  names: readonly string[],
  delimiter: string,
  { start, anyValue }: RowPatterns,
): PlainLines {
  const layout = new Layout(names);
  const others = `(?:${literalPattern(delimiter)}${anyValue}){${names.length - 1}}`;
  return {
    pattern: new RegExp(start + anyValue + others, "y"),
    toRow: (line) => ({ layout, values: quotedValues(line, delimiter, names.length) }),
  };
}

/** The values of a plain row as JSON strings. */
function quotedValues(line: string, delimiter: string, count: number): string[] {
  if (line.includes('"')) return parseCsvRow(line, delimiter).map((it) => `"${it}"`);
  // A quarter faster than `split` and `map`.
  const values = new Array<string>(count);
  let at = 0;
  for (let i = 0; i < count; i++) {
    const end = i === count - 1 ? line.length : line.indexOf(delimiter, at);
    values[i] = `"${line.slice(at, end)}"`;
    at = end + 1;
  }
  return values;
}
