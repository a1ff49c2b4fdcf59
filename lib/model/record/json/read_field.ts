/** Gives expressions the values of a valid row. `path` is never empty. */
import { ABSENT, parseForExpression, parseNumberForExpression } from "../../expressions/mod.ts";
import { Name } from "./name.ts";
import type { Row } from "./row.ts";
import { MINUS, NINE, QUOTE, SMALL_F, SMALL_N, SMALL_T } from "../bytes/ascii.ts";

/** A longer number or string is parsed only once. */
const MAX_SHORT_CHARS = 20;
const MAX_DECODED_CHARS = 256;
const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

/** Calls `read` with the field at `path`. ABSENT if its object lacks it, and undefined if there is no such object. */
export function readAt<T>(
  payload: Row | undefined,
  path: readonly string[],
  read: (row: Row, index: number) => T,
): T | typeof ABSENT | undefined {
  let row = payload;
  for (let depth = 0; row !== undefined; depth++) {
    const index = row.indexOf(Name.of(path[depth] as string));
    if (depth === path.length - 1) return index < 0 ? ABSENT : read(row, index);
    row = index < 0 ? undefined : row.rowAt(index);
  }
  return undefined;
}

export function withoutSpace(json: string): string {
  return /\s/.test(json) ? json.replaceAll(STRING_OR_SPACE, "$1") : json;
}

/** A loop can read a large value many times, and is charged only once for that. */
export function parseValue(row: Row, index: number): unknown {
  const first = row.openerAt(index);
  if (first === SMALL_N) return null;
  if (first === SMALL_T || first === SMALL_F) return first === SMALL_T;
  const known = row.parsed?.get(index);
  if (known !== undefined) return known;
  const text = row.textAt(index, first === QUOTE ? 1 : 0);
  const isPlain = first === QUOTE && !text.includes("\\");
  if (isPlain && text.length <= MAX_DECODED_CHARS) return text;
  const isShortNumber = first >= MINUS && first <= NINE && text.length <= MAX_SHORT_CHARS;
  if (isShortNumber) return parseNumberForExpression(text);
  const value = isPlain ? text : parseForExpression(first === QUOTE ? `"${text}"` : text);
  (row.parsed ??= new Map()).set(index, value);
  return value;
}
