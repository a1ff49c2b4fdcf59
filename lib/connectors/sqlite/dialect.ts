import type { DatabaseSync } from "node:sqlite";
import { Semaphore } from "../../base/concurrency.ts";
import { sleep } from "../../base/wait.ts";
import type { RowReader } from "../../steps/capabilities/mirror_ports.ts";
import type { Connection, Dialect, Replacement } from "../../databases/sql/dialect.ts";
import { HeldTransaction } from "../../databases/sql/job/held_transaction.ts";
import type { SqlOptions } from "../../databases/sql/options.ts";
import type { ReplaceProof } from "../../databases/sql/job/replace_proof.ts";
import { type SinkContext, StepUnavailableError } from "../../steps/step.ts";
import { statementOf } from "./alterations.ts";
import { makePrivateDatabase } from "./private_database.ts";
import { DatabaseFile } from "./database_file.ts";
import { isBusy, isConflict, lacksValue, toWriteError, unavailable } from "./errors.ts";
import { readLinks, ReplacedTables } from "./replaced_tables.ts";
import { SqliteRows } from "./row_reader.ts";
import { sessionOf, type SqliteSession } from "./session.ts";
import { foldCase, NAME_RULES, type SqliteColumn } from "./table.ts";
import { valuesOf } from "./values.ts";
import { SQLITE_LIMITS } from "./limits.ts";
import type { ReplacedPart } from "../../databases/sql/job/replaced_part.ts";
import { guardWrites } from "./guarded_session.ts";
import { countRows } from "./replaced_part.ts";
import { withPeriod } from "./syntax.ts";

/** How often another process is waited for, which may hold the lock for a moment. */
const [BUSY_TRIES, BUSY_PAUSE_MS] = [50, 20];

export const SQLITE: Dialect<SqliteColumn> = {
  name: "sqlite",
  maxColumns: SQLITE_LIMITS.columns,
  normalize: foldCase,
  names: NAME_RULES,
  // Without a type, SQLite does not round numbers that are stored as text.
  guessedTypes: { number: "", string: "text", timestamp: "text", boolean: "boolean", json: "text" },
  valuesOf,
  rounds: ({ affinity }, { type }) =>
    affinity === "real" && type.kind === "decimal" && (type.precision ?? Infinity) > 15,
  convertsValues: false,
  statementOf,
  toWriteError,
  toTableError: (error) => isBusy(error) ? error : toWriteError(error),
  isConflict,
  lacksValue,
  isMisfit: () => false,
  costOfTable: "slows down every write to the database",
  progress: { textType: "text", tableOptions: "", forUpdate: "" },
};

export class SqliteConnection implements Connection<SqliteColumn> {
  /** Calls share the connection, and keep their order. */
  readonly #turn = new Semaphore(1);
  #file: DatabaseFile | undefined;
  #databaseId = 0;

  constructor(
    private readonly options: SqlOptions & { readonly path: string },
    private readonly context: SinkContext,
  ) {}

  async transaction<T>(
    signal: AbortSignal,
    body: (session: SqliteSession) => Promise<T>,
  ): Promise<T> {
    for (let tries = 1;; tries++) {
      const file = await this.#openFile();
      let result: T;
      try {
        result = await file.transaction((database) =>
          body(sessionOf(database, this.#databaseId, this.options, this.context))
        );
      } catch (error) {
        if (!isBusy(error) || tries === BUSY_TRIES) throw error;
        await sleep(this.context.timers, BUSY_PAUSE_MS, signal);
        continue;
      }
      if (await file.isAtPath()) return result;
      throw new StepUnavailableError(`${this.options.path} was deleted or replaced during a write`);
    }
  }

  async inspect<T>(_: AbortSignal, body: (session: SqliteSession) => Promise<T>): Promise<T> {
    const { options, context } = this;
    const path = await context.files.resolve(options.path, "database");
    return await DatabaseFile.inspect(path, (it) => body(sessionOf(it, 0, options, context)))
      .catch((error: unknown) => {
        throw error instanceof StepUnavailableError ? error : unavailable(error);
      });
  }

  inTurn<T>(call: () => Promise<T>): Promise<T> {
    return this.#turn.run(call);
  }

  reader(): RowReader {
    return new SqliteRows((body) =>
      this.inTurn(async () => await (await this.#openFile()).read(body)).catch((error: unknown) => {
        throw unavailable(error);
      })
    );
  }

  probe(): Promise<void> {
    return Promise.resolve();
  }

  replace(proof: ReplaceProof, syncs: boolean, part?: ReplacedPart): Replacement<SqliteColumn> {
    const { signal } = new AbortController();
    const held = new HeldTransaction<SqliteSession>((body) => this.transaction(signal, body));
    const condition = part && withPeriod(part.condition, part.period);
    const tables = new ReplacedTables(proof, condition);
    const read = <T>(task: (database: DatabaseSync) => T): Promise<T> =>
      this.inspect(signal, (session) => session.use(task));
    return {
      transaction: (_, body) =>
        held.run((session) => body(condition ? guardWrites(session, condition) : session)),
      inspect: (names) => read((it) => tables.inspect(it, syncs ? [] : names)),
      countPart: (name) => read((it) => countRows(it, name, condition)),
      hold: async (names, isDryRun) =>
        isDryRun ? [] : await held.run((session) => session.use((it) => readLinks(it, names))),
      clear: (names) => held.run((session) => session.use((it) => tables.clear(it, names))),
      firesTriggers: () => tables.firesTriggers,
      check: () => held.run((session) => session.use((it) => tables.check(it))),
      commit: () => held.commit(),
      close: () => held.close(),
    };
  }

  close(): Promise<void> {
    return this.inTurn(() => Promise.resolve(this.#closeFile()));
  }

  async #openFile(): Promise<DatabaseFile> {
    const { path } = this.options;
    if (this.#file !== undefined) {
      if (await this.#file.isAtPath()) return this.#file;
      this.context.logger.warn("sqlite: the file was deleted or replaced; opening it again", {
        path,
      });
      this.#closeFile();
      this.#databaseId++;
    }
    const resolved = await this.context.files.resolve(path, "database");
    if (this.context.takesDeadLetters) await makePrivateDatabase(resolved);
    return this.#file = await DatabaseFile.open(resolved, path).catch((error: unknown) => {
      throw unavailable(error);
    });
  }

  #closeFile(): void {
    this.#file?.close();
    this.#file = undefined;
  }
}
