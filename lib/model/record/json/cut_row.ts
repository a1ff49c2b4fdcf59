/** The scanner that makes a row of the text of an object. */
import type { Work } from "../../../base/mod.ts";
import { forEachEntry, isLarge } from "./large_json.ts";
import { Layout } from "./layout.ts";
import { addLayout, getRoot, listNames, type Names } from "./layout_tree.ts";
import { ExtendedRow, type Row, valueIn } from "./row.ts";
import { type Entry, keyOf, membersOf, openerOf, skipSpace, unitAt } from "./scan.ts";
import { skipValidPrefix, skipValidValue } from "./valid_value.ts";

const SPACE = 0x20;
const QUOTE = 0x22;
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
  return cutValidRow(text) ?? cutUnusualRow(text);
}

/** Cuts the value at `index` as `cutRow` does, once for all steps. */
export function cutNested(row: Row, index: number): Row | undefined {
  if (row instanceof ExtendedRow && index < row.layout.names.length - 1) {
    return cutNested(row.row, index);
  }
  return (row.nested ??= new Array(row.layout.names.length))[index] ??= cutRow(valueIn(row, index));
}

/** Cuts a large text, and yields in between. */
export function* cutRowYielding(text: string): Work<CutRow | undefined> {
  if (!isLarge(text) || openerOf(text) !== "{") return cutRow(text);
  const fields = new RowBuilder();
  yield* forEachEntry(text, fields.add);
  return fields.toRow();
}

/** Undefined unless `text` is a valid object of a usual size and depth. */
export function cutValidRow(text: string): CutRow | undefined {
  const open = skipSpace(text, 0);
  if (unitAt(text, open) !== OPEN_BRACE || isLarge(text)) return undefined;
  const values: string[] = [];
  let node = getRoot();
  /** All names so far, once one is not in the tree. */
  let unknown: Names | undefined;
  let valueChars = 0;
  let blankCount = 0;
  let at = skipSpace(text, open + 1);
  for (let hasMore = unitAt(text, at) !== CLOSE_BRACE; hasMore;) {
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
    at = end + 1;
    if (unitAt(text, end) === COMMA && unitAt(text, at) === QUOTE) continue;
    at = skipSpace(text, end);
    hasMore = unitAt(text, at) === COMMA;
    if (!hasMore) break;
    if (unitAt(text, at + 1) === SPACE) blankCount++;
    at = skipSpace(text, at + 1);
  }
  const isWhole = unitAt(text, at) === CLOSE_BRACE && skipSpace(text, at + 1) === text.length;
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

/** A prefix includes all space before its value. */
function hasPrefixAt(text: string, start: number, prefix: string): boolean {
  const end = start + prefix.length;
  return text.slice(start, end) === prefix && unitAt(text, end) > SPACE;
}

function addName({ names, prefixes }: Names, prefix: string): void {
  let end = prefix.length - 1;
  while (unitAt(prefix, end - 1) !== QUOTE) end--;
  names.push(keyOf(prefix, 0, end));
  prefixes.push(prefix);
}

function cutUnusualRow(text: string): CutRow | undefined {
  const members = membersOf(text);
  if (members === undefined) return undefined;
  const fields = new RowBuilder();
  members.forEach(fields.add);
  return fields.toRow();
}

/** Makes a row of fields that are separated already, and checks those of a usual size. */
class RowBuilder {
  readonly #names: string[] = [];
  readonly #prefixes: string[] = [];
  readonly #values: string[] = [];
  #isChecked = true;

  readonly add = ({ text, key, valueAt }: Entry): void => {
    this.#names.push(key);
    this.#prefixes.push(text.slice(0, valueAt));
    this.#values.push(text.slice(valueAt));
    this.#isChecked &&= !isLarge(text) && skipValidPrefix(text, 0) === valueAt &&
      skipValidValue(text, valueAt, 0) === text.length;
  };

  toRow(): CutRow {
    const layout = new Layout(this.#names, this.#prefixes, "unshared");
    return { layout, values: this.#values, spacing: "other", isChecked: this.#isChecked };
  }
}
