/** The sink for every SQL database. */
import { Buffer } from "node:buffer";
import { NO_BYTES } from "../../../base/mod.ts";
import { EvaluationContext, EvaluationError } from "../../../model/expressions/mod.ts";
import {
  LayoutMatcher,
  ReadBatch,
  RecordError,
  type RecordList,
  StepRecord,
  toSourceBatch,
} from "../../../model/record/mod.ts";
import { inSlices } from "../../in_slices.ts";
import type { ReadRequest, Replica } from "../mirror/ports.ts";
import { OpenTargets } from "../../options/open_targets.ts";
import {
  DONE,
  PermanentError,
  rejected,
  type Step,
  type StepContext,
  type StepResult,
  StepUnavailableError,
} from "../../step.ts";
import { WriteError, writeRecords } from "../../write_records.ts";
import { CheckedCells } from "./cells.ts";
import type { Connection, Dialect, Session } from "./dialect.ts";
import { type Admitted, Progress } from "./exactly_once/progress.ts";
import { asRead } from "./migration.ts";
import type { SqlOptions } from "./options.ts";
import { withField } from "./refusals.ts";
import { maxRowsOf, type Row, type Rows, targetsOf, toRows, valueRuleOf } from "./rows.ts";
import type { Column } from "./table_shape.ts";
import { type Known, splitByDefinition, Tables } from "./tables.ts";
import { withResults, writeTransactions } from "./transactions.ts";
import { NarrowColumn, Widening } from "./widening.ts";

/** By which the size of writes recovers with each call, after the server was overloaded. */
const GROWTH = 1.05;
/** Rolls a transaction back. */
const CHANGED = new Error("a table has changed");

/** Runs `body` in a transaction, or behind a savepoint. */
type Transact<C extends Column> = <T>(body: (session: Session<C>) => Promise<T>) => Promise<T>;

export class SqlSink<C extends Column> implements Step {
  readonly #tables: Tables<C>;
  readonly #progress: Progress<C> | undefined;
  #maxRows = Infinity;
  readonly #impossibleWidenings = new Set<string>();
  /** By table. */
  readonly #matchers = new OpenTargets(() => new LayoutMatcher());

  constructor(
    private readonly dialect: Dialect<C>,
    private readonly connection: Connection<C>,
    private readonly options: SqlOptions,
    private readonly context: StepContext,
    previous: Step | undefined,
  ) {
    this.#tables = previous instanceof SqlSink
      ? previous.#tables
      : new Tables(dialect, options, context.pipelineId);
    // A replica only reads.
    if (!options.exactlyOnce || context.memory === undefined) return;
    this.#progress = previous instanceof SqlSink
      ? previous.#progress
      : new Progress(dialect, options, context, context.memory);
  }

