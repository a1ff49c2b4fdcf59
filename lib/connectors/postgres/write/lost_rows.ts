/** Finds the tables that lose rows in a transaction, by the server's counters. These also count rows that the role cannot see. */
import { NOTES_TABLE } from "../../../databases/sql/dialect.ts";
import type { Query } from "../connection/database.ts";
import { IS_ENFORCED, WITH_REPLACED } from "./replaced_sets.ts";

export type Loss = {
  readonly table: string;
  /** The replaced table that it refers to, if the action of that foreign key has changed its rows. */
  readonly parent: string | null;
};

/** The row counters of all tables, as JSON. They can include its earlier transactions, so only their change counts. */
export type Counters = string;

const COUNTERS = `
  select oid, pg_stat_get_xact_tuples_deleted(oid) as deleted, pg_stat_get_xact_tuples_updated(oid) as updated
  from pg_class where relkind = 'r' and relpersistence <> 't' and oid >= 16384`;

/** `truncate` counts nothing, but keeps its lock. A table that is as new as the transaction has had no rows. */
const LOSSES = `${WITH_REPLACED}
  select now.oid::regclass::text as table, key.parent
  from (${COUNTERS}) now
  left join json_to_recordset($2::json) before (oid oid, deleted bigint, updated bigint) using (oid)
  left join lateral (select confrelid::regclass::text as parent from pg_constraint k
    where conrelid = now.oid and confrelid in (select id from reached) and ${IS_ENFORCED} and case
      when confdeltype = 'c' then now.deleted > coalesce(before.deleted, 0)
      when confdeltype in ('n', 'd') then now.updated > coalesce(before.updated, 0) end limit 1) key on true
  where now.oid not in (select id from reached) and now.oid is distinct from to_regclass('${NOTES_TABLE}')
    and (key.parent is not null or now.deleted > coalesce(before.deleted, 0) or now.oid in (
      select relation from pg_locks join pg_type on typrelid = relation
      where pid = pg_backend_pid() and mode = 'AccessExclusiveLock' and age(pg_type.xmin) > 0))
  order by 1`;

/** Undefined if the server does not count. */
export async function readCounters(query: Query): Promise<Counters | undefined> {
  const [found] = await query<{ readonly counters: string }>(`
    select (select coalesce(json_agg(c), '[]')::text from (${COUNTERS}) c where deleted + updated > 0) as counters
    where current_setting('track_counts')::boolean`);
  return found?.counters;
}

/** The tables beside `sqlNames` that have lost rows or references since `before`. */
export function findLosses(
  query: Query,
  sqlNames: readonly string[],
  before: Counters,
): Promise<readonly Loss[]> {
  return query<Loss>(LOSSES, [JSON.stringify(sqlNames), before]);
}
