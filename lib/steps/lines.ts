import { Buffer } from "node:buffer";
import {
  ByteOutput,
  CellRows,
  isJson,
  type Lines,
  type RecordList,
  toJsonLines,
} from "../model/record/mod.ts";
import { DONE, rejected, type StepResult, type StepStatus } from "./step.ts";
import { warnOfTombstone } from "./tombstone.ts";

/** `Buffer.concat` costs more for each part than a second copy of a short one. */
const MAX_JOINED_PARTS = 100;
const OUTPUT = new ByteOutput();
const NEWLINE = 0x0a;
const NEWLINE_BYTES = Uint8Array.of(NEWLINE);

export const NO_LINE = rejected("the payload has several lines and is not JSON");

/** The payloads as lines. What cannot be a line gets its result at once. */
export function toLines(records: RecordList, status: StepStatus): {
  readonly lines: Buffer;
  readonly results: StepResult[];
} {
  const known = records.lines();
  const lines = known === undefined ? encodeCells(records) : encode(known);
  if (lines !== undefined) return { lines, results: records.indexes.map(() => DONE) };
  const parts: Uint8Array[] = [];
  const results = Array.from(records, (record) => {
    const line = toLine(record.payload);
    if (line?.length === 0) warnOfTombstone(record, status);
    if (line !== undefined) parts.push(line, NEWLINE_BYTES);
    return line === undefined ? NO_LINE : DONE;
  });
  return { lines: Buffer.concat(parts), results };
}

function encodeCells(records: RecordList): Buffer | undefined {
  using rows = CellRows.borrow();
  const isWhole = records.readCells(0, records.length, rows) === records.length;
  return isWhole ? toJsonLines(rows).copy() : undefined;
}

function encode(parts: Lines): Buffer {
  if (parts.every((part) => typeof part === "string")) return Buffer.from(parts.join(""));
  if (parts.length <= MAX_JOINED_PARTS) {
    return Buffer.concat(
      parts.map((it) => typeof it === "string" ? Buffer.from(it) : it.toBytes()),
    );
  }
  OUTPUT.clear();
  for (const part of parts) {
    if (typeof part === "string") OUTPUT.addText(part);
    else OUTPUT.addPart(part, part.start, part.end);
  }
  return OUTPUT.copy();
}

/** The payload without newlines. JSON has them only between values, where they can be removed. */
export function toLine(payload: Uint8Array): Uint8Array | undefined {
  if (!payload.includes(NEWLINE)) return payload;
  const text = Buffer.from(payload).toString();
  if (!isJson(text)) return undefined;
  return Buffer.from(text.replaceAll(/\s*[\r\n]\s*/g, ""));
}
