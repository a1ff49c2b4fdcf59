/** The publication of a source. */
import type { Query } from "../database.ts";
import { messageOf, sqlState } from "../errors.ts";
import { quoteName } from "../../../steps/database/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { Names } from "./names.ts";
import {
  checkPublishable,
  checkReadable,
  findExisting,
  findListed,
  type Table,
  whyWritesFail,
} from "./tables.ts";

/** A table in a publication. `columns` and `filter` are null if it has all columns and rows. */
export type Published = {
  readonly sqlName: string;
  readonly columns: readonly string[] | null;
  readonly filter: string | null;
  readonly membership: string;
};

export type Catalog = {
  /** Those that the source reads. */
  readonly tables: readonly Table[];
  /** Undefined if there is no such publication. */
  readonly published: readonly Published[] | undefined;
  /** Kinds of changes that the publication leaves out. */
  readonly omitted: readonly string[];
  /** Partitions are published under the name of their table. */
  readonly viaRoot?: boolean | undefined;
};

/** Columns of the view that came with PostgreSQL 15 are read from JSON. */
const PUBLICATION = `
  select array_remove(array[
      case when not pubinsert then 'insert' end, case when not pubupdate then 'update' end,
      case when not pubdelete then 'delete' end, case when not pubtruncate then 'truncate' end
    ], null) as omitted, pubviaroot as "viaRoot",
    to_json(array(
      select json_build_object('sqlName', format('%I.%I', schemaname, tablename),
        'columns', to_json(t)->'attnames', 'filter', to_json(t)->'rowfilter',
        'membership', concat(p.oid, '/', p.xmin, '/', (
          select string_agg(r.oid::text, ',' order by r.oid) from pg_publication_rel r
          where prpubid = p.oid and prrelid in (select named union select relid from pg_partition_ancestors(named))
        ), '/', (
          select string_agg(objid::text, ',' order by objid) from pg_depend
          where classid = to_regclass('pg_publication_namespace') and refclassid = 'pg_namespace'::regclass
            and refobjid = to_regnamespace(quote_ident(schemaname))
            and objid in (select objid from pg_depend where refclassid = 'pg_publication'::regclass and refobjid = p.oid))))
      from pg_publication_tables t, to_regclass(format('%I.%I', schemaname, tablename)) named
      where t.pubname = p.pubname order by schemaname, tablename
    )) as published
  from pg_publication p where pubname = $1`;

/** Without `listed`, the source reads all tables of the publication. */
export async function readCatalog(
  query: Query,
  { publication }: Names,
  listed: readonly string[] | undefined,
): Promise<Catalog> {
  const [found] = await query<Omit<Catalog, "tables">>(PUBLICATION, [publication]);
  const { published, omitted = [], viaRoot } = found ?? {};
  const tables = listed === undefined
    ? await findExisting(query, published?.map(({ sqlName }) => sqlName) ?? [])
    : await findListed(query, listed);
  tables.forEach(checkReadable);
  const byName = new Map(published?.map((it) => [it.sqlName, it]));
  return {
    tables: tables.map((it) => asPublished(it, byName.get(it.sqlName))),
    published,
    omitted,
    viaRoot,
  };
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

/** Takes the tables out of the source's own publication whose writes it makes fail. */
export async function protectWriters(
  query: Query,
  { tables }: Catalog,
  names: Names,
): Promise<void> {
  const harmed = tables.filter((it) => names.ownsPublication && it.membership && whyWritesFail(it));
  if (harmed.length === 0) return;
  const list = harmed.map(({ sqlName }) => `only ${sqlName}`).join(", ");
  await query(`alter publication ${quoteName(names.publication)} drop table ${list}`).catch(
    (error) => {
      // It belongs to another role, or has just lost the table.
      if (!/^(42501|42704)$/.test(sqlState(error) ?? "")) throw error;
    },
  );
}

/** The statement that makes the publication have the tables; undefined if it has them. */
export function planPublication(catalog: Catalog, names: Names): string | undefined {
  const { tables, published } = catalog;
  const name = quoteName(names.publication);
  const missing = tables.filter(({ membership }) => membership === "");
  const isExact = !names.ownsPublication || published?.length === tables.length;
  if (published !== undefined && missing.length === 0 && isExact) return undefined;
  if (tables.length === 0) {
    throw new PermanentError(`there is no publication ${name}; create it, or set tables`);
  }
  missing.forEach(checkPublishable);
  // Tables that inherit from one were not checked.
  const list = (some: readonly Table[]) => some.map(({ sqlName }) => `only ${sqlName}`).join(", ");
  if (published === undefined) {
    return `create publication ${name} for table ${list(tables)} ` +
      "with (publish_via_partition_root = true)";
  }
  if (names.ownsPublication) return `alter publication ${name} set table ${list(tables)}`;
  const [first] = missing as [Table];
  if (first.kind === "p" && !catalog.viaRoot) {
    throw new PermanentError(
      `publication ${name} does not publish table ${first.sqlName} as a whole; run ` +
        `\`alter publication ${name} set (publish_via_partition_root = true)\``,
    );
  }
  throw new PermanentError(
    `publication ${name} lacks table ${first.sqlName}; run ` +
      `\`alter publication ${name} add table ${list(missing)}\``,
  );
}

export async function changePublication(query: Query, statement: string): Promise<void> {
  try {
    await query(statement);
  } catch (error) {
    if (sqlState(error) !== "42501") throw error;
    throw new PermanentError(
      `PostgreSQL: ${messageOf(error)}; as the owner of the tables, run \`${statement}\``,
    );
  }
}
