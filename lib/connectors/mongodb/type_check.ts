/** Finds values that MongoDB accepts, although their type defeats a key or a TTL index. */
import { formatValue } from "../../base/config/mod.ts";
import type { Notice } from "../../steps/step.ts";
import { type Fields, hasStringAt } from "./documents.ts";

export type StoredTypes = {
  /** The paths that have a TTL index. */
  readonly ttlFields: readonly string[];
  /** The types of each key field in a sample of the documents. */
  readonly keyTypes: ReadonlyMap<string, Set<string>>;
};

/** By class of the driver. A query finds a number whatever its type is, and a symbol as a string. */
const TYPE_NAMES: ReadonlyMap<unknown, string> = new Map([
  ["ObjectId", "objectId"],
  ["Long", "number"],
  ["Double", "number"],
  ["Decimal128", "number"],
  ["BSONSymbol", "string"],
  ["Binary", "binData"],
  ["Timestamp", "timestamp"],
  ["BSONRegExp", "regex"],
  ["Code", "javascript"],
  ["MinKey", "minKey"],
  ["MaxKey", "maxKey"],
]);

/** Returns the same name for all values that can be equal; undefined for null or a list, which are no key. */
export function typeNameOf(value: unknown): string | undefined {
  if (value === null || value === undefined || Array.isArray(value)) return undefined;
  if (typeof value === "bigint") return "number";
  if (typeof value !== "object") return typeof value;
  if (value instanceof Date) return "date";
  return TYPE_NAMES.get((value as { _bsontype?: unknown })._bsontype) ?? "object";
}

/** Returns the warnings for documents that were written. The first one sets the key's types of an empty collection. */
export function checkTypes(
  collection: string,
  documents: readonly Fields[],
  { ttlFields, keyTypes }: StoredTypes,
): Notice[] {
  return [
    ...ttlFields.flatMap((field) => checkTtl(collection, documents, field)),
    ...[...keyTypes].flatMap(([field, stored]) => checkKey(collection, documents, field, stored)),
  ];
}

function checkTtl(collection: string, documents: readonly Fields[], field: string): Notice[] {
  const path = field.split(".");
  const count = documents.filter((document) => hasStringAt(document, path)).length;
  if (count === 0) return [];
  return [{
    kind: "count",
    code: "type_doubtful",
    key: `ttl ${collection} ${field}`,
    unit: "value",
    count,
    text: `stored as strings in the field ${formatValue(field)} of ${collection}, ` +
      'whose TTL index expires only dates; write {"$date": …}',
  }];
}

function checkKey(
  collection: string,
  documents: readonly Fields[],
  field: string,
  stored: Set<string>,
): Notice[] {
  const notices: Notice[] = [];
  for (const [type, { length }] of Map.groupBy(documents, (it) => typeNameOf(it.get(field)))) {
    if (type === undefined) continue;
    if (stored.size === 0) stored.add(type);
    const others = [...stored].filter((it) => it !== type);
    if (others.length === 0) continue;
    const remedy = others.includes("objectId") ? 'write {"$oid": …}' : "convert the field";
    notices.push({
      kind: "count",
      // A collection can mix types on purpose.
      code: stored.has(type) ? "type_doubtful" : "key_type_differs",
      key: `key type ${collection} ${field} ${type}`,
      unit: "record",
      count: length,
      text: `written with the type ${type} in the key field ${formatValue(field)}, so no ` +
        `document of ${collection} with the type ${others.join(" or ")} can match; ${remedy}`,
    });
  }
  return notices;
}
