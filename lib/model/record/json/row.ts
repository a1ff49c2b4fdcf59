import { ByteOutput } from "../bytes/byte_output.ts";
import { decodeRange, unitAt, Utf8Text } from "../bytes/utf8_text.ts";
import { findLayout, type Layout, MAX_SEARCHES, type WrittenNames } from "./layout.ts";
import { addItem, copyList, newList, NONE } from "./lists.ts";
import { hasBytes, Name, type NameMap } from "./name.ts";
import { indexObject } from "./parts.ts";
import { JsonIndex } from "./scan.ts";
import { OPEN_BRACE } from "../bytes/ascii.ts";
import { ENTRY_INTS, NAME_AT, NAME_TAG, TO_NEXT, VALUE_AT, VALUE_END } from "./index_entry.ts";

/** An object as the JSON texts of its values. They are valid, and have no space around them. */
export type TextRow = { readonly layout: Layout; readonly values: readonly string[] };

/** The name and the value of a field. A number is an entry in the index of their row, and a string is JSON. */
export type FieldKey = number | Name;
export type FieldValue = number | string | Row;

const NO_INDEX = new JsonIndex(Utf8Text.of(""), new Int32Array(0), 0, false, true);
const EDITED = -1;
const OUTPUT = new ByteOutput();

/** The fields of a JSON object; immutable. A field that is not edited stays a range of the bytes that were scanned. */
export class Row implements TextRow, WrittenNames {
  /** The values that expressions have parsed, by position. */
  parsed: Map<number, unknown> | undefined;
  /** An object becomes a row here when it is first entered. */
  #fields: readonly FieldValue[];
  #ownsFields = false;
  #size: number;
  #layout: Layout | undefined;
  #texts: readonly string[] | undefined;
  #searchCount = 0;

  /** `entry`: that of the object in `index`, unless it is edited. `size` is -1 until it is needed. */
  private constructor(
    readonly index: JsonIndex,
    private readonly entry: number,
    readonly keys: readonly FieldKey[],
    fields: readonly FieldValue[],
    size: number,
  ) {
    this.#fields = fields;
    this.#size = size;
  }

  static of({ layout, values }: TextRow): Row {
    const row = Row.ofNames(layout.keys, values);
    row.#layout = layout;
    return row;
  }

  static ofNames(names: readonly Name[], values: readonly string[]): Row {
    const row = new Row(NO_INDEX, EDITED, names, values, -1);
    row.#texts = values;
    return row;
  }

  /** Undefined if `text` is no object. Throws InvalidJsonError if its fields cannot be separated. */
  static parse(text: string | Utf8Text, known?: JsonIndex): Row | undefined {
    const index = indexObject(typeof text === "string" ? Utf8Text.of(text) : text, known);
    return index && Row.#ofEntry(index, index.root);
  }

