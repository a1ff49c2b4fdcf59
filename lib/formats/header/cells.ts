/** The first rows of a CSV file or a sheet, as the search for the header sees them. */

/** `missing` is a word such as `NA`, which says nothing about its column. */
export type CellKind = "empty" | "missing" | "text" | "number" | "time" | "boolean" | "address";

export type HeadCell = { readonly text: string; readonly kind: CellKind };

/** A row with at least one value. */
export type HeadRow = {
  /** The value of `skipRows` that makes it the first row. */
  readonly linesAbove: number;
  readonly cells: readonly HeadCell[];
  /** The number of values that CSV allows in the rows below it. A sheet has no such limit. */
  readonly capacity: number;
};

const MISSING = /^(n\/?a|#n\/a|nan|null|none|nil|\\n|[-–—.?*]+)$/i;
const NUMBER = /^[-+−(]?[$€£¥]?[-+]?(\d[\d.,' \xa0\u202f]*|[.,]\d+)(e[-+]?\d+)? ?[%$€£)]?$/i;
const MONTH = "(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}";
const TIME = new RegExp(
  String.raw`^(\d{1,4}([-/.])\d\d?\2\d{1,4}|\d\d?:\d\d|(\d\d?[- ])?${MONTH}[- ]\d\d?(\d\d)?)` +
    String.raw`([-+:.,\d TZ]|[AP]M|UTC)*$`,
  "i",
);
const ADDRESS = /^(https?:\/\/\S+|[^\s@]+@[^\s@.]+\.[^\s@]+)$/;
/** A longer text is no value, and is not matched. */
const MAX_VALUE_CHARS = 300;
/** The share of a column's cells that must have one kind. */
const TYPED_SHARE = 0.8;

/** Guesses the kind of a cell from its text, as CSV requires. */
export function guessKind(given: string): CellKind {
  const text = given.trim();
  if (text.length > MAX_VALUE_CHARS) return "text";
  if (TIME.test(text)) return "time";
  if (NUMBER.test(text)) return "number";
  return /^(true|false)$/i.test(text) ? "boolean" : kindOfText(text);
}

export function kindOfText(given: string): CellKind {
  const text = given.trim();
  if (text === "") return "empty";
  if (MISSING.test(text)) return "missing";
  return text.length <= MAX_VALUE_CHARS && ADDRESS.test(text) ? "address" : "text";
}

export function isValue({ kind }: HeadCell): boolean {
  return kind !== "empty" && kind !== "missing" && kind !== "text";
}

export function isYear({ text }: HeadCell): boolean {
  return /^(1[89]|2[01])\d\d$/.test(text.trim());
}

/** The indexes of the cells that are not empty. */
export function filledColumns({ cells }: HeadRow): number[] {
  return cells.flatMap(({ kind }, i) => kind === "empty" ? [] : i);
}

/** The cells of a column that say something about it. */
export function columnOf(rows: readonly HeadRow[], index: number): HeadCell[] {
  return rows.flatMap(({ cells }) => cells[index] ?? [])
    .filter(({ kind }) => kind !== "empty" && kind !== "missing");
}

/** How the cells of a row relate to the columns below it that are not text. */
export type Comparison = {
  /** The cells that could be a value of their column. */
  readonly alike: readonly HeadCell[];
  /** The cells that could not, such as `amount` or `2026` above prices. */
  readonly unlike: readonly HeadCell[];
};

export function compare(row: HeadRow, below: readonly HeadRow[]): Comparison {
  const alike: HeadCell[] = [];
  const unlike: HeadCell[] = [];
  const values = row.cells.filter(isValue);
  const hasOnlyYears = values.every(isYear);
  for (const [i, cell] of row.cells.entries()) {
    if (cell.kind === "empty" || cell.kind === "missing") continue;
    const column = columnOf(below, i);
    const kind = column.findLast(isValue)?.kind;
    const count = column.filter((it) => it.kind === kind).length;
    if (kind === undefined || count < TYPED_SHARE * column.length) continue;
    const isYearName = hasOnlyYears && isYear(cell) && !isMost(column, isYear);
    (cell.kind === kind && !isYearName ? alike : unlike).push(cell);
  }
  return { alike, unlike };
}

export function isMost<T>(items: readonly T[], test: (item: T) => boolean): boolean {
  return items.filter(test).length > items.length / 2;
}
