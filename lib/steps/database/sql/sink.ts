/** The sink for every SQL database. */
import { countIgnoredDeletes, countSkippedRows } from "./unapplied_changes.ts";
import { EvaluationError } from "../../../model/expressions/mod.ts";
import { LayoutMatcher, RecordError, type RecordList } from "../../../model/record/mod.ts";
import { inSlices } from "../../in_slices.ts";
import type { Replica } from "../mirror/ports.ts";
import { renderForMetadata } from "../../options/job_target.ts";
import { OpenTargets } from "../../options/open_targets.ts";
import {
  DONE,
  type Input,
  type LoadPlan,
  PermanentError,
  type SinkContext,
  type Step,
  type StepResult,
  StepUnavailableError,
  type TablePlan,
} from "../../step.ts";
import { NO_PLAN } from "../../plan/plan.ts";
import { WriteError, writeRecords } from "../../write_records.ts";
import { type BulkLines, findBulkLines } from "./bulk_lines.ts";
import { CheckedCells } from "./cells.ts";
import { type Connection, type Dialect, RepeatWrite, type Session } from "./dialect.ts";
import { type Admitted, Progress } from "./exactly_once/progress.ts";
import { warnOfTimes } from "./guessed_times.ts";
import { type JobTables, openJob } from "./job_tables.ts";
import type { SqlOptions } from "./options.ts";
import { RefusalSearch, type TryRows } from "./refusal_search.ts";
import { explainRefusal, findCell, findRefusal } from "./refusals.ts";
import {
  maxRowsOf,
  type Row,
  type Rows,
  tablesOf,
  targetsOf,
  toRows,
  valueRuleOf,
} from "./rows.ts";
import { type Refusal, SourceAccess } from "./source_access.ts";
import type { Column, TableShape } from "./table_shape.ts";
import { type IsInSource, type Known, ownerOf, Tables } from "./tables.ts";
import { splitByDefinition, withResults, writeTransactions } from "./transactions.ts";
import { NarrowColumn, Widening } from "./widening.ts";

/** By which the size of writes recovers with each call, after the server was overloaded. */
const GROWTH = 1.05;

/** Ends a transaction that is not to be committed. */
class RollBack extends Error {}

/** A trial of these rows could differ from their write. */
class NoTrial extends Error {}

/** Runs `body` in a transaction, or behind a savepoint. */
type Transact<C extends Column> = <T>(body: (session: Session<C>) => Promise<T>) => Promise<T>;

export class SqlSink<C extends Column> implements Step {
  readonly #tables: Tables<C>;
  readonly #progress: Progress<C> | undefined;
  readonly #source: SourceAccess;

  readonly #job: JobTables<C> | undefined;
  readonly #connection: Connection<C>;
  /** All writes go through it. */
  readonly #writer: Pick<Connection<C>, "transaction">;
  #maxRows = Infinity;
  readonly #impossibleWidenings = new Set<string>();
  /** By table. */
  readonly #matchers = new OpenTargets(() => new LayoutMatcher());

  constructor(
    private readonly dialect: Dialect<C>,
    connect: () => Connection<C>,
    private readonly options: SqlOptions,
    private readonly context: SinkContext<"exactlyOnce">,
  ) {
    const { keep, memory } = context;
    this.#job = keep("job tables", () => openJob(dialect, connect, options, context));
    this.#connection = connect();
    this.#writer = this.#job?.replacement ?? this.#connection;
    this.#tables = keep("tables", () => new Tables(dialect, options, context));
    this.#source = keep("source access", () => new SourceAccess(context));
    // A replica only reads.
    if (!options.exactlyOnce || memory === undefined) return;
    this.#progress = keep("progress", () => new Progress(dialect, options, context, memory));
  }

