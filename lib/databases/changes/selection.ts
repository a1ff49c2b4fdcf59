/** The options `tables` and `exclude` of a source. */
import { crc32 } from "node:zlib";
import * as z from "zod";
import { adviceOf } from "../../steps/advice.ts";
import { matchesPattern } from "../../steps/names.ts";
import {
  type ConfiguredStep,
  DecisionError,
  type Finding,
  PermanentError,
  type StepContext,
} from "../../steps/step.ts";
import { whyExclusionFails } from "../../steps/unused_exclusion.ts";
import { patterns } from "../../steps/options/schema.ts";

export type Selection = {
  /** Names and patterns; undefined for all tables. */
  readonly tables?: readonly string[] | undefined;
  readonly exclude?: readonly string[] | undefined;
};

export type TableName = { readonly schema: string; readonly name: string };

/** A table of a database that has inheritance says which tables inherit from it. */
export type Inherited = TableName & {
  readonly oid?: number;
  readonly childTables?: readonly { readonly oid: number }[];
};

/** A table that is selected, but cannot be read. */
export type SkippedTable = {
  readonly sqlName: string;
  /** With the remedy. */
  readonly problem: string;
  readonly isMissing?: boolean;
  /** The option `tables` has its name. */
  readonly isNamed: boolean;
};

export type Selected = {
  /** The entries of `tables` that are no patterns. Their tables may not exist. */
  readonly names: readonly string[];
  /** The tables that a pattern or the default selects. */
  readonly matched: readonly TableName[];
  /** The patterns without a table. */
  readonly unmatched: readonly SkippedTable[];
  readonly isExcluded: (table: TableName) => boolean;
  /** Returns the entries of `exclude` that match neither a listed table nor one that `isExcluded` has got. */
  readonly findUnusedExcludes: () => string[];
};

/** Those that sinks and sources create for themselves. */
const OWN_TABLES =
  /^conveyor_(tables|requests|progress|cutover|loads|locks|(new|old)_[\da-f]{16})$/;
const LISTED_NAMES = 10;

export const EXCLUDE_OPTION: z.ZodOptional<ReturnType<typeof patterns>> = patterns()
  .optional().meta({
    description: "Names or patterns of tables that are left out",
  });

/** For `checkLoop`. */
export function checkOwnTables(
  { config }: ConfiguredStep,
  sinks: readonly ConfiguredStep[],
): Finding[] {
  const isNarrowed = ["tables", "exclude", "publication"].some((it) => config.has(it));
  if (isNarrowed || !sinks.some((it) => it.config.get("url") === config.get("url"))) return [];
  const message =
    "is that of a sink too, so the source would read the rows that it writes, for ever; " +
    "add a pattern for the sink's tables to exclude";
  return [{ severity: "warning", path: "config.url", message }];
}

/** Whether `select` needs the tables of the database. */
export function needsListing({ tables, exclude = [] }: Selection): boolean {
  return exclude.length > 0 || (tables?.some((it) => it.includes("*")) ?? true);
}

/** `isNear`: whether the default, and a pattern without a schema, apply to a table. */
export function select(
  { tables, exclude = [] }: Selection,
  all: readonly TableName[],
  { isNear = () => true, ignoresCase = false }: {
    readonly isNear?: (table: TableName) => boolean;
    readonly ignoresCase?: boolean;
  } = {},
): Selected {
  const excluded = exclude.map((it) => matcherOf(it, ignoresCase, () => true));
  const seen = new Set(all);
  const isExcluded = (table: TableName): boolean => {
    seen.add(table);
    return excluded.some((matches) => matches(table));
  };
  // A name can have a star.
  const isPattern = (entry: string): boolean =>
    entry.includes("*") &&
    !all.some(({ schema, name }) => entry === name || entry === `${schema}.${name}`);
  const candidates = all.filter(({ name }) => !OWN_TABLES.test(name));
  const patterns = (tables?.filter(isPattern) ?? ["*"])
    .map((text) => ({ text, matches: matcherOf(text, ignoresCase, isNear) }));
  const unmatched = patterns.filter(({ matches }) => tables && !candidates.some(matches));
  return {
    names: tables?.filter((it) => !isPattern(it)) ?? [],
    matched: candidates.filter((it) =>
      patterns.some(({ matches }) => matches(it)) && !isExcluded(it)
    ),
    unmatched: unmatched.map(({ text }) => ({
      sqlName: text,
      problem: `no table matches ${text}; correct it, or remove it from tables`,
      isNamed: false,
    })),
    isExcluded,
    findUnusedExcludes: () => exclude.filter((_, i) => !seen.values().some(excluded[i]!)),
  };
}

