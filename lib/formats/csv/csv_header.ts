/** The columns of a CSV file. */
import { parseCsvRow } from "./csv.ts";
import { type CsvHead, filledWidthOf, type SampleRow } from "./csv_row.ts";
import { textOf } from "./csv_sample.ts";
import { ContentError, FileError, type FileText } from "../file_text.ts";
import { guessKind, type HeadRow, isMost } from "../header/cells.ts";
import {
  checkHeader,
  checkHeaderRows,
  isHeaderless,
  isHeaderOpen,
} from "../header/refuse_header.ts";
import { findHeader, hasUnitRow, mayStartList } from "../header/find_header.ts";
import { joinHeaderRows, matchColumns, nameColumns } from "../header/names.ts";
import { type FormatOptions, noteSkipped } from "../read_options.ts";

export type CsvHeader = {
  readonly names: readonly string[];
  /** Columns behind these have no name, and are fields only where they have a value. */
  readonly namedCount: number;
  /** The rows of the file that have the names. */
  readonly rows: readonly SampleRow[];
  /** The first row, if it is not clear whether it is data. */
  readonly doubtful: readonly string[] | undefined;
};

/** Returns the head without a clear title above its header. The first rows of a log come one by one, so its title is never clear. */
export function skipTitle(text: FileText, head: CsvHead, options: FormatOptions): CsvHead {
  const { rows } = head;
  if (options.follow || !isHeaderOpen(options) || hasRowNames(text, head)) return head;
  const sample = toHeadRows(text, rows, options.skipRows ?? 0);
  const finding = findHeader(sample);
  if (finding.kind !== "title" || !finding.isCertain) return head;
  const { index } = finding;
  const hasBrokenRow = rows.slice(0, index + 1).some(({ values }) => values === undefined);
  if (hasBrokenRow || mayStartList(sample, index)) return head;
  const title = textOf(text, rows[0] as SampleRow);
  const line = (sample[index] as HeadRow).linesAbove + 1;
  noteSkipped(`skipped the title ${title}; the header is line ${line}`, options);
  return { ...head, rows: rows.slice(index) };
}

const PAGE = /^\s*<(!doctype\s|html[\s>]|\?xml\s)/i;
/** A part of a page, as servers send it for an error. A header such as `<DATE>,<OPEN>` has no closing tag. */
const FRAGMENT =
  /^\s*<(!--|br ?\/?>|(head|body|h1|title|script|meta|center|div|pre|error)[\s>][^]*<\/)/i;

/** Throws FileError for a page that was saved in place of the file. */
export function refuseMarkup({ chars }: FileText, { header, columns }: FormatOptions): void {
  const start = chars.slice(0, 4_096);
  if (PAGE.test(start) || (header === undefined && columns === undefined && FRAGMENT.test(start))) {
    throw new FileError({
      text: "is HTML or XML, not CSV; check how it was downloaded",
      failureKind: "file_html",
    });
  }
}

/** `isResumed`: a file that has been read in part is not refused any more. Throws FileError. */
export function readCsvHeader(
  text: FileText,
  head: CsvHead,
  options: FormatOptions,
  isResumed: boolean,
): CsvHeader {
  const { columns, header, headerRows = 1 } = options;
  const [first] = head.rows;
  const values = first?.values ?? [];
  const lacksName = columns === undefined && header !== false && hasRowNames(text, head);
  const isOpen = first?.values !== undefined && isHeaderOpen(options) && !lacksName;
  const isData = isOpen && startsWithData(text, head, options, isResumed);
  if (headerRows > 1 && !isResumed) checkHeaderRows(toHeadRows(text, head.rows, 0), "", options);
  const match = columns && matchColumns(columns, values);
  const hasHeader = header ??
    ((match === undefined && !isData) || match === "header" || headerRows > 1);
  const rows = hasHeader ? head.rows.slice(0, headerRows) : [];
  if (columns !== undefined) {
    const isDoubtful = header === undefined && !hasHeader && match === "partly";
    const doubtful = isDoubtful ? values : undefined;
    return { names: columns, namedCount: columns.length, rows, doubtful };
  }
  for (const row of head.rows.slice(0, headerRows)) {
    if (row.error === undefined) continue;
    const message = `the header ${textOf(text, row)}: ${row.error.text}`;
    throw new ContentError({ ...row.error, text: message });
  }
  checkText(values);
  const given = joinHeaderRows(rows.map((row) => row.values ?? []));
  const titles = !hasHeader ? values.map(() => "") : lacksName ? ["", ...given] : given;
  const names = nameColumns(titles);
  if (lacksName) {
    options.notices?.onNote(`the header has no name for the first column, which is ${names[0]}`);
  }
  const namedCount = hasHeader ? filledWidthOf({ values: titles }) : names.length;
  const units = isOpen && hasHeader ? findUnitRow(text, head, options) : [];
  return { names, namedCount, rows: [...rows, ...units], doubtful: undefined };
}

