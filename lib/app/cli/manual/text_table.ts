/** Fits a table of the manual into the width of a terminal. */
import { indent, wrap } from "./wrap.ts";

type Row = readonly string[];

const GAP = "  ";
const HANGING_INDENT = "    ";
/** Wrapped text is hard to read in a narrower column. */
const MIN_WRAPPED_WIDTH = 18;

/** Wraps the cells within their columns. If the columns do not fit, each row becomes a list. */
export function layOutTable(head: Row, rows: readonly Row[], width: number): string[] {
  const widths = fitColumns(head.map((name, i) => [name, ...rows.map((row) => row[i]!)]), width);
  if (widths === undefined) return separate(rows.map((row) => formatAsList(head, row, width)));
  const body = rows.map((row) => formatRow(row, widths));
  return [
    ...formatRow(head, widths),
    widths.map((it) => "-".repeat(it)).join(GAP),
    ...(body.some((lines) => lines.length > 1) ? separate(body) : body.flat()),
  ];
}

/** Joins groups of lines with an empty line. */
export function separate(groups: readonly (readonly string[])[]): string[] {
  return groups.filter((lines) => lines.length > 0).flatMap((lines) => ["", ...lines]).slice(1);
}

/** Starts with the narrowest columns, and widens the one with the most text for its width. */
function fitColumns(cellsByColumn: readonly Row[], width: number): number[] | undefined {
  const columns = cellsByColumn.map((cells) => {
    const text = cells.join(" ");
    const fullWidth = longestOf(cells);
    const minWidth = Math.max(MIN_WRAPPED_WIDTH, longestOf(text.split(" ")));
    return { textLength: text.length, fullWidth, width: Math.min(fullWidth, minWidth) };
  });
  const usedWidth = columns.reduce((sum, it) => sum + it.width + GAP.length, -GAP.length);
  if (usedWidth > width) return undefined;
  for (let spare = width - usedWidth; spare > 0; spare--) {
    const [densest] = columns.filter((it) => it.width < it.fullWidth)
      .sort((a, b) => b.textLength / b.width - a.textLength / a.width);
    if (densest === undefined) break;
    densest.width++;
  }
  return columns.map((it) => it.width);
}

function longestOf(texts: readonly string[]): number {
  return Math.max(...texts.map((text) => text.length));
}

function formatRow(row: Row, widths: readonly number[]): string[] {
  const cells = row.map((cell, i) => wrap(cell, widths[i]!));
  return Array.from(
    { length: Math.max(...cells.map((lines) => lines.length)) },
    (_, at) => cells.map((lines, i) => (lines[at] ?? "").padEnd(widths[i]!)).join(GAP).trimEnd(),
  );
}

function formatAsList(head: Row, row: Row, width: number): string[] {
  return row.flatMap((cell, i) => {
    if (cell === "") return [];
    const text = head[i] ? `${head[i]}: ${cell}` : cell;
    const [first = "", ...others] = wrap(text, width - HANGING_INDENT.length);
    return [i === 0 ? first : `${GAP}${first}`, ...indent(HANGING_INDENT, others)];
  });
}
