/** Which tables a source reads, and why it cannot read others. */
import type { TableCatalog } from "../../../databases/changes/mirrored_tables.ts";
import {
  needsListing,
  parentsFirst,
  select,
  type Selection,
  type SkippedTable,
  type TableName,
} from "../../../databases/changes/selection.ts";
import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { Query } from "../connection/database.ts";
import type { Names } from "./names.ts";
import { type Publication, type Published, readPublication } from "./publication.ts";
import {
  listTables,
  lookUp,
  quotedNameOf,
  type Table,
  whyChangesFail,
  whyRowsAreHidden,
  whySchemaIsClosed,
  whyUnpublishable,
} from "./tables.ts";

export type Catalog = TableCatalog<Table> & Publication;

export type Needs = {
  /** False for a job that reads only rows. */
  readonly changes: boolean;
  /** Whether the rows of a table have yet to be read. */
  readonly rows: (table: Table) => boolean;
};

type Publishing = Publication & { readonly isCreatedByOwner: boolean };

const WATCHED = [
  "class",
  "attribute",
  "index",
  "inherits",
  "enum",
  "publication",
  "publication_rel",
]
  .map((name) => `pg_${name}`);

export async function readCatalog(
  query: Query,
  names: Names,
  selection: Selection,
  needs: Needs,
): Promise<Catalog> {
  const publication = await readPublication(query, names);
  const all = await listCandidates(query, names, selection, publication);
  const { names: listed, matched, unmatched, isExcluded, findUnusedExcludes } = select(
    selection,
    all,
  );
  const found = await lookUp(query, [...listed.map(quoteTable), ...matched.map(quotedNameOf)]);
  const skipped: SkippedTable[] = listed.filter((_, i) => found[i] === undefined).map((name) => ({
    sqlName: name,
    problem: `there is no table ${name}; create it, or remove it from tables; ` +
      "if it was renamed, write its new name there",
    isNamed: true,
  }));
  const named = new Set(found.slice(0, listed.length).map((table) => table?.oid));
  const selected = parentsFirst(found).filter((table) => !isExcluded(table));
  const oids = new Set(selected.map(({ oid }) => oid));
  const byName = new Map(publication.published?.map((it) => [it.sqlName, it]));
  const isAdding = needs.changes && publication.published !== undefined &&
    selected.some(({ sqlName }) => !byName.has(sqlName));
  const locks = isAdding ? await readLocks(query) : new Map<number, string>();
  // A role that owns no table gets the statement for their owner.
  const isCreatedByOwner = publication.published === undefined &&
    !selected.some((it) => it.isOwned);
  const tables: Table[] = [];
  for (const whole of selected) {
    const table = asPublished(whole, byName.get(whole.sqlName));
    const problem = table.partitionAncestors.some((oid) => oids.has(oid))
      ? `${table.sqlName} is a partition of another of the tables; remove it from tables`
      : whyUnreadable(table, { ...publication, isCreatedByOwner }, names, needs) ??
        whyLocked(table, locks);
    if (problem === undefined) tables.push(table);
    else skipped.push({ sqlName: table.sqlName, problem, isNamed: named.has(table.oid) });
  }
  const unusedExcludes = await withoutExisting(query, findUnusedExcludes());
  return { ...publication, tables, skipped: [...skipped, ...unmatched], unusedExcludes };
}

/** Changes with nearly all that `readCatalog` reads, for a small part of its cost with many tables. */
export async function readFingerprint(query: Query): Promise<string> {
  const sums = WATCHED.map((it) =>
    `(select count(*) || '/' || sum(xmin::text::bigint) from ${it})`
  );
  const [row] = await query<{ readonly text: string }>(`select concat_ws(' ', ${sums}) as text`);
  return row?.text ?? "";
}

/** A table that the user's publication lacks is no candidate, but its name is no typo. */
async function withoutExisting(query: Query, exclude: readonly string[]): Promise<string[]> {
  if (exclude.length === 0) return [];
  return select({ exclude }, await listTables(query)).findUnusedExcludes();
}

/** A publication of the user decides which tables there are. */
async function listCandidates(
  query: Query,
  names: Names,
  selection: Selection,
  { published }: Publication,
): Promise<readonly TableName[]> {
  if (!needsListing(selection)) return [];
  if (!names.ownsPublication && published !== undefined) return published;
  if (names.ownsPublication || selection.tables !== undefined) return await listTables(query);
  throw new PermanentError(
    `there is no publication ${quoteName(names.publication)}; create it, or set tables`,
  );
}

function asPublished(table: Table, published: Published | undefined): Table {
  const columns = table.columns
    .filter(({ name, isGenerated }) => published?.columns?.includes(name) ?? !isGenerated);
  return {
    ...table,
    columns,
    filter: published?.filter ?? null,
    membership: published?.membership ?? "",
  };
}

function whyUnreadable(
  table: Table,
  publication: Publishing,
  names: Names,
  needs: Needs,
): string | undefined {
  const closed = whySchemaIsClosed(table);
  // The log has the changes of a published table, whatever the role may see.
  if (closed !== undefined && (table.membership === "" || needs.rows(table))) {
    return `${closed}, or add it to exclude`;
  }
  const ofChanges = needs.changes
    ? whyChangesFail(table) ?? whyUnpublished(table, publication, names)
    : undefined;
  return ofChanges ?? (needs.rows(table) ? whyRowsAreHidden(table) : undefined);
}

/** The tables that cannot be added to a publication now, with who locks them. Autovacuum gives way. */
async function readLocks(query: Query): Promise<Map<number, string>> {
  const locks = await query<{ readonly oid: number; readonly holder: string }>(`
    select relation as oid, coalesce('process ' || pid, 'a prepared transaction') as holder from pg_locks
    where locktype = 'relation' and granted and mode not in ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock')
      and database = (select oid from pg_database where datname = current_database())
      and (pid is null or pid not in (
        select pid from pg_stat_progress_vacuum union all select pid from pg_stat_progress_analyze))`);
  return new Map(locks.map(({ oid, holder }) => [oid, holder]));
}

/** To wait for the lock would hold up the changes of all other tables. */
function whyLocked(table: Table, locks: ReadonlyMap<number, string>): string | undefined {
  const holder = table.membership === "" ? locks.get(table.oid) : undefined;
  return holder && `${holder} locks table ${table.sqlName}; it is read once that lock is released`;
}

/** Undefined if the table is published, or the source can publish it. */
function whyUnpublished(table: Table, publication: Publishing, names: Names): string | undefined {
  if (table.membership !== "") return undefined;
  const problem = whyUnpublishable(table);
  if (problem !== undefined || publication.isCreatedByOwner) return problem;
  const { sqlName, owner, role } = table;
  if (publication.published === undefined || (names.ownsPublication && publication.isOwned)) {
    if (table.isOwned) return undefined;
    return `only its owner can publish table ${sqlName}; run \`grant ${owner} to ${role}\`, or add it to exclude`;
  }
  const name = quoteName(names.publication);
  if (table.kind === "p" && !publication.viaRoot) {
    return `publication ${name} does not publish table ${sqlName} as a whole; run ` +
      `\`alter publication ${name} set (publish_via_partition_root = true)\``;
  }
  return `publication ${name} lacks table ${sqlName}; run \`alter publication ${name} add table only ${sqlName}\``;
}
