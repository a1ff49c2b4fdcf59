/** Finds a path that must be hidden in records that spell it differently, and refuses those that leave a doubt. */
import { BoundedMap, tryParseJson } from "../base/mod.ts";
import { type Layout, RecordError, type Row, type Speller } from "../model/record/mod.ts";
import { findStarts } from "../steps/column_entries.ts";
import { isGenericName, isSimilarName } from "../steps/similar_names.ts";

export type PathRules = {
  /** The paths that this step and its neighbours hide, or ignore, as they are written. */
  readonly listed: readonly string[];
  /** Whether the path stands for its other letter cases. Of two such paths, only one may hash a value. */
  readonly foldsCase: boolean;
  /** Whether the path names a column, which must then be one that a path can lead into. */
  readonly isColumn: boolean;
  /** Returns what to do about a field that passes in clear. */
  readonly remedyFor: (field: string) => string;
};

/** What an object without the exact name has in its place. */
type Substitutes = {
  readonly spellings: readonly string[];
  /** `isParent`: the field resembles only the start of the path. */
  readonly similar: readonly { readonly index: number; readonly isParent: boolean }[];
};

const CACHED_NAMES = 2_000;
const EMPTY_VALUE = /^(null|true|false|""|\{\s*\}|\[\s*\])$/;

export class HiddenPath implements Speller {
  /** Finds the last name of the path as that of a field, also within a string of JSON. */
  readonly #lastName: RegExp;
  readonly #listed: readonly string[];
  readonly #isGeneric: boolean;
  readonly #byLayout = new WeakMap<Layout, Map<string, Substitutes>>();
  readonly #similarities = new BoundedMap<string, boolean>(CACHED_NAMES);

  constructor(readonly path: string, private readonly rules: PathRules) {
    const name = JSON.stringify(path.slice(path.lastIndexOf(".") + 1)).slice(1, -1);
    this.#lastName = new RegExp(`"${RegExp.escape(name)}\\\\*"\\s*:`, "i");
    this.#listed = rules.listed.map((it) => it.toLowerCase());
    this.#isGeneric = isGenericName(path);
  }

  /** `rest` is the part of the path below this object. Throws RecordError. */
  spell(row: Row, rest: string): readonly string[] {
    const { layout } = row;
    const { spellings, similar } = this.#substitutesIn(layout, rest);
    for (const { index, isParent } of similar) {
      const value = row.textAt(index);
      if (isParent ? !this.#lastName.test(value) : EMPTY_VALUE.test(value)) continue;
      throw this.#refuse(this.#above(rest) + layout.names[index]);
    }
    return spellings;
  }

  /** For a payload that lacks the path. Throws RecordError if it has the path further down. */
  checkDeeper(text: string): void {
    if (this.#isGeneric || !this.#lastName.test(text)) return;
    const ending = `.${this.path.toLowerCase()}`;
    const open: [path: string, value: unknown][] = [["", tryParseJson(text)]];
    for (const [path, value] of open) {
      if (this.#isListed(path)) continue;
      const isMatch = path.toLowerCase().endsWith(ending);
      if (isMatch && !EMPTY_VALUE.test(JSON.stringify(value))) throw this.#refuse(path);
      if (typeof value !== "object" || value === null) continue;
      for (const [name, item] of Object.entries(value)) {
        open.push([Array.isArray(value) ? path : path === "" ? name : `${path}.${name}`, item]);
      }
    }
  }

  /** A path does not lead into a string, such as a JSON column of SQLite. */
  checkParent(row: Row, index: number, rest: string): void {
    const value = row.textAt(index);
    if (EMPTY_VALUE.test(value)) return;
    const hasJson = this.#lastName.test(value);
    const parent = this.#above(rest) + row.nameAt(index).text;
    if (!(hasJson || (this.rules.isColumn && rest === this.path)) || this.#isListed(parent)) return;
    throw new RecordError(
      `${parent} is ${
        hasJson ? "a string with JSON" : "no object"
      }, so ${this.path} cannot be hidden; name ${parent} as a ` +
        "whole, or add a `parse` step for it",
    );
  }

  #substitutesIn(layout: Layout, rest: string): Substitutes {
    if (!layout.isShared) return this.#findSubstitutes(layout, rest);
    const byRest = this.#byLayout.get(layout) ?? new Map<string, Substitutes>();
    const known = byRest.get(rest);
    if (known !== undefined) return known;
    const found = this.#findSubstitutes(layout, rest);
    this.#byLayout.set(layout, byRest.set(rest, found));
    return found;
  }

  #findSubstitutes({ names }: Layout, rest: string): Substitutes {
    const above = this.#above(rest);
    const starts = findStarts([...new Set(names)], rest);
    if (starts.length > 0) {
      const spellings = starts.map((name) => name + rest.slice(name.length))
        .filter((it) => this.rules.foldsCase && !this.rules.listed.includes(above + it));
      return { spellings, similar: [] };
    }
    const [first = "", ...below] = rest.split(".");
    const similar = names.flatMap((name, index) => {
      if (this.#isListed(above + name)) return [];
      const isFlattened = below.length > 0 && !isGenericName(name) &&
        name.toLowerCase() === below.at(-1)?.toLowerCase();
      if (isFlattened || this.#isSimilar(rest, name)) return { index, isParent: false };
      const isParent = below.length > 0 && this.#isSimilar(first, name) &&
        !this.#isListed([above + name, ...below].join("."));
      return isParent ? { index, isParent } : [];
    });
    return { spellings: [], similar };
  }

  #isSimilar(name: string, other: string): boolean {
    const key = `${name}\0${other}`;
    const known = this.#similarities.get(key);
    if (known !== undefined) return known;
    const isSimilar = isSimilarName(name, other);
    this.#similarities.set(key, isSimilar);
    return isSimilar;
  }

  #isListed(path: string): boolean {
    return this.#listed.includes(path.toLowerCase());
  }

  /** Returns the part of the path before `rest`, with its dot. */
  #above(rest: string): string {
    return this.path.slice(0, Math.max(0, this.path.length - rest.length));
  }

  #refuse(field: string): RecordError {
    return new RecordError(
      `the record has no field ${this.path}, but ${field}, which would pass in clear; ` +
        this.rules.remedyFor(field),
    );
  }
}
