import { eastAsianWidth } from "get-east-asian-width";
import { escapeControlCharacters } from "./format.ts";

const COLUMN_GAP = 3;
const ASCII = /^[ -~]*$/;
const COMBINING = /[\p{Mn}\p{Me}\p{Emoji_Modifier}]/gu;

/** Formats rows in aligned columns. Returns `emptyText` if there are no rows. */
export function formatTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  emptyText: string,
): string {
  return rows.length === 0 ? emptyText : alignRows([head, ...rows], []).join("\n");
}

/** A table that is printed in parts. A column only grows, and the head is then printed again. */
export class GrowingTable {
  readonly #widths: number[] = [];
  #printedHead: string | undefined;

  constructor(private readonly head: readonly string[]) {}

  /** Returns whole lines. */
  format(rows: readonly (readonly string[])[]): string {
    if (rows.length === 0) return "";
    const lines = alignRows([this.head, ...rows], this.#widths);
    const isHeadCurrent = lines[0] === this.#printedHead;
    this.#printedHead = lines[0];
    return `${lines.slice(isHeadCurrent ? 1 : 0).join("\n")}\n`;
  }
}

/** Counts columns by code point. Loading the rules for graphemes would slow the start of every command. */
function widthOf(text: string): number {
  if (ASCII.test(text)) return text.length;
  let width = 0;
  for (const character of text.normalize().replace(COMBINING, "")) {
    width += eastAsianWidth(character.codePointAt(0)!);
  }
  return width;
}

/** Raises `widths` to those of the rows. */
function alignRows(rows: readonly (readonly string[])[], widths: number[]): string[] {
  const lines = rows.map((row) =>
    row.map(escapeControlCharacters).map((text) => ({ text, width: widthOf(text) }))
  );
  for (const row of lines) {
    for (const [i, { width }] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, width);
  }
  return lines.map((row) =>
    row.map(({ text, width }, i) => text + " ".repeat((widths[i] ?? width) - width + COLUMN_GAP))
      .join("").trimEnd()
  );
}
