import type { Work } from "../../../base/mod.ts";
import type { ByteOutput } from "../bytes/byte_output.ts";
import { Utf8Text } from "../bytes/utf8_text.ts";
import {
  changeRow,
  changeRowYielding,
  type Edit,
  Editing,
  type RenameOutcome,
  Renaming,
  setInRow,
  type Speller,
} from "./changes.ts";
import { InvalidJsonError } from "./json_text.ts";
import type { Layout } from "./layout.ts";
import { Name } from "./name.ts";
import { Row } from "./row.ts";
import type { JsonIndex } from "./scan.ts";

/**
 * A JSON object that is being edited. Fields that are not edited stay as they were written: numbers keep their
 * digits, strings their escapes.
 *
 * A path such as `customer.email` names a field of a field, and also one whose name contains the
 * dot. It goes through lists: each item is changed.
 */
export class JsonObject {
  #row: Row;
  /** The text of `#row` with the space around it; undefined after an edit. */
  #scanned: Utf8Text | undefined;

  constructor(row: Row, scanned: Utf8Text | undefined = undefined) {
    this.#row = row;
    this.#scanned = scanned;
  }

  /** Returns undefined if `text` is not a JSON object. `known`: see `indexObject`. */
  static parse(text: string | Utf8Text, known?: JsonIndex): JsonObject | undefined {
    const scanned = typeof text === "string" ? Utf8Text.of(text) : text;
    try {
      const row = Row.parse(scanned, known);
      return row && new JsonObject(row, scanned);
    } catch (error) {
      if (error instanceof InvalidJsonError) return undefined;
      throw error;
    }
  }

  copy(): JsonObject {
    return new JsonObject(this.#row, this.#scanned);
  }

  get row(): Row {
    return this.#row;
  }

  /** Whether all values are known to be valid JSON. */
  get isChecked(): boolean {
    return this.#row.index.isChecked;
  }

  get layout(): Layout {
    return this.#row.layout;
  }

  /** See `Row.size`. */
  get size(): number {
    return (this.#scanned ?? this.#row).size;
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
    // Slices of the whole text cost less than decoding each value.
    this.#scanned?.toString();
    const index = this.#row.indexOf(Name.of(name));
    return index < 0 ? undefined : this.#row.textAt(index);
  }

  /** Edits every value at `path`, and returns whether there is any. */
  edit(path: string, edit: Edit, speller?: Speller): boolean {
    const editing = new Editing(edit, speller);
    this.#replace(changeRow(this.#row, Name.of(path), editing));
    return editing.isFound;
  }

  /** Edits a large object, and yields in between. */
  *editYielding(path: string, edit: Edit, speller?: Speller): Work<boolean> {
    const editing = new Editing(edit, speller);
    this.#replace(yield* changeRowYielding(this.#row, Name.of(path), editing));
    return editing.isFound;
  }

  /** Renames every field at `path`. `taken`: an object has a field with the new name. */
  rename(path: string, newName: string): RenameOutcome {
    const renaming = new Renaming(Name.of(newName));
    this.#replace(changeRow(this.#row, Name.of(path), renaming));
    return renaming.outcome;
  }

  /** Renames a field of a large object, and yields in between. */
  *renameYielding(path: string, newName: string): Work<RenameOutcome> {
    const renaming = new Renaming(Name.of(newName));
    this.#replace(yield* changeRowYielding(this.#row, Name.of(path), renaming));
    return renaming.outcome;
  }

  /** Replaces or adds a value. Returns false if a part of the path is not an object. */
  set(path: string, value: string): boolean {
    const row = setInRow(this.#row, Name.of(path), value);
    if (row !== undefined) this.#replace(row);
    return row !== undefined;
  }

  /** Adds the fields of `rows` whose names are not taken. Their values must be valid JSON. */
  addMissing(rows: readonly Row[]): void {
    if (rows.length === 0) return;
    const keys = [...this.#row.keys];
    const fields = [...this.#row.fields];
    const taken = new Set(this.names);
    for (const { layout, values } of rows) {
      for (const name of layout.names) {
        if (taken.has(name)) continue;
        const index = layout.indexOf(name) as number;
        taken.add(name);
        keys.push(layout.keys[index] as Name);
        fields.push(values[index] as string);
      }
    }
    this.#replace(this.#row.with(keys, fields));
  }

  writeTo(output: ByteOutput): void {
    const scanned = this.#scanned;
    if (scanned === undefined) this.#row.writeTo(output);
    else output.addPart(scanned, scanned.start, scanned.end);
  }

  toString(): string {
    return (this.#scanned ?? this.#row).toString();
  }

  #replace(row: Row): void {
    if (row === this.#row) return;
    this.#row = row;
    this.#scanned = undefined;
  }
}