function matcherOf(
  pattern: string,
  ignoresCase: boolean,
  isNear: (table: TableName) => boolean,
): (table: TableName) => boolean {
  const fold = (text: string): string => ignoresCase ? text.toLowerCase() : text;
  const folded = fold(pattern);
  return (table) =>
    pattern.includes(".")
      ? matchesPattern(folded, fold(`${table.schema}.${table.name}`))
      : isNear(table) && matchesPattern(folded, fold(table.name));
}

/** The order in which a sink with the same foreign keys accepts their rows. */
export function parentsFirst<
  T extends { readonly oid: number; readonly parents: readonly number[] },
>(
  tables: readonly (T | undefined)[],
): T[] {
  const rest = new Map(tables.flatMap((table) => table ? [[table.oid, table]] : []));
  const sorted: T[] = [];
  const visit = (oid: number): void => {
    const table = rest.get(oid);
    if (table === undefined) return;
    rest.delete(oid);
    table.parents.forEach(visit);
    sorted.push(table);
  };
  for (const oid of rest.keys()) visit(oid);
  return sorted;
}

/** Returns a function that finds those of `tables` from which one inherits, directly or not. */
export function findParents<T extends Inherited>(tables: readonly T[]): (table: Inherited) => T[] {
  const parents = tables.filter(({ childTables = [] }) => childTables.length > 0);
  const parentsOf = ({ oid }: Inherited): T[] =>
    parents.filter(({ childTables }) => childTables?.some((it) => it.oid === oid))
      .flatMap((parent) => [parent, ...parentsOf(parent)]);
  return parentsOf;
}

/** Returns the metadata of the rows of a table. A query has none. */
export function metadataOfTable(name: TableName | undefined): ReadonlyMap<string, string> {
  return new Map(name && [["schema", name.schema], ["table", name.name]]);
}

/** As in `LogPosition.listed`. */
export function checksumOf({ tables = [], exclude = [] }: Selection): number {
  return crc32(JSON.stringify([...tables.toSorted(), ...exclude.toSorted().map((it) => [it])]));
}

/** For a message. */
export function listNames(tables: readonly { readonly sqlName: string }[]): string {
  const names = tables.slice(0, LISTED_NAMES).map(({ sqlName }) => sqlName).join(", ");
  const restCount = tables.length - LISTED_NAMES;
  return restCount > 0 ? `${names} and ${restCount} more` : names;
}

/** After a typo in `exclude`, the target would get what it must not. `read` are the selected tables. Throws DecisionError. */
export function refuseUnusedExcludes(
  entries: readonly string[],
  read: readonly Pick<TableName, "name">[],
  { mode }: Pick<StepContext, "mode">,
): void {
  const { exclude, excludeColumns } = adviceOf(mode).options;
  const names = read.map(({ name }) => name);
  for (const entry of entries) {
    const isColumn = names.some((name) => entry.toLowerCase().startsWith(`${name.toLowerCase()}.`));
    const problem = isColumn
      ? `${entry} matches no table; to leave out a column, use ${excludeColumns}`
      : whyExclusionFails(entry, names, "table");
    if (problem !== undefined) throw new DecisionError(`${exclude}: ${problem}`);
  }
}

/** A job that cannot read all that it was asked to reads nothing. */
export function refuseSkipped([first, ...others]: readonly SkippedTable[]): void {
  if (first === undefined) return;
  const more = others.length > 0 ? ` (${others.length} more cannot be read)` : "";
  throw new PermanentError(`${first.problem}${more}`);
}