  call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { dialect, context } = this;
    const connection = this.#connection;
    return connection.inTurn(async () => {
      if (context.mode.job?.isReplay && !this.options.deletes) {
        await this.#job?.planReplay(Array.from(records, (it) => it.metadata), signal);
      }
      const options = this.#plannedOptions;
      if (options.exactlyOnce && this.#progress === undefined) {
        throw new PermanentError("exactlyOnce is for the sink of a pipeline");
      }
      await this.#progress?.prepare(connection, signal);
      if (await this.#writeLines(records, signal)) return records.indexes.map(() => DONE);
      const work = toRows(records, options, dialect.names, context, this.#matchers);
      const found = await inSlices(context, work);
      await this.#job?.admit(tablesOf(found), signal);
      if (options.deletes) await this.#source.skipReread(found, signal);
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
        if (!options.deletes) countIgnoredDeletes(found, context.status);
      }
    });
  }

  async plan(input: Input, signal: AbortSignal): Promise<LoadPlan> {
    return await this.#job?.plan(input, signal, this.context.mode.job?.isDryRun) ?? NO_PLAN;
  }

  async expect(tables: readonly TablePlan[], signal: AbortSignal): Promise<void> {
    await this.#job?.expect(tables, signal);
  }

  audit(signal: AbortSignal): Promise<void> {
    return this.#connection.inTurn(async () =>
      await this.#progress?.audit(this.#connection, signal)
    );
  }

  withReplica<T>(task: (replica: Replica) => Promise<T>): Promise<T> {
    return task({
      creates: this.options.create,
      locate: (metadata) => this.#locate(metadata),
      reader: (signal) => this.#connection.reader(signal),
      tablesOf: (sinks, signal) =>
        this.#connection.transaction(signal, async (session) => {
          const tables: string[][] = [];
          for (const sink of sinks) {
            tables.push((await session.readNotes(ownerOf(sink))).map(({ name }) => name));
          }
          return tables;
        }),
    });
  }

  probe(signal: AbortSignal): Promise<void> {
    return this.#connection.probe(signal);
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  get #plannedOptions(): SqlOptions {
    const { options } = this;
    const names = this.#job?.otherNames;
    return names?.size ? { ...options, table: options.table.withOtherNames(names) } : options;
  }

  async #countKeys({ rows }: Rows, results: readonly (StepResult | undefined)[]): Promise<void> {
    if (this.#job === undefined || this.options.key.length === 0) return;
    const written = rows.filter((row, i): row is Row => row !== undefined && results[i] === DONE);
    for (const [name, own] of Map.groupBy(written, ({ table }) => table)) {
      await this.#job.countKeys(own, this.#tables.known.get(name).value?.shape);
    }
  }

  /** Makes no rows. False if nothing is written: the rows then show whose fault an error is. */
  async #writeLines(records: RecordList, signal: AbortSignal): Promise<boolean> {
    const { dialect, context } = this;
    const options = this.#plannedOptions;
    const connection = this.#connection;
    if (connection.takesLines === undefined || records.length > this.#maxRows) return false;
    const bulk = findBulkLines(records, options, dialect.names, context, this.#matchers);
    const table = bulk && this.#tables.known.get(bulk.first.table).value?.shape;
    if (!bulk || !table || !connection.takesLines(table, bulk)) return false;
    const transact = this.#transact(bulk.count, signal);
    try {
      const isWritten = await this.#writeAsExpected(
        [bulk.first],
        this.#newWidening(),
        transact,
        bulk,
      );
      if (isWritten) this.#job?.proof.noteWritten(bulk.first.table, bulk.count);
      return isWritten;
    } catch (thrown) {
      if (thrown instanceof RepeatWrite) return false;
      const error = dialect.toWriteError(thrown);
      if (error instanceof WriteError) return false;
      throw error;
    }
  }

  async #writeAll(found: Rows, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { options, context } = this;
    // Its progress counts as committed after each write.
    const transactions = options.exactlyOnce ? [] : found.transactions;
    let last: readonly Row[] = [];
    using search = new RefusalSearch({
      write: (rows) => this.#write(rows, signal),
      runTrial: (rows, body) => this.#runTrial(rows, body, signal),
    }, context);
    for (;;) {
      try {
        return await writeTransactions(found.results, transactions, {
          maxItems: Math.max(1, Math.min(maxRowsOf(found), Math.floor(this.#maxRows))),
          targets: targetsOf(options, found),
          isStopping: context.isStopping,
          write: (part) => search.write(last = part.map((i) => found.rows[i] as Row)),
          writeNothing: () => this.#rehearse(last, signal),
          writeAround: (items) => this.#writeAround(items, found, signal),
        });
      } catch (error) {
        const refusal = findRefusal(error);
        if (refusal === undefined) throw error;
        const takes = (row: Row) => this.#takes({ ...refusal, row }, signal);
        // If the source does not answer, the refusal is the better reason.
        const isSkipped = await this.#source.skipCorrected(refusal, found, takes, signal).catch(
          () => false,
        );
        if (!isSkipped) throw error;
      }
    }
  }

  /** Whether the table takes the values of `names` in the row. Writes nothing. */
  #takes({ row, names }: Refusal, signal: AbortSignal): Promise<boolean> {
    const { dialect } = this;
    const prepared = new Map<string, Known<C>>();
    return this.#writer.transaction(signal, async (session) => {
      const tables = await this.#prepare(session, [row], prepared, signal);
      await session.write(tables, [row], this.#newCells(this.#newWidening()));
      throw new RollBack();
    }).catch((thrown: unknown) => {
      if (thrown instanceof RollBack) return true;
      const error = dialect.toWriteError(thrown);
      const table = prepared.get(row.table)?.shape;
      if (!(error instanceof WriteError) || table === undefined) return false;
      const cell = findCell(error, row, table, dialect);
      return cell !== undefined && !names.includes(cell.name);
    });
  }

  /** See `SearchPorts.runTrial`. */
  async #runTrial(
    rows: readonly Row[],
    search: (tryRows: TryRows) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const { dialect } = this;
    if (splitByDefinition(rows).length > 1) throw new NoTrial();
    const lastWrite = this.#progress?.lastWrite;
    const newCells = (): CheckedCells<C> => this.#newCells(this.#newWidening());
    await this.#writer.transaction(signal, async (session) => {
      const columnCounts = new Map<string, number>();
      for (const name of new Set(rows.map(({ table }) => table))) {
        const { columns, lacksTransactions } = await session.readTable(name, undefined, false);
        if (lacksTransactions) throw new NoTrial();
        columnCounts.set(name, columns.length);
      }
      const tables = await this.#prepare(session, rows, new Map(), signal);
      // A refused row must not decide the type of a new column.
      for (const [name, { columns }] of tables) {
        if (columns.length !== columnCounts.get(name)) throw new NoTrial();
      }
      await session.rehearse?.(tables, rows.slice(0, 1), newCells());
      const fresh = new Set((await this.#progress?.admit(session, rows, lastWrite))?.rows ?? rows);
      const tryRows: TryRows = async (some) => {
        const unwritten = some.filter((row) => fresh.has(row));
        const [row] = unwritten;
        if (row === undefined) return undefined;
        try {
          await session.attempt((inner) => inner.write(tables, unwritten, newCells()));
          return undefined;
        } catch (thrown) {
          if (thrown instanceof NarrowColumn) throw thrown;
          if (thrown instanceof RepeatWrite) return await tryRows(some);
          const error = dialect.toWriteError(thrown);
          if (!(error instanceof WriteError) || error.cause === "load") throw error;
          return () => this.#explain(row, tables.get(row.table), thrown, error);
        }
      };
      await search(tryRows);
      throw new RollBack();
    }).catch((error: unknown) => {
      if (!(error instanceof RollBack)) throw error;
    });
  }

  #explain(row: Row, table: TableShape<C> | undefined, thrown: unknown, error: WriteError): Error {
    const stored = this.#tables.known.get(row.table).value?.shape;
    return explainRefusal({ row, table, stored, thrown, error }, this.dialect, this.context);
  }

  /** Searches for the refused changes of a transaction behind savepoints, and commits the others together. */
  async #writeAround(items: readonly number[], found: Rows, signal: AbortSignal): Promise<void> {
    const rows = items.map((i) => found.rows[i] as Row);
    const search = (session?: Session<C>) =>
      writeRecords(rows.map(() => undefined), {
        write: (part) => this.#write(part.map((i) => rows[i] as Row), signal, session),
      });
    const results = await this.#writer.transaction(signal, search).catch((thrown: unknown) => {
      // What it has learned was not committed.
      this.#tables.known.clear();
      const error = this.dialect.toWriteError(thrown);
      if (error.cause !== "record") throw withResults(this.dialect.toTableError(thrown), []);
      // A deferred constraint refuses only the commit, which names no change.
      this.context.status.report({
        kind: "warning",
        key: "parts",
        text: `a transaction was applied in parts, since its commit failed: ${error.message}`,
      });
      return search().catch((error: unknown) => {
        if (error instanceof StepUnavailableError) adopt(error.results);
        throw error;
      });
    });
    adopt(results);

    function adopt(results: readonly (StepResult | undefined)[]): void {
      items.forEach((item, i) => found.results[item] = results[i]);
    }
  }

  /** `within`: an open transaction. */
  async #write(rows: readonly Row[], signal: AbortSignal, within?: Session<C>): Promise<void> {
    const transact = this.#transact(rows.length, signal, within);
    const widening = this.#newWidening();
    for (;;) {
      try {
        await this.#attempt(rows, widening, transact, signal);
        if (this.options.replace) {
          for (const { table } of rows) this.#job?.proof.noteWritten(table, 1);
        }
        return;
      } catch (error) {
        if (!(error instanceof RepeatWrite)) throw error;
      }
    }
  }

  #transact(count: number, signal: AbortSignal, within?: Session<C>): Transact<C> {
    const commit: Transact<C> = (body) => this.#writer.transaction(signal, body);
    return (body) =>
      within?.attempt(body) ?? this.#job?.watchCommit(count, commit, body) ?? commit(body);
  }

  #newWidening(): Widening<C> {
    return new Widening(this.dialect, this.context, this.#impossibleWidenings);
  }

  #newCells(widening: Widening<C>): CheckedCells<C> {
    return new CheckedCells(this.dialect, this.options.create, widening);
  }

  /** Call once the write is committed. */
  #report({ changed, skipped }: CheckedCells<C>): void {
    changed.report(this.context.status);
    countSkippedRows(skipped, this.context.status);
    for (const table of skipped.keys()) this.#job?.proof.noteSkipped(table);
  }

  /** One transaction, so that a record that fails leaves no column behind either. */
  async #attempt(
    rows: readonly Row[],
    widening: Widening<C>,
    transact: Transact<C>,
    signal: AbortSignal,
  ): Promise<void> {
    const { known } = this.#tables;
    const prepared = new Map<string, Known<C>>();
    const lastWrite = this.#progress?.lastWrite;
    try {
      if (widening.isEmpty && await this.#writeAsExpected(rows, widening, transact)) return;
      const { admitted, cells } = await transact(async (session) => {
        prepared.clear();
        const cells = this.#newCells(widening);
        const admitted: Admitted[] = [];
        for (const part of splitByDefinition(rows)) {
          // First, since MySQL commits at each change of a table.
          const tables = await this.#prepare(session, part, prepared, signal, widening);
          const fresh = await this.#progress?.admit(session, part, lastWrite);
          if (fresh !== undefined) admitted.push(fresh);
          if (fresh?.rows.length !== 0) await session.write(tables, fresh?.rows ?? part, cells);
        }
        const lost = [...prepared].filter(([, it]) => it.hasLostRows)
          .flatMap(([name]) => rows.find((it) => it.table === name) ?? []);
        await this.#source.request(lost, () => true, signal).catch((error: unknown) => {
          if (!(error instanceof PermanentError)) throw error;
          const warning = `table ${
            lost[0]?.table
          } was created again and lacks rows: ${error.message}`;
          this.context.status.report({ kind: "warning", key: "created", text: warning });
        });
        return { admitted, cells };
      });
      for (const { onCommitted } of admitted) onCommitted();
      this.#report(cells);
    } catch (thrown) {
      if (thrown instanceof RepeatWrite) throw thrown;
      const [row] = rows;
      const table = row && (prepared.get(row.table) ?? known.get(row.table).value);
      const error = this.dialect.toWriteError(thrown);
      if (error.cause === "load") this.#maxRows = Math.ceil(rows.length / 2);
      if (!(error instanceof WriteError) || row === undefined || rows.length > 1) throw error;
      // No row has a key that its column cannot hold. Another sink of the pipeline may have one.
      const isDelete = row.isChange && row.op === "delete" && row.record.key.length > 0;
      if (isDelete && this.dialect.isMisfit(thrown)) return;
      throw this.#explain(row, table?.shape, thrown, error);
    }
    for (const [name, value] of prepared) {
      const entry = known.get(name);
      const isSame = entry.value?.shape === value.shape &&
        entry.value.definition === value.definition;
      entry.value = value;
      const row = isSame ? undefined : rows.findLast(({ table }) => table === name);
      if (row !== undefined) warnOfTimes(row, value.shape, this.dialect, this.context);
    }
    known.warnOfOverflow(this.context.status, "table", "tables", this.dialect.costOfTable);
  }

  /** Spares the database the wait between the check of the tables and the rows. False if nothing is written. */
  async #writeAsExpected(
    rows: readonly Row[],
    widening: Widening<C>,
    transact: Transact<C>,
    bulk?: BulkLines,
  ): Promise<boolean> {
    const areChanges = rows[0]?.isChange ?? false;
    const isPlain = this.#connection.sendsAhead && this.#progress === undefined &&
      rows.every(({ isChange }) => isChange === areChanges) && splitByDefinition(rows).length === 1;
    const tables = isPlain ? this.#tables.expect(rows) : undefined;
    if (tables === undefined) return false;
    try {
      const cells = await transact(async (session) => {
        const cells = this.#newCells(widening);
        const isWritten = await session.writeIfUnchanged?.(tables, rows, cells, areChanges, bulk);
        if (!isWritten) throw new RollBack();
        return cells;
      });
      this.#report(cells);
      return true;
    } catch (error) {
      if (!(error instanceof RollBack)) throw error;
      return false;
    }
  }

  async #rehearse(rows: readonly Row[], signal: AbortSignal): Promise<void> {
    const [part = []] = splitByDefinition(rows);
    await this.#writer.transaction(signal, async (session) => {
      const tables = await this.#prepare(session, part, new Map(), signal);
      if (session.rehearse === undefined) return;
      await session.rehearse(tables, part, this.#newCells(this.#newWidening()));
      // Takes back the new columns.
      throw new RollBack();
    }).catch((error: unknown) => {
      if (!(error instanceof RollBack)) throw this.dialect.toTableError(error);
    });
  }

  async #prepare(
    session: Session<C>,
    rows: readonly Row[],
    prepared: Map<string, Known<C>>,
    signal: AbortSignal,
    widening?: Widening<C>,
  ): ReturnType<Tables<C>["prepare"]> {
    const isInSource: IsInSource = (row, name) => this.#source.hasTable(row, name, signal);
    const tables = await this.#tables.prepare(session, rows, prepared, isInSource, widening).catch(
      (error: unknown) => {
        const isKnown = error instanceof WriteError || error instanceof NarrowColumn;
        throw isKnown ? error : this.dialect.toTableError(error);
      },
    );
    for (const [name, { table: { lacksTransactions } }] of this.options.exactlyOnce ? tables : []) {
      if (!lacksTransactions) continue;
      throw new PermanentError(
        `exactlyOnce needs transactions, but table ${name} ${lacksTransactions}`,
      );
    }
    return tables;
  }

  #locate(metadata: ReadonlyMap<string, string>): string | undefined {
    const { table } = this.options;
    try {
      return renderForMetadata(table, metadata, valueRuleOf(table, this.dialect.names));
    } catch (error) {
      if (error instanceof EvaluationError || error instanceof RecordError) return undefined;
      throw error;
    }
  }
}
