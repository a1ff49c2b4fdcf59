/** Finds the columns of a sheet from its first rows. */
import { nameColumns } from "../csv_header.ts";
import { ContentError, quote } from "../file_text.ts";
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
export function findHeader(
  sheet: string,
  sample: readonly SheetRow[],
  options: FormatOptions,
): SheetHeader {
  const { columns, header, detectTypes } = options;
  const width = Math.max(...sample.map((row) => filledOf(row).length));
  const isOpen = columns === undefined && header === undefined;
  const start = isOpen
    ? Math.max(0, sample.findIndex((row) => filledOf(row).length > width / 2))
    : 0;
  const rows = sample.slice(start);
  const first = rows[0] as SheetRow;
  const title = start > 0 ? quote(filledOf(sample[0] as SheetRow)[0]?.text ?? "") : undefined;
  if (
    title !== undefined && (!detectTypes || filledOf(first).some(({ kind }) => kind !== "text"))
  ) {
    throw new ContentError({
      text:
        `the first row of sheet ${
          quote(sheet)
        }, ${title}, does not name the ${width} columns below ` +
        `it; if it is a title, set skipRows: ${first.number - 1}, else set header: true`,
      options: [["skipRows", String(first.number - 1)], ["header", "true"]],
    });
  }
  const firstColumn = Math.min(...rows.map(({ cells }) => cells.findIndex(Boolean)));
  const texts = Array.from(first.cells.slice(firstColumn), (cell) => cell?.text ?? "");
  const sameCount =
    (columns ?? []).filter((name, i) => name.toLowerCase() === texts[i]?.trim().toLowerCase())
      .length;
  const hasHeader = header ?? (columns === undefined || sameCount === columns.length);
  if (header === undefined && !hasHeader && sameCount > 0) {
    throw new ContentError({
      text: `row ${first.number} of sheet ${
        quote(sheet)
      } looks like a header; set header to true or false`,
      options: [["header"]],
    });
  }
  const count = Math.max(...rows.map(({ cells }) => cells.length)) - firstColumn;
  return {
    titles: columns ?? (hasHeader ? texts : nameColumns(new Array<string>(count).fill(""))),
    firstColumn,
    lastRow: hasHeader ? first.number : first.number - 1,
    note: title &&
      `skipped the title ${title} of sheet ${quote(sheet)}; the header is row ${first.number}`,
  };
}

function filledOf({ cells }: SheetRow): SheetCell[] {
  return cells.filter((cell): cell is SheetCell => cell !== undefined && cell.text.trim() !== "");
}
