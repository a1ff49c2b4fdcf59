/** Finds the header of a CSV file or a sheet by the rows around it. Pure. */
import {
  columnOf,
  compare,
  filledColumns,
  type HeadCell,
  type HeadRow,
  isMost,
  isValue,
  isYear,
} from "./cells.ts";

export type HeaderFinding =
  /** The first row has the names. */
  | { readonly kind: "first" }
  /** The table starts at `index`. `isCertain`: that row has names, and no row above it is data. */
  | { readonly kind: "title"; readonly index: number; readonly isCertain: boolean }
  /** The first row of CSV is a title above rows without a header, or names only the first columns. */
  | { readonly kind: "sparse" }
  /** The first row is a title, or names the groups of columns whose names repeat in the second. */
  | { readonly kind: "groups" }
  /** The first `count` rows are no data: names and units, groups and names, or a title and names. */
  | { readonly kind: "several"; readonly count: number }
  /** Another table with its own header starts at `index`. */
  | { readonly kind: "second"; readonly index: number }
  /** The first row looks like those below it. `isCertain`: it has measured values, and nothing that could be a name. */
  | { readonly kind: "data"; readonly example: string; readonly isCertain: boolean }
  /** Each row has one value more than the first row has names. */
  | { readonly kind: "short" };

/** Rows that the search needs, without comments. */
export const SAMPLE_ROWS = 50;
export const MAX_HEADER_ROWS = 5;

const FIRST: HeaderFinding = { kind: "first" };
/** More lines of one cell can be a list. */
const MAX_TITLE_LINES = 3;
/** Fewer numbers can be in order by chance. */
const MIN_SCALE_LENGTH = 6;
/** Fewer words in a row of numbers can be stray values. */
const MIN_SECOND_NAMES = 3;
/** A long fraction, or a date with a time that is not a full minute. */
const MEASURED = /^-?\d*\.\d{4}|\d[T ]\d\d:\d\d:(?!00)/;
const UNIT = /^([$€£¥%]|EUR|USD|GBP|CHF|°[CF]|[kcm]m|[km]g|kWh|ms|pcs)$/;

export function findHeader(sample: readonly HeadRow[]): HeaderFinding {
  const [first, ...rest] = sample;
  if (first === undefined) return FIRST;
  if (isShort(first, rest)) return { kind: "short" };
  const index = findBelowComments(sample) ?? findBelowTitle(sample) ?? findWiderRows(sample);
  if (index === 1 && (hasGroups(first, rest[0] as HeadRow) || mayHaveNames(first, rest))) {
    return { kind: "groups" };
  }
  if (index !== undefined && isSparse(first, rest)) return { kind: "sparse" };
  if (index !== undefined) return { kind: "title", index, isCertain: isTitle(sample, index) };
  // Files that were joined repeat their header.
  const below = rest.filter((row) => textOf(row) !== textOf(first));
  return findData(first, below) ?? findSeveral(first, below) ?? findSecond(sample, below) ?? FIRST;
}

/** Whether the row at `index` can be the first entry of a list below a long text, as in a legend. */
export function mayStartList(rows: readonly HeadRow[], index: number): boolean {
  const [row, ...below] = rows.slice(index);
  if (row === undefined || index <= MAX_TITLE_LINES || below.length === 0) return false;
  return countOf(row) === 2 && compare(row, below).unlike.length === 0;
}

/** Whether the second row has nothing but units such as `$`, each above a column of numbers. No value is lost without it. */
export function hasUnitRow([first, second, ...below]: readonly HeadRow[]): boolean {
  if (first === undefined || second === undefined || countOf(second) === 0) return false;
  const { unlike } = compare(second, below);
  return unlike.length === countOf(second) && unlike.length < countOf(first) &&
    unlike.every(({ text }) => UNIT.test(text.trim()));
}

