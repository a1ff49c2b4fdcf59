import type { Run, Tuple } from "../../../databases/changes/ports.ts";
import type { RowFormat } from "../../../databases/changes/row_format.ts";
import { type Query, quoteText } from "../connection/database.ts";
import { sqlState } from "../connection/errors.ts";
import { quoteName } from "../../../databases/sql/column_types.ts";
import type { PublishedTables } from "./published_tables.ts";
import { fromOf } from "./snapshot.ts";
import { checkVisible, type Table } from "./tables.ts";
import type { RecentTransactions } from "./visibility.ts";

/** Returns `row` with the values that it leaves out. */
export type Complete = (table: Table, format: RowFormat, row: Tuple) => Promise<Tuple>;

/** A column, a table or an operator does not exist, or a value does not fit. */
const ALTERED = /^(42703|42P01|42883|22P02)$/;

/** If the row has changed again, or is gone, a later change corrects the result. */
export function createLookups(
  query: Query,
  run: Run,
  tables: PublishedTables,
  recent: RecentTransactions,
): Complete {
  return async (table, { columns, key }, row) => {
    await recent.waitUntilVisible(query, run);
    const nameOf = (i: number) => quoteName(columns[i]?.name ?? "");
    const hasKey = key.map((i) => `${nameOf(i)} = ${quoteText(row[i] ?? "")}`).join(" and ");
    const complete = [...row];
    for (const [i, value] of row.entries()) {
      if (value !== undefined || key.length === 0) continue;
      // A cast to text can differ from the text of a value.
      const [found] = await query<{ readonly text: string | null; readonly isHidden: boolean }>(
        `select row_security_active(${table.oid}::oid) as "isHidden", (
           select format('%s', ${nameOf(i)}) from ${fromOf(table)} where ${hasKey}
             and num_nulls(${nameOf(i)}) = 0) as text`,
      ).catch(async (error: unknown) => {
        if (!ALTERED.test(sqlState(error) ?? "")) throw error;
        await tables.throwIfChanged();
        const problem =
          `has lost the value of ${nameOf(i)} in a row whose key has changed, since ` +
          "it was altered before the change was read";
        tables.warn(table, problem);
        return [];
      });
      checkVisible({ ...table, isHidden: found?.isHidden === true });
      complete[i] = found?.text ?? undefined;
    }
    return complete;
  };
}
