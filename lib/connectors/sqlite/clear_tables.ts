/** Empties the tables that a job replaces. */
import type { DatabaseSync } from "node:sqlite";
import { quoteName } from "../../steps/database/sql/column_types.ts";
import { referredTo } from "../../steps/database/sql/job_tables.ts";
import { foldCase, readTable } from "./table.ts";

const REFERENCES = `select distinct k."table" as parent, s.name as child
  from sqlite_schema s, pragma_foreign_key_list(s.name) k where s.type = 'table'`;

export function hasRows(database: DatabaseSync, name: string): boolean {
  return database.prepare(`select 1 from ${quoteName(name)} limit 1`).get() !== undefined;
}

/** Returns the tables that have triggers. */
export function clearTables(database: DatabaseSync, names: readonly string[]): string[] {
  const replaced = new Set(names.map(foldCase));
  const references = database.prepare(REFERENCES).all() as { parent: string; child: string }[];
  for (const { parent, child } of references) {
    const isFromOutside = replaced.has(foldCase(parent)) && !replaced.has(foldCase(child));
    if (isFromOutside && hasRows(database, child)) throw referredTo(parent, child);
  }
  // Until the commit, so the order of the tables does not matter.
  database.exec("pragma defer_foreign_keys = on");
  for (const table of names) {
    const { columns } = readTable(database, { table, key: [], deletes: false });
    if (columns.length > 0) database.prepare(`delete from ${quoteName(table)}`).run();
  }
  return database.prepare("select distinct tbl_name from sqlite_schema where type = 'trigger'")
    .all()
    .map(({ tbl_name }) => String(tbl_name)).filter((name) => replaced.has(foldCase(name)));
}
