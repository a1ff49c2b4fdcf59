/** The few values that keep a column a string, so that a warning can name them. */
import type { Message } from "../../base/mod.ts";
import type { Family } from "../../steps/plan/facts.ts";
import { quote } from "../file_text.ts";

const NULL_LIKE = /^(#?n\/?a|null|\(null\)|nil|none|nan|\\N|-{1,2}|[?.–—])$/i;
/** A number with a currency, a percent sign, brackets, a minus at its end, or wide digits. */
const FORMATTED =
  /^(-?\p{Sc} ?-?\d[\d.,]*|-?\d[\d.,]*\s?[%\p{Sc}-]|\(\p{Sc}?\d[\d.,]*\)|[－-]?[０-９][０-９．，]*)$/u;
const NUMBER_OR_DATE =
  /^-?(0|[1-9][\d\s]*)([.,]\d+)*$|^\d{1,4}[-/. ](\d\d?|[a-z]{3})[-/. ]\d{1,4}\b/i;
/** A column with more different values of this kind is text. */
const MAX_OTHERS = 2;
const MAX_CHARS = 100;

export function looksLikeNull(text: string): boolean {
  return NULL_LIKE.test(text);
}

export class StrayValues {
  /** Look like null, and are not in `nulls`. */
  readonly #words = new Set<string>();
  readonly #others = new Set<string>();
  #areTextCells = true;

  get all(): string[] {
    return [...this.#words, ...this.#others];
  }

  /** False unless the value looks like null. */
  addWord(text: string): boolean {
    return looksLikeNull(text) && Boolean(this.#words.add(text));
  }

  /** False if the column is plainly text. `isTextCell`: a workbook has it as text. */
  addOther(text: string, isTextCell: boolean): boolean {
    this.#areTextCells &&= isTextCell;
    return this.#others.add(text).size <= MAX_OTHERS && text.length <= MAX_CHARS;
  }

  /** For a column with `count` other values, all of this family. Undefined if there is nothing to remark. */
  explainAmong(family: Family, count: number): Message | undefined {
    const [other] = this.#others;
    if (other === undefined) return this.explainWords(family);
    if (count <= this.#others.size) return this.explainText();
    const text =
      `it has ${quote(other)} among ${family}s; correct that value or its row, list it in ` +
      "nulls, or set types";
    return { text, options: [["types"]] };
  }

  /** Undefined if no value looks like null. */
  explainWords(family: Family): Message | undefined {
    if (this.#words.size === 0) return undefined;
    const words = [...this.#words].map((word) => JSON.stringify(word)).join(", ");
    const text = `it has ${words} among ${family}s; if that means null, set nulls: [${words}]`;
    return { text, options: [...this.#words].map((word) => ["nulls", word]) };
  }

  /** For a column of text. Undefined unless its first values look like something else. */
  explainText(): Message | undefined {
    const others = [...this.#others];
    const [first] = others;
    if (first === undefined) return undefined;
    if (others.every((text) => FORMATTED.test(text))) {
      const remedy = "export plain numbers";
      return { text: `it has formatted numbers such as ${quote(first)}; ${remedy}` };
    }
    if (!this.#areTextCells || !others.every((text) => NUMBER_OR_DATE.test(text))) return undefined;
    const text = `it has text cells such as ${quote(first)}; set types to convert them`;
    return { text, options: [["types"]] };
  }
}
