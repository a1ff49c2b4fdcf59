/** What a sync asks about the tables of its target, beyond their columns. */
import { DOT_IN_NAME } from "../../../databases/sql/column_types.ts";
import { CREATED_FOR, readTable } from "../columns/table.ts";
import type { Client } from "../connection/database.ts";
import { partsOf, quoteName, quoteText } from "../connection/quote.ts";

/** See `Session.findUsers`. The server drops a column from its indexes, and lets a view break. */
export async function findUsers(client: Client, table: string, column: string): Promise<string[]> {
  const { indexes } = await readTable(client, table);
  const [name, database = client.server.database ?? ""] = partsOf(table);
  const has = (text: string): string => `locate(${quoteText(text)}, view_definition) > 0`;
  // A view can give the table another name.
  const views = await client.rows(`select table_name from information_schema.views
    where ${has(`${quoteName(database)}.${quoteName(name)}`)} and ${has(`.${quoteName(column)}`)}`);
  const own = indexes.filter((it) => it.name !== "PRIMARY" && it.columns.includes(column));
  return [...own.map((it) => `index ${it.name}`), ...views.map(([view]) => `view ${view}`)];
}

/** See `Session.listCreated`. */
export async function listCreated({ rows }: Client, isQualified: boolean): Promise<string[]> {
  const found = await rows(`
    select table_schema, table_name from information_schema.columns c
    where ${isQualified ? "true" : "table_schema = database()"} and ordinal_position = 1
      and column_comment like ${
    quoteText(`${CREATED_FOR}%`)
  } and table_name not regexp '^conveyor_(new|old)_'
      and not exists (select 1 from information_schema.views v
        where v.table_schema = c.table_schema and v.table_name = c.table_name)`);
  return found.map((parts) =>
    parts.slice(isQualified ? 0 : 1).map((it) => String(it).replaceAll(".", DOT_IN_NAME)).join(".")
  );
}
