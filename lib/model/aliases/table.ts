/** Every option that has an older spelling. A row is never removed: stored pipelines have it. */
import { isMap } from "../../base/mod.ts";
import {
  type Conversion,
  decode,
  extended,
  milliseconds,
  renamed,
  ungrouped,
} from "./conversions.ts";
import { toKeyExpression, toKeyExpressions, toMessageKey } from "./key_expression.ts";

export type Alias = Conversion & {
  /** A role with a step, such as `sink http`, or a map of the manifest. A dot leads into an option. */
  readonly scopes: readonly string[];
};

/** The first feature version that reads the current spellings in a stored pipeline. */
export const SPELLINGS_SINCE = 8;

const FILE_WRITERS: readonly string[] = ["sink file", "sink s3", "sink http", "sink stdout"];

/** Rows are read from the first to the last, and written in reverse. */
export const ALIASES: readonly Alias[] = [
  { ...milliseconds("backoffMs", "backoff"), scopes: ["retry"] },
  { ...milliseconds("maxBackoffMs", "maxBackoff"), scopes: ["retry"] },
  { ...milliseconds("retryBackoffMs", "retryBackoff"), scopes: ["dlq"] },
  { ...milliseconds("maxRetryBackoffMs", "maxRetryBackoff"), scopes: ["dlq"] },
  { ...milliseconds("maxWaitMs", "maxWait"), scopes: ["batch"] },
  {
    ...milliseconds("intervalMs", "interval"),
    scopes: ["source poll", "source postgres", "source mysql"],
  },
  {
    ...milliseconds("timeoutMs", "timeout"),
    scopes: ["source poll", "source download", "sink http", "transform lookup.http"],
  },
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
    write: ({ typeSet }) => isTypeSet(typeSet) || isReference(typeSet) ? typeSet : undefined,
    scopes: FILE_WRITERS,
  },
  {
    ...renamed("schema", "types"),
    isUsed: ({ types }) => isMap(decode(types)) && !isReference(types),
    scopes: FILE_WRITERS,
  },
  {
    ...extended("key", toList),
    scopes: ["sink postgres", "sink mysql", "sink sqlite", "sink mongodb"],
  },
  { ...extended("key", toDedupeKey), scopes: ["transform dedupe"] },
  { ...extended("key", toExpressions), scopes: ["transform lookup"] },
  { ...extended("key", toMessageKey), scopes: ["sink kafka"] },
  { ...extended("path", toOnlyItem), scopes: ["source file"] },
  {
    ...extended("exclude", (value) => isOnePattern(value) ? [value] : value),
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
