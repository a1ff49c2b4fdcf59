/** The values of expressions: their types, their fields, and how they compare. */
import { Optional } from "@marcbachmann/cel-js";
import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { Decimal } from "./numbers/decimal.ts";
import { Double } from "./numbers/double.ts";
import { compareNumbers, keyOfNumber, numberOf } from "./numbers/numeric.ts";
import { CelRecord } from "./record.ts";
import { Duration, Time } from "./time/values.ts";

export const TIMESTAMP = "google.protobuf.Timestamp";
export const DURATION = "google.protobuf.Duration";

const KINDS = [
  ...["null", "bool", "int", "uint", "double", "string", "bytes", "list", "map"],
  ...["optional", "type", "Record", TIMESTAMP, DURATION],
] as const;

/** The name of a type in signatures and messages. */
export type Kind = typeof KINDS[number];

export type List = readonly unknown[];
/** An object of a payload, or a map whose keys are those of `keyOf`. */
export type CelMap = ReadonlyMap<unknown, unknown> | Readonly<Record<string, unknown>>;

/** The result of `type(x)`. */
export class CelType {
  constructor(readonly name: string) {}
}

export const TYPES: ReadonlyMap<string, CelType> = new Map(KINDS.map((kind) => [
  kind,
  new CelType(kind === "null" || kind === "optional" ? `${kind}_type` : kind),
]));

export function kindOf(value: unknown): Kind {
  if (typeof value === "string") return "string";
  if (typeof value === "number" || value instanceof Decimal) return "double";
  if (typeof value === "bigint") return "int";
  if (typeof value === "boolean") return "bool";
  if (value === null) return "null";
  if (Array.isArray(value)) return "list";
  if (isMap(value)) return "map";
  if (value instanceof Double) return "double";
  if (value instanceof Time) return TIMESTAMP;
  if (value instanceof Duration) return DURATION;
  if (value instanceof Uint8Array) return "bytes";
  if (value instanceof UnsignedInt) return "uint";
  if (value instanceof Optional) return "optional";
  return value instanceof CelType ? "type" : "Record";
}

export function isMap(value: unknown): value is CelMap {
  return isObject(value) || value instanceof Map;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null &&
    Object.getPrototypeOf(value) === Object.prototype;
}

export function keysOf(map: CelMap): unknown[] {
  return map instanceof Map ? [...map.keys()] : Object.keys(map);
}

/** Equal numbers are one key. Undefined for a value that cannot be a key. */
export function keyOf(value: unknown): string | boolean | number | bigint | undefined {
  if (typeof value === "string" || typeof value === "boolean") return value;
  const number = numberOf(value);
  return number === undefined ? undefined : keyOfNumber(number);
}

/** A field or item; undefined if `value` has none such. */
export function findMember(value: unknown, key: unknown): unknown {
  if (isObject(value)) {
    const name = typeof key === "string" ? key : keyOf(key)?.toString();
    return name !== undefined && Object.hasOwn(value, name) ? value[name] : undefined;
  }
  if (value instanceof Map) {
    const found = value.get(keyOf(key));
    return found === undefined ? value.get(otherKey(key)) : found;
  }
  if (Array.isArray(value)) {
    const index = keyOf(key);
    return typeof index === "bigint" ? value[Number(index)] : undefined;
  }
  return value instanceof CelRecord ? value.findField(key) : undefined;
}

const INTEGER_KEY = /^-?[1-9]\d{0,99}$/;

/** JSON has only strings as keys, and CSV only strings as values, so `1` and `"1"` find each other. */
function otherKey(key: unknown): unknown {
  if (typeof key !== "string") return keyOf(key)?.toString();
  if (key === "true" || key === "false") return key === "true";
  if (INTEGER_KEY.test(key)) return BigInt(key);
  return key.length < 25 && String(Number(key)) === key ? keyOf(Number(key)) : undefined;
}

/** Values of different types are different, except for numbers. */
export function equals(a: unknown, b: unknown): boolean {
  if (a === b) return !(a instanceof Double && Number.isNaN(a.value));
  if (typeof a === "string") return isWrittenAs(b, a);
  if (typeof b === "string") return isWrittenAs(a, b);
  if (a === null || b === null) return false;
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => equals(item, b[i]));
  }
  if (isMap(a)) {
    if (!isMap(b)) return false;
    const keys = keysOf(a);
    return keys.length === keysOf(b).length &&
      keys.every((key) => equals(findMember(a, key), findMember(b, key)));
  }
  if (a instanceof Optional && b instanceof Optional) {
    return equals(a.orValue(undefined), b.orValue(undefined));
  }
  return compare(a, b) === 0;
}

/** A payload has a float that is not finite as a string, such as "NaN". */
function isWrittenAs(value: unknown, text: string): boolean {
  return value instanceof Double && value.written === `"${text}"`;
}

/** Negative if `a` is less. NaN if one is NaN; undefined if the two have no order. */
export function compare(a: unknown, b: unknown): number | undefined {
  const x = numberOf(a);
  if (x !== undefined) {
    const y = numberOf(b);
    return y === undefined ? undefined : compareNumbers(x, y);
  }
  if (typeof a === "string" && typeof b === "string") return compareStrings(a, b);
  if (typeof a === "boolean" && typeof b === "boolean") return Number(a) - Number(b);
  if (a instanceof Time && b instanceof Time) return a.epochMs - b.epochMs || a.nanos - b.nanos;
  if (a instanceof Duration && b instanceof Duration) return Number(a.nanos - b.nanos);
  if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return undefined;
  let i = 0;
  while (i < a.length && a[i] === b[i]) i++;
  return (a[i] ?? -1) - (b[i] ?? -1);
}

/** By code points; `<` compares UTF-16 units. */
function compareStrings(a: string, b: string): number {
  let i = 0;
  while (i < a.length && a.charCodeAt(i) === b.charCodeAt(i)) i++;
  return (a.codePointAt(i) ?? -1) - (b.codePointAt(i) ?? -1);
}
