/** Finds the tables that the options of the source select. */
import {
  needsListing,
  parentsFirst,
  refuseSkipped,
  select,
  type Selection,
  type SkippedTable,
} from "../../databases/changes/selection.ts";
import type { SourceOptions } from "../../databases/tables/options.ts";
import { quoteTable } from "../../databases/sql/column_types.ts";
import { PermanentError, type StepContext } from "../../steps/step.ts";
import type { Query } from "./connection/database.ts";
import { Link } from "./replication/link.ts";
import {
  listTables,
  lookUp,
  quotedNameOf,
  type Table,
  whyRowsAreHidden,
  whySchemaIsClosed,
} from "./replication/tables.ts";
import { applyExclusions } from "../../databases/tables/exclusions.ts";
import { adviceOf } from "../../steps/advice.ts";

type FoundTables = {
  readonly tables: readonly Table[];
  readonly skipped: readonly SkippedTable[];
  readonly unusedExcludes?: readonly string[];
};

/** Returns the tables that the options select, and those of them that cannot be read. */
export async function findTables(
  link: Link,
  options: SourceOptions,
  context: StepContext,
): Promise<FoundTables> {
  const { table } = options;
  const found = table === undefined ? await findSelected(queryOf(link), options) : {
    tables: [{ ...await findNamed(queryOf(link), table), includesChildTables: true }],
    skipped: [],
  };
  const tables = applyExclusions(options, found, context);
  const unreadable = tables.flatMap((it) => {
    const problem = whyUnreadable(it, table === undefined);
    return problem === undefined ? [] : { sqlName: it.sqlName, problem, isNamed: true };
  });
  const without = (skipped: readonly SkippedTable[]): Table[] =>
    tables.filter(({ sqlName }) => !skipped.some((it) => it.sqlName === sqlName));
  const skipped = [
    ...found.skipped,
    ...unreadable,
    ...await findHiddenColumns(link, without(unreadable), context),
  ];
  if (table !== undefined) refuseSkipped(skipped);
  return { tables: without(skipped), skipped };
}

export function queryOf(link: Link): Query {
  return (statement, parameters) => link.query(statement, {}, parameters);
}

/** The role may read some columns of each table, as `isReadable` says. It needs all that are not excluded. */
async function findHiddenColumns(
  link: Link,
  tables: readonly Table[],
  { mode }: StepContext,
): Promise<SkippedTable[]> {
  const hidden = await link.query<{ readonly oid: number; readonly names: readonly string[] }>(
    `select attrelid as oid, array_agg(attname::text) as names from pg_attribute
    where attrelid = any('{${tables.map(({ oid }) => oid)}}') and attnum > 0 and not attisdropped
      and not has_column_privilege(attrelid, attnum, 'select') group by 1`,
  );
  return tables.flatMap(({ oid, sqlName, role, columns }) => {
    const own = hidden.find((it) => it.oid === oid)?.names;
    const names = columns.flatMap(({ name }) => own?.includes(name) ? name : []).join(", ");
    const problem =
      `the role may not read ${names} of table ${sqlName}; run \`grant select on ${sqlName} to ${role}\`, ` +
      `or leave them out with ${adviceOf(mode).options.excludeColumns}`;
    return names === "" ? [] : { sqlName, problem, isNamed: true };
  });
}

function whyUnreadable(table: Table, isListed: boolean): string | undefined {
  if (!/[rpvmfu]/.test(table.kind)) return `${table.sqlName} is not a table or view`;
  const problem = whySchemaIsClosed(table) ?? whyRowsAreHidden(table);
  if (isListed) return problem && `${problem}, or add it to exclude`;
  return table.isHidden ? `${problem}, or read the visible rows with a query` : problem;
}

async function findNamed(query: Query, name: string): Promise<Table> {
  const [table] = await lookUp(query, [quoteTable(name)], "all");
  if (table === undefined) throw new PermanentError(`there is no table ${name}`);
  return table;
}

async function findSelected(query: Query, selection: Selection): Promise<FoundTables> {
  const all = needsListing(selection) ? await listTables(query) : [];
  const { names, matched, unmatched, isExcluded, findUnusedExcludes } = select(selection, all);
  const quoted = [...names.map(quoteTable), ...matched.map(quotedNameOf)];
  const found = await lookUp(query, quoted, "all");
  const missing = names.filter((_, i) => found[i] === undefined).map((sqlName) => {
    const problem = `there is no table ${sqlName}; correct it, or remove it from tables`;
    return { sqlName, problem, isNamed: true };
  });
  const skipped = [...unmatched, ...missing];
  const selected = parentsFirst(found).filter((it) => !isExcluded(it));
  if (selected.length + skipped.length === 0) {
    throw new PermanentError("exclude leaves no table; correct it");
  }
  const oids = new Set(selected.map(({ oid }) => oid));
  const isListed = (it: Table): boolean => oids.has(it.oid) || isExcluded(it);
  const tables: Table[] = [];
  // A partition is read with its table.
  for (const table of selected) {
    if (table.partitionAncestors.some((oid) => oids.has(oid))) continue;
    const descendants = await findDescendants(query, table);
    const includesChildTables = !descendants.some(isListed);
    const leftOut = includesChildTables ? undefined : descendants.find((it) => !isListed(it));
    if (leftOut !== undefined) {
      throw new PermanentError(
        `${leftOut.sqlName} inherits from ${table.sqlName}, which is read without its children ` +
          "since one of them is in tables or exclude; add it to one of them too",
      );
    }
    tables.push({ ...table, includesChildTables });
  }
  return { tables, skipped, unusedExcludes: findUnusedExcludes() };
}

/** Returns the tables that inherit from this one, directly or not. */
async function findDescendants(query: Query, table: Table): Promise<Table[]> {
  if (table.childTables.length === 0) return [];
  const found = await lookUp(query, table.childTables.map(({ name }) => name));
  const descendants = found.filter((it) => it !== undefined);
  for (const child of [...descendants]) descendants.push(...await findDescendants(query, child));
  return descendants;
}
