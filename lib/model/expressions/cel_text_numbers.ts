/** Numbers that arrive as text, as all values of a CSV file do. */
import { numberOf } from "./numbers/numeric.ts";

export const PARSE_HINT = "convert the text with an earlier step `parse: { FIELD: number }`";

/** Also `1,5` and `12 kg`. Other text is rightly different from every number. */
const STARTS_AS_NUMBER = /^\s*[-+]?[.,]?\d/;
const NUMBER = /^-?\d+(\.\d+)?$/;
const BOOLEAN = /^(true|false)$/i;

/** For `==`, `!=` and `in`. CEL says that `"5"` differs from 5, which would drop every record. */
export function checkComparable(value: unknown, others: readonly unknown[]): void {
  let error: string | undefined;
  for (const other of others) {
    // A list can have both kinds.
    const mismatch = mismatchOf(value, other) ?? mismatchOf(other, value);
    if (mismatch === undefined) return;
    error ??= mismatch;
  }
  if (error !== undefined) throw new RangeError(error);
}

export function areNumbersAsText(a: unknown, b: unknown): boolean {
  return typeof a === "string" && typeof b === "string" && NUMBER.test(a) && NUMBER.test(b);
}

function mismatchOf(text: unknown, other: unknown): string | undefined {
  if (typeof text !== "string") return undefined;
  if (typeof other === "boolean" && BOOLEAN.test(text)) {
    return `text is compared with a bool; ${PARSE_HINT.replace("number", "boolean")}`;
  }
  if (numberOf(other) === undefined || !STARTS_AS_NUMBER.test(text)) return undefined;
  return `text is compared with a number; ${PARSE_HINT}`;
}
