/** Finds out what has become of a transaction whose commit has failed, or has got no answer. */
import { sleep } from "../../../base/wait.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import type { Database, Query } from "../connection/database.ts";
import { sqlState, tableError } from "../connection/errors.ts";

/** `epoch` changes with a crash or another server, after which a second transaction can have the id. */
export type TransactionMark = { readonly id: string; readonly epoch: string };

const EPOCH = "concat(pg_postmaster_start_time(), (select stats_reset from pg_stat_bgwriter))";
const TRIES = 25;
const PAUSE_MS = 200;

export async function markTransaction(query: Query): Promise<TransactionMark> {
  const [mark] = await query<TransactionMark>(
    `select txid_current()::text as id, ${EPOCH} as epoch`,
  );
  return mark as TransactionMark;
}

/** Returns if the transaction is committed. Throws PermanentError if it is rolled back, and else `error`. */
export async function recoverCommit(
  database: Database,
  { timers }: StepContext,
  { id, epoch }: TransactionMark,
  error: unknown,
): Promise<void> {
  const { signal } = new AbortController();
  const select =
    `select case when ${EPOCH} = $2 then txid_status($1::bigint) else 'unknown' end as status`;
  let status = isLost(error) ? "in progress" : "aborted";
  for (let i = 0; status === "in progress" && i < TRIES; i++) {
    await sleep(timers, PAUSE_MS);
    const [found] = await database
      .transaction(signal, (query) => query<{ readonly status: string }>(select, [id, epoch]))
      .catch(() => []);
    status = found?.status ?? status;
  }
  if (status !== "committed") throw status === "aborted" ? rolledBack(error) : error;
}

/** Returns the error for a transaction that has surely left nothing. */
export function rolledBack(error: unknown): PermanentError {
  if (error instanceof PermanentError) return error;
  return new PermanentError({
    ...tableError(error).data,
    ...isLost(error) && { failureKind: "no_answer" },
  });
}

/** Whether the session has ended. Otherwise the server has refused the statement. */
function isLost(error: unknown): boolean {
  return /^(08|57P|$)/.test(sqlState(error) ?? "");
}
