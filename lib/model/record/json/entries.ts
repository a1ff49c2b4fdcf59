/** The fields and items of JSON that is given as a string. Each function throws InvalidJsonError. */
import { STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { parseForExpression } from "../../expressions/mod.ts";
import { Utf8Text } from "../bytes/utf8_text.ts";
import { isJsonYielding, openerOf } from "./json_text.ts";
import type { Name } from "./name.ts";
import { findItems } from "./parts.ts";
import { Row } from "./row.ts";

/** Items between two yields. */
const YIELD_ITEMS = 256;
/** Levels of a large value that are parsed in parts. Each level scans its content again. */
const PARSED_LEVELS = 16;

/** A field of an object, or an item of a list, whose key is "". */
export type Entry = {
  /** With its key, as it was written. */
  readonly text: string;
  readonly key: string;
  /** Where the value starts in `text`. */
  readonly valueAt: number;
};

/** The fields of the object that `text` consists of; undefined if it is not an object. */
export function membersOf(text: string): Entry[] | undefined {
  const row = openerOf(text) === "{" ? Row.parse(text) : undefined;
  return row?.layout.keys.map((name, i) => toEntry(name, row.textAt(i)));
}

/** The items of the list that `text` consists of; undefined if it is not a list. */
export function itemsOf(text: string): Entry[] | undefined {
  return openerOf(text) === "[" ? [...scanEntries(text)] : undefined;
}

/** The entries of an object or a list, one at a time. */
export function* scanEntries(text: string): Generator<Entry, void, void> {
  const encoded = Utf8Text.of(text);
  const row = Row.parse(encoded);
  for (let i = 0; row && i < row.keys.length; i++) yield toEntry(row.nameAt(i), row.textAt(i));
  for (const item of findItems(encoded) ?? []) yield { text: `${item}`, key: "", valueAt: 0 };
}

function toEntry({ text: key, prefix }: Name, value: string): Entry {
  return { text: prefix + value, key, valueAt: prefix.length };
}

/** The texts of the first `limit` items of a list, and the number of all. */
export function* itemsYielding(
  list: string,
  limit: number,
): Work<{ readonly texts: string[]; readonly count: number }> {
  const texts: string[] = [];
  let count = 0;
  for (const item of findItems(Utf8Text.of(list)) ?? []) {
    if (++count <= limit) texts.push(`${item}`);
    if (count % YIELD_ITEMS === 0 || item.size > STEP_LIMITS.unpausedChars) yield;
  }
  return { texts, count };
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
  yield;
  const parsed: unknown[] | object = opener === "[" ? [] : {};
  for (const entry of scanEntries(text)) {
    yield;
    const json = entry.text.slice(entry.valueAt);
    const isLarge = json.length > STEP_LIMITS.unpausedChars;
    const value = isLarge ? yield* parseValid(json, level + 1) : parseForExpression(json);
    if (Array.isArray(parsed)) parsed.push(value);
    else defineField(parsed, entry.key, value);
  }
  return parsed;
}

/** An assignment to `__proto__` would not make a field. */
function defineField(object: object, key: string, value: unknown): void {
  const property = { value, enumerable: true, writable: true, configurable: true };
  Object.defineProperty(object, key, property);
}
