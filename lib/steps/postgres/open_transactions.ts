/**
 * Transactions that can still add rows before those that are visible: a row with id 6 can be committed
 * before the one with id 5.
 */
import { STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { StepContext } from "../step.ts";
import type { Query } from "./database.ts";

/** Transactions of sources have this name: they only read. */
export const READER_NAME = "conveyor-etl-router source";

const [MIN_POLL_MS, MAX_POLL_MS] = [20, 1_000];
const WARN_AFTER_MS = 60_000;

type Transaction = { readonly id: string; readonly name: string };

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
export async function waitForTransactions(
  query: Query,
  { clock, timers, logger, status, pipelineId, stageId }: StepContext,
  signal: AbortSignal,
): Promise<void> {
  const startMs = clock.monotonic();
  let hasWarned = false;
  const report = (open: readonly Transaction[]) => {
    const waitedMs = clock.monotonic() - startMs;
    if (waitedMs < STEP_LIMITS.slowCallMs) return;
    const reason = "new rows wait for open transactions in PostgreSQL, which may add rows before " +
      `them; commit or end ${open.map(({ name }) => name).join(", ")}`;
    status.setWait("transactions", reason);
    if (hasWarned || waitedMs < WARN_AFTER_MS) return;
    hasWarned = true;
    logger.warn(`postgres: source ${pipelineId}/${stageId}: ${reason}`);
  };
  try {
    // In this order: a running transaction can end by being prepared.
    for (const statement of [RUNNING, PREPARED]) {
      let open = await query<Transaction>(statement);
      for (let ms = MIN_POLL_MS; open.length > 0; ms = Math.min(2 * ms, MAX_POLL_MS)) {
        report(open);
        await sleep(timers, ms, signal);
        const ids = new Set((await query<Transaction>(statement)).map(({ id }) => id));
        open = open.filter(({ id }) => ids.has(id));
      }
    }
  } finally {
    status.setWait("transactions", undefined);
  }
}
