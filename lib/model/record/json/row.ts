import { appendItem, type Layout } from "./layout.ts";
import { endOfValue } from "./scan.ts";

/** An object as the JSON texts of its values. */
export type Row = { readonly layout: Layout; readonly values: readonly string[] };

const SPACE = 0x20;
/** Skipping more values one by one costs as much as cutting out all. */
const MAX_SKIPPED_VALUES = 8;

/** A valid JSON text with a known layout. Most pipelines read few of its values, so it is cut on demand. */
export class TextRow implements Row {
  #values: readonly string[] | undefined;
  #skippedCount = 0;

  constructor(readonly layout: Layout, private readonly text: string) {}

  get values(): readonly string[] {
    return this.#values ??= this.#cut();
  }

  valueAt(index: number): string {
    if (this.#values !== undefined || (this.#skippedCount += index) > MAX_SKIPPED_VALUES) {
      return this.values[index] as string;
    }
    const { text } = this;
    let start = this.#startAfter(0, 0);
    for (let i = 1; i <= index; i++) start = this.#startAfter(endOfValue(text, start), i);
    return text.slice(start, endOfValue(text, start));
  }

  #cut(): string[] {
    const { text } = this;
    const values = new Array<string>(this.layout.names.length);
    let end = 0;
    for (let i = 0; i < values.length; i++) {
      const start = this.#startAfter(end, i);
      values[i] = text.slice(start, end = endOfValue(text, start));
    }
    return values;
  }

  /** Where the value `index` starts. `at`: the brace or comma before its name. */
  #startAfter(at: number, index: number): number {
    const name = this.text.charCodeAt(at + 1) === SPACE ? at + 2 : at + 1;
    return name + (this.layout.prefixes[index] as string).length;
  }
}

/** A row with a new last field. */
export class ExtendedRow implements Row {
  #values: readonly string[] | undefined;

  constructor(readonly layout: Layout, readonly row: Row, readonly added: string) {}

  get values(): readonly string[] {
    return this.#values ??= appendItem(this.row.values, this.added);
  }

  /** Returns the text of this row, given the compact text of the shorter one. */
  extendText(text: string): string {
    const { prefixes } = this.layout;
    const comma = prefixes.length > 1 ? "," : "";
    return `${text.slice(0, -1)}${comma}${prefixes[prefixes.length - 1]}${this.added}}`;
  }

  valueAt(index: number): string {
    return index === this.layout.names.length - 1 ? this.added : valueIn(this.row, index);
  }
}

/** The length of all values together. */
export function valueChars(row: Row): number {
  if (row instanceof ExtendedRow) return valueChars(row.row) + row.added.length;
  let length = 0;
  for (const value of row.values) length += value.length;
  return length;
}

export function valueIn(row: Row, index: number): string {
  return row instanceof TextRow || row instanceof ExtendedRow
    ? row.valueAt(index)
    : row.values[index] as string;
}

/** Returns the last value with this name. */
export function findValue(row: Row, name: string): string | undefined {
  const index = row.layout.indexOf(name);
  return index === undefined ? undefined : valueIn(row, index);
}

/** Returns the text of a row, without space between its fields. */
export function joinRow({ layout: { separators }, values }: Row): string {
  let text = "{";
  for (let i = 0; i < values.length; i++) text += (separators[i] as string) + values[i];
  return `${text}}`;
}
