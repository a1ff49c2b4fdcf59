/** Finds the columns of a sheet from its first rows. */
import { DoubtError, quote } from "../file_text.ts";
import { type HeadCell, type HeadRow, kindOfText } from "../header/cells.ts";
import { checkHeader, checkHeaderRows, isHeaderOpen } from "../header/refuse_header.ts";
import { findHeader, mayStartList } from "../header/find_header.ts";
import { joinHeaderRows, matchColumns, nameColumns } from "../header/names.ts";
import type { FormatOptions } from "../read_options.ts";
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
  const { start = 0, isData = false } = isHeaderOpen(options)
    ? findStart(sheet, sample, options)
    : {};
  const rows = sample.slice(start);
  if (headerRows > 1) checkHeaderRows(toHeadRows(rows), ` of sheet ${quote(sheet)}`, options);
  const first = rows[0] as SheetRow;
  const firstColumn = firstColumnOf(rows);
  const top = rows.slice(0, headerRows);
  const texts = joinHeaderRows(
    top.map(({ cells }) => Array.from(cells.slice(firstColumn), (cell) => cell?.text ?? "")),
  );
  const match = columns && matchColumns(columns, texts);
  const hasHeader = header ??
    ((match === undefined && !isData) || match === "header" || headerRows > 1);
  if (header === undefined && !hasHeader && match === "partly") {
    throw new DoubtError({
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

/** Returns the index of the first row below a clear title, and whether that row is data. Throws FileError. */
function findStart(
  sheet: string,
  sample: readonly SheetRow[],
  options: FormatOptions,
): { readonly start?: number; readonly isData?: boolean } {
  const filled = sample.filter((row) => titleOf(row) !== "");
  let rows = filled;
  let finding = findHeader(toHeadRows(rows));
  const start = finding.kind === "title" && finding.isCertain ? finding.index : 0;
  if (start > 0 && mayStartList(toHeadRows(rows), start)) {
    const { number } = filled[start] as SheetRow;
    throw new DoubtError({
      text: `row ${number} of sheet ${quote(sheet)} can be a header or data; set skipRows: ` +
        `${number - 1}, and header: false if it is data`,
      options: [["skipRows", `${number - 1}`]],
    });
  }
  if (start > 0) {
    rows = filled.slice(start);
    finding = findHeader(toHeadRows(rows));
  }
  const [first] = rows;
  if (first === undefined) return {};
  const place = rows === filled ? "the first row" : `row ${first.number}`;
  const subject = `${place} of sheet ${quote(sheet)}, ${quote(titleOf(first))},`;
  const isData = !checkHeader(finding, toHeadRows(rows), subject, options);
  return { start: sample.indexOf(first), isData };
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
