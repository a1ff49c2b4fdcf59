/** What the plan of a job asks about its tables, beyond their columns. */
import { DOT_IN_NAME, quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { TableRules } from "../../../steps/step.ts";
import type { Query } from "../connection/database.ts";
import { CREATED_FOR } from "./table.ts";

const SPELLINGS = `
  select nspname as schema, relname as name from pg_class c join pg_namespace n on n.oid = relnamespace
  where lower(relname) = lower($1) and relkind in ('r', 'p', 'v', 'f') and nspname <> 'pg_catalog'
    and case $2 when '' then pg_table_is_visible(c.oid) else lower(nspname) = lower($2) end`;

/** Triggers of a partition are not among those of its table, and a domain can have a default. */
const RULES = `
  select coalesce((
      select json_agg(array(
        select attname::text from pg_attribute
        where attrelid = c.oid and attnum = any((indkey::int2[])[0:indnkeyatts - 1])))
      from pg_index where indrelid = c.oid and (indisunique or indisexclusion)), '[]') as "uniqueKeys",
    to_json(array(
      select attname::text from pg_attribute join pg_type t on t.oid = atttypid
      where attrelid = c.oid and attnum > 0 and attnotnull and not attisdropped and not atthasdef
        and attidentity = '' and typdefault is null and relkind = 'r'
        and not exists (select from pg_trigger where tgrelid = c.oid and not tgisinternal)
      order by attnum)) as "requiredColumns"
  from pg_class c where c.oid = to_regclass($1) and relkind in ('r', 'p') and not relhasrules`;

/** A new type rebuilds indexes and constraints. The default and the primary key go with their column by design. */
const USERS = `
  select distinct regexp_replace(pg_describe_object(classid, objid, 0), '^rule _RETURN on ', '') as name
  from pg_depend join pg_attribute on (attrelid, attnum) = (refobjid, refobjsubid)
  where refclassid = 'pg_class'::regclass and attrelid = to_regclass($1) and attname = $2 and case classid
    when 'pg_attrdef'::regclass then false
    when 'pg_constraint'::regclass then $3 = 'drop' and (select contype from pg_constraint where oid = objid) !~ '[pn]'
    else $3 = 'drop' or deptype = 'n' end
  order by 1`;

const CREATED = `
  select nspname as schema, relname as name from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind = 'r' and c.oid >= 16384 and ($1::boolean or nspname = current_schema()) and starts_with(col_description(
    c.oid, (select min(attnum) from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped)), $2)`;

/** See `Session.findUsers`. */
export async function findUsers(
  query: Query,
  table: string,
  column: string,
  change: "drop" | "retype",
): Promise<string[]> {
  const rows = await query<{ name: string }>(USERS, [quoteTable(table), column, change]);
  return rows.map(({ name }) => name);
}

/** See `Session.listCreated`. */
export async function listCreated(query: Query, isQualified: boolean): Promise<string[]> {
  const rows = await query<{ schema: string; name: string }>(CREATED, [
    String(isQualified),
    CREATED_FOR,
  ]);
  return rows.map(({ schema, name }) => joinName(isQualified ? [schema, name] : [name]));
}

function joinName(parts: readonly string[]): string {
  return parts.map((part) => part.replaceAll(".", DOT_IN_NAME)).join(".");
}

/** See `Session.readRules`. */
export async function readRules(query: Query, table: string): Promise<TableRules | undefined> {
  return (await query<TableRules>(RULES, [quoteTable(table)]))[0];
}

/** See `Session.findSpellings`. */
export async function findSpellings(query: Query, table: string): Promise<string[]> {
  const [name = "", schema = ""] = table.split(".").reverse()
    .map((part) => part.replaceAll(DOT_IN_NAME, "."));
  const rows = await query<{ schema: string; name: string }>(SPELLINGS, [name, schema]);
  return rows.map((row) => joinName(schema === "" ? [row.name] : [row.schema, row.name]));
}

/** See `Session.findValue`. */
export async function findValue(
  query: Query,
  table: string,
  column: string,
): Promise<string | null | undefined> {
  const name = quoteTable(table);
  const quoted = quoteName(column);
  const [access] = await query<{ seesAll: boolean }>(
    `select has_column_privilege($1, $2, 'select') and not row_security_active($1) as "seesAll"`,
    [name, column],
  );
  if (!access?.seesAll) return undefined;
  const [row] = await query<{ value: string }>(
    `select left(${quoted}::text, 100) as value from ${name} where ${quoted} is not null limit 1`,
  );
  return row?.value ?? null;
}
