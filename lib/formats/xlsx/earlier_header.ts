/** Finds the header of a sheet as 0.5.0 did, for the jobs that it has started. Pure. */
import type { SheetCell, SheetRow } from "./sheet_rows.ts";

const SAMPLE_ROWS = 30;

/** Returns the index of the first row that fills more than half of the columns; undefined if 0.5.0 refused the sheet. */
export function findEarlierStart(sample: readonly SheetRow[]): number | undefined {
  const rows = sample.slice(0, SAMPLE_ROWS).map(filledOf);
  const width = Math.max(...rows.map(({ length }) => length));
  const start = Math.max(0, rows.findIndex(({ length }) => length > width / 2));
  return start === 0 || rows[start]?.every(({ kind }) => kind === "text") ? start : undefined;
}

function filledOf({ cells }: SheetRow): SheetCell[] {
  return cells.filter((cell): cell is SheetCell => cell !== undefined && cell.text.trim() !== "");
}
