import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { checkInt64, round } from "../cel_numbers.ts";
import { PARSE_HINT } from "../cel_text_numbers.ts";
import { numberOf } from "../cel_values.ts";
import type { FunctionGroup, Overloads } from "./cel_function.ts";

const MAX_ARGUMENTS = 8;

/** A JSON number is a double or, if it is large, an int; so the result is `dyn`. */
function unary(
  name: string,
  ofDouble: (value: number) => number,
  ofInt: (value: bigint) => bigint = (value) => value,
): Overloads {
  return {
    [`math.${name}(double): dyn`]: ofDouble,
    [`math.${name}(int): dyn`]: ofInt,
    [`math.${name}(uint): dyn`]: ({ value }: UnsignedInt) => new UnsignedInt(ofInt(value)),
  };
}

function extreme(name: string, isBetter: (a: number | bigint, b: number | bigint) => boolean) {
  const choose = (...args: unknown[]): unknown => {
    const values: readonly unknown[] = args.length === 1 && Array.isArray(args[0]) ? args[0] : args;
    const numbers = values.map((value) => {
      const number = numberOf(value);
      if (number !== undefined) return number;
      const hint = typeof value === "string" ? `; ${PARSE_HINT}` : "";
      throw new RangeError(`math.${name}() takes only numbers${hint}`);
    });
    if (numbers.length === 0) throw new RangeError(`math.${name}() got an empty list`);
    const best = numbers.reduce((best, it) => isBetter(it, best) || Number.isNaN(it) ? it : best);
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

/** JSON has whole numbers as doubles. */
function integerOf(name: string, value: unknown): bigint {
  const number = numberOf(value);
  if (typeof number === "bigint" || Number.isInteger(number)) return BigInt(number as number);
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
  return {
    [`math.${name}(double): bool`]: holds,
    [`math.${name}(int): bool`]: (value: bigint) => holds(Number(value)),
  };
}

export const MATH: FunctionGroup = {
  round: {
    usage: "round(x[, digits])",
    description: "rounded to 0 to 15 decimal digits, halves away from zero",
    example: ["round(1.005, 2)", "1.01"],
    overloads: {
      "round(double): double": (value: number) => round(value, 0),
      "round(double, int): double": (value: number, digits: bigint) => round(value, Number(digits)),
      "round(int): int": (value: bigint) => value,
      "round(int, int): int": (value: bigint) => value,
    },
    check: (_: unknown, digits: bigint = 0n) => round(0, Number(digits)),
  },
  "math.round": {
    usage: "math.round(x), math.ceil(x), math.floor(x), math.trunc(x)",
    description: "the nearest whole number; the next above, below, towards zero",
    example: ["math.floor(-1.5)", "-2"],
    overloads: {
      ...unary("round", (value) => Math.sign(value) * Math.round(Math.abs(value))),
      ...unary("ceil", Math.ceil),
      ...unary("floor", Math.floor),
      ...unary("trunc", Math.trunc),
    },
  },
  "math.abs": {
    usage: "math.abs(x), math.sign(x)",
    description: "without its sign; -1, 0 or 1",
    example: ["math.abs(-3)", "3"],
    overloads: {
      ...unary("abs", Math.abs, (value) => value < 0n ? checkInt64(-value) : value),
      ...unary("sign", Math.sign, (value) => BigInt(Math.sign(Number(value)))),
    },
  },
  "math.greatest": {
    usage: "math.greatest(x, …)",
    description: `the largest of up to ${MAX_ARGUMENTS} numbers, or of a list`,
    example: ["math.greatest(1, 2.5, 2)", "2.5"],
    ...extreme("greatest", (a, b) => a > b),
  },
  "math.least": {
    usage: "math.least(x, …)",
    description: "the smallest",
    example: ["math.least([4, 2, 3])", "2"],
    ...extreme("least", (a, b) => a < b),
  },
  "math.sqrt": {
    usage: "math.sqrt(x)",
    description: "square root",
    example: ["math.sqrt(81)", "9"],
    overloads: Object.fromEntries(["double", "int", "uint"].map((type) => [
      `math.sqrt(${type}): double`,
      (value: unknown) => Math.sqrt(Number(value)),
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
      "math.bitNot(double): int": (value: number) => ~integerOf("bitNot", value),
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
