/** The time zone in which a table, view or query is read. */
import type { ReadOptions } from "../../../databases/polling/polled.ts";
import { quoteTable } from "../../../databases/sql/column_types.ts";
import { warnOfZone } from "../../../steps/options/server_settings.ts";
import type { StepStatus } from "../../../steps/step.ts";
import type { Query } from "../connection/database.ts";
import { readServerZone } from "../connection/server_zone.ts";

/** The rows of a table are the same in all zones. */
export async function needsServerZone(
  query: Query,
  { table, serverSettings }: Pick<ReadOptions, "table" | "serverSettings">,
  status: StepStatus,
): Promise<boolean> {
  const isView = "select from pg_class where oid = to_regclass($1) and relkind = 'v'";
  if (table !== undefined && (await query(isView, [quoteTable(table)])).length === 0) return false;
  const zone = serverSettings === undefined ? await readServerZone(query) : "";
  if (zone !== "") warnOfZone(status, table === undefined ? "the query" : `view ${table}`, zone);
  return serverSettings === true;
}
