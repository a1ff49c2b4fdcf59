import { appendItem } from "./items.ts";
import type { Layout } from "./layout.ts";
import { endOfValue, unitAt } from "./scan.ts";

/** An object as the JSON texts of its values. */
export type Row = {
  readonly layout: Layout;
  readonly values: readonly string[];
  /** The rows of the values that have been cut, by index. */
  nested?: (Row | undefined)[] | undefined;
  /** The values that expressions have parsed, by index. */
  parsed?: unknown[] | undefined;
};

const SPACE = 0x20;
/** Skipping more values one by one costs as much as cutting out all. */
const MAX_SKIPPED_VALUES = 8;

/** A valid JSON text with a known layout. Most pipelines read few of its values, so it is cut on demand. */
export class TextRow implements Row {
  nested: Row["nested"];
  #values: readonly string[] | undefined;
  #skippedCount = 0;

  constructor(readonly layout: Layout, private readonly text: string) {}

  get values(): readonly string[] {
    return this.#values ??= this.#cut();
  }

  valueAt(index: number): string {
    if (this.#values !== undefined || (this.#skippedCount += index + 1) > MAX_SKIPPED_VALUES) {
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
    const name = unitAt(this.text, at + 1) === SPACE ? at + 2 : at + 1;
    return name + (this.layout.prefixes[index] as string).length;
  }
}

/** A row with a new last field. */
export class ExtendedRow implements Row {
  nested: Row["nested"];
  #values: readonly string[] | undefined;

  constructor(readonly layout: Layout, readonly row: Row, readonly added: string) {}

  get values(): readonly string[] {
    return this.#values ??= appendItem(this.row.values, this.added);
  }

  /** Returns the text of this row, given the compact text of the shorter one. */
  extendText(text: string): string {
    const { layout } = this;
    return text.slice(0, -1) + `${layout.separatorAt(layout.names.length - 1)}${this.added}}`;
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

/** Returns the text of a row, without space between its fields. */
export function joinRow({ layout, values }: Row): string {
  let text = "{";
  for (let i = 0; i < values.length; i++) text += layout.separatorAt(i) + values[i];
  return `${text}}`;
}
