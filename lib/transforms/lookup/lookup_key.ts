/** How `lookup` compares keys: two strings as text, and a number with anything by value. */
import { fnv1a, FNV_BASIS } from "../../base/mod.ts";
import { Decimal } from "../../model/expressions/mod.ts";
import { stringOf } from "../../model/record/mod.ts";

/** The value of one column, or of one expression. */
export type KeyPart = {
  /** Of a string, its content; of a number, its shortest form. */
  readonly text: string;
  /** The same, but the shortest form also for a string that is a number. */
  readonly value: string;
  readonly isNumber: boolean;
};

export type Key = readonly KeyPart[];

/** Not `007` or `1e5`, which are codes. */
const DECIMAL = /^-?(?:0|[1-9]\d*)\.\d+$/;
const INTEGER = /^(-?[1-9]\d*)(?:\.0+)?$/;

/** Undefined if a value is null or missing. */
export function toKey(values: readonly (string | undefined)[]): Key | undefined {
  const key: KeyPart[] = [];
  for (const json of values) {
    if (json === undefined || json === "null") return undefined;
    const isNumber = /^[-\d]/.test(json);
    const text = json[0] === '"' ? stringOf(json) : isNumber ? shortest(json) : json;
    key.push({ text, value: !isNumber && DECIMAL.test(text) ? shortest(text) : text, isNumber });
  }
  return key;
}

/** `exact` is the better match: 1.1 finds `1.1` before `1.10`. */
export function compareKeys(a: Key, b: Key): "exact" | "by_value" | "different" {
  let result: "exact" | "by_value" = "exact";
  for (const [i, one] of a.entries()) {
    const other = b[i]!;
    if (one.text === other.text) continue;
    if (one.value !== other.value || !(one.isNumber || other.isNumber)) return "different";
    result = "by_value";
  }
  return result;
}

/** The same for keys that match. */
export function hashOf(key: Key): number {
  let hash = FNV_BASIS;
  for (const { value } of key) {
    hash = fnv1a(value, hash);
    hash = Math.imul(hash ^ hash >>> 15, 0x85ebca6b);
  }
  return (hash ^ hash >>> 13) >>> 0;
}

/** Equal numbers have one text, with all their digits. */
function shortest(number: string): string {
  const digits = INTEGER.exec(number)?.[1];
  if (digits !== undefined) return digits;
  try {
    return Decimal.parse(number).shortest;
  } catch (error) {
    // A number above the limits of decimals matches as it is written.
    if (error instanceof RangeError) return number;
    throw error;
  }
}
