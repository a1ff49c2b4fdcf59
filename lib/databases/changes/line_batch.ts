/** The rows of a database as lines. They become cells or JSON only if something asks for that. */
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import {
  addLines,
  CellRows,
  type FieldType,
  type JsonPage,
  JsonPages,
  PAGE_ROWS,
  type RecentPages,
  type Shape,
  SourceBatch,
  toJsonPage,
} from "../../model/record/mod.ts";
import type { RowLines, ScannedRows, Tuple } from "./ports.ts";
import type { RowFormat } from "./row_format.ts";
import { decodeLine, encodeLines } from "./row_lines.ts";

/** How many times as long as its line a payload can be: with escapes, and with the names in composite values. */
const MAX_GROWTH = { flat: 8, nested: 128 } as const;

type Page = JsonPage & {
  readonly keys: Uint8Array;
  /** After a 0, the end of each key. */
  readonly keyEnds: readonly number[];
  readonly shapes: readonly Shape[];
};

export type LineOrigin = {
  readonly format: RowFormat;
  readonly metadata: ReadonlyMap<string, string>;
  readonly hasKeys: boolean;
  /** One for all batches of a table. */
  readonly recent: RecentPages;
  /** The records get the numbers after it. */
  readonly base: bigint;
  readonly positionAfter: (row: Tuple) => Uint8Array;
};

/** Undefined if the rows must be taken one by one. */
export function linesOf(rows: ScannedRows, format: RowFormat): RowLines | undefined {
  if (format.columns.length === 0) return undefined;
  const growth =
    MAX_GROWTH[format.shape.fields.some(({ type }) => hasNames(type)) ? "nested" : "flat"];
  // The JSON of a longer line could exceed the limit of a record, which only a list is checked for.
  const maxBytes = (STEP_LIMITS.sourceRecordBytes - 3 * format.punctuationChars) / growth;
  return rows.toLines ? rows.toLines(maxBytes) : encodeLines(rows, maxBytes);
}

function hasNames(type: FieldType): boolean {
  return type.kind === "list" ? hasNames(type.items) : type.kind === "object";
}

export function toLineBatch(lines: RowLines, origin: LineOrigin): SourceBatch {
  const { content, ranges, textRanges } = lines;
  const { format, metadata, hasKeys, recent, base, positionAfter } = origin;
  const count = ranges.length / 2;
  const numbers = new Float64Array(count);
  for (let i = 0; i < count; i++) numbers[i] = i + 1;
  const pages = new JsonPages(count, recent, (first, end) => toPage(lines, first, end, origin));
  const keyAt = (index: number): Uint8Array => {
    const { keys, keyEnds } = pages.pageOf(index);
    return keys.subarray(keyEnds[index % PAGE_ROWS], keyEnds[index % PAGE_ROWS + 1]);
  };
  const details = { metadata };
  const bulk = {
    shape: format.shape,
    addedBytesAt: () => format.punctuationChars,
    payloadAt: (index: number) => pages.payloadAt(index),
  };
  return new SourceBatch({
    payloads: { content, ranges, textRanges, areLines: true, bulk, cells: format.cells },
    base,
    numbers,
    failed: new Set(),
    // A source reads as far ahead as it would with JSON.
    detailBytes: count * format.punctuationChars,
    detailsAt: hasKeys ? (index) => ({ metadata, key: keyAt(index) }) : () => details,
    positionAt: (index) => positionAfter(tupleAt(lines, index)),
    shapeAt: (index) =>
      format.hasLiterals ? pages.pageOf(index).shapes[index % PAGE_ROWS] : format.shape,
  });
}

export function tupleAt({ content, textRanges }: RowLines, index: number): Tuple {
  return decodeLine(content.slice(textRanges[2 * index], textRanges[2 * index + 1]));
}

function toPage(lines: RowLines, first: number, end: number, origin: LineOrigin): Page {
  const { format, hasKeys } = origin;
  using rows = CellRows.borrow();
  rows.admit(format.cells.form);
  const shapes = new Array<Shape>(end - first).fill(format.shape);
  addLines(lines, format.cells, [first, end], rows, (index) => {
    shapes[index - first] = format.shapeOf(tupleAt(lines, index));
    return true;
  });
  const keys = hasKeys ? shapes.map((_, i) => format.keyOf(tupleAt(lines, first + i))) : [];
  const keyText = keys.join("");
  const { buffer, byteOffset, length } = Buffer.from(keyText);
  return {
    ...toJsonPage(rows),
    // Views of a Node Buffer are several times slower.
    keys: new Uint8Array(buffer, byteOffset, length),
    keyEnds: endsOf(keys, (it) => length === keyText.length ? it.length : Buffer.byteLength(it)),
    shapes,
  };
}

function endsOf<T>(items: readonly T[], sizeOf: (item: T) => number): number[] {
  const ends = [0];
  let end = 0;
  for (const item of items) ends.push(end += sizeOf(item));
  return ends;
}
