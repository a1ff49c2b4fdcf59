/** The table of a sink: what the catalog says about it. */
import { COLUMN_DEFAULT } from "./column_default.ts";
import { formatValue } from "../../../base/config/mod.ts";
import { type Advice, STEP_ADVICE } from "../../../steps/advice.ts";
import { DOT_IN_NAME, quoteTable } from "../../../databases/sql/column_types.ts";
import type { NameRules } from "../../../databases/sql/rows.ts";
import type { Column, Table } from "../../../databases/sql/table_shape.ts";
import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";
import { isTooLong } from "../connection/checks.ts";
import type { Query } from "../connection/database.ts";
import { SERVER_ZONE } from "../connection/server_zone.ts";
import { POSTGRES_LIMITS } from "../limits.ts";

/** Bits of `pg_trigger.tgtype`. */
const FOR_EACH_ROW = 1;
const BEFORE_OR_INSTEAD = 2 | 64;

export type Attribute = Pick<PostgresColumn, "name" | "baseType" | "baseId" | "modifier">;

export type PostgresColumn = Column & {
  /** As in a column definition, with its collation. */
  readonly definition: string;
  /** Name in `pg_type` of the type without domains; for an array, that of its items. */
  readonly baseType: string;
  /** The id of that type, and its size as `pg_attribute` encodes it. */
  readonly baseId: number;
  readonly modifier: number;
  readonly hasEmptyString: boolean;
  /** The session reads 03/04/2026 as 3 April. */
  readonly isDayFirst: boolean;
  /** Values with an offset become UTC in a column without a zone. Otherwise the URL names the zone. */
  readonly isInUtc: boolean;
  /** The zone in which the session reads a time without one. */
  readonly sessionZone: string;
  /** The attributes of a composite type; null for other types. */
  readonly attributes: readonly Attribute[] | null;
  /** The zone that other clients get; empty if that is UTC. */
  readonly serverZone: string;
  /** The session is in that zone, and would convert values with an offset to it, since the column has no zone. */
  readonly needsUtc: boolean;
  /** A default or trigger may fill it with the local time. */
  readonly takesLocalTime: boolean;
  /** Whether the encoding of the database is UTF-8. */
  readonly isInUtf8: boolean;
  /** How the server writes 0 as `money`, if the column has that type. */
  readonly moneySample: string | null;
  readonly isArray: boolean;
  readonly isComposite: boolean;
  readonly isEnum: boolean;
  /** Its values come in the notation of PostgreSQL. */
  readonly isLiteral?: boolean;
  /** An update cannot set it. */
  readonly isAlwaysIdentity: boolean;
  /** An insert without it can fail, by a constraint or a trigger. */
  readonly isNeededToInsert: boolean;
  /** Its table has triggers or foreign keys, or is not a plain one. */
  readonly hasTriggers: boolean;
  /** A trigger or rule of its table can skip a row, and the role may read the table to find out. */
  readonly maySkipRows: boolean;
  /** `COPY` adds rows to its table as `insert` does. */
  readonly takesCopy: boolean;
  /** Its default may show the order of the inserts. */
  readonly hasRisingDefault: boolean;
  readonly comment: string | null;
  readonly isPrimaryKey: boolean;
};

export type PostgresTable = Table<PostgresColumn> & Facts & {
  /** The unique keys that `on conflict` cannot use. */
  readonly deferrableKeys: readonly (readonly string[])[];
};

type Facts = {
  readonly exists: boolean;
  /** Changes with the definition of the table, and with the other facts. */
  readonly version: string;
  /** Otherwise `delete` empties it. */
  readonly canTruncate: boolean;
  /** Other tables inherit from it, and get no rows through it. */
  readonly isOnly: boolean;
  readonly hasTriggers: boolean;
  readonly isSystem: boolean;
  readonly isSequence: boolean;
  /** Its key is deferrable or has a period, so `on conflict` cannot use it. */
  readonly hasSpecialKey: boolean;
  /** Of the primary key. */
  readonly constraint: string | null;
  /** Of the connection, quoted. */
  readonly role: string;
};

