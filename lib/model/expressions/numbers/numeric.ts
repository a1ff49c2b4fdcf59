/** The kinds of numbers, and how they compare. */
import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { Decimal } from "./decimal.ts";
import { Double } from "./double.ts";

/**
 * The values of CEL's type `double`. A `number` is the decimal that its shortest text names, so most payloads
 * need only `JSON.parse`.
 */
export type Real = number | Decimal | Double;
export type Numeric = Real | bigint;

export function numberOf(value: unknown): Numeric | undefined {
  if (typeof value === "number" || typeof value === "bigint") return value;
  if (value instanceof Decimal || value instanceof Double) return value;
  return value instanceof UnsignedInt ? value.value : undefined;
}

/** Negative if `a` is less; NaN if one is NaN. Beside a double, a decimal counts as its nearest double. */
export function compareNumbers(a: Numeric, b: Numeric): number {
  const isBinary = a instanceof Double || b instanceof Double;
  if (!isBinary && (typeof a === "object" || typeof b === "object")) {
    return Decimal.of(a).compare(Decimal.of(b));
  }
  const x = a.valueOf();
  const y = b.valueOf();
  return x < y ? -1 : x > y ? 1 : x <= y ? 0 : NaN;
}

export function isFiniteNumber(value: Numeric): boolean {
  return !(value instanceof Double) || Number.isFinite(value.value);
}

/** A double is finite, and gives the decimal of its shortest text. */
export function toDecimal(value: Numeric): Decimal {
  return Decimal.of(value instanceof Double ? value.value : value);
}

/** Equal numbers are one key. One that neither a bigint nor a `number` holds is its shortest text. */
export function keyOfNumber(value: Numeric): bigint | number | string {
  if (typeof value === "bigint") return value;
  if (value instanceof Decimal && !value.isSmall) {
    const text = value.shortest;
    if (/^-?\d+$/.test(text)) return BigInt(text);
    return String(Number(text)) === text ? Number(text) : text;
  }
  const number = value.valueOf();
  if (Number.isInteger(number)) return BigInt(number);
  return Number.isFinite(number) ? number : String(number);
}
