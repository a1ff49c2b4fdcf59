/** The table of a sink: what the catalog says about it, and how it gets new columns. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { formatValue } from "../../config/mod.ts";
import { quoteName, quoteTable, type ValueType } from "../sql/column_types.ts";
import type { Row } from "../sql/rows.ts";
import { type Column, type Dialect, type TableOptions, TableShape } from "../sql/table_shape.ts";
import { isTooLong } from "./checks.ts";
import { type Query, quoteText } from "./database.ts";

export type PostgresColumn = Column & {
  /** As in a column definition, with its collation. */
  readonly definition: string;
  /** Name in `pg_type` of the type without domains; for an array, that of its items. */
  readonly baseType: string;
  readonly isArray: boolean;
  readonly isNotNull: boolean;
  /** An update cannot set it. */
  readonly isAlwaysIdentity: boolean;
  /** An insert without it can fail, by a constraint or a trigger. */
  readonly isNeededToInsert: boolean;
  /** Its table has triggers or foreign keys, or is not a plain one. */
  readonly hasTriggers: boolean;
  /** Its default may show the order of the inserts. */
  readonly hasRisingDefault: boolean;
  readonly comment: string | null;
};

/** `version` changes with the definition of the table. */
export type PostgresTable = {
  readonly shape: TableShape<PostgresColumn>;
  readonly version: string;
};

const DIALECT: Dialect = { maxColumns: STEP_LIMITS.postgresColumns, normalize: (name) => name };
const TYPES: Readonly<Record<ValueType, string>> = {
  number: "numeric",
  string: "text",
  timestamp: "timestamptz",
  boolean: "boolean",
  json: "jsonb",
};
/** Starts the comment of a created column, which stays when the column is renamed. */
const CREATED_FOR = "Created for the field ";
const INVALID_NAME = /^(?:|[cx]min|[cx]max|ctid|tableoid)$|\0/;

const VERSION = `
  select concat((select xmin from pg_class where oid = to_regclass($1)), ':',
    string_agg(xmin::text, ',' order by attnum)) as version
  from pg_attribute where attrelid = to_regclass($1) and attnum > 0`;

const COLUMNS = `
  select attname as name, attgenerated <> '' as "isGenerated",
    format_type(atttypid, atttypmod) || coalesce((
      select format(' collate %s.%I', collnamespace::regnamespace, collname) from pg_collation
      where oid = attcollation and not collisdeterministic), '') as definition,
    base.name as "baseType", base.is_array as "isArray",
    attnotnull or base.not_null as "isNotNull", attidentity = 'a' as "isAlwaysIdentity",
    attgenerated = '' and (relchecks > 0 or relhastriggers or relkind <> 'r' or base.is_domain
      or relrowsecurity or (attnotnull and not atthasdef and attidentity = '')) as "isNeededToInsert",
    relhastriggers or relhasrules or relkind <> 'r' as "hasTriggers",
    attidentity <> '' or base.is_domain or exists (
      select from pg_attrdef where adrelid = attrelid and adnum = attnum and attgenerated = ''
        and pg_get_expr(adbin, adrelid) ~ '(?<!now)[(]') as "hasRisingDefault",
    col_description(attrelid, attnum) as comment
  from pg_attribute join pg_class on pg_class.oid = attrelid, lateral (
    with recursive types (oid, depth, is_array, not_null, is_domain) as (
      select atttypid, 0, false, false, false
      union all
      select case typtype when 'd' then typbasetype else typelem end, depth + 1,
        is_array or typtype <> 'd', not_null or typnotnull, is_domain or typtype = 'd'
      from types join pg_type using (oid) where typtype = 'd' or (typcategory = 'A' and typelem <> 0))
    select typname as name, types.* from types join pg_type using (oid) order by depth desc limit 1
  ) base
  where attrelid = to_regclass($1) and attnum > 0 and not attisdropped order by attnum`;

/** Returns the table after what `rows` need was added to it. `known`: as of an earlier commit. */
export async function prepareTable(
  query: Query,
  options: TableOptions,
  rows: readonly Row[],
  known: PostgresTable | undefined,
): Promise<PostgresTable> {
  const seen = await readTable(query, options, known);
  if (seen.shape.missingFor(rows).size === 0) return seen;
  // Other connections may be adding the same columns.
  await query("select pg_advisory_xact_lock(hashtext($1))", [`conveyor table ${options.table}`]);
  const table = await readTable(query, options, seen);
  const missing = table.shape.missingFor(rows);
  if (missing.size === 0) return table;
  await query(createStatements(options, missing, table.shape.columns.length === 0).join(";"));
  return await readTable(query, options, table);
}

async function readTable(
  query: Query,
  options: TableOptions,
  known: PostgresTable | undefined,
): Promise<PostgresTable> {
  const name = [quoteTable(options.table)];
  const [{ version } = { version: "" }] = await query<{ readonly version: string }>(VERSION, name);
  if (version === known?.version) return known;
  const columns = await query<PostgresColumn>(COLUMNS, name);
  const createdFields = columns.flatMap(({ comment }) =>
    comment?.startsWith(CREATED_FOR) ? [comment.slice(CREATED_FOR.length)] : []
  );
  const shape = new TableShape(DIALECT, options, { columns, createdFields }, known?.shape);
  return { shape, version };
}

function createStatements(
  { table, key }: TableOptions,
  missing: ReadonlyMap<string, ValueType>,
  isNew: boolean,
): string[] {
  const name = quoteTable(table);
  const columns = [...missing].map(([field, type]) => `${quoteName(field)} ${TYPES[type]}`);
  const primaryKey = key.length > 0 ? [`primary key (${key.map(quoteName).join(", ")})`] : [];
  return [
    isNew
      ? `create table ${name} (${[...columns, ...primaryKey].join(", ")})`
      : `alter table ${name} ${columns.map((column) => `add column ${column}`).join(", ")}`,
    ...missing.keys().map((field) =>
      `comment on column ${name}.${quoteName(field)} is ${quoteText(CREATED_FOR + field)}`
    ),
  ];
}

/** Why the fields of a record cannot be columns; undefined if they can. */
export function checkNames(names: readonly string[]): string | undefined {
  const invalid = names.find((name) => INVALID_NAME.test(name) || isTooLong(name));
  if (invalid === undefined) return undefined;
  return `${formatValue(invalid)} cannot be a column: a name has 1 to ` +
    `${STEP_LIMITS.postgresNameBytes} bytes and is not that of a system column; rename the field`;
}
