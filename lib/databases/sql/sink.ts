/** The sink for every SQL database. */
import { isPartOfSourceName, matchTargets } from "../../steps/options/job_target.ts";
import type { RecordList } from "../../model/record/mod.ts";
import { inSlices } from "../../steps/in_slices.ts";
import type { Replica } from "../../steps/capabilities/mirror_ports.ts";
import {
  type DeclaredTables,
  DONE,
  type ListedTarget,
  type LoadPlan,
  type LoadTable,
  PermanentError,
  type SinkContext,
  type Step,
  type StepResult,
  StepUnavailableError,
  type TableLink,
  type TablePlan,
} from "../../steps/step.ts";
import { NO_PLAN } from "../../steps/plan/plan.ts";
import { type WriteError, writeRecords } from "../../steps/write_records.ts";
import { Bulk } from "./write/bulk.ts";
import { refuseDeletes } from "./changes.ts";
import type { Connection, Dialect, Session } from "./dialect.ts";
import { writeUnlessExcluded } from "./write/excluded_tables.ts";
import { SqlLoadTable } from "./job/load_table.ts";
import { type SqlOptions, withImpliedReplace } from "./options.ts";
import { RefusalSearch } from "./refusals/refusal_search.ts";
import { findRefusal } from "./refusals/refusals.ts";
import { SqlReplica } from "./replica.ts";
import { maxRowsOf, type Row, type Rows, tablesOf, targetsOf, toRows } from "./rows.ts";
import type { Column, TableShape } from "./table_shape.ts";
import { SqlTarget } from "./target.ts";
import { withResults, writeTransactions } from "./write/transactions.ts";
import { rehearse, runTrial, takesValues } from "./refusals/trials.ts";
import { Write } from "./write/write.ts";

/** By which the size of writes recovers with each call, after the server was overloaded. */
const GROWTH = 1.05;
/** Calls that are not tried as cells, after those of several in a row were refused. */
const MAX_PAUSED_CALLS = 32;

export class SqlSink<C extends Column> implements Step {
  private readonly options: SqlOptions;
  readonly #target: SqlTarget<C>;
  #maxRows = Infinity;
  /** The next pause of cells, in calls, and what is left of the current one. */
  #pauseCalls = 0;
  #pausedCalls = 0;

  constructor(
    private readonly dialect: Dialect<C>,
    connect: () => Connection<C>,
    options: SqlOptions,
    private readonly context: SinkContext<"exactlyOnce">,
  ) {
    this.options = withImpliedReplace(options);
    this.#target = new SqlTarget(dialect, connect, this.options, context);
  }

  call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    if (!this.options.deletes) return this.#call(records, signal);
    return writeUnlessExcluded(records, this.#target.context, (some) => this.#call(some, signal));
  }

