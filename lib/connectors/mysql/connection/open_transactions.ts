import { sleep } from "../../../base/wait.ts";
import { type Transaction, waitUntilEnded } from "../../../databases/tables/open_transactions.ts";
import { DecisionError, type StepContext } from "../../../steps/step.ts";
import type { Client } from "./database.ts";
import { DENIED, errorNumber } from "./errors.ts";

/** InnoDB refreshes its list only if no session has read it for 100 ms. */
const CACHE_MS = 110;
const TRIES = 50;
const CANNOT_CONVERT = 3854;

/** A statement takes its id or time before its first lock, and a transaction that only reads has none. */
const WRITERS = `
  select concat(trx_mysql_thread_id, ' ', trx_started, ' ', trx_id), trx_mysql_thread_id,
    trx_mysql_thread_id = connection_id(), trx_query
  from information_schema.innodb_trx
  where trx_lock_structs > 0 or trx_rows_modified > 0 or trx_mysql_thread_id = connection_id()`;

export async function waitForTransactions(
  client: Client,
  context: StepContext,
  limitMs: number,
): Promise<string | undefined> {
  try {
    return await waitUntilEnded(
      { product: "MySQL", step: "mysql" },
      [() => listWriters(client, context)],
      context,
      client.wait.signal,
      limitMs,
    );
  } catch (error) {
    if (!DENIED.includes(errorNumber(error))) throw error;
    throw new DecisionError(
      "the user may not see open transactions, so rows that are committed out of order would not be read; " +
        `run \`grant process on *.* to ${client.server.account}\``,
    );
  }
}

/** The list is current if it has the statement that reads it. */
async function listWriters(
  client: Client,
  { timers, rng, clock }: StepContext,
): Promise<Transaction[]> {
  for (let tries = 1;; tries++) {
    const mark = `/* ${clock.monotonic()} */`;
    await client.execute("set transaction isolation level repeatable read");
    await client.execute("start transaction with consistent snapshot");
    const rows = await client.rows(mark + WRITERS).catch((error: unknown) => {
      // MySQL fails while a statement of any transaction has an emoji.
      if (errorNumber(error) === CANNOT_CONVERT) return [];
      throw error;
    }).finally(() => client.execute("commit"));
    const own = rows.find(([, , isOwn]) => String(isOwn) === "1");
    if (own?.[3]?.includes(mark)) {
      return rows.filter((row) => row !== own).map(([id, thread]) => ({
        id: String(id),
        name: String(thread) === "0" ? "a prepared XA transaction" : `connection ${thread}`,
      }));
    }
    if (tries === TRIES) {
      throw new Error(
        "information_schema.innodb_trx is never current: other sessions read it too often, or a statement with an emoji runs",
      );
    }
    await sleep(timers, CACHE_MS * (1 + Math.min(tries, 10) * rng.next()), client.wait.signal);
  }
}
