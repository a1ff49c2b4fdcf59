/** The publication of a source. */
import type { Query } from "../connection/database.ts";
import { messageOf, sqlState } from "../connection/errors.ts";
import { quoteName } from "../../../databases/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { Names } from "./names.ts";
import { type Table, whyWritesFail } from "./tables.ts";

/** A table in a publication. `columns` and `filter` are null if it has all columns and rows. */
export type Published = {
  readonly schema: string;
  readonly name: string;
  readonly sqlName: string;
  readonly columns: readonly string[] | null;
  readonly filter: string | null;
  readonly membership: string;
};

export type Publication = {
  /** Undefined if there is no such publication. */
  readonly published: readonly Published[] | undefined;
  /** Kinds of changes that the publication leaves out. */
  readonly omitted: readonly string[];
  /** Partitions are published under the name of their table. */
  readonly viaRoot?: boolean | undefined;
  /** The role may alter it. */
  readonly isOwned?: boolean | undefined;
};

/** `tables`: those that the source reads. */
type Catalog = Publication & { readonly tables: readonly Table[] };

/** Columns of the view that came with PostgreSQL 15 are read from JSON. `offset` makes the planner search by table. */
const PUBLICATION = `
  select array_remove(array[
      case when not pubinsert then 'insert' end, case when not pubupdate then 'update' end,
      case when not pubdelete then 'delete' end, case when not pubtruncate then 'truncate' end
    ], null) as omitted, pubviaroot as "viaRoot", pg_has_role(pubowner, 'usage') as "isOwned",
    to_json(array(
      select json_build_object('sqlName', format('%I.%I', schemaname, tablename),
        'schema', schemaname, 'name', tablename,
        'columns', to_json(t)->'attnames', 'filter', to_json(t)->'rowfilter',
        'membership', concat(p.oid, '/', p.xmin, '/', (
          select string_agg(r.oid::text, ',' order by r.oid) from (
            select oid, prpubid from pg_publication_rel
            where prrelid = any(named::oid || array(select relid::oid from pg_partition_ancestors(named))) offset 0) r
          where prpubid = p.oid
        ), '/', (
          select string_agg(objid::text, ',' order by objid) from pg_depend
          where classid = to_regclass('pg_publication_namespace') and refclassid = 'pg_namespace'::regclass
            and refobjid = to_regnamespace(quote_ident(schemaname))
            and objid in (select objid from pg_depend where refclassid = 'pg_publication'::regclass and refobjid = p.oid))))
      from pg_publication_tables t, to_regclass(format('%I.%I', schemaname, tablename)) named
      where t.pubname = p.pubname order by schemaname, tablename
    )) as published
  from pg_publication p where pubname = $1`;

export async function readPublication(query: Query, { publication }: Names): Promise<Publication> {
  const [found] = await query<Publication>(PUBLICATION, [publication]);
  return found ?? { published: undefined, omitted: [] };
}

/** Takes the tables out of the source's own publication whose writes it makes fail. Returns whether it has. */
export async function protectWriters(
  query: Query,
  { tables }: Catalog,
  names: Names,
): Promise<boolean> {
  const harmed = tables.filter((it) => names.ownsPublication && it.membership && whyWritesFail(it));
  if (harmed.length === 0) return false;
  const list = listOf(harmed);
  try {
    await query(`alter publication ${quoteName(names.publication)} drop table ${list}`);
    return true;
  } catch (error) {
    // It belongs to another role, or has just lost the table.
    if (!/^(42501|42704)$/.test(sqlState(error) ?? "")) throw error;
    return sqlState(error) === "42704";
  }
}

/** The next statement that makes the publication have the tables; undefined if it has them. */
export function planPublication(catalog: Catalog, names: Names): string | undefined {
  const { tables, published, isOwned } = catalog;
  const name = quoteName(names.publication);
  if (published === undefined) {
    const list = tables.length === 0 ? "" : ` for table ${listOf(tables)}`;
    return `create publication ${name}${list} with (publish_via_partition_root = true)`;
  }
  if (!names.ownsPublication || !isOwned) return undefined;
  const read = new Set(tables.map(({ sqlName }) => sqlName));
  const surplus = published.filter(({ sqlName }) => !read.has(sqlName));
  if (surplus.length > 0) return `alter publication ${name} drop table ${listOf(surplus)}`;
  const missing = tables.filter(({ membership }) => membership === "");
  return missing.length > 0 ? `alter publication ${name} add table ${listOf(missing)}` : undefined;
}

/** Tables that inherit from one were not checked. */
function listOf(tables: readonly { readonly sqlName: string }[]): string {
  return tables.map(({ sqlName }) => `only ${sqlName}`).join(", ");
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
