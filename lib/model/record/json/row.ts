import { appendItem } from "./items.ts";
import type { Layout } from "./layout.ts";
import { skipKnownValue, unitAt } from "./scan.ts";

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

/** A valid JSON text with a known layout. Most pipelines read few of its values, so it is cut only up to those. */
export class TextRow implements Row {
  nested: Row["nested"];
  #values: string[] | undefined;
  #cutCount = 0;
  /** The brace or comma before the first field that is not cut. */
  #at = 0;

  constructor(readonly layout: Layout, private readonly text: string) {}

  get values(): readonly string[] {
    return this.#cut(this.layout.names.length);
  }

  valueAt(index: number): string {
    return this.#cut(index + 1)[index] as string;
  }

  #cut(count: number): string[] {
    const { text, layout: { prefixes } } = this;
    const values = this.#values ??= new Array<string>(prefixes.length);
    for (; this.#cutCount < count; this.#cutCount++) {
      const name = this.#at + (unitAt(text, this.#at + 1) === SPACE ? 2 : 1);
      const start = name + (prefixes[this.#cutCount] as string).length;
      this.#at = skipKnownValue(text, start);
      values[this.#cutCount] = text.slice(start, this.#at);
    }
    return values;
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
