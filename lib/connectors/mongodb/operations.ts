import { Buffer } from "node:buffer";
import { type AnyBulkWriteOperation, BSON } from "mongodb";
import { formatValue } from "../../base/config/mod.ts";
import { isJson, membersOf, RecordError, type StepRecord } from "../../model/record/mod.ts";
import { isTombstone } from "../../steps/tombstone.ts";
import type { Documents, Fields } from "./documents.ts";
import { findWrapper } from "./extended_json.ts";
import type { Claim } from "./insert_ids.ts";
import { MONGODB_LIMITS } from "./limits.ts";
import type { Options } from "./options.ts";

/** JSON grows at most so many times as BSON: a digit in a list can become a decimal, and a key is sent twice. */
const MAX_GROWTH = 32;

type KeyOptions = Pick<Options, "key" | "keepRow" | "merge" | "deletes">;

export type Write = {
  readonly operation: AnyBulkWriteOperation;
  /** The fields of the record; empty for a truncate. */
  readonly document: Fields;
  /** Set for an insert. */
  readonly claim?: Claim;
};

/** Returns the write for a record of a sink without `key`. Throws RecordError or InvalidJsonError. */
export function toInsert(record: StepRecord, claim: Claim, documents: Documents): Write {
  const document = documents.fromPayload(record.text, record.shape);
  if (!document.has("_id")) document.set("_id", claim.id);
  return checkSize(record, { operation: { insertOne: { document } }, document, claim });
}

/** Returns the write for a record of a sink with `key`. Throws RecordError or InvalidJsonError. */
export function toKeyedWrite(record: StepRecord, options: KeyOptions, documents: Documents): Write {
  return checkSize(record, createKeyedWrite(record, options, documents));
}

function checkSize(record: StepRecord, write: Write): Write {
  const { documentBytes } = MONGODB_LIMITS;
  if (record.size * MAX_GROWTH < documentBytes) return write;
  const bytes = BSON.calculateObjectSize(write.operation);
  if (bytes <= documentBytes) return write;
  throw new RecordError(`the document is ${bytes} bytes as BSON; the limit is ${documentBytes}`);
}

function createKeyedWrite(
  record: StepRecord,
  { key, keepRow, merge, deletes }: KeyOptions,
  documents: Documents,
): Write {
  const change = record.mayBeChange ? record.change : undefined;
  const op = isTombstone(record) && change?.op !== "truncate" ? "delete" : change?.op;
  const { shape } = record;
  if ((op === "delete" || op === "truncate") && !deletes) {
    throw new RecordError(`the record is a ${op}; set deletes: true, or filter it out`);
  }
  if (op === "other" && deletes) {
    throw new RecordError(`the metadata op is ${formatValue(change?.opName)}, which is no change`);
  }
  if (op === "truncate") return { operation: { deleteMany: { filter: {} } }, document: new Map() };
  const json = op === "delete" && record.payloadSize === 0 ? keyAsJson(record, key) : record.text;
  const document = documents.fromPayload(json, shape);
  const filter = toFilter(document, key);
  if (op === "delete") return { operation: { deleteOne: { filter } }, document };
  if (keepRow === "first") return toInsertIfAbsent(filter, document);
  const isWhole = change?.unchanged === undefined;
  if (isWhole && !merge) {
    return { operation: { replaceOne: { filter, replacement: document, upsert: true } }, document };
  }
  // `$set` would take a name with a dot for a path.
  const update = [{ $replaceWith: { $mergeObjects: ["$$ROOT", { $literal: document }] } }];
  const upsert = isWhole || shape?.isPartial !== true;
  return { operation: { updateOne: { filter, update, upsert } }, document };
}

function toInsertIfAbsent(filter: Fields, document: Fields): Write {
  const path = document.keys().find((name) => /^\$|\./.test(name));
  if (path !== undefined) {
    throw new RecordError(
      `with keepRow: first, MongoDB would take the field ${
        formatValue(path)
      } for a path; rename it`,
    );
  }
  const update = { $setOnInsert: document };
  return { operation: { updateOne: { filter, update, upsert: true } }, document };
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
    // A bare object could be an operator, and a bare regular expression is a pattern. `_id` is never a list.
    filter.set(name, name === "_id" ? { $eq: value } : { $eq: value, $not: { $type: "array" } });
  }
  return filter;
}

/** The key of a tombstone is `{"id":7}`, or for one field its value, such as `7` or `{"$oid":"…"}`. */
function keyAsJson(record: StepRecord, [name]: readonly string[]): string {
  const text = Buffer.from(record.key).toString();
  const json = isJson(text) ? text.trim() : JSON.stringify(text);
  const members = membersOf(json);
  const hasFields = members !== undefined && findWrapper(members) === undefined;
  return hasFields ? json : `{${JSON.stringify(name)}:${json}}`;
}
