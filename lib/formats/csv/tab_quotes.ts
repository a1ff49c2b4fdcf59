/** Decides whether the quotes in a file with tabs enclose values, or are plain text. Pure. */
import { STEP_LIMITS } from "../../base/mod.ts";

export type QuoteUse = "quoting" | "text";

const OPENING = /(?<=^|[\t\r\n])"/g;
const VALUE_END = / *(?:[\t\r\n]|$)/y;

/** Counts what speaks for each use, in a text with one character per byte. */
export class TabQuotes {
  /** Values that no writer of CSV makes: text follows the closing quote, or none closes. */
  #strayCount = 0;
  /** Values that only such a writer makes: they have a doubled quote or a line break. */
  #escapedCount = 0;
  #enclosedCount = 0;
  #lineCount = 0;
  /** The text from the start of the first line that is not counted yet. */
  #rest = "";
  #hasOpenQuote = false;
  /** After a quote that is open beyond the limit of a record, no text is known to be outside a value. */
  #hasEnded = false;

  /** `isLast`: nothing follows this part. */
  add(part: string, isLast: boolean): this {
    if (this.#hasEnded) return this;
    const text = this.#rest + part;
    const end = isLast ? text.length : lineStartOf(text, text.length);
    const counted = this.#count(text.slice(0, end), isLast);
    this.#rest = text.slice(counted);
    this.#hasEnded = this.#rest.length > STEP_LIMITS.sourceRecordBytes;
    this.#hasOpenQuote = counted < end && !this.#hasEnded;
    for (let at = -1; (at = text.indexOf("\n", at + 1)) >= 0 && at < counted;) this.#lineCount++;
    return this;
  }

  /** What the quotes mean; undefined while later text can decide. */
  get use(): QuoteUse | undefined {
    // A writer that encloses every text has left one damaged row.
    const isUsual = this.#enclosedCount > Math.max(this.#lineCount / 2, 3 * this.#strayCount);
    if (this.#strayCount > this.#escapedCount && !isUsual) return "text";
    return this.#escapedCount > 0 || this.#strayCount > 0 ? "quoting" : undefined;
  }

  get hasOpenQuote(): boolean {
    return this.#hasOpenQuote;
  }

  /** Returns the length of the text that was counted. */
  #count(text: string, isLast: boolean): number {
    if (!text.includes('"')) return text.length;
    OPENING.lastIndex = 0;
    for (let found; (found = OPENING.exec(text)) !== null;) {
      const { index } = found;
      const closing = findClosing(text, index);
      if (closing < 0 && !isLast) return lineStartOf(text, index);
      VALUE_END.lastIndex = closing + 1;
      if (closing < 0 || !VALUE_END.test(text)) {
        // `\"` needs the option `escape`, which the dead letter names.
        if (text[closing - 1] === "\\") this.#escapedCount++;
        else this.#strayCount++;
        continue;
      }
      const value = text.slice(index + 1, closing);
      const isEscaped = /[\r\n]/.test(value) ? !value.includes("\t") : value.includes('"');
      if (isEscaped) this.#escapedCount++;
      else this.#enclosedCount++;
      OPENING.lastIndex = closing + 1;
    }
    return text.length;
  }
}

/** Whether a value of the line starts with a quote. */
export function hasOpeningQuote(line: string): boolean {
  return line.startsWith('"') || line.includes('\t"');
}

function findClosing(text: string, opening: number): number {
  let at = text.indexOf('"', opening + 1);
  while (at >= 0 && text[at + 1] === '"') at = text.indexOf('"', at + 2);
  return at;
}

function lineStartOf(text: string, at: number): number {
  let start = at;
  while (start > 0 && text[start - 1] !== "\n" && text[start - 1] !== "\r") start--;
  return start;
}
