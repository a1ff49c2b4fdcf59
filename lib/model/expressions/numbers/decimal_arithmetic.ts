/**
 * Arithmetic on decimals, with the scales of PostgreSQL's `numeric`. Small numbers are calculated as integers in
 * doubles or bigints. The library takes all others, after their digits are checked and charged.
 */
import { Decimal as Library } from "decimal.js";
import { METER } from "../cel_meter.ts";
import { checkDigits, Decimal, POWERS, SMALL_DIGITS, SMALL_LIMIT } from "./decimal.ts";

/** A quotient has the digits of decimal128 in IEEE 754. */
const QUOTIENT_DIGITS = 34;

const Quotient = Library.clone({ precision: QUOTIENT_DIGITS, rounding: Library.ROUND_HALF_UP });
const BIG_POWERS = Array.from(
  { length: QUOTIENT_DIGITS + SMALL_DIGITS },
  (_, i) => 10n ** BigInt(i),
);

const LIBRARY_STEPS = 10;
const DIGITS_PER_STEP = 4;
/** A product or remainder takes each digit of one operand with each of the other. */
const DIGIT_PAIRS_PER_STEP = 1_000;

/** How to round: the library's mode, and whether the rest of a small number adds one to its magnitude. */
type Rounding = {
  readonly mode: Library.Rounding;
  readonly isAway: (rest: number, unit: number) => boolean;
};

export const ROUNDINGS = {
  round: { mode: Library.ROUND_HALF_UP, isAway: (rest, unit) => 2 * Math.abs(rest) >= unit },
  ceil: { mode: Library.ROUND_CEIL, isAway: (rest) => rest > 0 },
  floor: { mode: Library.ROUND_FLOOR, isAway: (rest) => rest < 0 },
  trunc: { mode: Library.ROUND_DOWN, isAway: () => false },
} as const satisfies Record<string, Rounding>;

function charge(digits: number, digitPairs = 0): void {
  checkDigits(digits);
  METER.charge(LIBRARY_STEPS + digits / DIGITS_PER_STEP + digitPairs / DIGIT_PAIRS_PER_STEP);
}

/** The digits that hold both numbers. */
function commonDigits(a: Decimal, b: Decimal): number {
  return Math.max(a.digits - a.scale, b.digits - b.scale) + Math.max(a.scale, b.scale);
}

/** The units of a number at a scale that is not below its own; NaN unless they are small. */
function unitsAt({ units, scale }: Decimal, wanted: number): number {
  const scaled = units * (POWERS[wanted - scale] ?? NaN);
  return Math.abs(scaled) < SMALL_LIMIT ? scaled : NaN;
}

export function add(a: Decimal, b: Decimal): Decimal {
  const scale = Math.max(a.scale, b.scale);
  const small = Decimal.ofUnits(unitsAt(a, scale) + unitsAt(b, scale), scale);
  if (small !== undefined) return small;
  charge(commonDigits(a, b));
  return Decimal.ofExact(a.exact.plus(b.exact), scale);
}

export function subtract(a: Decimal, b: Decimal): Decimal {
  return add(a, b.negated());
}

export function multiply(a: Decimal, b: Decimal): Decimal {
  const scale = a.scale + b.scale;
  const small = Decimal.ofUnits(a.units * b.units, scale);
  if (small !== undefined) return small;
  charge(a.digits + b.digits, a.exact.precision() * b.exact.precision());
  return Decimal.ofExact(a.exact.times(b.exact), scale);
}

/** `b` is not 0. The result has the sign of `a`. */
export function remainder(a: Decimal, b: Decimal): Decimal {
  const scale = Math.max(a.scale, b.scale);
  const small = Decimal.ofUnits(unitsAt(a, scale) % unitsAt(b, scale), scale);
  if (small !== undefined) return small;
  const digits = commonDigits(a, b);
  charge(digits, 2 * digits * b.exact.precision());
  return Decimal.ofExact(a.exact.modulo(b.exact), scale);
}

/** `b` is not 0. The result has zeros at its end only up to the scale of `a` less that of `b`. */
export function divide(a: Decimal, b: Decimal): Decimal {
  const least = Math.max(0, a.scale - b.scale);
  for (let scale = least; b.isSmall; scale++) {
    const units = unitsAt(a, scale + b.scale);
    if (Number.isNaN(units)) break;
    const small = units % b.units === 0 ? Decimal.ofUnits(units / b.units, scale) : undefined;
    if (small !== undefined) return small;
  }
  const text = a.isSmall && b.isSmall ? smallQuotient(a, b, least) : undefined;
  if (text !== undefined) return Decimal.parse(text);
  charge(a.digits + b.digits + QUOTIENT_DIGITS);
  const quotient = Quotient.div(a.exact, b.exact);
  return Decimal.ofExact(quotient, Math.max(least, quotient.decimalPlaces()));
}

/** The library takes several times as long. Undefined for 0, and for a quotient that is rounded before its point. */
function smallQuotient(a: Decimal, b: Decimal, leastScale: number): string | undefined {
  const x = Math.abs(a.units);
  const y = Math.abs(b.units);
  const xDigits = POWERS.findIndex((power) => power > x);
  const yDigits = POWERS.findIndex((power) => power > y);
  const hasCarry = x * (POWERS[SMALL_DIGITS - xDigits] as number) >=
    y * (POWERS[SMALL_DIGITS - yDigits] as number);
  const shift = QUOTIENT_DIGITS - xDigits + yDigits - Number(hasCarry);
  const scale = shift + a.scale - b.scale;
  if (x === 0 || scale <= 0) return undefined;
  METER.charge(LIBRARY_STEPS);
  const divisor = BigInt(y);
  const rounded = (BigInt(2 * x) * (BIG_POWERS[shift] as bigint) + divisor) / (2n * divisor);
  const digits = String(rounded).padStart(scale + 1, "0");
  const point = digits.length - scale;
  let end = digits.length;
  while (end > point + leastScale && digits[end - 1] === "0") end--;
  const fraction = end > point ? `.${digits.slice(point, end)}` : "";
  return `${a.sign === b.sign ? "" : "-"}${digits.slice(0, point)}${fraction}`;
}

/** The result has exactly `scale` digits after the point. */
export function roundTo(value: Decimal, scale: number, { mode, isAway }: Rounding): Decimal {
  const unit = POWERS[value.scale - scale];
  let units = NaN;
  if (unit === undefined) units = unitsAt(value, scale);
  else if (value.isSmall) {
    const whole = Math.trunc(value.units / unit);
    const rest = value.units - whole * unit;
    units = isAway(rest, unit) ? whole + Math.sign(rest) : whole;
  }
  const small = Decimal.ofUnits(units, scale);
  if (small !== undefined) return small;
  charge(value.digits + scale);
  return Decimal.ofExact(value.exact.toDecimalPlaces(scale, mode), scale);
}

/** With all digits of its scale, and without an exponent. */
export function toPlainText(value: Decimal): string {
  if (!value.isSmall) charge(value.digits);
  return value.toString();
}

/** With one digit before the point and `digits` after it, as in `1.50e+3`. */
export function toExponentText(value: Decimal, digits: number): string {
  return value.exact.toExponential(digits, Library.ROUND_HALF_UP);
}

/** Without the fraction. */
export function toBigInt(value: Decimal): bigint {
  if (value.isSmall) return BigInt(Math.trunc(value.valueOf()));
  charge(value.digits, (value.digits - value.scale) ** 2);
  return BigInt(value.exact.toFixed(0, Library.ROUND_DOWN));
}