  #call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { dialect, context } = this;
    const { connection, job, names, progress, source } = this.#target;
    return connection.inTurn(async () => {
      if (context.mode.job?.isReplay && !this.options.deletes) {
        await job?.planReplay(Array.from(records, (it) => it.metadata), signal);
      }
      const options = this.#plannedOptions;
      if (options.exactlyOnce && context.memory === undefined) {
        throw new PermanentError("exactlyOnce is for the sink of a pipeline");
      }
      await progress?.prepare(connection, signal);
      if (options.deletes) await connection.noteChanges?.(records, signal);
      const table = new SqlLoadTable(this.#target, signal);
      const known = await this.#target.loads?.admit(records, (body) => table.transaction(body));
      if (known === undefined && await this.#writeBulk(records, signal)) {
        return records.indexes.map(() => DONE);
      }
      const read = () =>
        inSlices(
          context,
          toRows(records, this.#plannedOptions, dialect.names, context),
        );
      let found = await read();
      if (await names.learn(found, signal)) found = await read();
      known?.forEach((result, i) => found.results[i] = result ?? found.results[i]);
      if (context.stage?.config?.has("deletes") === false) {
        refuseDeletes(found.rows, context);
      }
      job?.checkKeys(found.rows);
      await job?.admit(tablesOf(found), signal);
      if (options.deletes) await source.skipReread(found, signal);
      this.#maxRows *= GROWTH;
      let results: readonly (StepResult | undefined)[] = [];
      try {
        const all = await this.#writeAll(found, signal);
        results = all;
        return all;
      } catch (error) {
        if (error instanceof StepUnavailableError) results = error.results;
        throw error;
      } finally {
        await this.#countKeys(found, results);
      }
    });
  }

  async plan(input: DeclaredTables, signal: AbortSignal): Promise<LoadPlan> {
    return await this.#target.job?.plan(input, signal, this.context.mode.job?.isDryRun) ?? NO_PLAN;
  }

  async expect(tables: readonly TablePlan[], signal: AbortSignal): Promise<void> {
    await this.#target.job?.expect(tables, signal);
    const { replace, replaceWhere } = this.options;
    for (const table of replace && replaceWhere === undefined ? [] : tables) {
      const isOfDatabase = this.context.journal?.facts.readsTables ||
        table.input?.shape.fields.some(({ native }) => native);
      if (isOfDatabase) await this.#target.job?.addColumns(table, signal);
    }
  }

  async hold(names: readonly string[]): Promise<readonly TableLink[]> {
    return await this.#target.job?.replacement?.hold(
      names,
      this.context.mode.job?.isDryRun === true,
    ).catch((error: unknown) => {
      throw this.dialect.toTableError(error);
    }) ?? [];
  }

  async listTargets(signal: AbortSignal): Promise<readonly ListedTarget[]> {
    const { dialect, options: { table } } = this;
    const { connection } = this.#target;
    if (table.fixed !== undefined) return [];
    const list = (session: Session<C>) => session.listCreated(table.sample("").includes("."));
    const names = await (connection.inspect?.(signal, list) ?? connection.transaction(signal, list))
      .catch((error: unknown) => Promise.reject(dialect.toTableError(error)));
    return matchTargets(table, names, ".");
  }

  withLoads<T>(task: (table: LoadTable) => Promise<T>, signal: AbortSignal): Promise<T> {
    return this.#target.connection.inTurn(() => task(new SqlLoadTable(this.#target, signal)));
  }

