import { STEP_LIMITS } from "../../base/mod.ts";
import { readWhole } from "../../databases/whole/read_whole.ts";
import { checkPolled, type SourceOptions } from "../../databases/polling/options.ts";
import { Reader } from "../../databases/polling/reader.ts";
import { Database, type Query } from "./connection/database.ts";
import { sqlState, STATEMENT_TIMEOUT, unavailable } from "./connection/errors.ts";
import { READER_NAME, waitForTransactions } from "./connection/open_transactions.ts";
import { PostgresPolled } from "./read/polled.ts";
import { readRelation } from "./read/relation.ts";
import { needsServerZone } from "./read/zone_of_rows.ts";
import { copyTables } from "../../databases/nightly/copy_tables.ts";
import { openSnapshot } from "./night_snapshot.ts";
import { openWhole } from "./whole_read.ts";
import { POSTGRES_LIMITS } from "./limits.ts";
import type { Run } from "../../databases/changes/ports.ts";

export async function readTables(options: SourceOptions, run: Run): Promise<void> {
  const { context, signal } = run;
  const connect = (): Database =>
    new Database({ ...options, connections: 1, applicationName: READER_NAME }, context);
  if (context.mode.kind === "continuing_job") {
    return await copyTables(
      {
        open: (rules, cleanUp) => openSnapshot(options, rules, run, cleanUp),
        waitForTransactions() {
          const database = connect();
          return waitForTransactions(createQuery(database, signal, false), context, signal).finally(
            () => database.close(),
          );
        },
        toError: unavailable,
      },
      options,
      run,
    );
  }
  if (context.mode.kind === "whole_job") {
    const open = (cleanUp: AsyncDisposableStack) => openWhole(options, run, cleanUp);
    return await readWhole({ open, toError: unavailable }, run);
  }
  checkPolled(options);
  const database = connect();
  try {
    const isInZone = await needsServerZone(
      createQuery(database, signal, false),
      options,
      context.status,
    );
    const query = createQuery(database, signal, isInZone);
    const relation = await readRelation(query, options);
    const polled = new PostgresPolled(options, relation, query, context, signal);
    await new Reader(options, polled, context, run).poll();
  } catch (error) {
    throw signal.aborted ? error : unavailable(error);
  } finally {
    await database.close();
  }
}

/** Runs each statement in a transaction. A server that works but is too slow gets more time. */
function createQuery(database: Database, signal: AbortSignal, isInServerZone: boolean): Query {
  let limitMs: number = STEP_LIMITS.callTimeoutMs;
  return async <Row>(statement: string, parameters?: readonly string[]) => {
    for (;;) {
      try {
        return await database.transaction(
          signal,
          (query) => query<Row>(statement, parameters),
          { limitMs, isInServerZone },
        );
      } catch (error) {
        const { readMs } = POSTGRES_LIMITS;
        if (sqlState(error) !== STATEMENT_TIMEOUT || limitMs === readMs) throw error;
        limitMs = Math.min(2 * limitMs, readMs);
      }
    }
  };
}
