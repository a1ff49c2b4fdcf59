/** `replaceWhere` for PostgreSQL. `condition` has its period bound. */
import { quoteTable } from "../../../databases/sql/column_types.ts";
import { invalidCondition } from "../../../databases/sql/job/replaced_part.ts";
import type { Query } from "../connection/database.ts";
import { sqlState } from "../connection/errors.ts";

const DELETES_OWN_ROWS = `select from pg_constraint
  where conrelid = to_regclass($1) and confrelid = conrelid and confdeltype = 'c'`;

/** Throws PermanentError if the condition does not fit the table, which must exist. */
export async function checkCondition(query: Query, name: string, condition: string): Promise<void> {
  await query(`select from ${quoteTable(name)} where ${condition} limit 0`).catch(
    (error: unknown) => {
      throw /^(22|42)/.test(sqlState(error) ?? "") ? invalidCondition(name, error) : error;
    },
  );
}

/** Whether a foreign key of the table to itself passes a delete on to other rows. */
export async function deletesOwnRows(query: Query, name: string): Promise<boolean> {
  return (await query(DELETES_OWN_ROWS, [quoteTable(name)])).length > 0;
}

export async function countRows(query: Query, from: string, condition?: string): Promise<number> {
  const [found] = await query<{ readonly count: string }>(
    `select count(*) from ${filtered(from, condition)}`,
  );
  return Number(found?.count);
}

export function filtered(from: string, condition: string | undefined): string {
  return condition === undefined ? from : `${from} where ${condition}`;
}