/** Starts the comment of a created column, which stays when the column is renamed. */
export const CREATED_FOR = "Created for the field ";
const INVALID_NAME = /^(?:|[cx]min|[cx]max|ctid|tableoid)$|\0/;

/** The primary key, or else the replica identity. */
const KEY =
  `select * from pg_index where indrelid = to_regclass($1) and (indisprimary or indisreplident)
  order by indisprimary desc limit 1`;

const UNIQUE_KEYS = `
  select not indimmediate as "isDeferrable", to_json(array(select attname::text from pg_attribute
    where attrelid = indrelid and attnum = any((indkey::int2[])[0:indnkeyatts - 1]))) as names
  from pg_index where indrelid = to_regclass($1) and indisunique and indisvalid
    and not indisprimary and not indisexclusion and indpred is null and indexprs is null`;

const FACTS = `
  select concat(c.xmin, ':', key.indexrelid, ':',
      array(select indexrelid from pg_index where indrelid = c.oid and indisunique and indisvalid order by 1),
      (select string_agg(xmin::text || format_type(atttypid, atttypmod), ',' order by attnum)
      from pg_attribute where attrelid = c.oid and attnum > 0), ':',
      (select string_agg(xmin::text, ',') from pg_trigger where relhastriggers and tgrelid = c.oid)) as version,
    (relkind in ('r', 'p') and not relhastriggers and has_table_privilege(c.oid, 'truncate')) is true as "canTruncate",
    (relkind = 'r' and relhassubclass and not relhasrules and not exists (
      select from pg_trigger where tgrelid = c.oid and not tgisinternal)) is true as "isOnly",
    c.oid is not null as "exists", relhastriggers is true as "hasTriggers",
    (relnamespace = 'pg_catalog'::regnamespace) is true as "isSystem", (relkind = 'S') is true as "isSequence",
    (not indimmediate or indisexclusion) is true as "hasSpecialKey",
    case when indisprimary then (select relname from pg_class where oid = indexrelid) end as constraint,
    case when relkind = 'f' then 'is a foreign table; write to its server instead'
      when relpersistence = 'u' then 'is emptied by a crash; run \`alter table ' || $1 || ' set logged\`'
      end as "lacksTransactions",
    quote_ident(current_user) as role
  from (select) one left join pg_class c on c.oid = to_regclass($1) left join (${KEY}) key on true`;

/**
 * `$2`: only the triggers of a replica fire. `COPY` ignores rules and refuses policies. Triggers, and a foreign key to
 * the table itself, can tell it from `insert`. PGlite, which is built with Emscripten, cannot wait for its input.
 */
