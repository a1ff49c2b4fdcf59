import { ConveyorError } from "../../base/mod.ts";
import { type OpenLog, readChanges } from "../../databases/changes/change_reader.ts";
import { PostgresOrigin } from "./cutover/origin.ts";
import { Database, type Query } from "./connection/database.ts";
import { unavailable } from "./connection/errors.ts";
import { READER_NAME } from "./connection/open_transactions.ts";
import { PostgresLog } from "./replication/log.ts";
import { dropSlotStatement, namesOf } from "./replication/names.ts";
import { PostgresMirrorSource, rowsOf } from "./replication/mirror_source.ts";
import type { Position } from "./replication/position.ts";
import { readFreeSlot, readSlot } from "./replication/slot.ts";
import type { Table } from "./replication/tables.ts";
import type { SourceContext, SourceMethods, SourceStep } from "../../steps/step.ts";
import type { ReaderOptions } from "./replication/published_tables.ts";

type Options = ReaderOptions & { readonly slot?: string | undefined };

export function openChanges(
  options: Options,
  context: SourceContext,
): SourceStep & SourceMethods<"changes" | "remoteState"> {
  const { pipelineId, stageId, mode } = context;
  const names = namesOf(options, `${pipelineId}/${stageId}`, mode.job !== undefined);
  const withDatabase = async <T>(
    signal: AbortSignal,
    task: (query: Query, database: Database) => Promise<T>,
  ): Promise<T> => {
    const connection = { ...options, connections: 2, applicationName: READER_NAME };
    const database = new Database(connection, context);
    try {
      return await task(queryOf(database, signal), database);
    } catch (error) {
      throw error instanceof ConveyorError ? error : unavailable(error);
    } finally {
      await database.close();
    }
  };
  const openLog = (database: Database): OpenLog<Table, Position> => (run, cursor) => {
    const query = queryOf(database, run.signal);
    const rows = (tables: readonly Table[]) => rowsOf(database, run.signal, () => tables);
    return new PostgresLog({ options, names, query, rows, run, cursor });
  };
  return {
    run: (read) =>
      withDatabase(read.signal, (_, it) => readChanges(openLog(it), options, { ...read, context })),
    withMirrorSource: (signal, task) =>
      withDatabase(signal, (query, database) => {
        return task(new PostgresMirrorSource(database, query, names, options, signal));
      }),
    withOrigin: (signal, task) =>
      withDatabase(signal, (_, database) => task(new PostgresOrigin(database, signal))),
    measure: (signal) =>
      withDatabase(signal, async (query) => {
        const slot = await readSlot(query, names);
        context.status.setRetainedBytes(slot?.retainedBytes ?? undefined);
      }),
    cleanUp: (signal) =>
      withDatabase(signal, async (query) => {
        const slot = names.ownsSlot
          ? await readFreeSlot(query, names, context, signal)
          : await readSlot(query, names);
        const drop = dropSlotStatement(names);
        if (slot?.fits && names.ownsSlot) await query(drop);
        if (names.ownsPublication) await query(`drop publication if exists ${names.publication}`);
        if (!slot?.fits || names.ownsSlot) return undefined;
        return `slot ${names.slot} stays, and retains WAL until you run \`${drop}\``;
      }),
  };
}

/** Each statement is a transaction. */
function queryOf(database: Database, signal: AbortSignal): Query {
  return (statement, parameters) =>
    database.transaction(signal, (query) => query(statement, parameters));
}
