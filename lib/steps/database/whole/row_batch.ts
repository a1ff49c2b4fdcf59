/** Rows of one table as the records of one push. */
import { Buffer } from "node:buffer";
import { NO_BYTES, STEP_LIMITS } from "../../../base/mod.ts";
import { type Shape, SourceBatch, type SourceRecords } from "../../../model/record/mod.ts";
import type { Tuple } from "../changes/ports.ts";
import type { RowFormat } from "../changes/row_format.ts";

/** Above it, a row can exceed the limit of a record, which only a list is checked for. */
const LARGE_BYTES = STEP_LIMITS.sourceRecordBytes / 2;

export class RowBatch {
  #rows: string[] = [];
  #chars = 0;
  /** By index: those with a literal. */
  #shapes = new Map<number, Shape>();

  constructor(
    private readonly format: RowFormat,
    private readonly metadata: ReadonlyMap<string, string>,
  ) {}

  get length(): number {
    return this.#rows.length;
  }

  get isFull(): boolean {
    return this.length >= STEP_LIMITS.pushRecords || this.#chars >= STEP_LIMITS.pushBytes;
  }

  add(tuple: Tuple): void {
    const { format } = this;
    const shape = format.shapeOf(tuple);
    if (shape !== format.shape) this.#shapes.set(this.length, shape);
    const payload = format.payloadOf(tuple);
    this.#rows.push(payload);
    this.#chars += payload.length;
  }

  /** Empties the batch. The records get the numbers after `base`. */
  take(base: bigint): SourceRecords {
    const payloads = toPayloads(this.#rows);
    const numbers = new Float64Array(this.length);
    for (let i = 0; i < numbers.length; i++) numbers[i] = i + 1;
    const batch = new SourceBatch({
      payloads,
      base,
      numbers,
      failed: new Set(),
      detailBytes: 0,
      ...describeRows(this.metadata, this.format.shape, this.#shapes),
    });
    this.#rows = [];
    this.#chars = 0;
    this.#shapes = new Map();
    return (payloads.ranges.at(-1) ?? 0) > LARGE_BYTES ? [...batch] : batch;
  }
}

function toPayloads(rows: readonly string[]): SourceBatch["parts"]["payloads"] {
  const content = `${rows.join("\n")}\n`;
  // A JSON column keeps its line breaks.
  const areLines = !content.includes("\r") && !rows.some((row) => row.includes("\n"));
  const textRanges = rangesOf(rows, (row) => row.length);
  if (Buffer.byteLength(content) === content.length) {
    return { content, areLines, ranges: textRanges };
  }
  return { content, areLines, textRanges, ranges: rangesOf(rows, (row) => Buffer.byteLength(row)) };
}

function rangesOf(rows: readonly string[], lengthOf: (row: string) => number): Uint32Array {
  const ranges = new Uint32Array(2 * rows.length);
  let at = 0;
  for (let i = 0; i < rows.length; i++) {
    ranges[2 * i] = at;
    ranges[2 * i + 1] = at += lengthOf(rows[i] as string);
    at++;
  }
  return ranges;
}

/** No run continues a whole read, so its position is empty. */
function describeRows(
  metadata: ReadonlyMap<string, string>,
  shape: Shape,
  shapes: ReadonlyMap<number, Shape>,
): Pick<SourceBatch["parts"], "detailsAt" | "positionAt" | "shapeAt"> {
  const details = { metadata };
  return {
    detailsAt: () => details,
    positionAt: () => NO_BYTES,
    shapeAt: shapes.size === 0 ? () => shape : (index) => shapes.get(index) ?? shape,
  };
}
