/** Finds the columns of a sheet from its first rows. */
import { ContentError, quote } from "../file_text.ts";
import { type HeadCell, type HeadRow, kindOfText } from "../header/cells.ts";
import { checkHeader, checkHeaderRows, isHeaderOpen } from "../header/check_header.ts";
import { findHeader, mayStartList } from "../header/find_header.ts";
import { joinHeaderRows, matchColumns, nameColumns } from "../header/names.ts";
import type { FormatOptions } from "../read_options.ts";
import { findEarlierStart } from "./earlier_header.ts";
import type { SheetCell, SheetRow } from "./sheet_rows.ts";

export type SheetHeader = {
  /** The cells of the header from `firstColumn` on, or the option `columns`. */
  readonly titles: readonly string[];
  /** Empty columns to the left of the table are ignored. */
  readonly firstColumn: number;
  /** Data has higher numbers. */
  readonly lastRow: number;
  /** Says which rows were taken for a title. */
  readonly note: string | undefined;
};

/** `sample` has at least one row. Throws FileError. */
export function readSheetHeader(
  sheet: string,
  sample: readonly SheetRow[],
  options: FormatOptions,
): SheetHeader {
  const { columns, header, headerRows = 1 } = options;
  const start = isHeaderOpen(options)
    ? findAcceptedStart(sheet, sample, options) ?? findStart(sheet, sample, options)
    : 0;
  const rows = sample.slice(start);
  if (headerRows > 1) checkHeaderRows(toHeadRows(rows), ` of sheet ${quote(sheet)}`, options);
  const first = rows[0] as SheetRow;
  const firstColumn = firstColumnOf(rows);
  const top = rows.slice(0, headerRows);
  const texts = joinHeaderRows(
    top.map(({ cells }) => Array.from(cells.slice(firstColumn), (cell) => cell?.text ?? "")),
  );
  const match = columns && matchColumns(columns, texts);
  const hasHeader = header ?? (match === undefined || match === "header" || headerRows > 1);
  if (header === undefined && !hasHeader && match === "partly") {
    throw new ContentError({
      text: `row ${first.number} of sheet ${
        quote(sheet)
      } looks like a header; set header to true or false`,
      options: [["header", "true"], ["header", "false"]],
    });
  }
  const count = Math.max(...rows.map(({ cells }) => cells.length)) - firstColumn;
  const title = `${quote(titleOf(sample[0] as SheetRow))} of sheet ${quote(sheet)}`;
  const more = start > 1 ? `, and ${start - 1} more ${start === 2 ? "row" : "rows"}` : "";
  return {
    titles: columns ?? (hasHeader ? texts : nameColumns(new Array<string>(count).fill(""))),
    firstColumn,
    lastRow: hasHeader ? (top.at(-1) as SheetRow).number : first.number - 1,
    note: start === 0
      ? undefined
      : `skipped the title ${title}${more}; the header is row ${first.number}`,
  };
}

/** Returns the index of the header of 0.5.0, if the job is that old and a new one would refuse the sheet. Throws FileError. */
function findAcceptedStart(
  sheet: string,
  sample: readonly SheetRow[],
  options: FormatOptions,
): number | undefined {
  if (!options.typing?.headerRules?.acceptsDoubt) return undefined;
  try {
    findStart(sheet, sample, { detectTypes: true, refusesDoubt: true });
    return undefined;
  } catch (error) {
    const start = findEarlierStart(sample);
    if (start === undefined || !(error instanceof ContentError)) throw error;
    const { number } = sample[start] as SheetRow;
    const text =
      `row ${number} is read as the header, since the job was started before 0.6.0, but ${error.message}`;
    options.notices?.onWarning("format_doubtful", { ...error.data, text });
    return start;
  }
}

/** The index of the header. Only `detectTypes` skips a title. Throws FileError. */
function findStart(sheet: string, sample: readonly SheetRow[], options: FormatOptions): number {
  const filled = sample.filter((row) => titleOf(row) !== "");
  let rows = filled;
  let finding = findHeader(toHeadRows(rows));
  // A node skips a row of groups as a title, so that stored pipelines continue to read such workbooks.
  const skipsGroups = finding.kind === "groups" && !options.refusesDoubt;
  const start = finding.kind === "title" && finding.isCertain ? finding.index : skipsGroups ? 1 : 0;
  if (start > 0 && options.refusesDoubt && mayStartList(toHeadRows(rows), start)) {
    const { number } = filled[start] as SheetRow;
    throw new ContentError({
      text: `row ${number} of sheet ${quote(sheet)} can be a header or data; set skipRows: ` +
        `${number - 1}, and header: false if it is data`,
      options: [["skipRows", `${number - 1}`]],
    });
  }
  if (start > 0 && options.detectTypes) {
    rows = filled.slice(start);
    finding = findHeader(toHeadRows(rows));
  }
  const [first] = rows;
  if (first === undefined) return 0;
  const place = rows === filled ? "the first row" : `row ${first.number}`;
  const subject = `${place} of sheet ${quote(sheet)}, ${quote(titleOf(first))},`;
  checkHeader(finding, toHeadRows(rows), subject, options);
  return sample.indexOf(first);
}

function toHeadRows(rows: readonly SheetRow[]): HeadRow[] {
  const firstColumn = firstColumnOf(rows);
  return rows.map(({ number, cells }) => ({
    linesAbove: number - 1,
    cells: Array.from(cells.slice(firstColumn), toHeadCell),
    capacity: Infinity,
  }));
}

function toHeadCell(cell: SheetCell | undefined): HeadCell {
  const { kind, text = "" } = cell ?? {};
  if (kind === "number" || kind === "time" || kind === "boolean") return { kind, text };
  return { kind: kind === "error" ? "missing" : kindOfText(text), text };
}

function firstColumnOf(rows: readonly SheetRow[]): number {
  return Math.min(...rows.map(({ cells }) => cells.findIndex(Boolean)));
}

/** The first text of a row; "" if it has only spaces. */
function titleOf({ cells }: SheetRow): string {
  return cells.find((cell) => cell?.text.trim())?.text ?? "";
}
