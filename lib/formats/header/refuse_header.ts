/** Refuses a table whose header is in doubt, and names the options that decide. */
import { withoutQuoted } from "../../steps/quoted_values.ts";
import type { Message } from "../../base/mod.ts";
import { quote } from "../file_text.ts";
import { doubtOf, type FormatOptions, noteSkipped } from "../read_options.ts";
import { compare, filledColumns, type HeadRow } from "./cells.ts";
import type { HeaderFinding } from "./find_header.ts";
import { nameColumns } from "./names.ts";

/** A longer list of columns is not proposed as a value. */
const MAX_LISTED_COLUMNS = 30;

/** Whether no option says where the names are. */
export function isHeaderOpen({ columns, header, headerRows }: FormatOptions): boolean {
  return columns === undefined && header === undefined && headerRows === undefined;
}

/** Returns false if the table has no header. `subject` names the first row, such as `the first row, "a,b",`. Throws FileError. */
export function checkHeader(
  finding: HeaderFinding,
  rows: readonly HeadRow[],
  subject: string,
  options: FormatOptions,
): boolean {
  if (isHeaderless(finding, options)) {
    noteSkipped("the first row is data, so the columns are column_1, column_2 and so on", options);
    return false;
  }
  const refusal = describeFinding(finding, rows, subject);
  if (refusal !== undefined) throw doubtOf(refusal, options);
  const { detectTypes, isFirstPass, hidesRows, typing } = options;
  if (!detectTypes || !isFirstPass || !hasOnlyText(rows)) return true;
  const text =
    `${subject} is read as the header, but all columns are text; if it is data, set header: false`;
  typing?.noteOnce?.(hidesRows ? withoutQuoted(text) : text);
  return true;
}

/** A log or a request without a header has rather lost it. */
export function isHeaderless(
  finding: HeaderFinding,
  { offersItems, follow }: FormatOptions,
): boolean {
  return finding.kind === "data" && finding.isCertain && offersItems === true && !follow;
}

function describeFinding(
  finding: HeaderFinding,
  rows: readonly HeadRow[],
  subject: string,
): Message | undefined {
  switch (finding.kind) {
    case "first":
      return undefined;
    case "title":
      return describeTitle(subject, rows.slice(0, finding.index + 1));
    case "short":
      return describeShort(subject, rows);
    case "sparse":
      return describeTitle(subject, rows.slice(0, 2));
    case "groups":
      return describeSeveral(subject, rows.slice(0, 2));
    case "several":
      return describeSeveral(subject, rows.slice(0, finding.count));
    case "second":
      return describeSecond(subject, rows[finding.index] as HeadRow);
    case "data":
      return describeData(subject, finding.example);
    default: {
      const rest: never = finding;
      return rest;
    }
  }
}

/** Checks that `headerRows`, which applies to all files and sheets, covers no data. Throws FileError. */
export function checkHeaderRows(
  rows: readonly HeadRow[],
  place: string,
  options: FormatOptions,
): void {
  const { headerRows = 1, header } = options;
  const last = rows[headerRows - 1];
  if (headerRows < 2 || header !== undefined || last === undefined) return;
  const { alike, unlike } = compare(last, rows.slice(headerRows));
  if (alike.length === 0 || unlike.length > 0) return;
  const message: Message = {
    text: `row ${headerRows} of the header${place}, ${quoteRow(last)}, looks like data; lower ` +
      "headerRows, or set header: true if it has names",
    options: [["headerRows", `${headerRows - 1}`], ["header", "true"]],
  };
  throw doubtOf(message, options);
}

/** Nothing then distinguishes a header from a row of data. */
function hasOnlyText([first, ...below]: readonly HeadRow[]): boolean {
  if (first === undefined || below.length === 0) return false;
  const { alike, unlike } = compare(first, below);
  return alike.length === 0 && unlike.length === 0;
}

function describeTitle(subject: string, rows: readonly HeadRow[]): Message {
  const header = rows.at(-1) as HeadRow;
  const count = filledColumns(header).length;
  return {
    text: `${subject} does not name the ${count} columns below it; if it is a title, set ` +
      `skipRows: ${header.linesAbove}, else set header: true`,
    options: [["skipRows", `${header.linesAbove}`], ["header", "true"]],
  };
}

function describeShort(subject: string, [first, ...below]: readonly HeadRow[]): Message {
  const { cells, linesAbove } = first as HeadRow;
  const given = cells.map(({ text }) => text);
  const problem = `${subject} names only ${given.length} of the ${
    given.length + 1
  } columns below it`;
  const hasFractions = below.every((row) =>
    /^-?[\d.]+,\d+$/.test(row.cells.map((it) => it.text).join())
  );
  if (given.length === 1 && hasFractions) {
    return {
      text:
        `${problem}; if the commas are decimal marks, set delimiter: ";", else name both with columns`,
      options: [["delimiter", '";"'], ["columns"]],
    };
  }
  const [ifLast, ifFirst] = [[...given, ""], ["", ...given]].map((names) =>
    names.length <= MAX_LISTED_COLUMNS ? JSON.stringify(nameColumns(names)) : undefined
  );
  const remedy = ifLast === undefined
    ? "name all with columns"
    : `if the last has no name, set columns: ${ifLast}; if the first has none, ${ifFirst}`;
  return {
    text: `${problem}; ${remedy}; if the row is a title, set skipRows: ${linesAbove + 1}`,
    options: [["columns", ifLast], ["columns", ifFirst], ["skipRows", `${linesAbove + 1}`]],
  };
}

function describeSeveral(subject: string, rows: readonly HeadRow[]): Message {
  const last = rows.at(-1) as HeadRow;
  const { linesAbove } = last;
  const text = quoteRow(last);
  return {
    text: `${subject} is followed by ${text}, which looks like names or units; set headerRows: ` +
      `${rows.length} to join the rows, skipRows: ${linesAbove} to use only the last, or header: ` +
      "true if it is data",
    options: [["headerRows", `${rows.length}`], ["skipRows", `${linesAbove}`], ["header", "true"]],
  };
}

function describeSecond(subject: string, header: HeadRow): Message {
  const { linesAbove } = header;
  return {
    text:
      `${subject} is not the only header: line ${linesAbove + 1} has ${quoteRow(header)}; set ` +
      `skipRows: ${linesAbove} to read the table below that, or header: true if it is data`,
    options: [["skipRows", `${linesAbove}`], ["header", "true"]],
  };
}

function quoteRow({ cells }: HeadRow): string {
  return quote(cells.flatMap(({ text }) => text.trim() || []).join(","));
}

function describeData(subject: string, example: string): Message {
  return {
    text: `${subject} has values such as ${quote(example)}; set header: false if it is data, or ` +
      "header: true if it has the names",
    options: [["header", "false"], ["header", "true"]],
  };
}
