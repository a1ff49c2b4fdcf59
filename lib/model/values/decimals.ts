/** Exact numbers in decimal notation. */
import type { Integer } from "./notation.ts";

const DECIMAL = /^\s*([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?\s*$/;
/** Such as a postal code or a phone number, as JSON. */
const CODE = /^"\s*(\+|0\d)/;
/** A double has each of them exactly. */
export const SHORT_INTEGER = /^-?\d{1,15}$/;
export const PLAIN_FRACTION = /^-?\d+\.\d+$/;
/** No system has larger decimals, and a power of ten takes time to compute. */
export const MAX_DIGITS = 1_000;
/** Of the largest unsigned integer of 64 bits. */
const INTEGER_DIGITS = 20;
const POWERS_OF_TWO = Array.from({ length: 65 }, (_, i) => 2 ** i);

/** `digits` has no zero at either end, and is empty for 0. The value is digits × 10^exponent. */
export type Decimal = { readonly sign: string; readonly digits: string; readonly exponent: number };

/** Undefined if `text` is not a number. */
export function parseDecimal(text: string): Decimal | undefined {
  const match = DECIMAL.exec(text);
  if (match === null) return undefined;
  const [, sign, whole = "", fraction = "", power = "0"] = match;
  const all = whole + fraction;
  let end = all.length;
  while (all[end - 1] === "0") end--;
  if (end === 0) return { sign: "", digits: "", exponent: 0 };
  let start = 0;
  while (all[start] === "0") start++;
  const exponent = Number(power) + whole.length - end;
  return { sign: sign === "-" ? "-" : "", digits: all.slice(start, end), exponent };
}

/** Whether the JSON is a string that would lose a leading 0 or + as a number. */
export function isCode(json: string): boolean {
  return json[0] === '"' && CODE.test(json) && parseDecimal(json.slice(1, -1)) !== undefined;
}

/** Whether the JSON is a string with a number other than 0, which as a duration would need a unit. */
export function isBareCount(json: string): boolean {
  return json[0] === '"' && Boolean(parseDecimal(json.slice(1, -1).trim())?.digits);
}

export function isSameNumber(a: string, b: string): boolean {
  if (a === b) return true;
  const first = parseDecimal(a);
  const second = parseDecimal(b);
  return first !== undefined && first.sign === second?.sign && first.digits === second.digits &&
    first.exponent === second.exponent;
}

/** The number times 10^scale. Undefined unless that is whole, and has at most `precision` digits. */
export function unscaledOf(
  text: string,
  scale: number,
  precision: number = MAX_DIGITS,
): bigint | undefined {
  // Most texts fit as they are written, and need no search for their zeros.
  const point = PLAIN_FRACTION.test(text) ? text.indexOf(".") : -1;
  if (point > 0 && text.length - point - 1 <= scale && point + scale <= precision) {
    return BigInt(text.slice(0, point) + text.slice(point + 1).padEnd(scale, "0"));
  }
  const decimal = parseDecimal(text);
  if (decimal === undefined) return undefined;
  const { sign, digits, exponent } = decimal;
  if (digits === "") return 0n;
  const zeros = exponent + scale;
  if (zeros < 0 || digits.length + zeros > precision) return undefined;
  return BigInt(`${sign}${digits}${"0".repeat(zeros)}`);
}

/** The value of `3`, `3.0` or `3e2`. Undefined unless it is an integer of that size. */
export function parseInteger(text: string, bits: number, isSigned: boolean): Integer | undefined {
  const value = SHORT_INTEGER.test(text) ? Number(text) || 0 : longInteger(text);
  const end = POWERS_OF_TWO[isSigned ? bits - 1 : bits] as number;
  return value !== undefined && value < end && value >= (isSigned ? -end : 0) ? value : undefined;
}

/** A number if that is exact. */
function longInteger(text: string): Integer | undefined {
  const value = unscaledOf(text, 0, INTEGER_DIGITS);
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** The digits that are written after the point, with zeros at the end. */
export function writtenScaleOf(text: string): number {
  const [, , , fraction = "", exponent = "0"] = DECIMAL.exec(text) ?? [];
  return Math.max(0, fraction.length - Number(exponent));
}

export function decimalText(unscaled: Integer, scale: number): string {
  if (scale === 0) return `${unscaled}`;
  if (scale < 0 || scale > MAX_DIGITS) return `${unscaled}e${-scale}`;
  const digits = `${unscaled < 0 ? -unscaled : unscaled}`.padStart(scale + 1, "0");
  return `${unscaled < 0 ? "-" : ""}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/** Without an exponent or needless zeros. Undefined if it needs more digits after the point, or before it. */
export function plainDecimal(text: string, scale: number, wholeDigits: number): string | undefined {
  const decimal = parseDecimal(text);
  if (decimal === undefined) return undefined;
  const { sign, digits, exponent } = decimal;
  if (-exponent > scale || digits.length + exponent > wholeDigits) return undefined;
  if (exponent >= 0) return `${sign}${digits || "0"}${"0".repeat(exponent)}`;
  const padded = digits.padStart(1 - exponent, "0");
  return `${sign}${padded.slice(0, exponent)}.${padded.slice(exponent)}`;
}
