/** The foreign keys from and to the tables that a job or a mirror replaces. `sqlNames`: those tables. */
import { quoteTable } from "../../../databases/sql/column_types.ts";
import { lacksParent, referredTo } from "../../../databases/sql/job/replace_proof.ts";
import type { FiringKeys } from "../../../steps/capabilities/mirror_ports.ts";
import { PermanentError, type TableLink } from "../../../steps/step.ts";
import type { Query } from "../connection/database.ts";
import { hasRows, hidesRows } from "./hidden_rows.ts";
import { IS_ENFORCED, WITH_REPLACED } from "./replaced_sets.ts";

export type Referrer = {
  readonly table: string;
  readonly referrer: string;
  /** The role can read all rows of the referrer. */
  readonly isVisible: boolean;
};

type ForeignKey = {
  readonly name: string;
  readonly table: string;
  /** `child` and `parent` are written for a `from` clause. */
  readonly child: string;
  readonly parent: string;
  readonly pairs: readonly { readonly own: string; readonly other: string }[];
  readonly isFull: boolean;
  /** Whether the last column of the key is a period, which rows of the parent must cover. */
  readonly hasPeriod: boolean;
  /** The role can read all rows of both tables. */
  readonly isVisible: boolean;
};

function isVisible(oid: string): string {
  return `(has_table_privilege(${oid}, 'select') and not ${hidesRows(oid, "select")}
    and (select has_schema_privilege(relnamespace, 'usage') from pg_class where oid = ${oid}))`;
}

function fromOf(oid: string): string {
  return `(select case when relkind = 'r' then 'only ' else '' end || oid::regclass from pg_class where oid = ${oid})`;
}

/** A partition of a referrer is read through its table, which has the privileges. */
const REFERRERS = `${WITH_REPLACED}
  select distinct confrelid::regclass::text as table, conrelid::regclass::text as referrer,
    ${isVisible("conrelid")} as "isVisible"
  from pg_constraint k where confrelid in (select id from replaced) and ${IS_ENFORCED}
    and conrelid not in (select id from replaced)
    and not exists (select from pg_constraint whole where whole.oid = k.conparentid and whole.conrelid <> k.conrelid)`;

const FOREIGN_KEYS = `${WITH_REPLACED}
  select conname as name, conrelid::regclass::text as table, ${fromOf("conrelid")} as child,
    ${fromOf("confrelid")} as parent, confmatchtype = 'f' as "isFull",
    (to_jsonb(k) ->> 'conperiod' = 'true') is true as "hasPeriod",
    ${isVisible("conrelid")} and ${isVisible("confrelid")} as "isVisible",
    (select json_agg(json_build_object('own', quote_ident(c.attname), 'other', quote_ident(p.attname)) order by place)
      from unnest(conkey, confkey) with ordinality pair (own, other, place), pg_attribute c, pg_attribute p
      where (c.attrelid, c.attnum) = (conrelid, own) and (p.attrelid, p.attnum) = (confrelid, other)) as pairs
  from pg_constraint k where ${IS_ENFORCED} and case when conrelid in (select id from replaced)
    then not exists (select from pg_constraint whole
      where whole.oid = k.conparentid and whole.conrelid in (select id from replaced))
    else $2::boolean and conparentid = 0 and confrelid in (select id from replaced) end`;

/** A key that is deferred, and has no action, lets a parent be deleted and inserted again. */
const LINKS = `${WITH_REPLACED}
  select child.position as child, parent.position as parent,
    bool_or(not condeferrable or confdeltype <> 'a') as "isImmediate"
  from pg_constraint k join own child on child.id = conrelid join own parent on parent.id = confrelid
  where ${IS_ENFORCED} group by 1, 2`;

const UNDEFERRED = `${WITH_REPLACED}
  select format('alter table %s alter constraint %I', conrelid::regclass, conname) as statement
  from pg_constraint k join pg_class c on c.oid = conrelid
  where ${IS_ENFORCED} and not condeferrable and conparentid = 0 and pg_has_role(relowner, 'usage')
    and conrelid in (select id from replaced) and confrelid in (select id from replaced) order by 1`;

/** Returns the start of an `alter constraint` for each key between the tables that the role can make deferrable. */
export async function listUndeferred(query: Query, sqlNames: readonly string[]): Promise<string[]> {
  const keys = await query<{ readonly statement: string }>(UNDEFERRED, [JSON.stringify(sqlNames)]);
  return keys.map(({ statement }) => statement);
}

/** A foreign key without an action only checks. */
const ACTING_TRIGGERS = `
  select from pg_trigger t left join pg_constraint k on k.oid = tgconstraint
  where (tgrelid = to_regclass($1) or tgrelid in (select relid from pg_partition_tree(to_regclass($1))))
    and tgenabled = 'O' and (not tgisinternal or
      (confrelid = tgrelid and (confdeltype not in ('a', 'r') or confupdtype not in ('a', 'r'))))
  limit 1`;

