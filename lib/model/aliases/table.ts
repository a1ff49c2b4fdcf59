/** The options that can be written in several ways. */
import { isMap } from "../../base/mod.ts";
import {
  type Conversion,
  decode,
  milliseconds,
  renamed,
  toUsualDuration,
  ungrouped,
} from "./conversions.ts";
import { toKeyExpression, toKeyExpressions, toMessageKey } from "./key_expression.ts";

export type Scoped = {
  /** A role with a step, such as `sink http`, or a map of the manifest. A dot leads into an option. */
  readonly scopes: readonly string[];
};

export type Alias = Conversion & Scoped;

/** `toStored` gives equal values one form, since stages are compared and hashed by their text. */
type Shorthand = Scoped & { readonly name: string; toStored(value: unknown): unknown };

const FILE_WRITERS: readonly string[] = ["sink file", "sink s3", "sink http", "sink stdout"];
const WITH_INTERVAL: readonly string[] = ["source poll", "source postgres", "source mysql"];
const WITH_TIMEOUT: readonly string[] = [
  "source poll",
  "source download",
  "sink http",
  "transform lookup.http",
];

/** Rows are read from the first to the last. The row of a step is never removed: stored pipelines have it. */
export const ALIASES: readonly Alias[] = [
  // The family's manifests have these two names.
  { ...milliseconds("retryBackoffMs", "retryBackoff"), scopes: ["dlq"] },
  { ...milliseconds("maxRetryBackoffMs", "maxRetryBackoff"), scopes: ["dlq"] },
  // A stage has this field, which is shown as in a manifest.
  { ...milliseconds("maxWaitMs", "maxWait"), scopes: ["batch"] },
  { ...milliseconds("intervalMs", "interval"), scopes: WITH_INTERVAL },
  { ...milliseconds("timeoutMs", "timeout"), scopes: WITH_TIMEOUT },
  {
    ...ungrouped("sasl", ["username", "password", "mechanism"]),
    scopes: ["source kafka", "sink kafka"],
  },
  { ...renamed("key", "object"), scopes: ["sink s3"] },
  // Both spellings have `types`, so its value decides which one is meant.
  {
    ...renamed("types", "typeSet"),
    read: ({ types, schema }) =>
      isTypeSet(types) || (schema !== undefined && isReference(types))
        ? { typeSet: types }
        : undefined,
    scopes: FILE_WRITERS,
  },
  { ...renamed("schema", "types"), scopes: FILE_WRITERS },
];

export const SHORTHANDS: readonly Shorthand[] = [
  { name: "interval", toStored: toUsualDuration, scopes: WITH_INTERVAL },
  { name: "timeout", toStored: toUsualDuration, scopes: WITH_TIMEOUT },
  {
    name: "key",
    toStored: toList,
    scopes: ["sink postgres", "sink mysql", "sink sqlite", "sink mongodb"],
  },
  { name: "key", toStored: toDedupeKey, scopes: ["transform dedupe"] },
  { name: "key", toStored: toExpressions, scopes: ["transform lookup"] },
  { name: "key", toStored: toMessageKey, scopes: ["sink kafka"] },
  { name: "path", toStored: toOnlyItem, scopes: ["source file"] },
  {
    name: "exclude",
    toStored: (value) => isOnePattern(value) ? [value] : value,
    scopes: [
      "source file",
      "source postgres",
      "source mysql",
      "source sqlite",
      "source postgres_changes",
      "source mysql_changes",
    ],
  },
];

/** False for a list, also as JSON. A pattern can start with a bracket too. */
export function isOnePattern(value: unknown): boolean {
  return typeof value === "string" && typeof decode(value) !== "object";
}

function isTypeSet(value: unknown): boolean {
  return value === "all" || value === "spark";
}

function isReference(value: unknown): boolean {
  return isMap(value) && /^(env|file)$/.test(Object.keys(value).join());
}

function toList(key: unknown): unknown {
  return typeof key === "string" && !/^\s*[[{]/.test(key) ? [key] : key;
}

function toExpressions(key: unknown): unknown {
  const items = decode(key);
  if (!Array.isArray(items)) return toKeyExpression(key);
  const expressions = toKeyExpressions(items);
  return expressions.some((it, i) => it !== items[i]) ? expressions : key;
}

/** `[id]` is the same key as `id`. A list of one expression stays a list, since its keys can be stored. */
function toDedupeKey(key: unknown): unknown {
  const expressions = toExpressions(key);
  return expressions === key ? key : toOnlyItem(expressions);
}

function toOnlyItem(value: unknown): unknown {
  return Array.isArray(value) && value.length === 1 ? value[0] : value;
}
