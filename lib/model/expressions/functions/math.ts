import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { checkInt64, wholeOf } from "../cel_numbers.ts";
import { PARSE_HINT } from "../cel_text_numbers.ts";
import { Decimal } from "../numbers/decimal.ts";
import { ROUNDINGS, roundTo } from "../numbers/decimal_arithmetic.ts";
import { Double, roundDouble } from "../numbers/double.ts";
import { compareNumbers, numberOf, type Numeric, type Real } from "../numbers/numeric.ts";
import type { FunctionGroup, Overloads } from "./cel_function.ts";

const MAX_ARGUMENTS = 8;
/** The largest scale of a decimal in Parquet and in most databases. */
const MAX_ROUND_DIGITS = 38;

/** The result has the type of the argument, so it is `dyn`. */
function unary(
  name: string,
  ofDecimal: (value: Decimal) => Decimal,
  ofDouble: (value: number) => number,
  ofInt: (value: bigint) => bigint = (value) => value,
): Overloads {
  return {
    [`math.${name}(double): dyn`]: (value: Real) =>
      value instanceof Double ? new Double(ofDouble(value.value)) : ofDecimal(Decimal.of(value)),
    [`math.${name}(int): dyn`]: ofInt,
    [`math.${name}(uint): dyn`]: ({ value }: UnsignedInt) => new UnsignedInt(ofInt(value)),
  };
}

function toWhole(name: keyof typeof ROUNDINGS, ofDouble: (value: number) => number): Overloads {
  return unary(name, (value) => roundTo(value, 0, ROUNDINGS[name]), ofDouble);
}

function round(value: Real, digits = 0n): Real {
  const scale = checkRoundDigits(digits);
  if (value instanceof Double) return new Double(roundDouble(value.value, scale));
  return roundTo(Decimal.of(value), scale, ROUNDINGS.round);
}

function checkRoundDigits(digits: bigint): number {
  const count = Number(digits);
  if (count >= 0 && count <= MAX_ROUND_DIGITS) return count;
  throw new RangeError(`round() takes 0 to ${MAX_ROUND_DIGITS} digits, got ${digits}`);
}

/** Only a double can be NaN or infinite. */
function binaryOf(value: unknown): number {
  return value instanceof Double ? value.value : 0;
}

/** `sign` is 1 for the greatest, and -1 for the least. */
function extreme(name: string, sign: number) {
  const isBetter = (a: Numeric, b: Numeric): boolean =>
    sign * compareNumbers(a, b) > 0 || Number.isNaN(binaryOf(a));
  const choose = (...args: unknown[]): unknown => {
    const values: readonly unknown[] = args.length === 1 && Array.isArray(args[0]) ? args[0] : args;
    const numbers = values.map((value) => {
      const number = numberOf(value);
      if (number !== undefined) return number;
      const hint = typeof value === "string" ? `; ${PARSE_HINT}` : "";
      throw new RangeError(`math.${name}() takes only numbers${hint}`);
    });
    if (numbers.length === 0) throw new RangeError(`math.${name}() got an empty list`);
    const best = numbers.reduce((best, it) => isBetter(it, best) ? it : best);
    return values[numbers.indexOf(best)] ?? best;
  };
  const signatures = Array.from(
    { length: MAX_ARGUMENTS },
    (_, i) => `math.${name}(${"dyn, ".repeat(i)}dyn): dyn`,
  );
  return {
    overloads: Object.fromEntries(signatures.map((signature) => [signature, choose])),
    check: (...literals: unknown[]) => choose(0, ...literals.filter((it) => it !== undefined)),
  };
}

/** A payload has whole numbers as decimals. */
function integerOf(name: string, value: unknown): bigint {
  const number = numberOf(value);
  const whole = number === undefined ? undefined : wholeOf(number);
  if (whole !== undefined) return whole;
  throw new RangeError(`math.${name}() takes only integers`);
}

function bitwise(name: string, operate: (a: bigint, b: bigint) => bigint): Overloads {
  const isShift = name.startsWith("bitShift");
  return {
    [`math.${name}(dyn, dyn): int`]: (a: unknown, b: unknown) => {
      const bits = operate(integerOf(name, a), integerOf(name, b));
      const isUnsigned = a instanceof UnsignedInt && (isShift || b instanceof UnsignedInt);
      return isUnsigned ? new UnsignedInt(BigInt.asUintN(64, bits)) : BigInt.asIntN(64, bits);
    },
  };
}

