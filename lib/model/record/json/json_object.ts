import type { Work } from "../../../base/mod.ts";
import {
  changeRow,
  changeRowYielding,
  type Edit,
  Editing,
  type RenameOutcome,
  Renaming,
  setInRow,
  type Spell,
} from "./changes.ts";
import { type CutRow, cutRow, cutRowYielding, type Spacing } from "./cut_row.ts";
import type { Layout } from "./layout.ts";
import type { Fit } from "./layout_matcher.ts";
import { findLayout } from "./layout_tree.ts";
import { ExtendedRow, joinRow, type Row, TextRow, valueChars, valueIn } from "./row.ts";
import { InvalidJsonError } from "./scan.ts";

/**
 * A JSON object as a row. Fields that are not edited stay as they were written: numbers keep their
 * digits, strings their escapes.
 *
 * A path such as `customer.email` names a field of a field, and also one whose name contains the
 * dot. It goes through lists: each item is changed.
 */
export class JsonObject {
  #row: Row;

  /** `isChecked`: all values are known to be valid JSON. */
  private constructor(
    row: Row,
    /** The text of `#row`; undefined after an edit, until it is needed. */
    private text: string | undefined,
    private spacing: Spacing,
    readonly isChecked: boolean,
  ) {
    this.#row = row;
  }

  /** The values must be valid JSON without space around them. */
  static ofRow(row: Row): JsonObject {
    return new JsonObject(row, undefined, "none", true);
  }

  /** For a valid `text` with this layout. */
  static ofFit({ layout, isCompact }: Omit<Fit, "pattern">, text: string): JsonObject {
    const spacing = isCompact ? "none" : "after_commas";
    return new JsonObject(new TextRow(layout, text), text, spacing, true);
  }

  /** Returns undefined if `text` is not a JSON object. */
  static parse(text: string): JsonObject | undefined {
    try {
      return JsonObject.#ofCut(cutRow(text), text);
    } catch (error) {
      if (error instanceof InvalidJsonError) return undefined;
      throw error;
    }
  }

  /** Parses a large text, and yields in between. */
  static *parseYielding(text: string): Work<JsonObject | undefined> {
    try {
      return JsonObject.#ofCut(yield* cutRowYielding(text), text);
    } catch (error) {
      if (error instanceof InvalidJsonError) return undefined;
      throw error;
    }
  }

  static #ofCut(row: CutRow | undefined, text: string): JsonObject | undefined {
    return row && new JsonObject(row, text, row.spacing, row.isChecked);
  }

  copy(): JsonObject {
    return new JsonObject(this.#row, this.text, this.spacing, this.isChecked);
  }

  /** Returns an object for a row that is made of the values of this one. */
  withRow(row: Row): JsonObject {
    return new JsonObject(row, undefined, "none", this.isChecked);
  }

  get row(): Row {
    return this.#row;
  }

  /** The layout with which `ofFit` reads the text again; undefined if there is none, or it is not worth keeping. */
  get layout(): Layout | undefined {
    const { layout } = this.#row;
    return layout.isShared && this.isChecked && this.spacing !== "other" ? layout : undefined;
  }

  /** The text, if it need not be joined. */
  get knownText(): string | undefined {
    return this.text;
  }

  /** The length of the text. */
  get length(): number {
    return this.text?.length ?? this.#row.layout.punctuationChars + valueChars(this.#row);
  }

  get names(): readonly string[] {
    return this.#row.layout.names;
  }

  /** Each name as it is written, up to its value. */
  get prefixes(): readonly string[] {
    return this.#row.layout.prefixes;
  }

  /** The texts of the values, in the order of `names`. */
  get values(): readonly string[] {
    return this.#row.values;
  }

  /** The text of a field's value. If there are several with this name, the last counts. */
  get(name: string): string | undefined {
    const index = this.#row.layout.indexOf(name);
    return index === undefined ? undefined : valueIn(this.#row, index);
  }

  /** Edits every value at `path`, and returns whether there is any. */
  edit(path: string, edit: Edit, spell?: Spell): boolean {
    const editing = new Editing(edit, spell);
    this.#replace(changeRow(this.#row, path, editing));
    return editing.isFound;
  }

  /** Edits a large object, and yields in between. */
  *editYielding(path: string, edit: Edit, spell?: Spell): Work<boolean> {
    const editing = new Editing(edit, spell);
    this.#replace(yield* changeRowYielding(this.#row, path, editing));
    return editing.isFound;
  }

  /** Renames every field at `path`. `taken`: an object has a field with the new name. */
  rename(path: string, newName: string): RenameOutcome {
    const renaming = new Renaming(newName);
    this.#replace(changeRow(this.#row, path, renaming));
    return renaming.outcome;
  }

  /** Renames a field of a large object, and yields while it parses. */
  *renameYielding(path: string, newName: string): Work<RenameOutcome> {
    const renaming = new Renaming(newName);
    this.#replace(yield* changeRowYielding(this.#row, path, renaming));
    return renaming.outcome;
  }

  /** Replaces or adds a value. Returns false if a part of the path is not an object. */
  set(path: string, value: string): boolean {
    const row = setInRow(this.#row, path, value);
    if (row === undefined) return false;
    const text = this.spacing === "none" ? this.text : undefined;
    this.#replace(row);
    if (text !== undefined && row instanceof ExtendedRow) this.text = row.extendText(text);
    return true;
  }

  /** Adds the fields of `rows` whose names are not taken. Their values must be valid JSON. */
  addMissing(rows: readonly Row[]): void {
    if (rows.length === 0) return;
    const names = [...this.names];
    const prefixes = [...this.prefixes];
    const values = [...this.values];
    const taken = new Set(names);
    for (const row of rows) {
      const { layout } = row;
      for (const name of layout.names) {
        if (taken.has(name)) continue;
        const index = layout.indexOf(name) as number;
        taken.add(name);
        names.push(name);
        prefixes.push(layout.prefixes[index] as string);
        values.push(valueIn(row, index));
      }
    }
    this.#replace({ layout: findLayout(names, prefixes), values });
  }

  toString(): string {
    return this.text ??= joinRow(this.#row);
  }

  #replace(row: Row): void {
    if (row === this.#row) return;
    this.#row = row;
    this.text = undefined;
    this.spacing = "none";
  }
}
