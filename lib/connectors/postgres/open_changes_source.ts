import { ConveyorError } from "../../base/mod.ts";
import { type OpenLog, readChanges } from "../../steps/database/changes/change_reader.ts";
import type { MirrorSource } from "../../steps/database/mirror/ports.ts";
import { PostgresOrigin } from "./cutover/origin.ts";
import type { Origin } from "../../steps/database/cutover/ports.ts";
import { Database, type Query } from "./connection/database.ts";
import { unavailable } from "./connection/errors.ts";
import { READER_NAME } from "./connection/open_transactions.ts";
import { PostgresLog } from "./replication/log.ts";
import { dropSlotStatement, type Names, namesOf } from "./replication/names.ts";
import { PostgresMirrorSource, rowsOf } from "./replication/mirror_source.ts";
import type { Position } from "./replication/position.ts";
import { readFreeSlot, readSlot } from "./replication/slot.ts";
import type { Table } from "./replication/tables.ts";
import type { SourceStep, StepContext } from "../../steps/step.ts";
import type { ReaderOptions } from "./replication/published_tables.ts";

type Options = ReaderOptions & { readonly slot?: string | undefined };

export class ChangesSource implements SourceStep {
  readonly #names: Names;

  constructor(private readonly options: Options, private readonly context: StepContext) {
    this.#names = namesOf(
      options,
      `${context.pipelineId}/${context.stageId}`,
      context.mode.job !== undefined,
    );
  }

  async run(...[_, from, push, stop, progress]: Parameters<SourceStep["run"]>): Promise<void> {
    const { options, context } = this;
    const names = this.#names;
    const openLog = (database: Database): OpenLog<Table, Position> => (run, cursor) => {
      const { signal } = run;
      const rows = (tables: readonly Table[]) => rowsOf(database, signal, () => tables);
      return new PostgresLog({
        options,
        names,
        query: queryOf(database, signal),
        rows,
        run,
        cursor,
      });
    };
    const run = { push, progress, context, signal: stop };
    await this.#withDatabase(
      stop,
      (_, database) => readChanges(openLog(database), options, from, run),
    );
  }

  withMirrorSource<T>(
    signal: AbortSignal,
    task: (mirrorSource: MirrorSource) => Promise<T>,
  ): Promise<T> {
    return this.#withDatabase(
      signal,
      (query, database) =>
        task(new PostgresMirrorSource(database, query, this.#names, this.options, signal)),
    );
  }

  withOrigin<T>(signal: AbortSignal, task: (origin: Origin) => Promise<T>): Promise<T> {
    return this.#withDatabase(signal, (_, database) => task(new PostgresOrigin(database, signal)));
  }

  measure(signal: AbortSignal): Promise<void> {
    return this.#withDatabase(signal, async (query) => {
      const slot = await readSlot(query, this.#names);
      this.context.status.setRetainedBytes(slot?.retainedBytes ?? undefined);
    });
  }

  cleanUp(signal: AbortSignal): Promise<string | undefined> {
    const names = this.#names;
    return this.#withDatabase(signal, async (query) => {
      const slot = names.ownsSlot
        ? await readFreeSlot(query, names, this.context, signal)
        : await readSlot(query, names);
      if (slot?.fits && names.ownsSlot) await query(dropSlotStatement(names));
      if (names.ownsPublication) await query(`drop publication if exists ${names.publication}`);
      if (!slot?.fits || names.ownsSlot) return undefined;
      return `slot ${names.slot} stays, and retains WAL until you run \`${
        dropSlotStatement(names)
      }\``;
    });
  }

  async #withDatabase<T>(
    signal: AbortSignal,
    task: (query: Query, database: Database) => Promise<T>,
  ): Promise<T> {
    const options = { url: this.options.url, connections: 2, applicationName: READER_NAME };
    const database = new Database(options, this.context);
    try {
      return await task(queryOf(database, signal), database);
    } catch (error) {
      throw error instanceof ConveyorError ? error : unavailable(error);
    } finally {
      await database.close();
    }
  }
}

/** Each statement is a transaction. */
function queryOf(database: Database, signal: AbortSignal): Query {
  return (statement, parameters) =>
    database.transaction(signal, (query) => query(statement, parameters));
}