function shift(count: bigint): bigint {
  if (count < 0n) throw new RangeError(`cannot shift by ${count} bits`);
  return count > 64n ? 64n : count;
}

function test(name: string, holds: (value: number) => boolean): Overloads {
  const call = (value: Numeric): boolean => holds(binaryOf(value));
  return { [`math.${name}(double): bool`]: call, [`math.${name}(int): bool`]: call };
}

export const MATH: FunctionGroup = {
  round: {
    usage: "round(x[, digits])",
    description: `with 0 to ${MAX_ROUND_DIGITS} digits after the point, halves away from zero`,
    example: ["round(1.005, 2)", "1.01"],
    overloads: {
      "round(double): double": round,
      "round(double, int): double": round,
      "round(int): int": (value: bigint) => value,
      "round(int, int): int": (value: bigint) => value,
    },
    check: (_: unknown, digits: bigint = 0n) => checkRoundDigits(digits),
  },
  "math.round": {
    usage: "math.round(x), math.ceil(x), math.floor(x), math.trunc(x)",
    description: "the nearest whole number; the next above, below, towards zero",
    example: ["math.floor(-1.5)", "-2"],
    overloads: {
      ...toWhole("round", (value) => Math.sign(value) * Math.round(Math.abs(value))),
      ...toWhole("ceil", Math.ceil),
      ...toWhole("floor", Math.floor),
      ...toWhole("trunc", Math.trunc),
    },
  },
  "math.abs": {
    usage: "math.abs(x), math.sign(x)",
    description: "without its sign; -1, 0 or 1",
    example: ["math.abs(-3)", "3"],
    overloads: {
      ...unary(
        "abs",
        (value) => value.sign < 0 ? value.negated() : value,
        Math.abs,
        (value) => value < 0n ? checkInt64(-value) : value,
      ),
      ...unary(
        "sign",
        (value) => Decimal.of(value.sign),
        Math.sign,
        (value) => BigInt(Math.sign(Number(value))),
      ),
    },
  },
  "math.greatest": {
    usage: "math.greatest(x, …)",
    description: `the largest of up to ${MAX_ARGUMENTS} numbers, or of a list`,
    example: ["math.greatest(1, 2.5, 2)", "2.5"],
    ...extreme("greatest", 1),
  },
  "math.least": {
    usage: "math.least(x, …)",
    description: "the smallest",
    example: ["math.least([4, 2, 3])", "2"],
    ...extreme("least", -1),
  },
  "math.sqrt": {
    usage: "math.sqrt(x)",
    description: "square root, as a double",
    example: ["math.sqrt(81)", "9"],
    overloads: Object.fromEntries(["double", "int", "uint"].map((type) => [
      `math.sqrt(${type}): double`,
      (value: unknown) => new Double(Math.sqrt(Number(value))),
    ])),
  },
  "math.isNaN": {
    usage: "math.isNaN(x), math.isInf(x), math.isFinite(x)",
    description: "tests for results that JSON cannot represent",
    example: ["math.isNaN(math.sqrt(-1))", "true"],
    overloads: {
      ...test("isNaN", Number.isNaN),
      ...test("isInf", (value) => Math.abs(value) === Infinity),
      ...test("isFinite", Number.isFinite),
    },
  },
  "math.bitAnd": {
    usage: "math.bitAnd(a, b), math.bitOr(a, b), math.bitXor(a, b), math.bitNot(a)",
    description: "operations on 64 bits",
    example: ["math.bitAnd(6, 3)", "2"],
    overloads: {
      ...bitwise("bitAnd", (a, b) => a & b),
      ...bitwise("bitOr", (a, b) => a | b),
      ...bitwise("bitXor", (a, b) => a ^ b),
      "math.bitNot(int): int": (value: bigint) => ~value,
      "math.bitNot(uint): uint": ({ value }: UnsignedInt) =>
        new UnsignedInt(BigInt.asUintN(64, ~value)),
      "math.bitNot(double): int": (value: Real) => ~integerOf("bitNot", value),
    },
  },
  "math.bitShiftLeft": {
    usage: "math.bitShiftLeft(a, n), math.bitShiftRight(a, n)",
    description: "shifted by `n` bits, filled with zeros",
    example: ["math.bitShiftLeft(1, 4)", "16"],
    overloads: {
      ...bitwise("bitShiftLeft", (a, count) => a << shift(count)),
      ...bitwise("bitShiftRight", (a, count) => BigInt.asUintN(64, a) >> shift(count)),
    },
  },
};