  static #ofEntry(index: JsonIndex, entry: number): Row {
    const { entries } = index;
    const end = entry + (entries[entry + TO_NEXT] as number);
    let count = 0;
    let at = entry + ENTRY_INTS;
    for (; at < end; at += entries[at + TO_NEXT] as number) count++;
    const keys = newList<number>(count);
    at = entry + ENTRY_INTS;
    for (let i = 0; i < count; at += entries[at + TO_NEXT] as number) keys[i++] = at;
    return new Row(
      index,
      entry,
      keys,
      keys,
      entries[entry + VALUE_END]! - entries[entry + VALUE_AT]!,
    );
  }

  /** Returns a row with other fields. Their numbers refer to the index of this row. `addedBytes` saves a count. */
  with(keys: readonly FieldKey[], fields: readonly FieldValue[], addedBytes?: number): Row {
    const size = addedBytes === undefined ? -1 : this.size + addedBytes;
    const row = new Row(this.index, EDITED, keys, fields, size);
    if (keys === this.keys) row.#layout = this.#layout;
    return row;
  }

  get fields(): readonly FieldValue[] {
    return this.#fields;
  }

  get layout(): Layout {
    return this.#layout ??= findLayout(this);
  }

  get values(): readonly string[] {
    if (this.#texts !== undefined) return this.#texts;
    // Slices of the whole text cost less than decoding each value.
    this.index.text.toString();
    const texts = new Array<string>(this.keys.length);
    for (let i = 0; i < texts.length; i++) texts[i] = this.textAt(i);
    return this.#texts = texts;
  }

  /** About the bytes of its text. A character of a new name or value counts as one, and removed space can count too. */
  get size(): number {
    if (this.#size >= 0) return this.#size;
    let size = 1;
    for (let i = 0; i < this.keys.length; i++) size += this.sizeAt(i);
    return this.#size = Math.max(2, size);
  }

  /** The size of a field with its name and a comma. */
  sizeAt(i: number): number {
    const key = this.keys[i] as FieldKey;
    const { entries } = this.index;
    const nameSize = typeof key === "number"
      ? entries[key + VALUE_AT]! - entries[key + NAME_AT]!
      : key.prefix.length;
    return nameSize + this.sizeOf(this.#fields[i] as FieldValue) + 1;
  }

  sizeOf(value: FieldValue): number {
    if (typeof value !== "number") return typeof value === "string" ? value.length : value.size;
    const { entries } = this.index;
    return entries[value + VALUE_END]! - entries[value + VALUE_AT]!;
  }

  /** Returns the last field with this name, or -1. */
  indexOf(name: Name): number {
    const hasLayout = this.#layout !== undefined || ++this.#searchCount > MAX_SEARCHES;
    if (hasLayout) return this.layout.indexOf(name.text) ?? -1;
    return this.findBefore(this.keys.length, name);
  }

  /** Returns the last field before `end` with this name, or -1. `name` must have its usual prefix. */
  findBefore(end: number, name: Name): number {
    const { keys, index: { entries, hasEscapedNames } } = this;
    if (hasEscapedNames) return end === 0 ? -1 : this.layout.names.lastIndexOf(name.text, end - 1);
    const { tag } = name;
    for (let i = end - 1; i >= 0; i--) {
      const key = keys[i] as FieldKey;
      if (typeof key === "object") {
        if (key === name || key.text === name.text) return i;
      } else if (entries[key + NAME_TAG] === tag && this.#isNamed(key, name)) return i;
    }
    return -1;
  }

  /** Returns all fields with this name, in their order. */
  findAll(name: Name): readonly number[] {
    let found: number[] | undefined;
    for (let i = this.keys.length; (i = this.findBefore(i, name)) >= 0;) found = addItem(found, i);
    return found === undefined ? NONE : found.length > 1 ? found.reverse() : found;
  }

  /** Returns the value of `map` for the name of a field. */
  lookUp<T>(i: number, map: NameMap<T>): T | undefined {
    const key = this.keys[i] as FieldKey;
    if (typeof key !== "number") return map.byText.get(key.text);
    if (this.index.hasEscapedNames) return map.byText.get(this.layout.names[i] as string);
    const tag = this.index.entries[key + NAME_TAG] as number;
    const candidates = map.candidatesFor(tag);
    for (let k = 0; k < candidates.length; k++) {
      const candidate = candidates[k] as readonly [Name, T];
      if (candidate[0].tag === tag && this.#isNamed(key, candidate[0])) return candidate[1];
    }
    return undefined;
  }

  nameAt(i: number): Name {
    const key = this.#layout?.keys[i] ?? this.keys[i] as FieldKey;
    if (typeof key !== "number") return key;
    const { entries, text } = this.index;
    return Name.parse(decodeRange(text.bytes, entries[key + NAME_AT]!, entries[key + VALUE_AT]!));
  }

  /** The first character of a value, which tells its type. */
  openerAt(i: number): number {
    const field = this.#fields[i] as FieldValue;
    if (typeof field !== "number") return typeof field === "string" ? unitAt(field, 0) : OPEN_BRACE;
    return this.index.text.bytes[this.index.entries[field + VALUE_AT] as number] as number;
  }

  /** The JSON of a value, without `margin` characters of ASCII at each end. */
  textAt(i: number, margin = 0): string {
    const field = this.#fields[i] as FieldValue;
    if (typeof field !== "number") return margin === 0 ? `${field}` : `${field}`.slice(1, -1);
    const { entries, text } = this.index;
    return text.slice(entries[field + VALUE_AT]! + margin, entries[field + VALUE_END]! - margin);
  }

  bytesAt(i: number): Utf8Text {
    const field = this.#fields[i] as FieldValue;
    if (typeof field !== "number") return Utf8Text.of(`${field}`);
    const { entries, text } = this.index;
    return text.part(entries[field + VALUE_AT] as number, entries[field + VALUE_END] as number);
  }

  /** Undefined if the value is no object. Throws InvalidJsonError, as `parse` does. */
  rowAt(i: number): Row | undefined {
    const field = this.#fields[i] as FieldValue;
    if (typeof field === "object") return field;
    if (this.openerAt(i) !== OPEN_BRACE) return undefined;
    const isIndexed = typeof field === "number" && this.index.isChecked;
    const row = isIndexed ? Row.#ofEntry(this.index, field) : Row.parse(this.bytesAt(i)) as Row;
    if (!this.#ownsFields) this.#fields = copyList(this.#fields);
    this.#ownsFields = true;
    return (this.#fields as FieldValue[])[i] = row;
  }

  /** Adds the text. An edited object has no space between its fields. */
  writeTo(output: ByteOutput): void {
    const { entry, keys, index: { entries, text } } = this;
    if (entry !== EDITED) return this.#writeValue(output, entry);
    // Strings that follow each other are encoded with one call.
    let pending = "{";
    for (let i = 0; i < keys.length; i++) {
      const key = keys[i] as FieldKey;
      const field = this.#fields[i] as FieldValue;
      if (i > 0) pending += ",";
      if (typeof key === "object") pending += key.prefix;
      if (typeof key === "object" && typeof field === "string") {
        pending += field;
        continue;
      }
      output.addText(pending);
      pending = "";
      if (typeof key === "number" && this.#isAsScanned(i)) {
        // Neighbours with only a comma between them are copied as one range.
        let end = entries[key + VALUE_END] as number;
        while (i + 1 < keys.length && this.#isAsScanned(i + 1)) {
          if (entries[(keys[i + 1] as number) + NAME_AT] !== end + 1) break;
          end = entries[(keys[++i] as number) + VALUE_END] as number;
        }
        output.addPart(text, entries[key + NAME_AT] as number, end);
        continue;
      }
      if (typeof key === "number") {
        output.addPart(text, entries[key + NAME_AT]!, entries[key + VALUE_AT]!);
      }
      if (typeof field === "number") this.#writeValue(output, field);
      else if (typeof field === "string") pending = field;
      else field.writeTo(output);
    }
    output.addText(`${pending}}`);
  }

  toString(): string {
    const { entry, index: { entries, text } } = this;
    if (entry !== EDITED) {
      return text.slice(entries[entry + VALUE_AT]!, entries[entry + VALUE_END]!);
    }
    if (this.#texts !== undefined && this.#layout !== undefined) return joinRow(this);
    this.writeTo(OUTPUT);
    const written = decodeRange(OUTPUT.bytes, 0, OUTPUT.size);
    OUTPUT.clear();
    return written;
  }

  hashNames(): number {
    const { entries, text } = this.index;
    let hash = 0;
    for (const key of this.keys) {
      const isEntry = typeof key === "number";
      const bytes = isEntry ? text.bytes : key.bytes;
      const end = isEntry ? entries[key + VALUE_AT] as number : bytes.length;
      for (let at = isEntry ? entries[key + NAME_AT] as number : 0; at < end; at++) {
        hash = Math.imul(hash ^ bytes[at] as number, 0x01000193);
      }
    }
    return hash;
  }

  hasLayout({ keys: names }: Layout): boolean {
    const { keys, index: { entries, text } } = this;
    if (names.length !== keys.length) return false;
    for (let i = 0; i < keys.length; i++) {
      const key = keys[i] as FieldKey;
      const name = names[i] as Name;
      if (typeof key === "number") {
        const start = entries[key + NAME_AT] as number;
        const count = (entries[key + VALUE_AT] as number) - start;
        if (count !== name.bytes.length || !hasBytes(text.bytes, start, name, count)) return false;
      } else if (key !== name && key.prefix !== name.prefix) return false;
    }
    return true;
  }

  listNames(): Name[] {
    return this.keys.map((_, i) => this.nameAt(i));
  }

  #isNamed(entry: number, name: Name): boolean {
    const { entries, text } = this.index;
    return hasBytes(text.bytes, entries[entry + NAME_AT] as number, name, name.bytes.length - 1);
  }

  #isAsScanned(i: number): boolean {
    const key = this.keys[i] as FieldKey;
    const field = this.#fields[i] as FieldValue;
    if (typeof key !== "number") return false;
    if (typeof field === "number") return field === key;
    return typeof field === "object" && field.entry === key && field.index === this.index;
  }

  #writeValue(output: ByteOutput, entry: number): void {
    const { entries, text } = this.index;
    output.addPart(text, entries[entry + VALUE_AT] as number, entries[entry + VALUE_END] as number);
  }
}

/** Returns the text of a row, without space between its fields. */
export function joinRow({ layout, values }: TextRow): string {
  let text = "{";
  for (let i = 0; i < values.length; i++) text += layout.separatorAt(i) + values[i];
  return `${text}}`;
}
