/** A column of scalars, and how it widens as far as no earlier value changes. */
import type { FieldType } from "../../model/record/mod.ts";
import {
  fitOf,
  isCode,
  isSameType,
  type ScalarType,
  splitTime,
  widen,
} from "../../model/values/mod.ts";
import { NO_DECIMALS, NO_DOUBLES, NO_NUMBERS, type Numbers, withNumber } from "./numbers.ts";
import { type Convert, converterOf, DECIMAL_DIGITS, storedType } from "./scalars.ts";

/** Immutable. */
export type Typed = {
  readonly kind: "typed";
  /** What has given the type. That of `types` never changes. */
  readonly origin: "option" | "source" | "values";
  readonly type: ScalarType;
  readonly convert: Convert;
  /** Of integers and decimals, for when they have to share their column with floats. */
  readonly numbers?: Numbers | undefined;
  /** Of timestamps: one has nanoseconds, or a year that 64 bits of nanoseconds do not reach. */
  readonly needs?: "nanos" | "range" | undefined;
};

/** `null`: it has had no other value. */
export type Leaf = Typed | Numbers | { readonly kind: "null" };

export const ONLY_NULL: Leaf = { kind: "null" };

const NANOS = /\.\d{6}0{0,2}[1-9]/;
const isRoundedTo = {
  32: fitOf({ kind: "float", bits: 32 }),
  64: fitOf({ kind: "float", bits: 64 }),
} as const;

export function leafOf(given: ScalarType, origin: Typed["origin"], isForSpark: boolean): Leaf {
  const type = storedType(given, isForSpark);
  if (type.kind === "decimal") {
    const { precision, scale = 0, start } = type;
    if (start !== undefined) return start === "integer" ? NO_NUMBERS : NO_DOUBLES;
    if (precision === undefined || scale < 0 || scale > precision) return NO_DECIMALS;
  }
  const isCounted = origin === "source" && (type.kind === "integer" || type.kind === "decimal");
  const numbers = isCounted ? NO_NUMBERS : undefined;
  return { kind: "typed", origin, type, convert: converterOf(type), numbers };
}

/** The column for the values of both. Undefined if there is none. */
export function withType(leaf: Leaf, given: FieldType, isForSpark: boolean): Leaf | undefined {
  if (leaf.kind === "typed" && leaf.origin === "option") return leaf;
  const isNested = given.kind === "list" || given.kind === "object";
  const type = isNested ? given : storedType(given, isForSpark);
  if (leaf.kind !== "typed") {
    return ["integer", "decimal", "float"].includes(type.kind) ? leaf : undefined;
  }
  // Their text is not what a reader of strings would take them for.
  if (leaf.type.kind === "string") return type.kind === "bytes" ? undefined : leaf;
  const wide = widen(leaf.type, type) as ScalarType | undefined;
  if (wide === undefined || isSameType(wide, leaf.type)) return wide && leaf;
  if (wide.kind === "decimal" && (wide.precision ?? Infinity) > DECIMAL_DIGITS) {
    if (leaf.type.kind === "float") return retyped(leaf, { kind: "float", bits: 64 });
    if (leaf.numbers !== undefined) return leaf.numbers;
    return wide.precision === undefined ? leaf : leafOf(wide, leaf.origin, isForSpark);
  }
  const isOutOfRange = wide.kind === "timestamp" && wide.precision > 6 && leaf.needs === "range";
  return retyped(leaf, isOutOfRange ? { ...wide, precision: 6 } : wide);
}

/** The column with a value other than `null`. Undefined if it cannot have it. */
export function withValue(leaf: Typed, json: string, isForSpark: boolean): Typed | undefined {
  if (leaf.origin === "option" && changesNumber(leaf, json)) return undefined;
  const next = leaf.origin === "option" ? leaf : adapt(leaf, json, isForSpark);
  return next?.convert(json) === undefined ? undefined : next;
}

/** Whether the column would round the number, or drop the leading 0 or + of a code. */
function changesNumber(leaf: Typed, json: string): boolean {
  const { kind } = leaf.type;
  const isNumber = kind === "integer" || kind === "decimal" || kind === "float";
  return isNumber && (rounds(leaf, json) || isCode(json));
}

function rounds({ type }: Typed, json: string): boolean {
  return type.kind === "float" && isRoundedTo[type.bits]?.(json) !== "exact";
}

function adapt(leaf: Typed, json: string, isForSpark: boolean): Typed | undefined {
  const { type, origin } = leaf;
  switch (type.kind) {
    case "string":
      return origin === "source" || json[0] === '"' ? leaf : undefined;
    case "boolean":
      return origin === "source" || json[0] !== '"' ? leaf : undefined;
    case "integer":
    case "decimal": {
      if (isCode(json)) return undefined;
      const numbers = leaf.numbers && withNumber(leaf.numbers, json);
      return numbers === leaf.numbers ? leaf : { ...leaf, numbers };
    }
    case "float":
      if (isCode(json)) return undefined;
      if (!rounds(leaf, json)) return leaf;
      return type.bits === 32
        ? adapt(retyped(leaf, { ...type, bits: 64 }), json, false)
        : undefined;
    case "time": {
      // MySQL also has durations in this type, such as -100:30:00. Parquet has only times of day.
      const isDuration = leaf.convert(json) === undefined &&
        splitTime(json.slice(1, -1)) !== undefined;
      return isDuration ? retyped(leaf, { kind: "string" }) : leaf;
    }
    case "date":
    case "timestamp": {
      const needs = needsOf(json);
      if (needs === undefined || needs === leaf.needs) return leaf;
      if (leaf.needs !== undefined || (needs === "nanos" && isForSpark)) return undefined;
      if (type.kind === "date") return { ...leaf, needs };
      const precision = needs === "nanos" ? 9 : Math.min(6, type.precision);
      return { ...retyped(leaf, { ...type, precision }), needs };
    }
    default:
      return leaf;
  }
}

function needsOf(json: string): Typed["needs"] {
  // Nanoseconds have no value for infinity, so it counts as a far year.
  if (json.length > 28 && NANOS.test(json)) return "nanos";
  const isFar = json < '"1678' || json >= '"2262' || json[5] !== "-" || json.endsWith('BC"');
  return isFar && json !== '""' ? "range" : undefined;
}

function retyped(leaf: Typed, type: ScalarType): Typed {
  const numbers = type.kind === "float" ? undefined : leaf.numbers;
  return { ...leaf, type, convert: converterOf(type), numbers };
}