const COLUMNS = `
  select attname as name, attgenerated <> '' as "isGenerated", format_type(atttypid, atttypmod) as type,
    format_type(atttypid, atttypmod) || coalesce((
      select format(' collate %s.%I', collnamespace::regnamespace, collname) from pg_collation
      where oid = attcollation and not collisdeterministic), '') as definition,
    base.name as "baseType", base.is_array as "isArray", base.kind = 'c' as "isComposite",
    base.kind = 'e' as "isEnum", current_setting('TimeZone') as "sessionZone",
    case base.kind when 'c' then (
      select json_agg(json_build_object('name', a.attname, 'baseType', t.typname, 'baseId', t.oid::bigint,
        'modifier', a.atttypmod) order by a.attnum)
      from pg_type own join pg_attribute a on a.attrelid = own.typrelid join pg_type t on t.oid = a.atttypid
      where own.oid = base.oid and a.attnum > 0 and not a.attisdropped) end as attributes,
    base.oid as "baseId", base.modifier, current_setting('DateStyle') like '%DMY' as "isDayFirst",
    current_setting('TimeZone') in ('UTC', ${SERVER_ZONE}) as "isInUtc", ${SERVER_ZONE} as "serverZone",
    current_setting('TimeZone') = ${SERVER_ZONE} and base.name in ('timestamp', 'time') as "needsUtc",
    base.name <> 'timestamptz' and (
      ${COLUMN_DEFAULT} ~* '^(?!.*time ?zone( ''|[(])).*(now[(]|current_(date|time)|localtime|_timestamp[(])'
      or (base.name in ('timestamp', 'date', 'time') and not $2::boolean and exists (
        select from pg_trigger where tgrelid = attrelid and tgtype & 3 = 3))) as "takesLocalTime",
    case base.name when 'money' then 0::money::text end as "moneySample",
    getdatabaseencoding() = 'UTF8' as "isInUtf8",
    not base.is_array and base.name !~ '^(uuid|macaddr8?)$' and case base.category
      when 'E' then exists (select from pg_enum where enumtypid = base.oid and enumlabel = '')
      else base.category in ('S', 'U', 'V', 'X', 'Z') end as "hasEmptyString",
    attnotnull or base.not_null as "isNotNull", attidentity = 'a' as "isAlwaysIdentity",
    attgenerated = '' and (relchecks > 0 or relhastriggers or relkind <> 'r' or base.is_domain
      or relrowsecurity or (attnotnull and not atthasdef and attidentity = '')) as "isNeededToInsert",
    relhasrules or relkind <> 'r' or (relhastriggers and (not $2::boolean or exists (
      select from pg_trigger where tgrelid = attrelid and tgenabled in ('A', 'R')))) as "hasTriggers",
    relkind = 'r' and not relhasrules and not relrowsecurity and version() !~* 'emscripten' and not exists (
      select from pg_trigger where tgrelid = attrelid and (not tgisinternal or tgconstrrelid = tgrelid)
        and (not $2::boolean or tgenabled in ('A', 'R'))) as "takesCopy",
    has_table_privilege(attrelid, 'select') and (relkind = 'v' or (relhasrules and exists (
      select from pg_rewrite where ev_class = attrelid and ev_type <> '1' and is_instead)) or exists (
      select from pg_trigger where tgrelid = any(case relkind
          when 'p' then array(select relid::oid from pg_partition_tree(attrelid)) else array[attrelid] end)
        and tgtype & ${FOR_EACH_ROW} > 0 and tgtype & ${BEFORE_OR_INSTEAD} > 0
        and (not $2::boolean or tgenabled in ('A', 'R')))) as "maySkipRows",
    attidentity <> '' or base.is_domain or (
      attgenerated = '' and ${COLUMN_DEFAULT} ~ '(?<!now)[(]') as "hasRisingDefault",
    col_description(attrelid, attnum) as comment,
    exists (select from (${KEY}) key
      where attnum = any((indkey::int2[])[0:indnkeyatts - 1])) as "isPrimaryKey"
  from pg_attribute join pg_class on pg_class.oid = attrelid, lateral (
    with recursive types (oid, depth, is_array, not_null, is_domain, modifier) as (
      select atttypid, 0, false, false, false, atttypmod
      union all
      select case typtype when 'd' then typbasetype else typelem end, depth + 1,
        is_array or typtype <> 'd', not_null or typnotnull, is_domain or typtype = 'd',
        greatest(modifier, typtypmod)
      from types join pg_type using (oid) where typtype = 'd' or (typcategory = 'A' and typelem <> 0))
    select typname as name, typtype as kind, typcategory as category, types.* from types join pg_type using (oid) order by depth desc limit 1
  ) base
  where attrelid = to_regclass($1) and attnum > 0 and not attisdropped order by attnum`;

const NO_TABLE = {
  columns: [],
  createdFields: [],
  primaryKey: [],
  uniqueKeys: [],
  deferrableKeys: [],
} as const;

