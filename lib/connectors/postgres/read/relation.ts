/** The table or query of a source, and what the catalog says about it. */
import type { Cursor } from "../../../databases/tables/cursor.ts";
import type { Facts } from "../../../databases/tables/snapshot.ts";
import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { TableOptions } from "../../../databases/tables/options.ts";
import {
  numberRepeated,
  parseStatement,
  type Statement,
} from "../../../databases/tables/statement.ts";
import { describe, type Query, quoteText } from "../connection/database.ts";
import { SYNTAX } from "../connection/syntax.ts";

const PRIMARY_KEY = `
  select attname as name, position <= indnkeyatts as "isKey"
  from pg_index cross join unnest(indkey) with ordinality keys (number, position)
  join pg_attribute on attrelid = indrelid and attnum = number
  where indrelid = $1 and indisprimary order by position`;

const TABLE_FACTS = `
  select distinct on (position) concat_ws('.', current_database(), nspname, relname) as name, c.oid::text as oid,
    array[pg_relation_filenode(c.oid)::text, pg_relation_filenode(seqrelid)::text] as files,
    pg_is_in_recovery() as "isStandby",
    pg_get_expr(adbin, adrelid) ~ 'random|uuid_generate_v4|uuidv4' as "isRandom",
    relpages > 100 and not exists (
      select from pg_index where indrelid = c.oid and indkey[0] = attnum) as "lacksIndex",
    case when seqrelid is not null then json_build_object('name', seqrelid::regclass::text,
      'cache', seqcache, 'rises', seqincrement > 0 and not seqcycle) end as sequence
  from json_array_elements($1) with ordinality listed (names, position)
  left join pg_class c on c.oid = to_regclass(names->>0) left join pg_namespace n on n.oid = relnamespace
  left join pg_attribute on attrelid = c.oid and attname = (names->>1)::name
  left join pg_attrdef d on adrelid = c.oid and adnum = attnum
  left join pg_sequence on seqrelid = any(array(
    select refobjid from pg_depend where classid = 'pg_attrdef'::regclass and objid = d.oid
    union all
    select objid from pg_depend where refclassid = 'pg_class'::regclass and refobjid = c.oid
      and refobjsubid = attnum and deptype = 'i'))
  order by position`;

const QUERY_FACTS = `
  select current_database() || '.query ' || left(encode(sha256(convert_to($1, 'UTF8')), 'hex'), 8) as name,
    null as oid, array[null, null] as files, pg_is_in_recovery() as "isStandby",
    false as "isRandom", false as "lacksIndex", null as sequence`;

export async function readPrimaryKey(
  query: Query,
  oid: number,
): Promise<{ readonly key: string[]; readonly included: string[] }> {
  const found = await query<{ readonly name: string; readonly isKey: boolean }>(PRIMARY_KEY, [
    `${oid}`,
  ]);
  const names = (isKey: boolean): string[] =>
    found.flatMap((it) => it.isKey === isKey ? it.name : []);
  return { key: names(true), included: names(false) };
}

/** Returns the name of a query or view for messages; undefined for a table. */
export async function findComputed(
  query: Query,
  { table }: Pick<TableOptions, "table">,
): Promise<string | undefined> {
  if (table === undefined) return "the query";
  const isView = "select from pg_class where oid = to_regclass($1) and relkind = 'v'";
  return (await query(isView, [quoteTable(table)])).length > 0 ? `view ${table}` : undefined;
}

export function parseQuery(query: string): Statement {
  return parseStatement(query, SYNTAX);
}

/** Returns a `from` clause with the alias `r`. It numbers the repeated names of a query. */
export async function readFrom(
  query: Query,
  { table, query: text = "" }: Pick<TableOptions, "table" | "query">,
): Promise<string> {
  if (table !== undefined) return `${quoteTable(table)} r`;
  const from = `(${parseQuery(text).text}) r`;
  const names = (await describe(query, `select r.* from ${from}`)).map(({ name }) => name);
  if (new Set(names).size === names.length) return from;
  return `${from} (${numberRepeated(names).map(quoteName).join()})`;
}

export async function readFactsOfQuery(query: Query, text: string): Promise<Facts> {
  const [facts] = await query<Facts>(QUERY_FACTS, [text]);
  return { ...facts as Facts, isLimited: parseQuery(text).isLimited };
}

/** The facts of a table that does not exist have no `oid`. */
export function readFactsOfTables(
  query: Query,
  columns: readonly (readonly [quotedTable: string, column: string])[],
): Promise<readonly Facts[]> {
  return query<Facts>(TABLE_FACTS, [JSON.stringify(columns)]);
}

/** A column of the table or query, whose alias is `r`. No output column can hide this name. */
export function columnOf(name: string): string {
  return `r.${quoteName(name)}`;
}

/** An SQL condition on the cursor columns. The types of the columns decide, not those of the text. */
export function compareCursor(
  columns: readonly string[],
  operator: ">" | ">=" | "<=",
  cursor: Cursor,
): string {
  const names = columns.slice(0, cursor.length).map(columnOf);
  return `(${names.join(", ")}) ${operator} (${cursor.map(quoteText).join(", ")})`;
}
