/** The type of a column that has exactly the numbers that were seen. */
import {
  isNotFiniteJson,
  isSameNumber,
  parseDecimal,
  parseInteger,
  PLAIN_FRACTION,
  type ScalarType,
  SHORT_INTEGER,
} from "../../model/values/mod.ts";
import { DECIMAL_DIGITS } from "./scalars.ts";

/** What all numbers of a field have in common. Immutable. */
export type Numbers = {
  readonly kind: "numbers";
  readonly areIntegers: boolean;
  readonly areDoubles: boolean;
  /** A number is `NaN` or an infinity, which only a double has. */
  readonly needsDoubles: boolean;
  /** Set for the decimals of a source, which become strings if no type has them all. */
  readonly fallback?: "possible" | "needed";
  /** The most digits before the point, and after it. */
  readonly whole: number;
  readonly scale: number;
};

export const NO_NUMBERS: Numbers = {
  kind: "numbers",
  areIntegers: true,
  areDoubles: true,
  needsDoubles: false,
  whole: 0,
  scale: 0,
};

export const NO_DOUBLES: Numbers = { ...NO_NUMBERS, areIntegers: false };

/** For a decimal of any size. */
export const NO_DECIMALS: Numbers = {
  ...NO_NUMBERS,
  areIntegers: false,
  areDoubles: false,
  fallback: "possible",
};

/** The least scale of a decimal that is not declared. */
const DECIMAL_SCALE = 9;
/** Every number with so many digits survives as a double. */
const DOUBLE_DIGITS = 15;

export function typeOfNumbers(
  { areIntegers, areDoubles, fallback, whole, scale }: Numbers,
): ScalarType {
  if (fallback === "needed") return { kind: "string" };
  if (areIntegers && whole > 0) return { kind: "integer", bits: 64, isSigned: true };
  if (areDoubles) return { kind: "float", bits: 64 };
  const padded = Math.max(scale, Math.min(DECIMAL_SCALE, DECIMAL_DIGITS - whole));
  return { kind: "decimal", precision: DECIMAL_DIGITS, scale: padded };
}

/** Undefined if no type has the number together with the earlier ones. */
export function withNumber(before: Numbers, json: string): Numbers | undefined {
  if (before.fallback === "needed") return before;
  const numbers = withExactNumber(before, json);
  if (numbers !== undefined || before.fallback === undefined) return numbers;
  const isNumber = isNotFiniteJson(json) || parseDecimal(json) !== undefined;
  return isNumber ? { ...before, fallback: "needed" } : undefined;
}

function withExactNumber(before: Numbers, json: string): Numbers | undefined {
  if (json.length <= Math.min(before.whole, DOUBLE_DIGITS) && SHORT_INTEGER.test(json)) {
    return before;
  }
  if (!before.areIntegers && PLAIN_FRACTION.test(json)) {
    const point = json.indexOf(".");
    const fits = point <= before.whole && json.length - point - 1 <= before.scale;
    const keepsDoubles = json.length <= DOUBLE_DIGITS || !before.areDoubles ||
      `${Number(json)}` === json;
    if (fits && keepsDoubles) return before;
  }
  const number = parseDecimal(json);
  if (number === undefined) {
    if (!before.areDoubles || !isNotFiniteJson(json)) return undefined;
    return before.needsDoubles ? before : { ...before, areIntegers: false, needsDoubles: true };
  }
  const whole = Math.max(before.whole, number.digits.length + number.exponent, 1);
  const scale = Math.max(before.scale, -number.exponent);
  const isWhole = !/[.eE]/.test(json);
  const areIntegers = before.areIntegers && isWhole && parseInteger(json, 64, true) !== undefined;
  const areDoubles = before.areDoubles && isSameNumber(json, `${Number(json)}`) &&
    (!isWhole || Number.isSafeInteger(Number(json)));
  if (!areDoubles && before.needsDoubles) return undefined;
  if (!areIntegers && !areDoubles && whole + scale > DECIMAL_DIGITS) return undefined;
  const isSame = whole === before.whole && scale === before.scale &&
    areIntegers === before.areIntegers && areDoubles === before.areDoubles;
  return isSame ? before : { ...before, areIntegers, areDoubles, whole, scale };
}
