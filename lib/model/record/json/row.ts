import type { Layout } from "./layout.ts";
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
    if (this.#values !== undefined) return this.#values;
    // `concat` takes ten times as long.
    const before = this.row.values;
    const values = new Array<string>(before.length + 1);
    for (let i = 0; i < before.length; i++) values[i] = before[i] as string;
    values[before.length] = this.added;
    return this.#values = values;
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