export function isComment(text: string): boolean {
  return /^(#|\/\/)/.test(text);
}

function isShort(first: HeadRow, rest: readonly HeadRow[]): boolean {
  const [second, ...others] = rest;
  const { capacity } = first;
  if (second === undefined || others.length === 0) return false;
  if (countOf(first) < capacity || isCommentRow(first)) return false;
  if (capacity === 1 && !second.cells.some(isValue)) return false;
  return isMost(rest, (row) => row.capacity === capacity + 1) &&
    second.capacity === capacity + 1 &&
    rest.filter((row) => extentOf(row) > capacity).length >= rest.length / 2 &&
    (!hasNames(second, others) ||
      compare(second, others).unlike.length === 0);
}

function isSparse(first: HeadRow, rest: readonly HeadRow[]): boolean {
  const [second = first, ...others] = rest;
  return first.capacity < Infinity && countOf(first) === extentOf(first) &&
    !isCommentRow(first) && countOf(second) > countOf(first) && countOf(first) > 1 &&
    rest.every((row) => extentOf(row) <= first.capacity) && !hasNames(second, others) &&
    compare(first, rest).alike.length === 0 && findSecond(rest, others) === undefined;
}

/** A header can start with `#` too, so the row below the comments must look like one. */
function findBelowComments(rows: readonly HeadRow[]): number | undefined {
  const index = rows.findIndex((row) => !isCommentRow(row));
  const row = rows[index];
  const last = rows[index - 1];
  if (row === undefined || last === undefined) return undefined;
  const below = rows.slice(index + 1);
  const isHeader = hasNames(row, below) &&
    (compare(row, below).unlike.length > 0 || isSentence(last, row));
  if (isHeader || last.capacity < extentOf(row) || 2 * countOf(last) <= countOf(row)) return index;
  // Values such as `#12` start with the sign too, but not a header that has others below it.
  return index > 1 && compare(last, rows.slice(index)).unlike.length > 0 ? index - 1 : undefined;
}

/** A title fills at most half as many cells as the header. Remarks beside one row make no table. */
function findBelowTitle(rows: readonly HeadRow[]): number | undefined {
  const counts = rows.map(countOf);
  const [titleCount = 0] = counts;
  const starts = [...counts.keys()].filter((i) => {
    const below = counts.slice(i + 1);
    if ((counts[i] as number) < 2 * titleCount) return false;
    return isMost(below, (count) => count > titleCount) || startsEmptyTable(rows, i);
  });
  const widest = Math.max(...counts);
  const isFullHeader = (i: number): boolean => {
    const row = rows[i] as HeadRow;
    const { alike, unlike } = compare(row, rows.slice(i + 1));
    return counts[i] === widest && unlike.length > 0 && alike.length === 0 &&
      countRepeats(row) === 0;
  };
  const isWide = (i: number): boolean => {
    const count = counts[i] as number;
    const below = rows.slice(i + 1);
    return count > widest / 2 &&
      (isMost(below, (it) => countOf(it) > count / 2) || hasNames(rows[i] as HeadRow, below));
  };
  const index = starts.find(isFullHeader) ?? starts.find(isWide) ?? starts[0];
  if (index === undefined) return undefined;
  return hasUnnamedIndex(rows[0] as HeadRow, rows.slice(1)) ? undefined : index;
}

/** A report without data has a short title and a header, and below it at most a remark. */
function startsEmptyTable(rows: readonly HeadRow[], index: number): boolean {
  const row = rows[index] as HeadRow;
  const above = rows.slice(0, index);
  const [first = row] = above;
  if (index > MAX_TITLE_LINES || !hasNames(row, []) || countOf(row) < extentOf(row)) return false;
  const isTitle = countOf(first) === 1 ? first.capacity > 1 : countOf(first) < extentOf(first);
  const hasGap = row.linesAbove > (above.at(-1)?.linesAbove ?? 0) + 1;
  const isLast = index === rows.length - 1;
  return isTitle && above.every((it) => 2 * countOf(it) <= countOf(row)) &&
    (isLast || ((hasGap || index === 1) && countOf(row) > 2));
}

/** Whether `upper` groups the repeated names of `lower`, as `2025,,2026,` does for `net,tax,net,tax`. */
function hasGroups(upper: HeadRow, lower: HeadRow): boolean {
  return countOf(upper) > 1 && upper.capacity >= extentOf(lower) &&
    countRepeats(lower) >= countOf(lower) / 5 &&
    !lower.cells.some((cell) => isValue(cell) && !isYear(cell));
}

/** A row of several cells directly above a wider one can be a short header, or name the columns that the other does not. */
function mayHaveNames(upper: HeadRow, [lower = upper, ...data]: readonly HeadRow[]): boolean {
  if (upper.capacity < Infinity || lower.linesAbove > upper.linesAbove + 1) return false;
  const texts = upper.cells.filter(({ kind }) => kind === "text");
  const isLabel = texts.some(({ text }) => text.trim().endsWith(":"));
  if (texts.length < 2 || isLabel || !hasNames(lower, data)) return false;
  const fillsGap = filledColumns(upper).some((i) => (lower.cells[i]?.kind ?? "empty") === "empty");
  return fillsGap || compare(lower, data).unlike.length === 0;
}

function countRepeats({ cells }: HeadRow): number {
  const names = cells.flatMap(({ text, kind }) => kind === "empty" ? [] : text.trim());
  return names.length - new Set(names).size;
}

/** In CSV, a first row can have many cells and still too few for the rows below it. */
function findWiderRows(rows: readonly HeadRow[]): number | undefined {
  const capacity = rows[0]?.capacity ?? Infinity;
  // The very last row can be a footer.
  const width = Math.max(...rows.slice(-2).map((row) => row.capacity));
  const index = rows.findIndex((row) => row.capacity === width);
  const table = rows.slice(index);
  const isTable = table.length >= 2 && isMost(table, (row) => row.capacity === width) &&
    table.slice(0, Math.max(2, table.length - 1)).every((row) => extentOf(row) > capacity);
  return isTable ? index : undefined;
}

/** pandas and R leave the names of the first columns empty, as in `,,price`. */
function hasUnnamedIndex(first: HeadRow, below: readonly HeadRow[]): boolean {
  const [start = 0] = filledColumns(first);
  const extent = extentOf(first);
  const [second, ...others] = below;
  return start > 0 && countOf(first) === extent - start && second !== undefined &&
    isMost(below, (row) => extentOf(row) <= extent) && countOf(second) > countOf(first) &&
    !hasNames(second, others);
}

/** Whether the rows above `index` can be skipped without asking. */
function isTitle(rows: readonly HeadRow[], index: number): boolean {
  const header = rows[index] as HeadRow;
  const below = rows.slice(index + 1);
  const [first, ...others] = rows.slice(0, index) as [HeadRow, ...HeadRow[]];
  if (!hasNames(header, below)) return false;
  const last = others.at(-1);
  if (last === undefined) return true;
  const hasOwnTable = others.length >= 2 && [first, ...others].some((row, i) => {
    const rest = others.slice(i);
    const { alike, unlike } = compare(row, rest);
    return countOf(row) > 1 && rest.length >= 2 && unlike.length > 0 && alike.length === 0 &&
      !row.cells.some(({ text }) => text.trim().endsWith(":"));
  });
  if (hasOwnTable) return false;
  if (header.linesAbove > last.linesAbove + 1) return true;
  if (index <= MAX_TITLE_LINES && others.every((row) => countOf(row) === 1)) return true;
  const [start = 0] = filledColumns(header);
  return countOf(header) === extentOf(header) - start && compare(header, below).unlike.length > 0;
}

function findData(first: HeadRow, below: readonly HeadRow[]): HeaderFinding | undefined {
  const values = first.cells.filter(isValue);
  // pandas numbers the columns that have no name.
  const isCounted = values.every(({ text }, i) => text === `${i}`) &&
    (values.length > 1 || below.every(({ cells }) => cells.some(({ text }) => text.includes("."))));
  if (below.length === 0) {
    const isData = values.length >= countOf(first) / 2 && !values.every(isYear);
    return isData && !isCounted ? dataFinding(values) : undefined;
  }
  const { alike, unlike } = compare(first, below);
  if (unlike.length > 0) return undefined;
  if (alike.length === 0) {
    const repeated = first.cells.filter(({ text }, i) =>
      columnOf(below, i).filter((cell) => cell.text === text).length > 1
    );
    return repeated.length > 0 ? dataFinding(repeated) : undefined;
  }
  // A matrix has no name in its corner.
  const isMatrix = first.cells[0]?.kind === "empty" && columnOf(below, 0).length === below.length;
  const hasScales = isMost(below, (row) => isScale(row.cells.filter(isValue)));
  // A short scale such as `10,20,30` can be data too.
  const isClear = values.length >= MIN_SCALE_LENGTH || values.every(isYear);
  const isNamedScale = isScale(values) && isClear && (!hasScales || areNextYears(values));
  if (isMatrix || isCounted || isNamedScale) return FIRST;
  return dataFinding(alike, !isScale(values) && hasNoName(first, alike, below));
}

/** Whole numbers and dates can be names, and so can a text that its column does not repeat. */
function hasNoName(first: HeadRow, alike: readonly HeadCell[], below: readonly HeadRow[]): boolean {
  const isRepeated = ({ text }: HeadCell, i: number): boolean =>
    columnOf(below, i).filter((it) => it.text === text).length > 1;
  return below.length > 1 && alike.some(({ text }) => MEASURED.test(text)) &&
    first.cells.every((it, i) => it.kind === "empty" || alike.includes(it) || isRepeated(it, i));
}

function dataFinding(cells: readonly HeadCell[], isCertain: boolean = false): HeaderFinding {
  return { kind: "data", example: cells[0]?.text ?? "", isCertain };
}

/** Numbers in order, such as years, sizes or wavelengths. */
function isScale(values: readonly HeadCell[]): boolean {
  const numbers = values.map(({ text }) => Number(text));
  const steps = numbers.slice(1).map((number, i) => number - (numbers[i] as number));
  const isInOrder = steps.every((step) => step > 0) || steps.every((step) => step < 0);
  if (steps.length === 0 || !isInOrder) return false;
  const isEven = steps.length > 1 && steps.every((step) => step === steps[0]);
  return isEven || values.every(isYear) || values.length >= MIN_SCALE_LENGTH;
}

function areNextYears(values: readonly HeadCell[]): boolean {
  const start = Number(values[0]?.text);
  return values.length > 2 && values.every((it, i) => isYear(it) && Number(it.text) === start + i);
}

/** Finds a header of several rows. A single word above numbers is not enough, since it can be a stray value. */
function findSeveral(first: HeadRow, below: readonly HeadRow[]): HeaderFinding | undefined {
  const start = below.findIndex((row) => row.cells.some((it) => isValue(it) && !isYear(it)));
  const last = below[start - 1];
  const data = below.slice(start);
  if (last === undefined || start >= MAX_HEADER_ROWS || !hasNames(last, data)) return undefined;
  const { unlike } = compare(last, data);
  if (unlike.length === 0) return undefined;
  if (start === 1 && isSentence(first, last)) return { kind: "title", index: 1, isCertain: false };
  const hasGaps = filledColumns(last).some((i) => (first.cells[i]?.kind ?? "empty") === "empty");
  const hasUnits = unlike.every(({ text }) => /^\s*[([].*[)\]]\s*$/.test(text));
  const wordCount = new Set(unlike.map(({ text }) => text)).size;
  const isClear = hasGaps || hasUnits || (unlike.length > 1 && last.cells[0]?.kind === "empty");
  if (!isClear && wordCount < 2) return undefined;
  // Such a row has a value of its own in a column of text, as `Ann,absent,unknown` has.
  const hasOwnText = countOf(last) > unlike.length;
  const mayBeData = !isClear && start === 1 && hasOwnText && wordCount < MIN_SECOND_NAMES;
  return mayBeData ? undefined : { kind: "several", count: start + 1 };
}

/** Measurements often follow a small table that describes the station or the query. */
function findSecond(
  sample: readonly HeadRow[],
  below: readonly HeadRow[],
): HeaderFinding | undefined {
  const header = below.find((row, i) => {
    const data = below.slice(i + 1);
    if (data.length < 2 || row.cells.some(isValue) || !data[0]?.cells.some(isValue)) return false;
    return new Set(compare(row, data).unlike.map(({ text }) => text)).size >= MIN_SECOND_NAMES;
  });
  return header && { kind: "second", index: sample.indexOf(header) };
}

/** Years and dates are names if their columns have other values. */
function hasNames(row: HeadRow, below: readonly HeadRow[]): boolean {
  const { alike, unlike } = compare(row, below);
  const values = row.cells.filter(isValue);
  // Questions are numbered from 1, above answers that are text.
  const isNumbered = alike.length === 0 && values.length >= MIN_SCALE_LENGTH &&
    values.every(({ text }, i) => text.trim() === `${i + 1}`);
  return isNumbered || values.every((cell) => unlike.includes(cell));
}

/** In `Spend, by month`, the comma is no delimiter. */
function isSentence(row: HeadRow, next: HeadRow): boolean {
  const isSpaced = ({ cells }: HeadRow): boolean =>
    cells.length > 1 && cells.slice(1).every(({ text }) => text.startsWith(" "));
  return isSpaced(row) && !isSpaced(next);
}

function isCommentRow({ cells }: HeadRow): boolean {
  return isComment(cells[0]?.text ?? "");
}

function countOf(row: HeadRow): number {
  return filledColumns(row).length;
}

/** The number of cells up to the last that is not empty. */
function extentOf({ cells }: HeadRow): number {
  return cells.findLastIndex(({ kind }) => kind !== "empty") + 1;
}

function textOf({ cells }: HeadRow): string {
  return cells.map(({ text }) => text).join("\0");
}
