/**
 * Arithmetic. JSON has only one type of number, and CEL has no operators between an int and a double, so
 * `record.json.net * 2` would fail. Here two integers give an integer if the result is one. An operand that is a
 * double gives a double, and all others give a decimal.
 */
import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { kindOf } from "./cel_values.ts";
import { OverloadError } from "./evaluation_error.ts";
import { Decimal } from "./numbers/decimal.ts";
import * as decimals from "./numbers/decimal_arithmetic.ts";
import { Double } from "./numbers/double.ts";
import { numberOf, type Numeric } from "./numbers/numeric.ts";
import { Duration, Time } from "./time/values.ts";

export type Operator = "+" | "-" | "*" | "/" | "%";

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

const DECIMAL: Readonly<Record<Operator, (a: Decimal, b: Decimal) => Decimal>> = {
  "+": decimals.add,
  "-": decimals.subtract,
  "*": decimals.multiply,
  "/": decimals.divide,
  "%": decimals.remainder,
};

const MIN_INT = -(2n ** 63n);

export function calculate(operator: Operator, a: unknown, b: unknown): unknown {
  const x = numberOf(a);
  const y = numberOf(b);
  if (x === undefined || y === undefined) {
    const result = operator === "+" ? add(a, b) : operator === "-" ? subtract(a, b) : undefined;
    if (result !== undefined) return result;
    throw new OverloadError(`no such overload: ${kindOf(a)} ${operator} ${kindOf(b)}`);
  }
  const isByZero = (operator === "/" || operator === "%") && isZero(y);
  if (isByZero && (typeof x === "bigint" || typeof y === "bigint")) {
    throw new RangeError("division by zero");
  }
  // A division by zero gives a double, so that `math.isFinite(a / b)` can test for it.
  if (isByZero || x instanceof Double || y instanceof Double) {
    return new Double(DOUBLE[operator](Number(x), Number(y)));
  }
  if (typeof x !== "bigint" || typeof y !== "bigint" || (operator === "/" && x % y !== 0n)) {
    return DECIMAL[operator](Decimal.of(x), Decimal.of(y));
  }
  const result = INTEGER[operator](x, y);
  return typeof a === "bigint" || typeof b === "bigint" ? checkInt64(result) : toUint(result);
}

export function isZero(value: Numeric): boolean {
  return value instanceof Decimal ? value.sign === 0 : Number(value) === 0;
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
  if (typeof value === "bigint") return -value;
  if (typeof value === "number" || value instanceof Decimal) return Decimal.of(value).negated();
  if (value instanceof Double) return new Double(-value.value);
  throw new OverloadError(`no such overload: -${kindOf(value)}`);
}

export function toUint(value: bigint): UnsignedInt {
  if (BigInt.asUintN(64, value) !== value) throw new RangeError("unsigned integer overflow");
  return new UnsignedInt(value);
}

export function checkInt64(value: bigint): bigint {
  if (BigInt.asIntN(64, value) !== value) throw new RangeError("integer overflow");
  return value;
}

/** Undefined if the number has a fraction, or is not finite. */
export function wholeOf(value: Numeric): bigint | undefined {
  if (value instanceof Decimal) return value.isWhole ? decimals.toBigInt(value) : undefined;
  const number = value.valueOf();
  return typeof number === "bigint" || Number.isInteger(number) ? BigInt(number) : undefined;
}
