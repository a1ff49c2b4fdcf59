/** Recognizes totals and remarks below a table, which would be loaded as rows. Pure. */
import { type DoubtfulFooter, quote } from "../file_text.ts";
import { doubtOf, type FormatOptions } from "../read_options.ts";
import { compare, guessKind, type HeadRow } from "./cells.ts";

type Cells = readonly string[];

/** A footer has at most so many rows. */
export const LAST_ROWS = 12;

/** Among fewer rows, one is often the sum of the others by chance. */
const BARE_SUM_ROWS = 4;

const TOTAL =
  /^((grand |sub-?)?totals?( g[eé]n[eé]ral)?|sum|(gesamt)?summe|gesamtergebnis|(ins)?gesamt|totale|totaal|итого|合[计計]|总计)\s*:?$/i;
/** Such a label can also be a name, as `Total Recall` is. */
const WITH_TOTAL = /\b((sub)?totals?|sum|summe|gesamt)\b/i;
const REMARK = /^((sources?|notes?|quelle)\s*:|©)/i;
/** The last line of the output of psql and sqlcmd. */
const ROW_COUNT = /^\(\d+ rows?( affected)?\)$/;
const SENTENCE = /\S \S+ \S/;

/** `skipFooter: 0` says that the last rows are data. A log has no end. */
export function looksForFooter({ offersItems, skipFooter, follow }: FormatOptions): boolean {
  return offersItems === true && skipFooter === undefined && !follow;
}

/** A quick test of the last row. Without it, `findDoubtfulFooter` finds nothing. */
export function mayEndFooter(row: Cells): boolean {
  const filled = filledOf(row);
  return filled.length === 1 || row[0]?.trim() === "" || isTotalLabel(filled[0] ?? "");
}

/** `rows`: the last rows with a value. `isLoaded` is false for one that becomes a dead letter anyway. */
export function findDoubtfulFooter(
  rows: readonly Cells[],
  isLoaded: (row: Cells) => boolean = () => true,
): DoubtfulFooter | undefined {
  const last = rows.at(-1) ?? [];
  const isAlone = ROW_COUNT.test(filledOf(last).join()) || isBareSum(last, rows.slice(0, -1));
  if (isAlone && isLoaded(last)) return describeFooter([last]);
  let start = rows.length;
  const first = Math.max(1, rows.length - LAST_ROWS);
  const dataEnd = rows.findLastIndex((row) => filledOf(row).length > 1 && !hasTotalLabel(row)) + 1;
  const data = rows.slice(0, dataEnd);
  if (data.length === 0) return undefined;
  for (; start > first; start--) {
    const row = rows[start - 1] as Cells;
    const isLine = !isLoaded(row) && filledOf(row).length === 1;
    if (!isLine && !isTotal(row, data) && !isRemark(row, data)) break;
  }
  const footer = rows.slice(start);
  return footer.some(isLoaded) ? describeFooter(footer) : undefined;
}

/**
 * Returns how many of the rows of `skipFooter` are data, since this file has a shorter footer or none. `above`: the rows
 * before them, of which the first can be the header. Throws DoubtError unless the option `footer` decides.
 */
export function countDataRows(
  above: readonly Cells[],
  rows: readonly Cells[],
  options: FormatOptions,
  isLoaded: (row: Cells) => boolean = () => true,
): number {
  if (options.footer === "always") return 0;
  const data = above.slice(1);
  const start = rows.findIndex((row) => !isLoaded(row) || !looksLikeData(row, data));
  const count = start < 0 ? rows.length : start;
  if (count === 0 || options.footer === "optional") return count;
  throw doubtOf({
    text: `skipFooter would drop a row that looks like data, ${quote(rows[0]?.join() ?? "")}; ` +
      "set footer: optional to load such rows, or footer: always to drop them",
    options: [["footer", "optional"], ["footer", "always"]],
  }, options);
}

