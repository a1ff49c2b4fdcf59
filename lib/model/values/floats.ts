import { isSameNumber, parseDecimal } from "./decimals.ts";

type Bits = 32 | 64;

const NOT_FINITE = /^(NaN|-?Infinity)$/;
const WHOLE = /^[-+]?\d+$/;
/** Some programs print floats with this many digits. */
const PRINTED_DIGITS = { 32: 9, 64: 17 } as const;
/** A number that is written with so few digits survives, unless it is close to the limits. */
const SAFE_DIGITS = { 32: 6, 64: 15 } as const;
const MIN_NORMAL_FLOAT = 2 ** -126;

/** Whether the text is `NaN`, `Infinity` or `-Infinity`. */
export function isNotFinite(text: string): boolean {
  return NOT_FINITE.test(text);
}

/** The same for JSON, which has them as strings. */
export function isNotFiniteJson(json: string): boolean {
  return json[0] === '"' && json.length <= '"-Infinity"'.length &&
    NOT_FINITE.test(json.slice(1, -1));
}

/**
 * The nearest float. Undefined if the text is no number, is out of range, would become zero, or is a whole number,
 * such as an id, that would change.
 */
export function parseFloatOf(text: string, bits: Bits): number | undefined {
  const value = nearestFloat(text, bits);
  if (!Number.isFinite(value)) return NOT_FINITE.test(text) ? value : undefined;
  if (value === 0) return parseDecimal(text)?.digits === "" ? value : undefined;
  // `Number` also reads 0x10, 0o7 and 0b1.
  if (text.charCodeAt(0) <= 0x30 && /[xob]/i.test(text)) return undefined;
  const mayChange = Math.abs(value) >= 2 ** 24 && WHOLE.test(text);
  return mayChange && !isExactFloat(text, bits) ? undefined : value;
}

export function nearestFloat(text: string, bits: Bits): number {
  return bits === 32 ? Math.fround(Number(text)) : Number(text);
}

/** Whether the number is one of the usual ways to print its nearest float. */
export function isExactFloat(text: string, bits: Bits): boolean {
  const value = nearestFloat(text, bits);
  if (!Number.isFinite(value)) return false;
  if (text.length <= SAFE_DIGITS[bits] && Math.abs(value) >= MIN_NORMAL_FLOAT) return true;
  return isSameNumber(text, floatText(value, bits)) || isSameNumber(text, `${value}`) ||
    isSameNumber(text, value.toPrecision(PRINTED_DIGITS[bits])) ||
    isSameNumber(text, value.toPrecision(PRINTED_DIGITS[64])) ||
    (Number.isInteger(value) && isSameNumber(text, `${BigInt(value)}`)) ||
    isOtherShortest(text, value, bits);
}

/**
 * Programs differ in the shortest text of a float. PostgreSQL rounds a tie to an even digit, and prints more
 * digits if the shortest text lies halfway between two floats, as 1e23 does.
 */
function isOtherShortest(text: string, value: number, bits: Bits): boolean {
  const digits = parseDecimal(text)?.digits ?? "";
  if (digits === "" || digits.length > PRINTED_DIGITS[bits] || value === 0) return false;
  const shortest = parseDecimal(floatText(value, bits))?.digits ?? "";
  if (digits.length < shortest.length) return true;
  // A longer text without an exponent is more likely an id or an amount.
  if (digits.length > shortest.length && !/e/i.test(text)) return false;
  const isTie = parseDecimal(value.toPrecision(100))?.digits === `${digits}5`;
  return isTie || isSameNumber(text, value.toPrecision(digits.length));
}

/** The shortest JSON that gives the same float. */
export function floatText(value: number, bits: Bits): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  if (value === 0) return Object.is(value, -0) ? "-0.0" : "0";
  if (bits === 64) return `${value}`;
  const least = Math.abs(value) < MIN_NORMAL_FLOAT ? 1 : SAFE_DIGITS[32];
  for (let digits = least; digits <= PRINTED_DIGITS[32]; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return `${short}`;
  }
  return `${value}`;
}