  call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { dialect, connection, options, context } = this;
    return connection.inTurn(async () => {
      if (options.exactlyOnce && this.#progress === undefined) {
        throw new PermanentError("exactlyOnce is for the sink of a pipeline");
      }
      await this.#progress?.prepare(connection, signal);
      const work = toRows(records, options, dialect.names, context.clock, this.#matchers);
      const found = await inSlices(context, work);
      if (options.deletes) await this.#skipReread(found, signal);
      let last: readonly Row[] = [];
      this.#maxRows *= GROWTH;
      // Its progress counts as committed after each write.
      const transactions = options.exactlyOnce ? [] : found.transactions;
      return await writeTransactions(found.results, transactions, {
        maxItems: Math.max(1, Math.min(maxRowsOf(found), Math.floor(this.#maxRows))),
        targets: targetsOf(options, found),
        isStopping: context.isStopping,
        write: (part) => this.#write(last = part.map((i) => found.rows[i] as Row), signal),
        writeNothing: () => this.#rehearse(last, signal),
        writeAround: (items) => this.#writeAround(items, found, signal),
      });
    });
  }

  audit(signal: AbortSignal): Promise<void> {
    return this.connection.inTurn(async () => await this.#progress?.audit(this.connection, signal));
  }

  withReplica<T>(task: (replica: Replica) => Promise<T>): Promise<T> {
    return task({
      creates: this.options.create,
      locate: (metadata) => this.#locate(metadata),
      reader: (signal) => this.connection.reader(signal),
    });
  }

  probe(signal: AbortSignal): Promise<void> {
    return this.connection.probe(signal);
  }

  close(): Promise<void> {
    return this.connection.close();
  }

  /** Leaves out the changes whose rows the source delivers again. */
  async #skipReread({ rows, results }: Rows, signal: AbortSignal): Promise<void> {
    const { mirrors } = this.context;
    const replayed: Row[] = [];
    for (const row of rows) {
      if (row === undefined) continue;
      const { shape, op } = row;
      // The rows of a table without a key are not ordered.
      const isReplayed = shape?.table === undefined && row.isChange &&
        (op === "truncate" || row.record.key.length > 0) && mirrors?.isReplayed(row.record);
      if (isReplayed) replayed.push(row);
      if (isReplayed || shape?.table?.isOutdated) results[row.index] = DONE;
    }
    await this.#request(replayed, (row) => row.op === "truncate", signal).catch(
      (error: unknown) => {
        if (!(error instanceof PermanentError)) throw error;
        for (const { index } of replayed) results[index] = rejected(error.message);
      },
    );
  }

  async #request(
    rows: readonly Row[],
    isForTable: (row: Row) => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    for (const [sourceId, some] of Map.groupBy(rows, ({ record }) => record.sourceId)) {
      const requests = some.map((row): ReadRequest => {
        const { metadata, key } = row.record;
        const [schema = "", name = ""] = [metadata.get("schema"), metadata.get("table")];
        return { schema, name, keys: isForTable(row) ? undefined : [Buffer.from(key).toString()] };
      });
      await this.context.mirrors?.request(sourceId, requests, signal);
    }
  }

  /** Searches for the refused changes of a transaction behind savepoints, and commits the others together. */
  async #writeAround(items: readonly number[], found: Rows, signal: AbortSignal): Promise<void> {
    const rows = items.map((i) => found.rows[i] as Row);
    const search = (session?: Session<C>) =>
      writeRecords(rows.map(() => undefined), {
        write: (part) => this.#write(part.map((i) => rows[i] as Row), signal, session),
      });
    const results = await this.connection.transaction(signal, search).catch((thrown: unknown) => {
      // What it has learned was not committed.
      this.#tables.known.clear();
      const error = this.dialect.toWriteError(thrown);
      if (error.cause !== "record") throw withResults(this.dialect.toTableError(thrown), []);
      // A deferred constraint refuses only the commit, which names no change.
      this.context.status.setWarning(
        "parts",
        `a transaction was applied in parts, since its commit failed: ${error.message}`,
      );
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
    const transact: Transact<C> = (body) =>
      within?.attempt(body) ?? this.connection.transaction(signal, body);
    const widening = this.#newWidening();
    for (;;) {
      try {
        return await this.#attempt(rows, widening, transact, signal);
      } catch (error) {
        if (!(error instanceof NarrowColumn)) throw error;
      }
    }
  }

  #newWidening(): Widening<C> {
    return new Widening(this.dialect, this.context, this.#impossibleWidenings);
  }

  #newCells(widening: Widening<C>): CheckedCells<C> {
    return new CheckedCells(this.dialect, this.options.create, widening);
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
          const tables = await this.#prepare(session, part, prepared, widening);
          const fresh = await this.#progress?.admit(session, part, lastWrite);
          if (fresh !== undefined) admitted.push(fresh);
          if (fresh?.rows.length !== 0) await session.write(tables, fresh?.rows ?? part, cells);
        }
        const lost = [...prepared].filter(([, it]) => it.hasLostRows)
          .flatMap(([name]) => rows.find((it) => it.table === name) ?? []);
        await this.#request(lost, () => true, signal).catch((error: unknown) => {
          if (!(error instanceof PermanentError)) throw error;
          const warning = `table ${
            lost[0]?.table
          } was created again and lacks rows: ${error.message}`;
          this.context.status.setWarning("created", warning);
        });
        return { admitted, cells };
      });
      for (const { onCommitted } of admitted) onCommitted();
      cells.changed.report(this.context.status);
    } catch (thrown) {
      if (thrown instanceof NarrowColumn) throw thrown;
      const [row] = rows;
      const table = row && (prepared.get(row.table) ?? known.get(row.table).value);
      let error = this.dialect.toWriteError(thrown);
      if (error.cause === "load") this.#maxRows = Math.ceil(rows.length / 2);
      const isOfValue = error.cause === "record" && !error.message.startsWith('field "');
      if (error instanceof WriteError && isOfValue && row && table && rows.length === 1) {
        error = withField(error, row, table.shape, this.dialect);
      }
      const isOfChange = error instanceof WriteError && rows.length === 1 && row?.isChange;
      // No row has a key that its column cannot hold. Another sink of the pipeline may have one.
      if (
        isOfChange && row.op === "delete" && row.record.key.length > 0 &&
        this.dialect.isMisfit(thrown)
      ) return;
      throw isOfChange ? this.#refused(row, error as WriteError, thrown, table) : error;
    }
    for (const [name, value] of prepared) {
      const entry = known.get(name);
      const isSame = entry.value?.shape === value.shape &&
        entry.value.definition === value.definition;
      entry.value = value;
      const row = isSame ? undefined : rows.findLast(({ table }) => table === name);
      if (row !== undefined) this.#warnOfTimes(row, value);
    }
    known.warnOfOverflow(this.context.status, "table", "tables", this.dialect.costOfTable);
  }

  /** Spares the database the wait between the check of the tables and the rows. False if nothing is written. */
  async #writeAsExpected(
    rows: readonly Row[],
    widening: Widening<C>,
    transact: Transact<C>,
  ): Promise<boolean> {
    const { connection } = this;
    const areChanges = rows[0]?.isChange ?? false;
    const isPlain = connection.sendsAhead && this.#progress === undefined &&
      rows.every(({ isChange }) => isChange === areChanges) && splitByDefinition(rows).length === 1;
    const tables = isPlain ? this.#tables.expect(rows) : undefined;
    if (tables === undefined) return false;
    try {
      const { changed } = await transact(async (session) => {
        const cells = this.#newCells(widening);
        if (!await session.writeIfUnchanged?.(tables, rows, cells, areChanges)) throw CHANGED;
        return cells;
      });
      changed.report(this.context.status);
      return true;
    } catch (error) {
      if (error !== CHANGED) throw error;
      return false;
    }
  }

  /** 0.3.0 guessed a time from the values. Readers may rely on that type, so it stays. */
  #warnOfTimes({ table, shape: source }: Row, { shape }: Known<C>): void {
    const { dialect, context: { status, pipelineId } } = this;
    const { string } = dialect.guessedTypes;
    if (source?.table === undefined || !dialect.convertsValues) return;
    const { name } =
      source.fields.find(({ name, type }) =>
        type.kind === "string" && /^(timestamp|datetime)/.test(shape.find(name)?.type ?? "")
      ) ?? {};
    const warning = name && `column "${name}" of table ${table} has times, but the source has ` +
        "strings, which can differ from them; to keep the strings, run " +
        `\`${dialect.statementOf(table, shape.table, { kind: "retype", name, type: string })}\`, ` +
        `then \`verify ${pipelineId} --repair\``;
    status.setWarning(`times ${table}`, warning);
  }

  /** The source's database has accepted the row, so the sink's table is at fault. */
  #refused(row: Row, error: WriteError, thrown: unknown, known: Known<C> | undefined): Error {
    const { dialect, context: { status, pipelineId } } = this;
    if (error.cause === "load" || error.cause === "transient") return error;
    const fields = row.shape === undefined ? [] : asRead(row.shape).fields;
    // A repeated change can conflict with a newer row for ever, and a transform can make any value.
    const isAsRead = row.names.every((name) => fields.some((it) => it.name === name));
    if (dialect.isConflict(thrown) || !isAsRead) {
      status.setWarning(
        `refused ${row.table}`,
        `table ${row.table} has refused changes, and can differ from its source; correct the cause ` +
          `that \`dead list ${pipelineId}\` shows, then run \`verify ${pipelineId} --repair\``,
      );
      return error;
    }
    const statements = fields.flatMap(({ name, native }) => {
      const column = known?.shape.find(name);
      if (!known || !column || native?.dialect !== dialect.name) return [];
      const retype = { kind: "retype", name, type: native.name } as const;
      return column.type === native.name
        ? []
        : dialect.statementOf(row.table, known.shape.table, retype);
    });
    const remedy = statements.length > 0
      ? `run \`${statements.join("; ")}\``
      : "give it the types and constraints of the source's table";
    return new PermanentError(`table ${row.table} refuses a change: ${error.message}; ${remedy}`);
  }

  async #rehearse(rows: readonly Row[], signal: AbortSignal): Promise<void> {
    const [part = []] = splitByDefinition(rows);
    await this.connection.transaction(signal, async (session) => {
      const tables = await this.#prepare(session, part, new Map());
      await session.rehearse?.(tables, part, this.#newCells(this.#newWidening()));
    }).catch((error: unknown) => {
      throw this.dialect.toTableError(error);
    });
  }

  async #prepare(
    session: Session<C>,
    rows: readonly Row[],
    prepared: Map<string, Known<C>>,
    widening?: Widening<C>,
  ): ReturnType<Tables<C>["prepare"]> {
    const tables = await this.#tables.prepare(session, rows, prepared, widening).catch(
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
    const batch = toSourceBatch([{
      sequence: 0n,
      position: NO_BYTES,
      payload: NO_BYTES,
      metadata,
    }]);
    const record = new StepRecord(new ReadBatch(batch, { sourceId: "", partition: 0, wallMs: 0 }));
    try {
      return table.render(new EvaluationContext(record, 0), valueRuleOf(table, this.dialect.names));
    } catch (error) {
      if (error instanceof EvaluationError || error instanceof RecordError) return undefined;
      throw error;
    }
  }
}
