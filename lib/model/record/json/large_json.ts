/** Reads and rewrites JSON that is too large to handle without a pause. */
import { RECORD_LIMITS, STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { parseForExpression } from "../../expressions/mod.ts";
import { isJsonYielding } from "./find_error.ts";
import { type Entry, InvalidJsonError, itemsOf, openerOf, scanEntries } from "./scan.ts";

/** Characters of small entries between two yields. */
const YIELD_CHARS = 4_096;
const JOINED_ENTRIES = 1_024;
/** Levels of a large value that are parsed in parts. Each level scans its content again. */
const PARSED_LEVELS = 16;

export function isLarge({ length }: { readonly length: number }): boolean {
  return length > STEP_LIMITS.unpausedChars;
}

/** `text` is an object or a list. */
export function* forEachEntry(text: string, visit: (entry: Entry) => void): Work<void> {
  let chars = 0;
  for (const entry of scanEntries(text)) {
    if (entry) visit(entry);
    if (entry && (chars += entry.text.length) < YIELD_CHARS) continue;
    chars = 0;
    yield;
  }
}

/** The texts of the first `limit` items of a list, and the number of all. */
export function* itemsYielding(
  list: string,
  limit: number,
): Work<{ readonly texts: string[]; readonly count: number }> {
  if (!isLarge(list)) {
    const all = itemsOf(list)?.map(({ text }) => text) ?? [];
    return {
      texts: all.length <= limit ? all : all.slice(0, Math.max(0, limit)),
      count: all.length,
    };
  }
  const texts: string[] = [];
  let count = 0;
  yield* forEachEntry(list, ({ text }) => {
    if (++count <= limit) texts.push(text);
  });
  return { texts, count };
}

/** Rewrites the values of an object or a list, without space between its entries. Undefined leaves one out. */
export function* rewriteEntries(
  text: string,
  rewrite: (value: string, key: string) => Work<string | undefined>,
): Work<{ readonly text: string; readonly isChanged: boolean }> {
  // Millions of small strings would take many times the memory of their text.
  const joined: string[] = [];
  const recent: string[] = [];
  let chars = 0;
  let isChanged = false;
  for (const entry of scanEntries(text)) {
    yield;
    if (!entry) continue;
    const old = entry.text.slice(entry.valueAt);
    const value = yield* rewrite(old, entry.key);
    isChanged ||= value !== old;
    if (value === undefined) continue;
    if ((chars += entry.valueAt + value.length) > RECORD_LIMITS.payloadBytes) {
      throw new InvalidJsonError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
    }
    recent.push(entry.text.slice(0, entry.valueAt) + value);
    if (recent.length === JOINED_ENTRIES) joined.push(recent.splice(0).join());
  }
  const inner = joined.concat(recent).join();
  return { text: openerOf(text) === "{" ? `{${inner}}` : `[${inner}]`, isChanged };
}

/** The form of `parseForExpression` that yields. */
export function* parseYielding(text: string): Work<unknown> {
  return (yield* isJsonYielding(text)) ? yield* parseValid(text, 0) : undefined;
}

function* parseValid(text: string, level: number): Work<unknown> {
  const opener = openerOf(text);
  if (level === PARSED_LEVELS || (opener !== "{" && opener !== "[")) {
    return parseForExpression(text);
  }
  const parsed: unknown[] | object = opener === "[" ? [] : {};
  for (const entry of scanEntries(text)) {
    yield;
    if (!entry) continue;
    const json = entry.text.slice(entry.valueAt);
    const value = isLarge(json) ? yield* parseValid(json, level + 1) : parseForExpression(json);
    if (Array.isArray(parsed)) parsed.push(value);
    // An assignment to `__proto__` would not make a field.
    else {Object.defineProperty(parsed, entry.key, {
        value,
        enumerable: true,
        writable: true,
        configurable: true,
      });}
  }
  return parsed;
}
