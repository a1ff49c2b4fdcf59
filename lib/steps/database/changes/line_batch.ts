/** Rows as the lines in which their database has sent them. They become JSON only if something reads them. */
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { SourceBatch } from "../../../model/record/mod.ts";
import type { RowLines, ScannedRows, Tuple } from "./ports.ts";
import type { RowFormat } from "./row_format.ts";

/** The JSON of a longer line could exceed the limit of a record, which only a list is checked for. */
const MAX_LINE_BYTES = STEP_LIMITS.sourceRecordBytes / 128;

export type LineOrigin = {
  readonly format: RowFormat;
  readonly metadata: ReadonlyMap<string, string>;
  readonly hasKeys: boolean;
  /** The records get the numbers after it. */
  readonly base: bigint;
  readonly positionAfter: (row: Tuple) => Uint8Array;
};

/** Undefined if the rows must be taken one by one. */
export function linesOf(rows: ScannedRows, format: RowFormat): RowLines | undefined {
  return format.columns.length > 0 ? rows.toLines?.(format.shape, MAX_LINE_BYTES) : undefined;
}

export function toLineBatch(lines: RowLines, origin: LineOrigin): SourceBatch {
  const { content, ranges, textRanges, decode } = lines;
  const { format, metadata, hasKeys, base, positionAfter } = origin;
  const numbers = new Float64Array(ranges.length / 2);
  for (let i = 0; i < numbers.length; i++) numbers[i] = i + 1;
  const lineAt = (index: number): string =>
    content.slice(textRanges[2 * index], textRanges[2 * index + 1]);
  // The payload, the key and the shape of a record are read after each other.
  let lastIndex = -1;
  let lastTuple: Tuple = [];
  const tupleAt = (index: number, line?: string): Tuple => {
    if (index !== lastIndex) lastTuple = decode(line ?? lineAt(index));
    lastIndex = index;
    return lastTuple;
  };
  const details = { metadata };
  return new SourceBatch({
    payloads: {
      content,
      ranges,
      textRanges,
      areLines: true,
      toRow: (line, index) => format.rowOf(tupleAt(index, line)),
      bulk: { shape: format.shape, addedBytes: format.layout.punctuationChars },
    },
    base,
    numbers,
    failed: new Set(),
    // A source reads as far ahead as it would with JSON.
    detailBytes: numbers.length * format.layout.punctuationChars,
    detailsAt: hasKeys && format.key.length > 0
      ? (index) => ({ metadata, key: Buffer.from(format.keyOf(tupleAt(index))) })
      : () => details,
    positionAt: (index) => positionAfter(tupleAt(index)),
    shapeAt: format.hasLiterals ? (index) => format.shapeOf(tupleAt(index)) : () => format.shape,
  });
}
