/** The options of `lookup`, of which each system adds one. */
import * as z from "zod";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { LookupSystem } from "../lookup_systems/system.ts";
import { checkPath } from "../../steps/options/field_paths.ts";
import { checkCsvOptions, FORMAT_OPTIONS } from "../../formats/options/format_options.ts";
import { checkRecordKey, itemsOf, recordKey } from "../../steps/options/record_key.ts";
import { asReference } from "../../steps/options/reference.ts";
import { duration, field, integer, isMap } from "../../steps/options/schema.ts";
import type { Finding, Written } from "../../steps/step.ts";
import type { CacheLimits } from "./answer_cache.ts";
import { size } from "../../steps/options/output_options.ts";

const CACHE_SIZE: z.ZodType<number> = size().refine(
  (bytes) => bytes <= STEP_LIMITS.lookupCacheBytesMax,
  { error: `must be at most ${STEP_LIMITS.lookupCacheBytesMax} bytes` },
);

const CACHE = z.strictObject({
  maxKeys: integer(0, STEP_LIMITS.lookupCacheKeysMax).optional().meta({
    description: "Keys whose answers are kept; 0 turns the cache off",
  }),
  maxBytes: CACHE_SIZE.optional().meta({
    description: "Memory that the answers may take",
  }),
  ttl: duration().optional().meta({ description: "Lifetime of an answer, such as `10m`" }),
  missTtl: duration().optional().meta({ description: "Lifetime of a miss; at most `ttl`" }),
});

const COMMON_OPTIONS = z.strictObject({
  file: z.string().min(1).optional().meta({
    description: "Path of a [file](#a-file) with the table",
  }),
  column: z.union([z.string().min(1), z.array(z.string().min(1)).min(1)], {
    error: "must be the name of a column, or a list of names",
  }).transform((written) => namesOf(written) ?? [written as string]).optional()
    .meta({
      description: "Column that has the keys, or a list of columns; required, except with `http`",
    }),
  key: recordKey().optional().meta({
    description:
      "Field or expression for the key of a record, or a list with one for each column; required with `column`",
  }),
  into: field().meta({ description: "Field that gets the row, as an object" }),
  missing: z.union([z.enum(["dead_letter", "null"]), z.null()], {
    error: "must be dead_letter or null",
  }).default("dead_letter").meta({ description: "Result if no row has the key" }),
  cache: CACHE.optional().meta({
    description: "Size and lifetimes of [the cache](#the-cache) for a database or an API",
  }),
  ...FORMAT_OPTIONS,
});

/** The options of a system are under its name. */
export type Options = z.output<typeof COMMON_OPTIONS> & Written;

export function lookupOptions(systems: readonly LookupSystem[]): z.ZodType<Options> {
  const { file, ...rest } = COMMON_OPTIONS.shape;
  const ofSystems = systems.map(({ name, options }) => [
    name,
    options.optional().meta({ description: options.description }),
  ]);
  const places = ["file", ...systems.map(({ name }) => name)];
  const lacks = (options: Written, name: string): boolean =>
    options[name] === undefined && findSystem(systems, options)?.hasColumns !== false;
  const schema = z.strictObject({ file, ...Object.fromEntries(ofSystems), ...rest })
    .refine((it: Written) => places.filter((name) => it[name] !== undefined).length === 1, {
      error: `needs exactly one of ${places.join(", ")}`,
      when: isMap,
    })
    .refine((it) => !lacks(it, "column"), { path: ["column"], error: "is missing", when: isMap })
    .refine((it) => !lacks(it, "key"), { path: ["key"], error: "is missing", when: isMap });
  return schema as z.ZodType as z.ZodType<Options>;
}

/** Undefined for a file. */
export function findSystem(
  systems: readonly LookupSystem[],
  options: Written,
): LookupSystem | undefined {
  return systems.find(({ name }) => options[name] !== undefined);
}

export function cacheLimitsOf({ cache = {} }: Options): CacheLimits {
  const {
    maxKeys = STEP_LIMITS.lookupCacheKeys,
    maxBytes = STEP_LIMITS.lookupCacheBytes,
    ttl = STEP_LIMITS.lookupTtlMs,
    missTtl = STEP_LIMITS.lookupMissTtlMs,
  } = cache;
  return { maxKeys, maxBytes, ttl, missTtl: Math.min(missTtl, ttl) };
}

export function checkLookup(systems: readonly LookupSystem[], written: Written): Finding[] {
  const system = findSystem(systems, written);
  return [
    ...written.key === undefined ? [] : checkRecordKey(written.key),
    ...checkColumns(written),
    ...checkPath("into", written.into),
    ...system === undefined ? checkFile(written) : checkSystem(system, written),
  ];
}

function checkFile(written: Written): Finding[] {
  return [
    ...checkCsvOptions(written),
    ...refuse(written, ["cache"], "is not for a file, whose whole table is in memory; remove it"),
  ];
}

function checkSystem({ name, check, hasColumns }: LookupSystem, written: Written): Finding[] {
  const own = written[name] as Written;
  const findings = asReference(own) === undefined ? check?.(own) ?? [] : [];
  const inUrl = `is not for ${name}; remove it, and put the key into url with \${…}`;
  return [
    ...findings.map((it) => ({ ...it, path: `${name}.${it.path}` })),
    ...refuse(written, Object.keys(FORMAT_OPTIONS), "is only for file; remove it"),
    ...hasColumns ? [] : refuse(written, ["column", "key"], inUrl),
    ...checkLifetimes(written),
  ];
}

function checkLifetimes({ cache }: Written): Finding[] {
  const { ttl = STEP_LIMITS.lookupTtlMs, missTtl = 0 } = CACHE.safeParse(cache).data ?? {};
  const message = `is longer than ttl, which is ${ttl / 1_000} s; lower it, or raise ttl`;
  return missTtl > ttl ? [{ severity: "error", path: "cache.missTtl", message }] : [];
}

function refuse(written: Written, names: readonly string[], message: string): Finding[] {
  return names.filter((name) => written[name] !== undefined)
    .map((path) => ({ severity: "error", path, message }));
}

/** Undefined unless `column` is a list of names. */
function namesOf(column: unknown): readonly string[] | undefined {
  const items = itemsOf(column);
  return items?.length && items.every((item) => typeof item === "string") ? items : undefined;
}

function checkColumns({ key, column }: Written): Finding[] {
  // A reference is not known yet, and a single expression can return a list.
  const isReference = typeof column === "object" && !Array.isArray(column);
  const keyCount = itemsOf(key)?.length;
  const columnCount = namesOf(column)?.length ?? 1;
  if (isReference || keyCount === undefined || keyCount === columnCount) return [];
  const message = `has ${keyCount} and column has ${columnCount} items; give one expression for ` +
    "each column";
  return [{ severity: "error", path: "key", message }];
}
