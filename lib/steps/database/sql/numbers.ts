/** Exact values of numbers in decimal notation. */

const DECIMAL = /^\s*([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?\s*$/;
/** Of the largest integer of 64 bits. */
const INTEGER_DIGITS = 19;

/** `digits` has no zero at either end, and is empty for 0. The value is digits × 10^exponent. */
export type Decimal = { readonly sign: string; readonly digits: string; readonly exponent: number };

/** Undefined if `text` is not a number. */
export function parseDecimal(text: string): Decimal | undefined {
  const match = DECIMAL.exec(text);
  if (match === null) return undefined;
  const [, sign, whole = "", fraction = "", power = "0"] = match;
  const all = (whole + fraction).replace(/^0+/, "");
  let end = all.length;
  while (all[end - 1] === "0") end--;
  if (end === 0) return { sign: "", digits: "", exponent: 0 };
  const exponent = Number(power) - fraction.length + all.length - end;
  return { sign: sign === "-" ? "-" : "", digits: all.slice(0, end), exponent };
}

/** The value of `3`, `3.0` or `3e2`; undefined unless it is an integer of 64 bits. */
export function toInteger(text: string): bigint | undefined {
  const decimal = parseDecimal(text);
  if (decimal === undefined) return undefined;
  const { sign, digits, exponent } = decimal;
  if (exponent < 0 || digits.length + exponent > INTEGER_DIGITS) return undefined;
  const integer = BigInt(`${sign}0${digits}${"0".repeat(exponent)}`);
  return BigInt.asIntN(64, integer) === integer ? integer : undefined;
}

export function isSameNumber(a: string, b: string): boolean {
  if (a === b) return true;
  const [x, y] = [parseDecimal(a), parseDecimal(b)];
  return x !== undefined && x.sign === y?.sign && x.digits === y.digits &&
    x.exponent === y.exponent;
}
