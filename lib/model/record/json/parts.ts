/**
 * Separates the fields of an object and the items of a list. An error within a value, such as a nested `NaN`, leaves
 * that value unchecked, so steps can pass it on as it is. Each function throws InvalidJsonError for any other error.
 */
import type { Utf8Text } from "../bytes/utf8_text.ts";
import { InvalidJsonError, stringOf } from "./json_text.ts";
import { indexValue, JsonIndex, skipSpace, skipValue } from "./scan.ts";
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
} from "../bytes/ascii.ts";
import { ENTRY_INTS } from "./index_entry.ts";

/** Undefined if `text` is no object. `known`: the index of its value, if that is made already. */
export function indexObject(text: Utf8Text, known?: JsonIndex): JsonIndex | undefined {
  const start = skipSpace(text, text.start);
  if (!hasByte(text, start, OPEN_BRACE)) return undefined;
  const index = known ?? indexValue(text, start) ?? indexUnchecked(text, start);
  checkEnd(text, index.end);
  return index;
}

/** The items of the list that `text` consists of; undefined if it is no list. */
export function findItems(text: Utf8Text): Generator<Utf8Text, void, void> | undefined {
  const start = skipSpace(text, text.start);
  return hasByte(text, start, OPEN_BRACKET) ? eachItem(text, start) : undefined;
}

function* eachItem(text: Utf8Text, open: number): Generator<Utf8Text, void, void> {
  let at = skipSpace(text, open + 1);
  for (let hasMore = !hasByte(text, at, CLOSE_BRACKET); hasMore;) {
    const end = skipAnyValue(text, at);
    yield text.part(at, end);
    hasMore = hasByte(text, at = skipSpace(text, end), COMMA);
    if (hasMore) at = skipSpace(text, at + 1);
  }
  checkEnd(text, skipByte(text, at, CLOSE_BRACKET));
}

function indexUnchecked(text: Utf8Text, open: number): JsonIndex {
  const fields: number[] = [];
  let at = open;
  do {
    const nameAt = skipSpace(text, at + 1);
    const nameEnd = skipAnyString(text, nameAt);
    const name = text.slice(nameAt, nameEnd);
    // A name with a wrong escape cannot be compared.
    if (name.includes("\\")) stringOf(name);
    const valueAt = skipSpace(text, skipByte(text, skipSpace(text, nameEnd), COLON));
    const valueEnd = skipAnyValue(text, valueAt);
    fields.push(nameAt, valueAt, valueEnd, ENTRY_INTS, 0);
    at = skipSpace(text, valueEnd);
  } while (hasByte(text, at, COMMA));
  const root = [open, open, skipByte(text, at, CLOSE_BRACE), ENTRY_INTS + fields.length, 0];
  // The names of this index have no tags, so they are compared as those with escapes are.
  return new JsonIndex(text, new Int32Array(root.concat(fields)), 0, true, false);
}

/** An invalid object or list ends where its brackets are balanced, whether they are braces or not. */
function skipAnyValue(text: Utf8Text, start: number): number {
  const end = skipValue(text, start);
  if (end >= 0) return end;
  let depth = 0;
  for (let at = start; at < text.end;) {
    const byte = text.bytes[at];
    if (byte === OPEN_BRACE || byte === OPEN_BRACKET) depth++;
    else if (depth === 0 && byte !== QUOTE) throw invalid(text, start);
    else if (byte === CLOSE_BRACE || byte === CLOSE_BRACKET) depth--;
    at = byte === QUOTE ? skipAnyString(text, at) : at + 1;
    if (depth === 0) return at;
  }
  throw invalid(text, text.end);
}

function skipAnyString(text: Utf8Text, start: number): number {
  for (let at = skipByte(text, start, QUOTE); at < text.end; at++) {
    if (text.bytes[at] === QUOTE) return at + 1;
    if (text.bytes[at] === BACKSLASH) at++;
  }
  throw invalid(text, text.end);
}

function hasByte({ bytes, end }: Utf8Text, at: number, byte: number): boolean {
  return at < end && bytes[at] === byte;
}

function skipByte(text: Utf8Text, at: number, byte: number): number {
  if (hasByte(text, at, byte)) return at + 1;
  throw invalid(text, at);
}

function checkEnd(text: Utf8Text, end: number): void {
  if (end < text.end && skipSpace(text, end) < text.end) throw invalid(text, end);
}

function invalid(text: Utf8Text, at: number): InvalidJsonError {
  const before = text.slice(text.start, at).length;
  const found = at >= text.end ? "the end" : JSON.stringify(`${text}`.slice(before, before + 10));
  return new InvalidJsonError(`invalid JSON at character ${before + 1}: ${found}`);
}
