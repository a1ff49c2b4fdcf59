/** Replaces the numbers that may become the nearest float, so that a sink can store all others exactly. */
import {
  type FieldType,
  isQuotient,
  itemsOf,
  membersOf,
  QUOTIENTS,
  type Shape,
} from "../record/mod.ts";
import { floatText, nearestFloat } from "./floats.ts";

/** Gets a number and the names of the fields above it. Returns the bits of its float; undefined keeps the number. */
export type FloatBitsOf = (number: string, path: readonly string[]) => 32 | 64 | undefined;

/** Sinks refuse deeper values, and each level is a call. */
const MAX_DEPTH = 128;

/** A number that its float cannot approach, such as 1e400, stays. Throws InvalidJsonError. */
export function withNearestFloats(json: string, bitsOf: FloatBitsOf): string {
  const convert = (value: string, path: readonly string[], depth: number): string => {
    if (/^-?\d/.test(value)) return toFloat(value, bitsOf(value, path));
    if (depth > MAX_DEPTH || !/^\s*[[{]/.test(value)) return value;
    const members = membersOf(value)?.map(({ key, text, valueAt }) =>
      text.slice(0, valueAt) + convert(text.slice(valueAt), [...path, key], depth + 1)
    );
    if (members !== undefined) return `{${members.join()}}`;
    const items = itemsOf(value)?.map(({ text }) => convert(text, path, depth + 1));
    return items === undefined ? value : `[${items.join()}]`;
  };
  return convert(json, [], 0);
}

export function hasQuotients(shape: Shape | undefined): boolean {
  return (shape?.[QUOTIENTS]?.size ?? 0) > 0;
}

/** A whole number within an object that has a quotient can be an id, so it does not count. */
export function isQuotientAt(shape: Shape | undefined, path: string, number: string): boolean {
  return /[.eE]/.test(number) ? isQuotient(shape, path) : shape?.[QUOTIENTS]?.has(path) === true;
}

/** The type of the scalars at a path, whichever lists are on the way. Undefined if it is not known. */
export function scalarTypeAt(
  type: FieldType | undefined,
  path: readonly string[],
): FieldType | undefined {
  if (type?.kind === "list") return scalarTypeAt(type.items, path);
  if (path.length === 0) return type;
  if (type?.kind !== "object") return undefined;
  return scalarTypeAt(type.fields.find(({ name }) => name === path[0])?.type, path.slice(1));
}

/** The result has a point or an exponent, so that no sink takes it for an integer. */
function toFloat(number: string, bits: 32 | 64 | undefined): string {
  if (bits === undefined) return number;
  const value = nearestFloat(number, bits);
  if (!Number.isFinite(value) || (value === 0 && /^[^eE]*[1-9]/.test(number))) return number;
  const text = floatText(value, bits);
  return /[.e]/.test(text) ? text : `${text}.0`;
}
