/**
 * Most records of a source have the same fields in the same order. One pattern then checks them,
 * which is faster than scanning each.
 */
import { cutRow, cutValidRow } from "./cut_row.ts";
import { Layout } from "./layout.ts";
import { valuePattern } from "./valid_value.ts";

/** A longer match could overflow the stack. */
export const MAX_MATCHED_CHARS = 8_192;
/** Beyond these limits, a pattern is slow to compile. */
const MAX_NAMES = 100;
const MAX_NESTED_NAMES = 8;
const MAX_DEPTH = 3;

/** The sticky `pattern` matches valid JSON with the layout. `isCompact`: without space between its fields. */
export type Fit = {
  readonly layout: Layout;
  readonly isCompact: boolean;
  readonly pattern: RegExp;
};

/** The names of an object, and the JSON of their values. */
export type Fields = { readonly names: readonly string[]; readonly values: readonly string[] };

/** Texts that do not fit before the first pattern is made, and at most between two. */
const FIRST_MISSES = 8;
const MAX_MISSES = 65_536;

/** Learns the layout of the texts that it gets. */
export class LayoutMatcher {
  #known: Fit | undefined;
  /** The pattern of `#known` with a group for each value. */
  #cutter: RegExp | undefined;
  /** Misses less matches. */
  #balance = 0;
  #missesToLearn = FIRST_MISSES;

  /** Undefined unless `text` is valid JSON with the known layout. */
  find(text: string): Fit | undefined {
    const known = this.#known;
    if (known !== undefined && text.length <= MAX_MATCHED_CHARS) {
      const { pattern } = known;
      pattern.lastIndex = 0;
      if (pattern.test(text) && pattern.lastIndex === text.length) {
        if (this.#balance > 0) this.#balance--;
        return known;
      }
    }
    if (++this.#balance >= this.#missesToLearn) this.#learn(text);
    return undefined;
  }

  /** Returns the fields as `fieldsOf` does, but faster for the known layout. */
  cut(text: string): Fields | undefined {
    const match = text.length <= MAX_MATCHED_CHARS ? this.#cutter?.exec(text) : undefined;
    if (match) {
      if (this.#balance > 0) this.#balance--;
      return { names: (this.#known as Fit).layout.names, values: match.slice(1) };
    }
    if (++this.#balance >= this.#missesToLearn) this.#learn(text);
    return fieldsOf(text);
  }

  #learn(text: string): void {
    this.#balance = 0;
    this.#missesToLearn = Math.min(MAX_MISSES, 2 * this.#missesToLearn);
    const row = text.length <= MAX_MATCHED_CHARS ? cutValidRow(text) : undefined;
    if (row === undefined) return;
    const { names, prefixes } = row.layout;
    const isNested = row.values.map((value) => "{[".includes(value.charAt(0)));
    const isSuitable = names.length > 0 && names.length <= MAX_NAMES &&
      new Set(names).size === names.length && isNested.filter(Boolean).length <= MAX_NESTED_NAMES;
    if (!isSuitable) return;
    const isCompact = row.spacing === "none";
    const sourceWith = (group: string): string => {
      const fields = prefixes.map((prefix, i) =>
        `${escape(prefix)}${group}${valuePattern(isNested[i] ? MAX_DEPTH : 0)})`
      );
      return `\\{${fields.join(isCompact ? "," : ", ?")}\\}`;
    };
    // V8 compiles a pattern at its first use.
    const pattern = new RegExp(sourceWith("(?:"), "y");
    this.#cutter = new RegExp(`^${sourceWith("(")}$`);
    this.#known = { layout: new Layout(names, prefixes), isCompact, pattern };
  }
}

/** Undefined if `text` is not an object. Throws InvalidJsonError. */
export function fieldsOf(text: string): Fields | undefined {
  const row = cutRow(text);
  return row && { names: row.layout.names, values: row.values };
}

function escape(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&");
}
