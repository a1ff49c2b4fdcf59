import { type Transaction, waitUntilEnded } from "../../../databases/tables/open_transactions.ts";
import type { StepContext } from "../../../steps/step.ts";
import type { Query } from "./database.ts";

/** Transactions of sources have this name: they only read. */
export const READER_NAME = "conveyor-etl-router source";

/** Autovacuum has no user. Its `backend_type` is hidden from ordinary roles. */
const RUNNING = `
  select locks.virtualtransaction as id, 'process ' || pid as name
  from pg_locks locks join pg_stat_activity activity using (pid)
  where locks.locktype = 'virtualxid' and locks.granted and pid <> pg_backend_pid()
    and activity.datname = current_database() and activity.usesysid is not null
    and activity.application_name not in ('${READER_NAME}', 'pg_dump')
    and pid not in (select pid from pg_stat_progress_vacuum)`;

const PREPARED = `
  select transaction::text as id, 'prepared transaction ' || quote_literal(gid) as name
  from pg_prepared_xacts where database = current_database()`;

/** Waits until all transactions that are open now have ended. Each `query` is a transaction. */
export function waitForTransactions(
  query: Query,
  context: StepContext,
  signal: AbortSignal,
  limitMs: number,
): Promise<string | undefined> {
  // In this order: a running transaction can end by being prepared.
  const lists = [RUNNING, PREPARED].map((statement) => () => query<Transaction>(statement));
  return waitUntilEnded(
    { product: "PostgreSQL", step: "postgres" },
    lists,
    context,
    signal,
    limitMs,
  );
}
