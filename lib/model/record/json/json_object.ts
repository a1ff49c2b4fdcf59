import type { Work } from "../../../base/mod.ts";
import {
  type Change,
  changeMembers,
  changeMembersYielding,
  changeNested,
  type Edit,
  editing,
  joinTexts,
  type RenameOutcome,
  renaming,
  setMember,
  valueOf,
} from "./changes.ts";
import { membersYielding } from "./large_json.ts";
import type { Fit, Layout } from "./layout.ts";
import { ExtendedRow, type Row, TextRow, valueChars, valueIn } from "./row.ts";
import { type Entry, findPlain, InvalidJsonError, membersOf, quoteString } from "./scan.ts";

const NO_NAMES: readonly string[] = [];

/** Between the fields, where an edit removes it. */
const MAY_HAVE_SPACE = /[,{][ \t\r\n]|[ \t\r\n](?:[,{}]|$)/;

/**
 * A JSON object as text. Members that are not edited stay as they were written: numbers keep their
 * digits, strings their escapes.
 *
 * A path such as `customer.email` names a member of a member, and also one whose name contains the
 * dot. It goes through lists: each item is changed.
 */
export class JsonObject {
  #text: string | undefined;
  /** Undefined until they are needed. */
  #scanned: Entry[] | undefined;
  /** The same fields in a cheaper form, until an edit needs the scanned ones. */
  #row: Row | undefined;
  /** Whether `#text` is an object without space between its fields, to which one can be appended. */
  #isCompact = false;
  /** A value of `#row` has space around it, so `#text` cannot be cut by its layout. */
  #isPadded = false;
  /** What `#text` was parsed as, before any field was added. */
  #parsed: object | undefined;
  #added: readonly string[] = NO_NAMES;

  private constructor(text: string | undefined, members: Entry[] | undefined) {
    this.#text = text;
    this.#scanned = members;
  }

  static ofRow(row: Row): JsonObject {
    const object = new JsonObject(undefined, undefined);
    object.#setRow(row);
    return object;
  }

  /** For a valid `text` with this layout. */
  static ofFit({ layout, isCompact }: Omit<Fit, "pattern">, text: string): JsonObject {
    const object = new JsonObject(text, undefined);
    object.#row = new TextRow(layout, text);
    object.#isCompact = isCompact;
    return object;
  }

  /** For a `text` that `JSON.parse` has made `parsed` of. Fields can then be added without a scan. */
  static ofParsed(text: string, parsed: unknown): JsonObject | undefined {
    const isPlain = typeof parsed === "object" && parsed?.constructor === Object;
    if (!isPlain || text.length < 3 || MAY_HAVE_SPACE.test(text)) return JsonObject.parse(text);
    const object = new JsonObject(text, undefined);
    object.#parsed = parsed;
    return object;
  }

  /** Returns undefined if `text` is not a JSON object. */
  static parse(text: string): JsonObject | undefined {
    try {
      const members = membersOf(text);
      return members && new JsonObject(text, members);
    } catch (error) {
      if (error instanceof InvalidJsonError) return undefined;
      throw error;
    }
  }

  /** Parses a large text, and yields in between. */
  static *parseYielding(text: string): Work<JsonObject | undefined> {
    try {
      const members = yield* membersYielding(text);
      return members && new JsonObject(text, members);
    } catch (error) {
      if (error instanceof InvalidJsonError) return undefined;
      throw error;
    }
  }

  copy(): JsonObject {
    const object = new JsonObject(this.#text, this.#scanned);
    object.#row = this.#row;
    object.#isCompact = this.#isCompact;
    object.#isPadded = this.#isPadded;
    object.#parsed = this.#parsed;
    object.#added = this.#added;
    return object;
  }

  get #members(): Entry[] {
    return this.#scanned ??= this.#row ? entriesOf(this.#row) : membersOf(this.toString()) ?? [];
  }

  /** Of its text; undefined unless that is known without a scan. */
  get layout(): Layout | undefined {
    return this.#isPadded ? undefined : this.#row?.layout;
  }

  /** Its text, if that is at hand. */
  get knownText(): string | undefined {
    return this.#text;
  }

  /** Of its text. */
  get length(): number {
    if (this.#text !== undefined) return this.#text.length;
    const row = this.#row;
    if (row === undefined) {
      return Math.max(2, this.#members.reduce((sum, { text }) => sum + text.length + 1, 1));
    }
    return row.layout.punctuationChars + valueChars(row);
  }

  get fields(): readonly Entry[] {
    return this.#members;
  }

  get names(): readonly string[] {
    return this.#row?.layout.names ?? this.#members.map(({ key }) => key);
  }

  /** Their texts, in the order of `names`. */
  get values(): readonly string[] {
    return this.#row?.values ?? this.#members.map(valueOf);
  }

  /** The text of a member's value. If there are several with this name, the last counts. */
  get(name: string): string | undefined {
    if (this.#row !== undefined) return this.findInRow(name);
    const member = this.#members.findLast(({ key }) => key === name);
    return member && valueOf(member);
  }

  /** As `get`, if that needs no search. */
  findInRow(name: string): string | undefined {
    const row = this.#row;
    const index = row?.layout.indexOf(name);
    return row === undefined || index === undefined ? undefined : valueIn(row, index);
  }

  /** Edits every value at `path`, and returns whether there is any. */
  edit(path: string, edit: Edit): boolean {
    const row = this.#row;
    if (row !== undefined && !path.includes(".")) {
      const index = row.layout.indexOf(path);
      if (index === undefined) return false;
      const value = edit(row.values[index] as string);
      if (value === row.values[index]) return true;
      this.#isPadded ||= value !== undefined && isPadded(value);
      this.#setInRow(row, index, value);
      return true;
    }
    return (row !== undefined && this.#editInValue(row, path, edit)) ||
      this.#editMembers(path, edit);
  }

  /** For the common path: a member of an object in a row. Returns false if it has done nothing. */
  #editInValue(row: Row, path: string, edit: Edit): boolean {
    const { index, name } = row.layout.findNested(path) ?? {};
    if (index === undefined || name === undefined) return false;
    const object = row.values[index] as string;
    const place = findPlain(object, name);
    if (place === undefined) return false;
    const { start, valueAt, end } = place;
    const old = object.slice(valueAt, end);
    const value = edit(old);
    if (value === old) return true;
    const changed = value !== undefined
      ? object.slice(0, valueAt) + value + object.slice(end)
      : start > 1
      ? object.slice(0, start - 1) + object.slice(end)
      : `{${object.slice(Math.min(end + 1, object.length - 1))}`;
    this.#setInRow(row, index, changed);
    return true;
  }

  #editMembers(path: string, edit: Edit): boolean {
    const tracked = editing(edit);
    this.#change(path, tracked.change);
    return tracked.outcome;
  }

  /** Edits a large object, and yields in between. */
  *editYielding(path: string, edit: Edit): Work<boolean> {
    const tracked = editing(edit);
    this.#replace(yield* changeMembersYielding(this.#members, path, tracked.change));
    return tracked.outcome;
  }

  /** Renames every member at `path`. `taken`: an object has a member with the new name. */
  rename(path: string, newName: string): RenameOutcome {
    const row = this.#row;
    if (row !== undefined && !path.includes(".")) {
      const { layout, values } = row;
      const index = layout.indexOf(path);
      if (index === undefined) return "missing";
      if (layout.indexOf(newName) === undefined) {
        this.#setRow({ layout: layout.renamed(index, newName), values });
        return "renamed";
      }
    }
    return this.#renameMembers(path, newName);
  }

  #renameMembers(path: string, newName: string): RenameOutcome {
    const tracked = renaming(newName);
    this.#change(path, tracked.change);
    return tracked.outcome;
  }

  /** Renames a field of a large object, and yields while it parses. */
  *renameYielding(path: string, newName: string): Work<RenameOutcome> {
    const tracked = renaming(newName);
    this.#replace(yield* changeMembersYielding(this.#members, path, tracked.change));
    return tracked.outcome;
  }

  /** A change within one value leaves a row a row. */
  #change(path: string, change: Change): void {
    const row = this.#row;
    const dot = path.indexOf(".");
    if (row === undefined || dot < 0 || row.layout.hasDottedName) {
      return this.#replace(changeMembers(this.#members, path, change));
    }
    const index = row.layout.indexOf(path.slice(0, dot));
    if (index === undefined) return;
    const value = row.values[index] as string;
    const changed = changeNested(value, path.slice(dot + 1), change, 0);
    if (changed !== value) this.#setInRow(row, index, changed);
  }

  /** Replaces or adds a value. Returns false if a part of the path is not an object. */
  set(path: string, value: string): boolean {
    const row = this.#row;
    if (row !== undefined && !path.includes(".")) {
      const index = row.layout.indexOf(path);
      this.#isPadded ||= isPadded(value);
      if (index === undefined) this.#addToRow(row, path, value);
      else this.#setInRow(row, index, value);
      return true;
    }
    const parsed = this.#parsed;
    if (
      parsed && !this.#scanned && !path.includes(".") && !(path in parsed) &&
      !this.#added.includes(path)
    ) {
      this.#text = `${this.toString().slice(0, -1)},${quoteString(path)}:${value}}`;
      this.#added = [...this.#added, path];
      return true;
    }
    const members = setMember(this.#members, path, value);
    if (members !== undefined) this.#replace(members);
    return members !== undefined;
  }

  toString(): string {
    return this.#text ??= this.#row ? textOf(this.#row) : `{${joinTexts(this.#members)}}`;
  }

  #setInRow({ layout, values }: Row, index: number, value: string | undefined): void {
    // Several times faster than `with` and `toSpliced`.
    const changed = values.slice();
    if (value === undefined) changed.splice(index, 1);
    else changed[index] = value;
    this.#setRow({ layout: value === undefined ? layout.without(index) : layout, values: changed });
  }

  #setRow(row: Row): void {
    this.#row = row;
    this.#scanned = this.#text = undefined;
    this.#isCompact = true;
  }

  #addToRow(row: Row, name: string, value: string): void {
    const count = row.layout.names.length;
    const layout = row.layout.with(name);
    const text = this.#isCompact && count > 0 ? this.#text : undefined;
    this.#setRow(new ExtendedRow(layout, row, value));
    this.#text = text && text.slice(0, -1) + `${layout.separators[count]}${value}}`;
  }

  #replace(members: Entry[]): void {
    if (members === this.#members) return;
    this.#scanned = members;
    this.#row = this.#text = undefined;
  }
}

function isPadded(value: string): boolean {
  return value.charCodeAt(0) <= 0x20 || value.charCodeAt(value.length - 1) <= 0x20;
}

function entriesOf({ layout: { names, prefixes }, values }: Row): Entry[] {
  return names.map((key, i) => {
    const prefix = prefixes[i] as string;
    return { text: prefix + values[i], key, valueAt: prefix.length };
  });
}

function textOf({ layout: { separators }, values }: Row): string {
  let text = "{";
  for (let i = 0; i < values.length; i++) text += (separators[i] as string) + values[i];
  return `${text}}`;
}
