/** A whole read runs a query as it is written: a derived table would lose its order, and cannot repeat a name. */
import { Buffer } from "node:buffer";
import type { Tuple } from "../../databases/changes/ports.ts";
import type { SourceOptions } from "../../databases/tables/options.ts";
import { numberRepeated } from "../../databases/tables/statement.ts";
import { PermanentError, type StepStatus } from "../../steps/step.ts";
import { formatOf } from "./binlog/logged_tables.ts";
import { Client } from "./connection/database.ts";
import { errorNumber, LOCK_TIMEOUT, unavailable } from "./connection/errors.ts";
import type { Value } from "./connection/link.ts";
import { parseQuery, quoteName } from "./connection/quote.ts";
import { applyServerSettings, passOnWarnings } from "./connection/session_settings.ts";
import { toUtcQuery } from "./read/utc_query.ts";
import { type NamedColumn, toColumn } from "./columns/result_columns.ts";
import { withZeroDates, type ZeroDates } from "./columns/zero_dates.ts";
import type { PreparedTable } from "../../databases/tables/snapshot.ts";

export type StartedQuery = {
  readonly columns: readonly NamedColumn[];
  readonly prepared: PreparedTable;
};

export async function startQuery(
  client: Client,
  query: string,
  options: SourceOptions & ZeroDates,
  status: StepStatus,
): Promise<StartedQuery> {
  const { link, wait } = client;
  const { cursor = [] } = options;
  const { text, isOrdered } = parseQuery(query, link.server);
  const select = isOrdered || cursor.length === 0
    ? text
    : `select * from (${text}) t order by ${cursor.map(quoteName)}`;
  const isInZone = await applyServerSettings(client, options);
  const inUtc = isInZone
    ? await toUtcQuery(client, { text: select, isOrdered: isOrdered || cursor.length > 0 })
    : undefined;
  let found: readonly NamedColumn[] = [];
  const batches = link.streamValues(inUtc?.select ?? select, wait, (fields) => {
    found = fields.map(toColumn).map((it, i) => {
      const own = inUtc?.columns[i] ?? it;
      return own.family === "timestamp" ? own : { ...it, name: own.name };
    });
  });
  // Only the result has the exact types.
  const first = await batches.next();
  const names = numberRepeated(found.map(({ name }) => name));
  const columns = found.map((it, i) => ({ ...it, name: names[i] ?? it.name, isNotNull: false }));
  const toTuple = (row: readonly Value[]): Tuple => columns.map((it, i) => textOf(row[i], it));
  const prepared: PreparedTable = {
    format: formatOf(withZeroDates(columns, [], options), [], undefined),
    async *read() {
      if (!first.done) yield { rows: first.value.map(toTuple) };
      for await (const rows of batches) yield { rows: rows.map(toTuple) };
      await passOnWarnings(client, "the query", status);
    },
  };
  return { columns, prepared };
}

/** The query may have run, so only a lost connection or a lock is tried again. */
export function refuseQuery(error: unknown): never {
  const isOfQuery = ![0, LOCK_TIMEOUT].includes(errorNumber(error));
  throw isOfQuery ? new PermanentError(unavailable(error).message) : error;
}

/** As the `select` of a table gives it. */
function textOf(value: Value | undefined, { family }: NamedColumn): string | null {
  if (value === null || value === undefined) return null;
  if (!Buffer.isBuffer(value)) return Object.is(value, -0) ? "-0" : String(value);
  if (family === "bit") return String(BigInt(`0x0${value.toString("hex")}`));
  return value.toString(family === "bytes" ? "hex" : "utf8");
}