/** Where a footer is expected, weaker signs than those of `findDoubtfulFooter` show it. */
function looksLikeData(row: Cells, data: readonly Cells[]): boolean {
  if (hasTotalLabel(row) && !isCategory(row, data)) return false;
  if (ROW_COUNT.test(filledOf(row).join()) || isRemark(row, data)) return false;
  return !lacksName(row, data) && compare(toHeadRow(row), data.map(toHeadRow)).unlike.length === 0;
}

function toHeadRow(row: Cells): HeadRow {
  const cells = row.map((text) => ({ text, kind: guessKind(text) }));
  return { cells, linesAbove: 0, capacity: row.length };
}

function describeFooter(footer: readonly Cells[]): DoubtfulFooter {
  const { length: count } = footer;
  const subject = count === 1 ? "the last row looks" : `the last ${count} rows look`;
  const text = `${subject} like a footer, ${quote(filledOf(footer[0] ?? []).join())}; set ` +
    `skipFooter: ${count} to leave it out, or skipFooter: 0 if it is data`;
  const options = [["skipFooter", `${count}`], ["skipFooter", "0"]] as const;
  return { count, refusal: { text, options } };
}

function isTotal(row: Cells, data: readonly Cells[]): boolean {
  const [label = "", ...values] = filledOf(row);
  if (!isTotalLabel(label) || isCategory(row, data)) return false;
  if (hasSum(row, data)) return true;
  // The company `Total` has a text where the other rows have one.
  const texts = values.filter((it) => guessKind(it) === "text" && !/\d|^all$/i.test(it));
  return TOTAL.test(label) && texts.length === 0;
}

/** A label that other rows have too is a category, as in `Male`, `Female` and `Total` for each year. */
function isCategory(row: Cells, data: readonly Cells[]): boolean {
  const [label] = filledOf(row);
  return data.some((it) => filledOf(it)[0] === label);
}

function isBareSum(row: Cells, data: readonly Cells[]): boolean {
  return data.length >= BARE_SUM_ROWS && lacksName(row, data) && hasSum(row, data);
}

/** Whether the row has only numbers, and lacks the name that each row above it has. */
function lacksName(row: Cells, data: readonly Cells[]): boolean {
  return row[0]?.trim() === "" && data.length > 0 && data.every((it) => it[0]?.trim()) &&
    filledOf(row).every((it) => guessKind(it) === "number");
}

function hasSum(row: Cells, data: readonly Cells[]): boolean {
  return row.some((cell, i) => {
    const numbers = data.map((it) => toAmount(it[i] ?? "")).filter((it) =>
      it !== 0 && !Number.isNaN(it)
    );
    const sum = numbers.reduce((total, it) => total + it, 0);
    return numbers.length > 1 && Math.abs(sum - toAmount(cell)) < 1e-9 * Math.abs(sum);
  });
}

/** Reads `$1,030.00` and `42,5`. A comma before three digits separates thousands. */
function toAmount(text: string): number {
  const bare = text.replaceAll(/[$€£¥'\s]/g, "");
  const hasDecimalComma = /,(\d\d?|\d{4,})$/.test(bare);
  return Number(
    hasDecimalComma ? bare.replaceAll(".", "").replace(",", ".") : bare.replaceAll(",", ""),
  );
}

function isRemark(row: Cells, data: readonly Cells[]): boolean {
  const [text = "", ...others] = filledOf(row);
  if (others.length > 0) return false;
  if (REMARK.test(text)) return true;
  // Below sentences or sparse rows, it is one more of them.
  const column = row.findIndex((it) => it.trim() !== "");
  const isUnlike = (it: Cells): boolean =>
    filledOf(it).length > 1 && !(it[column]?.trim() ?? "").includes(" ");
  return SENTENCE.test(text) && data.some((it) => filledOf(it).length > 2) &&
    data.slice(1).slice(-LAST_ROWS).every(isUnlike);
}

function hasTotalLabel(row: Cells): boolean {
  return isTotalLabel(filledOf(row)[0] ?? "");
}

function isTotalLabel(text: string): boolean {
  return TOTAL.test(text) || WITH_TOTAL.test(text);
}

function filledOf(row: Cells): string[] {
  return row.flatMap((text) => text.trim() || []);
}
