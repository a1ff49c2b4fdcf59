/** The size of a record for its limit. A value of bytes counts with its own size, not with that of its text. */
import { RECORD_LIMITS } from "../../base/mod.ts";
import { membersOf } from "./json/entries.ts";
import type { Shape } from "./shape.ts";

/** Found without a shape, since a replayed dead letter can lack one. */
const HEX_VALUE = /"\\\\x([\da-f]+)"/g;

/** Returns how many bytes the values in hex take beyond their own. */
export function hexOverhead(json: string): number {
  let digits = 0;
  for (const [, value = ""] of json.matchAll(HEX_VALUE)) digits += value.length;
  return digits >> 1;
}

/** The same for the top-level fields in base64. Only their type tells them from text. */
export function base64Overhead(json: string, shape: Shape | undefined): number {
  const fields =
    shape?.fields.filter(({ type }) => type.kind === "bytes" && type.encoding === "base64") ?? [];
  if (fields.length === 0) return 0;
  const names = new Set(fields.map(({ name }) => name));
  let chars = 0;
  for (const { key, text, valueAt } of membersOf(json) ?? []) {
    if (names.has(key)) chars += text.length - valueAt;
  }
  return chars >> 2;
}

/**
 * For a record that has `bytes` as text. Returns its size and the limit that this exceeds; undefined if it fits.
 */
export function findExcess(
  bytes: number,
  limit: number,
  overheadOf: () => number,
): { readonly bytes: number; readonly limit: number } | undefined {
  const own = bytes - overheadOf();
  if (own > limit) return { bytes: own, limit };
  const { textBytes } = RECORD_LIMITS;
  return bytes > textBytes ? { bytes, limit: textBytes } : undefined;
}
