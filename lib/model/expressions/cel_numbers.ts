/**
 * Arithmetic. JSON has only one type of number, and CEL has no operators between an int and a
 * double, so `record.json.net * 2` would fail. Here they mix, and integers stay exact up to 64 bits.
 */
import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { kindOf, numberOf } from "./cel_values.ts";
import { OverloadError } from "./evaluation_error.ts";
import { Duration, Time } from "./time/values.ts";

export type Operator = "+" | "-" | "*" | "/" | "%";
type Numeric = number | bigint;

const INTEGER: Readonly<Record<Operator, (a: bigint, b: bigint) => bigint>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
};

const DOUBLE: Readonly<Record<Operator, (a: number, b: number) => number>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
};

const MAX_ROUND_DIGITS = 15;
const MIN_INT = -(2n ** 63n);

export function calculate(operator: Operator, a: unknown, b: unknown): unknown {
  if (typeof a === "number" && typeof b === "number") return DOUBLE[operator](a, b);
  const x = numberOf(a);
  const y = numberOf(b);
  if (x === undefined || y === undefined) {
    const result = operator === "+" ? add(a, b) : operator === "-" ? subtract(a, b) : undefined;
    if (result !== undefined) return result;
    throw new OverloadError(`no such overload: ${kindOf(a)} ${operator} ${kindOf(b)}`);
  }
  if ((operator === "/" || operator === "%") && Number(y) === 0) {
    throw new RangeError("division by zero");
  }
  if (typeof x === "number" || typeof y === "number") return calculateMixed(operator, x, y);
  const result = INTEGER[operator](x, y);
  return typeof a === "bigint" || typeof b === "bigint" ? checkInt64(result) : toUint(result);
}

function add(a: unknown, b: unknown): unknown {
  if (typeof a === "string" && typeof b === "string") return a + b;
  if (Array.isArray(a) && Array.isArray(b)) return a.concat(b);
  if (a instanceof Time && b instanceof Duration) return a.plus(b.nanos);
  if (a instanceof Duration && b instanceof Time) return b.plus(a.nanos);
  if (a instanceof Duration && b instanceof Duration) return new Duration(a.nanos + b.nanos);
  if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return undefined;
  const bytes = new Uint8Array(a.length + b.length);
  bytes.set(a);
  bytes.set(b, a.length);
  return bytes;
}

function subtract(a: unknown, b: unknown): unknown {
  if (a instanceof Time && b instanceof Time) return a.since(b);
  if (!(b instanceof Duration)) return undefined;
  if (a instanceof Time) return a.plus(-b.nanos);
  return a instanceof Duration ? new Duration(a.nanos - b.nanos) : undefined;
}

export function negate(value: unknown): Numeric {
  if (value === MIN_INT) throw new RangeError("integer overflow");
  if (typeof value === "number" || typeof value === "bigint") return -value;
  throw new OverloadError(`no such overload: -${kindOf(value)}`);
}

/** A whole double counts as an integer if the result would otherwise lose digits. */
export function calculateMixed(operator: Operator, a: Numeric, b: Numeric): Numeric {
  const result = DOUBLE[operator](Number(a), Number(b));
  const isExact = isSafe(a) && isSafe(b) && (!Number.isInteger(result) || isSafe(result));
  if (isExact || operator === "/" || !isWhole(a) || !isWhole(b)) return result;
  return checkInt64(INTEGER[operator](BigInt(a), BigInt(b)));
}

function isWhole(value: Numeric): boolean {
  return typeof value === "bigint" || (Number.isInteger(value) && Math.abs(value) < 2 ** 63);
}

export function toUint(value: bigint): UnsignedInt {
  if (BigInt.asUintN(64, value) !== value) throw new RangeError("unsigned integer overflow");
  return new UnsignedInt(value);
}

function isSafe(value: Numeric): boolean {
  return typeof value === "number"
    ? Number.isSafeInteger(value) || !Number.isInteger(value)
    : Number.isSafeInteger(Number(value));
}

export function checkInt64(value: bigint): bigint {
  if (BigInt.asIntN(64, value) !== value) throw new RangeError("integer overflow");
  return value;
}

/** Rounds the decimal digits as people do: 1.005 to 1.01, although the double is a bit less. */
export function round(value: number, digits: number): number {
  if (!Number.isInteger(digits) || digits < 0 || digits > MAX_ROUND_DIGITS) {
    throw new RangeError(`round() takes 0 to ${MAX_ROUND_DIGITS} digits, got ${digits}`);
  }
  const factor = 10 ** digits;
  const scaled = Math.abs(value) * factor;
  // Too large for the test of the half below.
  if (scaled > 2 ** 46) return Number(value.toFixed(digits));
  // The product can be off by its last bits, which matter only next to a half.
  const isHalf = Math.abs(scaled % 1 - 0.5) < 2 * Number.EPSILON * scaled;
  return Math.sign(value) * (isHalf ? Math.ceil(scaled) : Math.round(scaled)) / factor;
}
