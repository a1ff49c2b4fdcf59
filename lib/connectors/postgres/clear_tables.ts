/** Empties the tables that a job replaces. `truncate` would block readers, and show older snapshots no rows. */
import { quoteTable } from "../../steps/database/sql/column_types.ts";
import { referredTo } from "../../steps/database/sql/job_tables.ts";
import type { Query } from "./database.ts";
import { readTable } from "./table.ts";

const REFERRERS = `
  with replaced as (
    select coalesce(tree.relid, name::regclass) as id from jsonb_array_elements_text($1::jsonb) name
      left join pg_partition_tree(name::regclass) tree on true)
  select distinct confrelid::regclass::text as table, conrelid::regclass::text as referrer
  from pg_constraint where contype = 'f' and confrelid in (select id from replaced)
    and conrelid not in (select id from replaced)`;

export async function hasRows(query: Query, sqlName: string): Promise<boolean> {
  return (await query(`select from ${sqlName} limit 1`)).length > 0;
}

export async function clearTables(query: Query, names: readonly string[]): Promise<void> {
  const sqlNames: string[] = [];
  const deletes: string[] = [];
  for (const name of names) {
    const { columns, isOnly } = await readTable(query, name, undefined, false);
    if (columns.length === 0) continue;
    const target = `${isOnly ? "only " : ""}${quoteTable(name)}`;
    // Readers continue. The rows of another writer, such as a second job, would stay beside the new ones.
    await query(`lock table ${target} in share row exclusive mode`);
    sqlNames.push(quoteTable(name));
    deletes.push(`delete_${deletes.length} as (delete from ${target})`);
  }
  if (deletes.length === 0) return;
  type Referrer = { readonly table: string; readonly referrer: string };
  for (const { table, referrer } of await query<Referrer>(REFERRERS, [JSON.stringify(sqlNames)])) {
    if (await hasRows(query, referrer)) throw referredTo(table, referrer);
  }
  // Foreign keys are checked at the end of the statement, so the order of the tables does not matter.
  await query(`with ${deletes.join(", ")} select`);
}
