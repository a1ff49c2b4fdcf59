/** The rows of a CSV file as JSON objects. */
import { Buffer } from "node:buffer";
import { parseCsvRow } from "../csv.ts";
import { Layout, quoteString, RecordError } from "../../model/record/mod.ts";
import {
  type CsvHead,
  type CsvOptions,
  filledWidthOf,
  nameColumns,
  readCsvHead,
  textOf,
} from "./csv_header.ts";
import { readRow } from "./csv_row.ts";
import {
  ContentError,
  type Cut,
  cutAt,
  type DetectFormat,
  FileError,
  type FileText,
  type Incomplete,
  type PlainLines,
  type RecordFormat,
} from "./file_text.ts";
import { literalPattern } from "./typing/reading.ts";
import { typedPlainRows } from "./typing/typed_rows.ts";
import type { Cell, PlainColumn, RowTyping, TableLabel, Typing } from "./typing/typing.ts";

const MAX_PLAIN_COLUMNS = 1_000;

type Options = CsvOptions & { readonly typing?: Typing | undefined };

export function csvRows(options: Options): DetectFormat {
  return (text, detected) => {
    const head = readCsvHead(text, options, detected);
    return head && new CsvFormat(text, head, options);
  };
}

class CsvFormat implements RecordFormat {
  readonly start: number;
  /** The delimiter. */
  readonly detected: string;
  readonly label: TableLabel | undefined;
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
  /** The values of the header, which files that were joined repeat. */
  readonly #header: readonly string[] | undefined;
  /** Whether a space follows each delimiter. */
  readonly #isPadded: boolean;
  readonly #hasTrailingDelimiters: boolean;
  /** Ends the message about a row that does not fit. */
  readonly #hint: string;
  /** The first row, if it is not clear whether it is data. */
  readonly #doubtful: string | undefined;

  constructor(text: FileText, { delimiter, rows }: CsvHead, { columns, header, typing }: Options) {
    const [first] = rows;
    const values = first?.values ?? [];
    const sameCount =
      (columns ?? []).filter((name, i) => name.toLowerCase() === values[i]?.trim().toLowerCase())
        .length;
    const hasHeader = header ?? (columns === undefined || sameCount === columns.length);
    if (columns === undefined && first?.error !== undefined) {
      const { error } = first;
      throw new ContentError({
        ...error,
        text: `the header ${textOf(text, first)}: ${error.text}`,
      });
    }
    if (columns === undefined && values.some((name) => name.includes("\0"))) {
      throw new FileError({
        text: "is not text; set encoding if it is UTF-16",
        options: [["encoding"]],
      });
    }
    const names = columns ?? nameColumns(hasHeader ? values : values.map(() => ""));
    const data = rows.slice(hasHeader ? 1 : 0);
    this.start = (hasHeader ? first?.end : first?.start) ?? text.bytes.length;
    this.detected = delimiter;
    this.#prefixes = names.map((name, i) => `${i === 0 ? "{" : ","}${JSON.stringify(name)}:`);
    this.#namedCount = columns?.length ?? (hasHeader ? filledWidthOf(first) : names.length);
    this.#header = hasHeader && values.length > 1 ? values : undefined;
    this.#isPadded = hasHeader && values.length > 1 && values.slice(1).every((it) => it[0] === " ");
    this.#hasTrailingDelimiters = data.slice(0, 3).every((row) =>
      (row.values?.length ?? 0) > names.length && filledWidthOf(row) <= names.length
    );
    const isHeaderDoubtful = hasHeader && first &&
      !data.some((it) => it.values?.length === names.length);
    this.#hint = isHeaderDoubtful
      ? ` of the header ${textOf(text, first)}; set skipRows or delimiter if that is not the header`
      : "";
    this.#doubtful = header === undefined && !hasHeader && sameCount > 0
      ? values.join()
      : undefined;
    const isRegular = this.#namedCount === names.length && !this.#isPadded &&
      this.#doubtful === undefined && new Set(names).size === names.length;
    this.#patterns = isRegular ? patternsOf(names, delimiter, this.#header?.[0]) : undefined;
    if (typing === undefined) {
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
    return this.#plain = typedPlainRows(typed.layout, columns, this.detected, this.#patterns);
  }

  cut(text: FileText, start: number): Cut | Incomplete {
    const row = readRow(text, start, this.detected, this.#prefixes.length);
    if ("waitsFor" in row) return row;
    return cutAt(text, row.end, () => {
      if (row.error !== undefined) throw new RecordError(row.error);
      if (!this.#isData(row.values)) return undefined;
      this.#check(row.values);
      const json = this.#typed === undefined
        ? this.#toJson(row.values)
        : this.#typed.toJson(this.#toCells(row.values, text, start, row.end));
      return json === undefined ? undefined : Buffer.from(json);
    });
  }

  #isData(values: readonly string[]): boolean {
    if (values.length > 1 && values.every((value) => value === "")) return false;
    const header = this.#header;
    return header?.length !== values.length ||
      !values.every((value, i) => (i === 0 ? value.replace("\ufeff", "") : value) === header[i]);
  }

  #check(values: readonly string[]): void {
    const prefixes = this.#prefixes;
    if (this.#doubtful !== undefined && values.join() === this.#doubtful) {
      throw new RecordError({
        text: "the row looks like a header; set header to true or false",
        options: [["header"]],
      });
    }
    // An empty value at the end can also come from a delimiter within another value.
    const isTrailing = this.#hasTrailingDelimiters && filledWidthOf({ values }) <= prefixes.length;
    if (values.length < this.#namedCount || (values.length > prefixes.length && !isTrailing)) {
      const count = `${values.length} ${values.length === 1 ? "value" : "values"}`;
      const columns = `${this.#namedCount} ${this.#namedCount === 1 ? "column" : "columns"}`;
      throw new RecordError({
        text: `the row has ${count} for ${this.#hint && "the "}${columns}${this.#hint}`,
        options: this.#hint === "" ? undefined : [["skipRows"]],
      });
    }
  }

  /** An empty value is null, unless it is in quotes. */
  #toCells(values: readonly string[], text: FileText, start: number, end: number): Cell[] {
    const quoted = new Set<number>();
    if (values.includes("") && text.chars.slice(start, end).includes('""')) {
      parseCsvRow(text.decode(start, end), this.detected, quoted);
    }
    return values.map((given, i) => {
      const value = this.#isPadded && i > 0 ? given.replace(/^ /, "") : given;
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

type RowPatterns = { readonly start: string; readonly anyValue: string };

/** For rows whose values need no escape in JSON, and that are neither empty nor like the header. */
function patternsOf(
  names: readonly string[],
  delimiter: string,
  firstName: string | undefined,
): RowPatterns | undefined {
  if (!/^[\t,;|:]$/.test(delimiter) || names.length > MAX_PLAIN_COLUMNS) return undefined;
  const separator = literalPattern(delimiter);
  const header = firstName === undefined ? "" : `|"?${literalPattern(firstName)}`;
  return {
    start: String.raw`(?!\xef\xbb\xbf|[${separator}"]*(?:[\r\n]|$)${header})`,
    anyValue: String.raw`(?:"[^"\\\0-\x1f]*"|[^"\\\0-\x1f${separator}]*)`,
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