/** Returns `known` if nothing has changed. `isMuted`: the session acts as a replica. */
export async function readTable(
  query: Query,
  table: string,
  known: PostgresTable | undefined,
  isMuted: boolean,
): Promise<PostgresTable> {
  const name = quoteTable(table);
  const [facts] = await query<Facts>(FACTS, [name]) as [Facts];
  if (facts.isSystem) {
    throw new PermanentError(`${table} is a system table; write the schema into the option table`);
  }
  if (facts.isSequence) {
    throw new PermanentError(
      `${table} is a sequence, not a table; add it to the source's exclude, and give the sequence its value with \`setval\``,
    );
  }
  const version = versionOf(facts, isMuted);
  if (version === known?.version) return known;
  // The server takes long to plan the query of the columns, and a new mirror asks for each of its tables.
  if (!facts.exists) return { ...facts, version, ...NO_TABLE };
  const columns = await query<PostgresColumn>(COLUMNS, [name, String(isMuted)]);
  const createdFields = columns.flatMap(({ comment }) =>
    comment?.startsWith(CREATED_FOR) ? [comment.slice(CREATED_FOR.length)] : []
  );
  const primaryKey = columns.filter(({ isPrimaryKey }) => isPrimaryKey).map(({ name }) => name);
  const keys = await query<{ isDeferrable: boolean; names: string[] }>(UNIQUE_KEYS, [name]);
  const uniqueKeys = keys.map(({ names }) => names);
  const deferrableKeys = keys.filter((it) => it.isDeferrable).map(({ names }) => names);
  return { ...facts, version, columns, createdFields, primaryKey, uniqueKeys, deferrableKeys };
}

export async function isUnchanged(
  query: Query,
  table: string,
  known: PostgresTable,
  isMuted: boolean,
): Promise<boolean> {
  const [facts] = await query<Facts>(FACTS, [quoteTable(table)]) as [Facts];
  return versionOf(facts, isMuted) === known.version;
}

/** `offset` keeps the planner from scanning all columns of the database. */
const RETYPED = `
  select t.key as name from jsonb_each($1::jsonb) t where exists (
    select from pg_attribute where attrelid = to_regclass(t.key) and attnum > 0
      and format_type(atttypid, atttypmod) <> t.value ->> attname::text offset 0)`;

/**
 * For after a write. Reading a table takes no lock, so the write can have waited for a migration, and then have
 * rounded its values to the old types.
 */
export async function checkTypes(
  query: Query,
  tables: ReadonlyMap<string, { readonly columns: readonly PostgresColumn[] }>,
): Promise<void> {
  const known = Array.from(
    tables,
    (
      [table, { columns }],
    ) => [quoteTable(table), Object.fromEntries(columns.map(({ name, type }) => [name, type]))],
  );
  const [found] = await query<{ name: string }>(RETYPED, [
    JSON.stringify(Object.fromEntries(known)),
  ]);
  if (found === undefined) return;
  throw new StepUnavailableError(
    `table ${found.name} was altered during a write, which is repeated`,
  );
}

function versionOf(facts: Facts, isMuted: boolean): string {
  return JSON.stringify([facts, isMuted]);
}

export const NAME_RULES: NameRules = {
  value: {
    refuse: (value) =>
      /[.\0]/.test(value) ? "has a dot or a null character; return one name" : undefined,
  },
  mirrored: {
    refuse: (value) => value.includes("\0") ? "has a null character" : undefined,
    encode: (value) => value.replaceAll(".", DOT_IN_NAME),
  },
  checkTable(table, isMirrored, advice = STEP_ADVICE) {
    const names = table.split(".").map((name) => name.replaceAll(DOT_IN_NAME, "."));
    // The catalog comes first in every search path.
    const isSystem = /^(pg_|information_schema\.)/.test(table) &&
      (!isMirrored || names.length > 1);
    if (!isSystem && !names.some(isTooLong)) return undefined;
    return `${formatValue(table)} cannot be a table: a name has at most ` +
      `${POSTGRES_LIMITS.nameBytes} bytes and is not that of a system table; ${advice.changeTable}`;
  },
  checkNames,
};

/** Why the fields of a record cannot be columns; undefined if they can. */
function checkNames(names: readonly string[], advice: Advice = STEP_ADVICE): string | undefined {
  const invalid = names.find((name) => INVALID_NAME.test(name) || isTooLong(name));
  if (invalid === undefined) return undefined;
  return `${formatValue(invalid)} cannot be a column: a name has 1 to ` +
    `${POSTGRES_LIMITS.nameBytes} bytes and is not that of a system column; ${advice.renameField}`;
}
