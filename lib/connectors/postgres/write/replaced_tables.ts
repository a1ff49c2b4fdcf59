/** The tables that a job replaces. `truncate` would block readers, and show older snapshots no rows. */
import { quoteTable } from "../../../steps/database/sql/column_types.ts";
import { lacksParent, referredTo } from "../../../steps/database/sql/job_tables.ts";
import { attempt } from "./alterations.ts";
import type { Query } from "../connection/database.ts";
import { readTable } from "./table.ts";

export const AS_REPLICA = "set local session_replication_role = replica";

/** `$1`: the names of the tables, as JSON. */
const WITH_REPLACED = `with replaced as (
  select coalesce(tree.relid, to_regclass(name)) as id from jsonb_array_elements_text($1::jsonb) name
    left join pg_partition_tree(to_regclass(name)) tree on true where to_regclass(name) is not null)`;

const REFERRERS = `${WITH_REPLACED}
  select distinct confrelid::regclass::text as table, conrelid::regclass::text as referrer
  from pg_constraint where contype = 'f' and confrelid in (select id from replaced)
    and conrelid not in (select id from replaced)`;

/** A replica checks no deferrable unique key, and a view or rule passes rows to tables that are not checked here. */
const RULES = `${WITH_REPLACED}
  select array(select distinct tgrelid::regclass::text from pg_trigger
      where tgrelid in (select id from replaced) and not tgisinternal and tgenabled = 'O') as triggered,
    exists (select from pg_constraint where conrelid in (select id from replaced)
      and contype in ('p', 'u', 'x') and condeferrable)
    or exists (select from pg_class where oid in (select id from replaced) and relhasrules) as "needsTriggers"`;

/** `statement` selects a value that the parent lacks. */
const FOREIGN_KEYS = `${WITH_REPLACED}
  select conname as name, conrelid::regclass::text as table, format(
    'select row(%s)::text as value from %s%s c where (%s) and not exists (select from %s%s p where %s) limit 1',
    string_agg(format('c.%I', c.attname), ', '),
    (select case when relkind = 'r' then 'only ' end from pg_class where oid = conrelid), conrelid::regclass,
    string_agg(format('c.%I is not null', c.attname), case confmatchtype when 'f' then ' or ' else ' and ' end),
    (select case when relkind = 'r' then 'only ' end from pg_class where oid = confrelid), confrelid::regclass,
    string_agg(format('p.%I = c.%I', p.attname, c.attname), ' and ')) as statement
  from pg_constraint k, unnest(conkey, confkey) pair (child, parent), pg_attribute c, pg_attribute p
  where contype = 'f' and conparentid = 0 and conrelid in (select id from replaced)
    and (c.attrelid, c.attnum) = (conrelid, child) and (p.attrelid, p.attnum) = (confrelid, parent)
  group by k.oid, conname, conrelid, confrelid, confmatchtype`;

export async function hasRows(query: Query, sqlName: string): Promise<boolean> {
  return (await query(`select from ${sqlName} limit 1`)).length > 0;
}

/**
 * Rows can come before those that they refer to, and the triggers of one table can fill another that is copied too.
 * So it acts as a replica if the role may, and checks the foreign keys at the end.
 */
export class ReplacedTables {
  readonly #sqlNames: string[] = [];
  /** It has been one, so foreign keys can be broken. */
  #isReplica = false;

  /** The triggers of the tables that were cleared last do not fire. */
  isMuted = false;

  /** `mayMute`: triggers need not fire. */
  constructor(private readonly mayMute: boolean) {}

  /** Returns the tables that have triggers. */
  async clear(query: Query, names: readonly string[]): Promise<readonly string[]> {
    const deletes: string[] = [];
    for (const name of names) {
      const { columns, isOnly } = await readTable(query, name, undefined, false);
      if (columns.length === 0) continue;
      const target = `${isOnly ? "only " : ""}${quoteTable(name)}`;
      // Readers continue. The rows of another writer, such as a second job, would stay beside the new ones.
      await query(`lock table ${target} in share row exclusive mode`);
      deletes.push(`delete_${deletes.length} as (delete from ${target})`);
    }
    if (deletes.length === 0) return [];
    const sqlNames = names.map(quoteTable);
    await refuseReferrers(query, [...this.#sqlNames, ...sqlNames]);
    type Rules = { readonly triggered: string[]; readonly needsTriggers: boolean };
    const [{ triggered, needsTriggers }] = await query(RULES, [JSON.stringify(sqlNames)]) as [
      Rules,
    ];
    const mutes = this.mayMute && !needsTriggers && (triggered.length === 0 || names.length > 1);
    // The setting holds for all tables, so a later one can only end it.
    if (this.#isReplica && !mutes) await query("set local session_replication_role to default");
    const isMuted = mutes && this.#sqlNames.length === 0 &&
      await attempt(query, /^42501$/, () => query(AS_REPLICA));
    // Foreign keys are checked at the end of the statement, so the order of the tables does not matter.
    await query(`with ${deletes.join(", ")} select`);
    this.#isReplica ||= isMuted;
    this.#sqlNames.push(...sqlNames);
    this.isMuted = isMuted;
    return triggered;
  }

  /** Call before the commit. */
  async check(query: Query): Promise<void> {
    if (!this.#isReplica) return;
    type Key = { readonly name: string; readonly table: string; readonly statement: string };
    for (const key of await query<Key>(FOREIGN_KEYS, [JSON.stringify(this.#sqlNames)])) {
      const [found] = await query<{ readonly value: string }>(key.statement);
      if (found !== undefined) throw lacksParent(key.table, key.name, found.value);
    }
  }
}

async function refuseReferrers(query: Query, sqlNames: readonly string[]): Promise<void> {
  type Referrer = { readonly table: string; readonly referrer: string };
  for (const { table, referrer } of await query<Referrer>(REFERRERS, [JSON.stringify(sqlNames)])) {
    if (await hasRows(query, referrer)) throw referredTo(table, referrer);
  }
}
