/** Recognizes totals and remarks below a table. They are loaded as rows, so the user must hear of them. */
import type { Message } from "../../base/mod.ts";
import { quote } from "../file_text.ts";
import type { FormatOptions } from "../read_options.ts";

/** Rows at the end that are looked at. */
export const LAST_ROWS = 12;

const TOTAL = /^((grand )?totals?|sum|summe|gesamt|totale|totaal)\s*:?$/i;
const REMARK = /^((sources?|notes?|quelle)\s*:|©)/i;

/** `skipFooter: 0` says that the last rows are data. */
export function looksForFooter({ detectTypes, skipFooter, notices }: FormatOptions): boolean {
  return detectTypes === true && skipFooter === undefined && notices !== undefined;
}

/** `rows`: the texts of the last rows of data. Undefined if they look like the others. */
export function describeFooter(rows: readonly (readonly string[])[]): Message | undefined {
  const filled = rows.map((row) => row.flatMap((text) => text.trim() || []))
    .filter((row) => row.length > 0);
  const isWide = filled.some((row) => row.length > 2);
  const isFooter = ([first = "", ...others]: readonly string[]): boolean =>
    TOTAL.test(first) || REMARK.test(first) ||
    (isWide && others.length === 0 && /\S \S+ \S/.test(first));
  const start = filled.findLastIndex((row) => !isFooter(row)) + 1;
  const count = filled.length - start;
  if (start === 0 || count === 0) return undefined;
  const subject = count === 1 ? "the last row looks" : `the last ${count} rows look`;
  return {
    text: `${subject} like a footer, ${quote(filled[start]?.join() ?? "")}; set skipFooter: ` +
      `${count} to leave it out, or skipFooter: 0 if it is data`,
    options: [["skipFooter", `${count}`], ["skipFooter", "0"]],
  };
}
