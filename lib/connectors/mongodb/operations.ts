import { Buffer } from "node:buffer";
import { type AnyBulkWriteOperation, BSON } from "mongodb";
import { formatValue } from "../../base/config/mod.ts";
import { isJson, RecordError, type StepRecord } from "../../model/record/mod.ts";
import { isTombstone } from "../../steps/tombstone.ts";
import type { Documents, Fields } from "./documents.ts";
import { MONGODB_LIMITS } from "./limits.ts";
import type { Options } from "./options.ts";

/** JSON grows at most so many times as BSON: a digit in a list can become a decimal, and a key is sent twice. */
const MAX_GROWTH = 32;

/** Returns the write for a record. Throws RecordError or InvalidJsonError. */
export function toOperation(
  record: StepRecord,
  options: Pick<Options, "key" | "deletes">,
  documents: Documents,
): AnyBulkWriteOperation {
  const operation = createOperation(record, options, documents);
  const { documentBytes } = MONGODB_LIMITS;
  const bytes = record.size * MAX_GROWTH < documentBytes ? 0 : BSON.calculateObjectSize(operation);
  if (bytes <= documentBytes) return operation;
  throw new RecordError(`the document is ${bytes} bytes as BSON; the limit is ${documentBytes}`);
}

function createOperation(
  record: StepRecord,
  { key, deletes }: Pick<Options, "key" | "deletes">,
  documents: Documents,
): AnyBulkWriteOperation {
  const change = record.mayBeChange ? record.change : undefined;
  const op = isTombstone(record) && change?.op !== "truncate" ? "delete" : change?.op;
  const { shape } = record;
  if (key.length === 0) {
    return { insertOne: { document: documents.fromPayload(record.text, shape) } };
  }
  if ((op === "delete" || op === "truncate") && !deletes) {
    throw new RecordError(`the record is a ${op}; set deletes: true, or filter it out`);
  }
  if (op === "other" && deletes) {
    throw new RecordError(`the metadata op is ${formatValue(change?.opName)}, which is no change`);
  }
  if (op === "truncate") return { deleteMany: { filter: {} } };
  const json = op === "delete" && record.payloadSize === 0 ? keyAsJson(record, key) : record.text;
  const document = documents.fromPayload(json, shape);
  const filter = toFilter(document, key);
  if (op === "delete") return { deleteOne: { filter } };
  if (change?.unchanged === undefined) {
    return { replaceOne: { filter, replacement: document, upsert: true } };
  }
  // `$set` would take a name with a dot for a path.
  const update = [{ $replaceWith: { $mergeObjects: ["$$ROOT", { $literal: document }] } }];
  return { updateOne: { filter, update, upsert: shape?.isPartial !== true } };
}

function toFilter(document: Fields, key: readonly string[]): Fields {
  const filter: Fields = new Map();
  for (const name of key) {
    const value = document.get(name) ?? null;
    // Null matches every document without the field, and a stored list matches each of its items.
    if (value === null || Array.isArray(value)) {
      const problem = value === null ? "is missing or null" : "is a list";
      throw new RecordError(`the key field ${formatValue(name)} ${problem}; a key needs one value`);
    }
    filter.set(name, value instanceof Map ? { $eq: value } : value);
  }
  return filter;
}

/** The key of a tombstone is `{"id":7}`, or for one field `7`. */
function keyAsJson(record: StepRecord, [name]: readonly string[]): string {
  const text = Buffer.from(record.key).toString();
  const json = isJson(text) ? text.trim() : JSON.stringify(text);
  return json.startsWith("{") ? json : `{${JSON.stringify(name)}:${json}}`;
}
