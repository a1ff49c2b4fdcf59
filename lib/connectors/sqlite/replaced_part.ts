/** `replaceWhere` for SQLite. `condition` has its period bound. */
import type { DatabaseSync } from "node:sqlite";
import { quoteName } from "../../databases/sql/column_types.ts";
import { invalidCondition } from "../../databases/sql/job/replaced_part.ts";
import { PermanentError } from "../../steps/step.ts";
import { isOfStatement } from "./errors.ts";
import { isView } from "./write_rows.ts";

/** Throws PermanentError if the condition does not fit the table, which must exist. */
export function checkCondition(database: DatabaseSync, name: string, condition: string): void {
  if (isView(database, name)) {
    throw new PermanentError(`${name} is a view; replace the rows of its table`);
  }
  try {
    database.prepare(`select 1 from ${quoteName(name)} where ${condition}`);
  } catch (error) {
    throw isOfStatement(error) ? invalidCondition(name, error) : error;
  }
}

export function countRows(database: DatabaseSync, name: string, condition?: string): number {
  const where = condition === undefined ? "" : ` where ${condition}`;
  const select = `select count(*) as count from ${quoteName(name)}${where}`;
  return Number(database.prepare(select).get()?.count);
}