function findUnitRow(text: FileText, { rows }: CsvHead, options: FormatOptions): SampleRow[] {
  const [, second] = rows;
  if (second?.values === undefined || !hasUnitRow(toHeadRows(text, rows, 0))) return [];
  noteSkipped(`skipped the row of units ${textOf(text, second)}`, options);
  return [second];
}

/** Throws FileError if that is in doubt. */
function startsWithData(
  text: FileText,
  { rows }: CsvHead,
  options: FormatOptions,
  isResumed: boolean,
): boolean {
  const first = rows[0] as SampleRow;
  const sample = toHeadRows(text, rows, options.skipRows ?? 0);
  const finding = findHeader(sample);
  if (isResumed) return isHeaderless(finding, options);
  checkText(first.values ?? []);
  return !checkHeader(finding, sample, `the first row, ${textOf(text, first)},`, options);
}

function checkText(values: readonly string[]): void {
  if (!values.some((name) => name.includes("\0"))) return;
  throw new FileError({
    text: "is not text; set encoding if it is UTF-16",
    options: [["encoding", "utf-16le"], ["encoding", "utf-16be"]],
  });
}

function toHeadRows(text: FileText, rows: readonly SampleRow[], skipRows: number): HeadRow[] {
  let linesAbove = skipRows;
  let at = 0;
  return rows.flatMap(({ start, values }) => {
    linesAbove += text.countLineBreaks(at, start);
    at = start;
    if (values === undefined) return [];
    const cells = values.map((value) => ({ text: value, kind: guessKind(value) }));
    return { linesAbove, cells, capacity: values.length };
  });
}

/**
 * R starts each row with its name, for which the header has no cell. It writes the names in quotes, and a matrix
 * often without them, between tabs. In any other file, the name that is missing can be the last.
 */
function hasRowNames(text: FileText, head: CsvHead): boolean {
  const [first, ...rest] = head.rows;
  const width = first?.values?.length ?? 0;
  const rows = rest.filter(({ values }) => values?.length === width + 1);
  if (first?.values === undefined || rows.length <= rest.length / 2) return false;
  if (filledWidthOf(first) < width || !isMost(rows, (row) => filledWidthOf(row) > width)) {
    return false;
  }
  if (new Set(rows.map(({ values }) => values?.[0])).size < rows.length) return false;
  const kinds = rows.map(({ values = [] }) => values.map(guessKind));
  const isText = (kind: string): boolean => kind === "text";
  // Below a title, the second row has the names.
  if (kinds[0]?.every(isText) && !kinds.flat().every(isText)) return false;
  const isMatrix = head.delimiter === "\t" && width > 1 &&
    kinds.every(([name = "", ...values]) => isText(name) && !values.some(isText));
  const quoted = new Set<number>();
  parseCsvRow(text.decode(first.start, first.end), head.delimiter, quoted, head);
  const isQuoted = quoted.size === width && (width > 1 || !kinds[0]?.every(isText)) &&
    rows.every(({ start }) => text.chars[start] === head.quote);
  return isMatrix || isQuoted;
}
