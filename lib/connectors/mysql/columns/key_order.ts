/** Conditions that follow the order of an index. */
import { quoteText } from "../connection/quote.ts";
import type { MysqlType } from "./types.ts";
import { toLiteral } from "./write_values.ts";

/**
 * Compares the first columns with `texts`. MySQL scans the table for `(a, b) > (1, 2)`, so each column
 * gets its own term.
 */
export function compareKey(
  columns: readonly (readonly [expression: string, type: MysqlType])[],
  operator: ">" | ">=" | "<=",
  texts: readonly string[],
): string {
  const [[name, type] = [], ...rest] = columns;
  const [text = "", ...others] = texts;
  if (type === undefined) return "true";
  const literal = boundOf(text, type);
  if (others.length === 0 || rest.length === 0) return `${name} ${operator} ${literal}`;
  return `(${name} ${operator[0]} ${literal} or ${name} = ${literal} and ${
    compareKey(rest, operator, others)
  })`;
}

/** A text that is no value of the type stays text. */
function boundOf(text: string, type: MysqlType): string {
  const { family, labels } = type;
  // They are sorted by number, but compared with a string as strings.
  const placeOf = (label: string) =>
    labels.indexOf(label.replaceAll(/[\u{10000}-\u{10ffff}]/gu, "?"));
  if (family === "enum" && labels.length > 0) return String(placeOf(text) + 1);
  if (family === "set" && labels.length > 0) {
    return String(
      text.split(",").map(placeOf).reduce((sum, it) => it < 0 ? sum : sum | 1n << BigInt(it), 0n),
    );
  }
  const isValid = family === "bytes"
    ? /^([\da-f]{2})*$/.test(text)
    : /^-?[\d.]+(e[+-]?\d+)?$/.test(text);
  return isValid ? toLiteral(text, type) : quoteText(text);
}
