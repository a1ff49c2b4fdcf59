/** The scanner that makes a row of the text of an object. */
import type { Work } from "../../../base/mod.ts";
import { forEachEntry, isLarge } from "./large_json.ts";
import { Layout } from "./layout.ts";
import { addLayout, getRoot, listNames, type Names } from "./layout_tree.ts";
import type { Row } from "./row.ts";
import { type Entry, keyOf, membersOf, openerOf, skipSpace } from "./scan.ts";
import { skipValidPrefix, skipValidValue } from "./valid_value.ts";

const SPACE = 0x20;
const COMMA = 0x2c;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** The space around the fields of an object. `after_commas`: at most one blank after each comma. */
export type Spacing = "none" | "after_commas" | "other";

export type CutRow = Row & {
  readonly spacing: Spacing;
  /** Whether all of the text is known to be valid JSON. */
  readonly isChecked: boolean;
};

/**
 * Undefined if `text` is not an object. Throws InvalidJsonError if its fields cannot be separated. An error within a
 * value, such as a nested `NaN`, is passed on as it is.
 */
export function cutRow(text: string): CutRow | undefined {
  return cutValidRow(text) ?? cutUncheckedRow(text);
}

/** Cuts a large text, and yields in between. */
export function* cutRowYielding(text: string): Work<CutRow | undefined> {
  if (!isLarge(text) || openerOf(text) !== "{") return cutRow(text);
  const fields = new UncheckedFields();
  yield* forEachEntry(text, fields.add);
  return fields.toRow();
}

/** Undefined unless `text` is a valid object of a usual depth. */
export function cutValidRow(text: string): CutRow | undefined {
  const open = skipSpace(text, 0);
  if (text.charCodeAt(open) !== OPEN_BRACE) return undefined;
  const values: string[] = [];
  let node = getRoot();
  /** All names so far, once one is not in the tree. */
  let unknown: Names | undefined;
  let valueChars = 0;
  let blankCount = 0;
  let at = skipSpace(text, open + 1);
  for (let hasMore = text.charCodeAt(at) !== CLOSE_BRACE; hasMore;) {
    const likely = unknown === undefined ? node.likely : undefined;
    if (likely !== undefined && hasPrefixAt(text, at, likely.prefix)) {
      node = likely;
      at += likely.prefix.length;
    } else {
      const valueAt = skipValidPrefix(text, at);
      if (valueAt < 0) return undefined;
      const prefix = text.slice(at, valueAt);
      const child = unknown === undefined ? node.findChild(prefix) : undefined;
      if (child !== undefined) node = child;
      else addName(unknown ??= listNames(node), prefix);
      at = valueAt;
    }
    const end = skipValidValue(text, at, 0);
    if (end < 0) return undefined;
    values.push(text.slice(at, end));
    valueChars += end - at;
    at = skipSpace(text, end);
    hasMore = text.charCodeAt(at) === COMMA;
    if (!hasMore) break;
    if (text.charCodeAt(at + 1) === SPACE) blankCount++;
    at = skipSpace(text, at + 1);
  }
  const isWhole = text.charCodeAt(at) === CLOSE_BRACE && skipSpace(text, at + 1) === text.length;
  if (!isWhole) return undefined;
  let layout = unknown === undefined ? node.layout : undefined;
  if (layout === undefined) {
    const { names, prefixes } = unknown ?? listNames(node);
    layout = addLayout(names, prefixes);
  }
  const spaceCount = text.length - layout.punctuationChars - valueChars;
  const spacing = spaceCount === 0 ? "none" : spaceCount === blankCount ? "after_commas" : "other";
  return { layout, values, spacing, isChecked: true };
}

/** A prefix includes all space before its value. `startsWith` takes longer than this loop. */
function hasPrefixAt(text: string, start: number, prefix: string): boolean {
  const end = start + prefix.length;
  if (end >= text.length) return false;
  for (let i = 0; i < prefix.length; i++) {
    if (text.charCodeAt(start + i) !== prefix.charCodeAt(i)) return false;
  }
  return text.charCodeAt(end) > SPACE;
}

function addName({ names, prefixes }: Names, prefix: string): void {
  let end = prefix.length - 1;
  while (prefix[end - 1] !== '"') end--;
  names.push(keyOf(prefix, 0, end));
  prefixes.push(prefix);
}

function cutUncheckedRow(text: string): CutRow | undefined {
  const members = membersOf(text);
  if (members === undefined) return undefined;
  const fields = new UncheckedFields();
  members.forEach(fields.add);
  return fields.toRow();
}

class UncheckedFields {
  readonly #names: string[] = [];
  readonly #prefixes: string[] = [];
  readonly #values: string[] = [];

  readonly add = ({ text, key, valueAt }: Entry): void => {
    this.#names.push(key);
    this.#prefixes.push(text.slice(0, valueAt));
    this.#values.push(text.slice(valueAt));
  };

  toRow(): CutRow {
    const layout = new Layout(this.#names, this.#prefixes, "unshared");
    return { layout, values: this.#values, spacing: "other", isChecked: false };
  }
}