  audit(signal: AbortSignal): Promise<void> {
    return this.#target.connection.inTurn(async () =>
      await this.#target.progress?.audit(this.#target.connection, signal)
    );
  }

  withReplica<T>(task: (replica: Replica) => Promise<T>): Promise<T> {
    return task(new SqlReplica(this.dialect, this.#target.connection, this.options));
  }

  probe(signal: AbortSignal): Promise<void> {
    return this.#target.connection.probe(signal);
  }

  close(): Promise<void> {
    return this.#target.connection.close();
  }

  get #plannedOptions(): SqlOptions {
    const { options } = this;
    const names = this.#target.names.others;
    return names.size > 0 ? { ...options, table: options.table.withOtherNames(names) } : options;
  }

  async #countKeys({ rows }: Rows, results: readonly (StepResult | undefined)[]): Promise<void> {
    const { job } = this.#target;
    if (!job?.countsKeys) return;
    const written = rows.filter((row, i): row is Row => row !== undefined && results[i] === DONE);
    for (const [name, own] of Map.groupBy(written, ({ table }) => table)) {
      await job.countKeys(own, this.#target.knownShape(name));
    }
  }

  /** Makes no rows. False if nothing is written. */
  async #writeBulk(records: RecordList, signal: AbortSignal): Promise<boolean> {
    const { dialect, context } = this;
    const target = this.#target;
    using bulk = Bulk.find(records, this.#plannedOptions, dialect.names, context);
    if (bulk === undefined) return false;
    const isTooLarge = bulk.count > this.#maxRows;
    const areCellsPaused = this.#pausedCalls-- > 0;
    const write = new Write(target, { kind: "bulk", bulk, isTooLarge, areCellsPaused }, signal);
    if (!await write.run()) {
      if (!write.declined.includes("cells")) return false;
      this.#pausedCalls = this.#pauseCalls;
      this.#pauseCalls = Math.min(MAX_PAUSED_CALLS, 2 * this.#pauseCalls + 1);
      return false;
    }
    this.#pauseCalls = 0;
    const { table } = bulk.first;
    target.job?.proof.noteWritten(table, bulk.count);
    await target.job?.countBulkKeys(bulk, write.tableOf(table) as TableShape<C>);
    return true;
  }

  async #writeAll(found: Rows, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { options, context } = this;
    // Its progress counts as committed after each write.
    const transactions = options.exactlyOnce ? [] : found.transactions;
    // The error of its target then fails the table, and makes no dead letters.
    const isOneTable = context.journal?.facts.readsTables === true &&
      options.table.expressions.every(isPartOfSourceName);
    let last: readonly Row[] = [];
    using search = new RefusalSearch({
      write: (rows) => this.#write(rows, signal),
      runTrial: (rows, body) => runTrial(this.#target, rows, body, signal),
    }, context);
    for (;;) {
      try {
        return await writeTransactions(found.results, transactions, {
          maxItems: Math.max(1, Math.min(maxRowsOf(found), Math.floor(this.#maxRows))),
          targets: isOneTable ? undefined : targetsOf(options, found),
          isStopping: context.isStopping,
          write: (part) => search.write(last = part.map((i) => found.rows[i] as Row)),
          writeNothing: () => rehearse(this.#target, last, signal),
          writeAround: (items) => this.#writeAround(items, found, signal),
        });
      } catch (error) {
        const refusal = findRefusal(error);
        if (refusal === undefined) throw error;
        const takes = (row: Row) => takesValues(this.#target, { ...refusal, row }, signal);
        // If the source does not answer, the refusal is the better reason.
        const isSkipped = await this.#target.source.skipCorrected(refusal, found, takes, signal)
          .catch(
            () => false,
          );
        if (!isSkipped) throw error;
      }
    }
  }

  /** Searches for the refused changes of a transaction behind savepoints, and commits the others together. */
  async #writeAround(items: readonly number[], found: Rows, signal: AbortSignal): Promise<void> {
    const rows = items.map((i) => found.rows[i] as Row);
    const search = (session?: Session<C>) =>
      writeRecords(rows.map(() => undefined), {
        write: (part) => this.#write(part.map((i) => rows[i] as Row), signal, session),
      });
    const results = await this.#target.commit(rows.length, signal, search).catch(
      (thrown: unknown) => {
        // What it has learned was not committed.
        this.#target.tables.known.clear();
        const error = this.dialect.toWriteError(thrown);
        if (error.cause !== "record") throw withResults(this.dialect.toTableError(thrown), []);
        // A deferred constraint refuses only the commit, which names no change.
        this.context.status.report({
          kind: "warning",
          code: "transaction_split",
          key: "parts",
          text: `a transaction was applied in parts, since its commit failed: ${error.message}`,
        });
        return search().catch((error: unknown) => {
          if (error instanceof StepUnavailableError) adopt(error.results);
          throw error;
        });
      },
    );
    adopt(results);

    function adopt(results: readonly (StepResult | undefined)[]): void {
      items.forEach((item, i) => found.results[item] = results[i]);
    }
  }

  /** `within`: an open transaction. */
  async #write(rows: readonly Row[], signal: AbortSignal, within?: Session<C>): Promise<void> {
    await new Write(this.#target, { kind: "rows", rows, within }, signal).run().catch((error) => {
      if ((error as WriteError).cause === "load") this.#maxRows = Math.ceil(rows.length / 2);
      throw error;
    });
    if (!this.options.replace) return;
    for (const { table } of rows) this.#target.job?.proof.noteWritten(table, 1);
  }
}
