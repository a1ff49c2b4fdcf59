/** The table or query of a source, and what the catalog says about it. */
import type { Cursor } from "../../../databases/polling/cursor.ts";
import type { Facts, ReadOptions, Relation } from "../../../databases/polling/polled.ts";
import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import { lacksCursor } from "../../../databases/polling/options.ts";
import {
  numberRepeated,
  parseStatement,
  type Statement,
  type Syntax,
} from "../../../databases/whole/statement.ts";
import { describe, type Query, quoteText } from "../connection/database.ts";

const CLOCKS = new Map<string | undefined, Relation["clock"]>([
  ["timestamp with time zone", "instant"],
  ["timestamp without time zone", "local"],
  ["date", "date"],
]);

const SYNTAX: Syntax = {
  comment: String.raw`--[^\n\r]*|/\*`,
  quoted: String
    .raw`[eE]'(?:[^'\\]|''|\\[^])*'|'[^']*'|"[^"]*"|\$(?<tag>(?!\d)[\w\u0080-\uffff]*)\$[^]*?\$\k<tag>\$`,
  nestsComments: true,
};

const PRIMARY_KEY = `
  select attname as name, position <= indnkeyatts as "isKey"
  from (select to_regclass($1) as oid) named
  left join pg_index on indrelid = named.oid and indisprimary
  left join unnest(indkey) with ordinality keys (number, position) on true
  left join pg_attribute on attrelid = named.oid and attnum = number
  where named.oid is not null order by position`;

const TABLE_FACTS = `
  select distinct on (position) concat_ws('.', current_database(), nspname, relname) as name, c.oid::text as oid,
    array[pg_relation_filenode(c.oid)::text, pg_relation_filenode(seqrelid)::text] as files,
    json_build_array(nspname, relname) as table, pg_is_in_recovery() as "isStandby",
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

export async function readRelation(query: Query, options: ReadOptions): Promise<Relation> {
  const { table, cursor } = options;
  type KeyColumn = { readonly name: string | null; readonly isKey: boolean };
  const key = table === undefined ? [] : await query<KeyColumn>(PRIMARY_KEY, [quoteTable(table)]);
  if (table !== undefined && key.length === 0) throw noTable(table);
  const names = (isKey: boolean) => key.flatMap((it) => it.isKey === isKey ? it.name ?? [] : []);
  const [first, ...rest] = new Set([...cursor, ...names(true)]);
  if (first === undefined) throw lacksCursor(table);
  const from = await readFrom(query, options);
  // `coalesce` turns a domain into its base type.
  const [column] = await query<{ readonly type: string }>(
    `select pg_typeof(coalesce((select ${
      columnOf(first)
    } from ${from} limit 0), null))::text as type`,
  );
  return {
    from,
    columns: [first, ...rest],
    key: names(true),
    included: names(false),
    clock: CLOCKS.get(column?.type),
  };
}

export function parseQuery(query: string): Statement {
  return parseStatement(query, SYNTAX);
}

/** For `Relation.from`. It numbers the repeated names of a query. */
export async function readFrom(
  query: Query,
  { table, query: text = "" }: Pick<ReadOptions, "table" | "query">,
): Promise<string> {
  if (table !== undefined) return `${quoteTable(table)} r`;
  const from = `(${parseQuery(text).text}) r`;
  const names = (await describe(query, `select r.* from ${from}`)).map(({ name }) => name);
  if (new Set(names).size === names.length) return from;
  return `${from} (${numberRepeated(names).map(quoteName).join()})`;
}

export async function readFacts(
  query: Query,
  { table, query: text = "" }: ReadOptions,
  { columns }: Relation,
): Promise<Facts> {
  if (table === undefined) return await readFactsOfQuery(query, text);
  const [facts] = await readFactsOfTables(query, [[quoteTable(table), columns[0]]]);
  if (!facts?.oid) throw noTable(table);
  return facts;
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

function noTable(table: string | undefined): PermanentError {
  return new PermanentError(`there is no table ${table}`);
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