/** Whether a write to the table fires a trigger or a foreign key that can change rows. */
export async function hasActingTriggers(query: Query, name: string): Promise<boolean> {
  return (await query(ACTING_TRIGGERS, [quoteTable(name)])).length > 0;
}

/** Returns the keys between the tables, by their positions. */
export function readLinks(
  query: Query,
  sqlNames: readonly string[],
): Promise<readonly TableLink<number>[]> {
  return query<TableLink<number>>(LINKS, [JSON.stringify(sqlNames)]);
}

/** Returns the other tables that refer to them. */
export function listReferrers(
  query: Query,
  sqlNames: readonly string[],
): Promise<readonly Referrer[]> {
  return query<Referrer>(REFERRERS, [JSON.stringify(sqlNames)]);
}

/** Throws if the role sees a row in a table that refers to them. Returns all such tables. */
export async function refuseReferrers(
  query: Query,
  sqlNames: readonly string[],
): Promise<readonly Referrer[]> {
  const referrers = await listReferrers(query, sqlNames);
  for (const { table, referrer } of referrers.filter(({ isVisible }) => isVisible)) {
    if (await hasRows(query, referrer)) throw referredTo(table, referrer);
  }
  return referrers;
}

const CASCADING = `
  select distinct conrelid::regclass::text as referrer, quote_ident(current_user) as role from pg_constraint
  where confrelid = to_regclass($1) and conrelid <> confrelid and confdeltype in ('c', 'n', 'd')`;

/** Throws if a mirror whose foreign keys fire would change other tables by emptying this one. */
export async function refuseCascades(query: Query, table: string): Promise<void> {
  const referrers = await query<{ referrer: string; role: string }>(CASCADING, [quoteTable(table)]);
  for (const { referrer, role } of referrers) {
    if (!await hasRows(query, referrer)) continue;
    throw new PermanentError(
      `table ${table} is emptied before it is read, which would change rows of table ${referrer} ` +
        `through a foreign key; run \`grant set on parameter session_replication_role to ${role}\`, ` +
        "remove `triggers` from the sink, then disable and enable the pipeline",
    );
  }
}

function namesOf(table: string, numbers: string): string {
  return `array(select attname from unnest(${numbers}) with ordinality listed (number, place)
    join pg_attribute on attrelid = ${table} and attnum = number order by place)`;
}

const FIRING_KEYS = `
  select to_regclass($1)::oid::text as "tableId",
    format('grant set on parameter session_replication_role to %I', current_user) as grant,
    coalesce(json_agg(json_build_object('parentId', confrelid::text,
      'columns', ${namesOf("conrelid", "conkey")}, 'parentColumns', ${
  namesOf("confrelid", "confkey")
},
      'drop', format('alter table %s drop constraint %I', conrelid::regclass, conname),
      'restore', format('alter table %s add constraint %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid))
    ) order by conname), '[]') as keys
  from pg_constraint k where conrelid = to_regclass($1) and conparentid = 0 and ${IS_ENFORCED}`;

/** See `Session.readFiringKeys`. */
export async function readFiringKeys(query: Query, table: string): Promise<FiringKeys | undefined> {
  return (await query<FiringKeys>(FIRING_KEYS, [quoteTable(table)]))[0];
}

/** Whether `checkForeignKeys` would see all rows that it needs. */
export async function canCheckForeignKeys(
  query: Query,
  sqlNames: readonly string[],
  hasReferrers: boolean,
): Promise<boolean> {
  const keys = await query<ForeignKey>(FOREIGN_KEYS, [JSON.stringify(sqlNames), `${hasReferrers}`]);
  return keys.every(({ isVisible }) => isVisible);
}

/**
 * Throws if a row lacks its parent. The server does not check that for rows that were written as a replica.
 * `hasReferrers`: other tables can have rows that refer to these.
 */
export async function checkForeignKeys(
  query: Query,
  sqlNames: readonly string[],
  hasReferrers: boolean,
): Promise<void> {
  const parameters = [JSON.stringify(sqlNames), `${hasReferrers}`];
  for (const key of await query<ForeignKey>(FOREIGN_KEYS, parameters)) {
    const [found] = await query<{ readonly value: string }>(selectOrphan(key));
    if (found !== undefined) throw lacksParent(key.table, key.name, found.value);
  }
}

function selectOrphan({ child, parent, pairs, isFull, hasPeriod }: ForeignKey): string {
  const period = hasPeriod ? pairs.at(-1) : undefined;
  const columns = pairs.map(({ own }) => `c.${own}`);
  const isSet = columns.map((it) => `${it} is not null`).join(isFull ? " or " : " and ");
  const matches = pairs.map((it) => `p.${it.other} ${it === period ? "&&" : "="} c.${it.own}`);
  const parents = `from ${parent} p where ${matches.join(" and ")}`;
  const isOrphan = period === undefined
    ? `not exists (select ${parents})`
    : `(c.${period.own} <@ (select range_agg(p.${period.other}) ${parents})) is not true`;
  return `select row(${columns})::text as value from ${child} c where (${isSet}) and ${isOrphan} limit 1`;
}
