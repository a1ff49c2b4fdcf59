/** Adds the same fields to all records of a file. A record that has one already keeps its value. */
import { Buffer, isUtf8 } from "node:buffer";
import type { Reporter } from "../steps/step.ts";
import type { Message } from "../base/mod.ts";
import {
  cachedByShape,
  type Field,
  JsonObject,
  type Shape,
  SourceBatch,
  type SourceRecord,
  type SourceRecords,
} from "../model/record/mod.ts";
import { payloadsOf } from "./block_reader.ts";
import { LARGE_BYTES } from "./file_records.ts";

export type AddedField = { readonly field: Field; readonly json: string };

/** Undefined if the text is not a JSON object. */
type ExtendText = (text: string) => string | undefined;
type ExtendShape = (shape: Shape | undefined) => Shape | undefined;

const NO_OBJECT: Message = {
  text:
    "the record is not a JSON object, so it cannot get the columns in its path; set partitions: false",
  options: [["partitions", "false"]],
};

export function addingFields(
  added: readonly AddedField[],
  status: Reporter,
): (records: SourceRecords) => SourceRecords {
  const extendText = textExtender(added);
  const withFields = cachedByShape((shape): Shape => {
    const fields = added.map(({ field }) => field)
      .filter(({ name }) => !shape.fields.some((it) => it.name === name));
    return { ...shape, fields: [...shape.fields, ...fields] };
  });
  const extendShape: ExtendShape = (shape) => shape && withFields(shape);
  return (records) =>
    (records instanceof SourceBatch && extendBatch(records, extendText, extendShape)) ||
    Array.from(records, (record) => extendRecord(record, extendText, extendShape, status));
}

function textExtender(added: readonly AddedField[]): ExtendText {
  const members = added.map(({ field: { name }, json }) => {
    const key = JSON.stringify(name);
    return { name, key, text: `${key}:${json}` };
  });
  const end = `,${members.map(({ text }) => text).join()}}`;
  return (text) => {
    const isPlain = text.startsWith('{"') && text.endsWith("}") &&
      !members.some(({ key }) => text.includes(key));
    if (isPlain) return text.slice(0, -1) + end;
    const object = JsonObject.parse(text);
    if (object === undefined) return undefined;
    const lacked = members.filter(({ name }) => object.get(name) === undefined);
    const own = object.prefixes.map((prefix, i) => prefix + object.values[i]);
    return `{${[...own, ...lacked.map(({ text }) => text)].join()}}`;
  };
}

/** Undefined unless each record gives a line. */
function extendBatch(
  batch: SourceBatch,
  extendText: ExtendText,
  extendShape: ExtendShape,
): SourceBatch | undefined {
  const { parts } = batch;
  if (parts.failed.size > 0) return undefined;
  const lines: string[] = [];
  for (let i = 0; i < batch.length; i++) {
    const isText = batch.hasTextAt(i) || isUtf8(batch.payloadAt(i));
    const line = isText ? extendText(batch.textAt(i)) : undefined;
    // A UTF-16 unit has at most 3 bytes in UTF-8.
    if (line === undefined || line.includes("\n") || 3 * line.length > LARGE_BYTES) {
      return undefined;
    }
    lines.push(line);
  }
  const payloads = { ...payloadsOf(lines), areLines: true };
  return new SourceBatch({ ...parts, payloads, shapeAt: shapesOf(parts.shapeAt, extendShape) });
}

/** Outside `extendBatch`, where the closure would keep the lines. */
function shapesOf(
  shapeAt: SourceBatch["parts"]["shapeAt"],
  extendShape: ExtendShape,
): SourceBatch["parts"]["shapeAt"] {
  return shapeAt && ((index) => extendShape(shapeAt(index)));
}

function extendRecord(
  record: SourceRecord,
  extendText: ExtendText,
  extendShape: ExtendShape,
  status: Reporter,
): SourceRecord {
  const { payload, sequence, metadata, shape, error } = record;
  if (error !== undefined) return record;
  const text = isUtf8(payload) ? extendText(Buffer.from(payload).toString()) : undefined;
  if (text === undefined) status.report({ kind: "error", ...NO_OBJECT });
  return {
    sequence,
    metadata,
    payload: text === undefined ? payload : Buffer.from(text),
    shape: extendShape(shape),
    error: text === undefined
      ? `${metadata?.get("file")}:${metadata?.get("line")}: ${NO_OBJECT.text}`
      : undefined,
    // It costs a checksum of the text before it.
    get position() {
      return record.position;
    },
  };
}
