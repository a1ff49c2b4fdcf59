/** One way to read the values of a column, such as "dates with the day first". */
import type { CellNotation, FieldType } from "../../model/record/mod.ts";
import type { Family } from "../../steps/plan/facts.ts";

export type ToJson = (text: string) => string;

export interface Reading {
  readonly family: Family;
  /** Undefined if the text is no such value. It does not depend on what was added. */
  toJson(text: string): string | undefined;
  /** Widens the type for the value. False if it is no such value. */
  add(text: string): boolean;
  /** Holds all values that were added; undefined if only a string does. */
  readonly type: FieldType | undefined;
  /**
   * Matches only ASCII values that `add` accepts without a change. A comma or colon in them is written as `\x2c`
   * or `\x3a`, so that a format can exclude its delimiter.
   */
  readonly pattern: string;
  /** A faster `toJson` for what `pattern` matches. */
  readonly plainToJson: ToJson;
  /** What `plainToJson` does with usual texts. */
  readonly notation: CellNotation;
}

export const NO_MATCH = "[]";

export class BooleanReading implements Reading {
  readonly family = "boolean";
  readonly type: FieldType = { kind: "boolean" };
  readonly pattern = "true|false|TRUE|FALSE|True|False";
  readonly plainToJson: ToJson = (text) => text.length === 4 ? "true" : "false";
  readonly notation = "boolean";

  toJson(text: string): string | undefined {
    return /^(true|false)$/i.test(text) ? text.toLowerCase() : undefined;
  }

  add(text: string): boolean {
    return this.toJson(text) !== undefined;
  }
}

/** Reads the words of a column that is known to hold booleans. */
export function toBoolean(text: string): "true" | "false" | undefined {
  if (/^(true|t|yes|y|on|1)$/i.test(text)) return "true";
  return /^(false|f|no|n|off|0)$/i.test(text) ? "false" : undefined;
}

/** Matches the UTF-8 of `text`, with one character per byte. */
export function literalPattern(text: string): string {
  return new TextEncoder().encode(text).toHex().replaceAll(/../g, (byte) => `\\x${byte}`);
}

/** Adds the words that `pattern` lacks. With two ways to match a value, a row could take exponential time. */
export function withWords(pattern: string, words: Iterable<string>): string {
  const all = [...new Set(words)].filter((word) => word !== "");
  if (all.length === 0) return pattern;
  const whole = new RegExp(`^(?:${pattern})$`);
  return [pattern, ...all.filter((word) => !whole.test(word)).map(literalPattern)].join("|");
}
