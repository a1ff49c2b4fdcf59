/** What the writes and the trials of a SQL sink share: its connection, and what it knows of its tables. */
import { adviceOf } from "../../steps/advice.ts";
import { PermanentError, type SinkContext, StepUnavailableError } from "../../steps/step.ts";
import { WriteError } from "../../steps/write_records.ts";
import { CheckedCells } from "./write/cells.ts";
import type { Connection, Dialect, Session } from "./dialect.ts";
import { Progress } from "./exactly_once/progress.ts";
import { type JobTables, openJob } from "./job/job_tables.ts";
import type { SqlOptions } from "./options.ts";
import type { IsInSource, Known } from "./preparation.ts";
import { explainRefusal } from "./refusals/refusals.ts";
import type { Row } from "./rows.ts";
import { SourceAccess } from "./source_access.ts";
import { TableNames } from "./table_names.ts";
import type { Column, TableShape } from "./table_shape.ts";
import { Tables } from "./tables.ts";
import { NarrowColumn, Widening } from "./widening.ts";

/** Ends a transaction that is not to be committed. */
export class RollBack extends Error {}

export class SqlTarget<C extends Column> {
  readonly tables: Tables<C>;
  readonly source: SourceAccess;
  readonly job: JobTables<C> | undefined;
  readonly connection: Connection<C>;
  readonly names: TableNames<C>;
  /** All writes go through it. */
  readonly writer: Pick<Connection<C>, "transaction">;
  readonly #progress: Progress<C> | undefined;
  readonly #impossibleWidenings = new Set<string>();

  constructor(
    readonly dialect: Dialect<C>,
    connect: () => Connection<C>,
    readonly options: SqlOptions,
    readonly context: SinkContext<"exactlyOnce" | "replica">,
  ) {
    const { keep, memory } = context;
    this.job = keep("job tables", () => openJob(dialect, connect, options, context));
    this.connection = connect();
    this.writer = this.job?.replacement ?? this.connection;
    this.tables = keep("tables", () => new Tables(dialect, options, context));
    this.source = keep("source access", () => new SourceAccess(context));
    this.names = new TableNames(this);
    // A replica only reads.
    if (!options.exactlyOnce || memory === undefined) return;
    this.#progress = keep("progress", () => new Progress(dialect, options, context, memory));
  }

  /** Set if `exactlyOnce` applies. */
  get progress(): Progress<C> | undefined {
    return this.context.journal?.storesRecords === false ? undefined : this.#progress;
  }

  /** Set if each transaction also writes to the list of loads. */
  get loads(): SinkContext["journal"] {
    const { journal } = this.context;
    return journal?.isInTarget && !this.options.replace ? journal : undefined;
  }

  /** Runs a transaction that writes `count` rows, and reports a commit with an unknown outcome. */
  async commit<T>(
    count: number,
    signal: AbortSignal,
    body: (session: Session<C>) => Promise<T>,
  ): Promise<T> {
    let isSent = false;
    try {
      return await this.writer.transaction(signal, async (session) => {
        const result = await body(session);
        isSent = true;
        return result;
      });
    } catch (error) {
      const known = isSent ? this.dialect.toWriteError(error) : undefined;
      if (known instanceof StepUnavailableError && !(known instanceof PermanentError)) {
        this.#reportUnanswered(count);
      }
      throw error;
    }
  }

  #reportUnanswered(count: number): void {
    const { options: { key, deletes }, context: { status } } = this;
    // With these options, a repeat adds no row.
    if (key.length > 0 || deletes || this.progress || this.loads) return;
    if (this.job === undefined) return void status.report({ kind: "unanswered" });
    const text = `a commit got no answer, so ${count} rows can be written twice; ` +
      "to rule that out, run the job again with replace or key";
    status.report({
      kind: "warning",
      code: "records_sent_again",
      isEvent: true,
      key: Symbol(),
      text,
    });
  }

  /** The table as of the last commit. */
  knownShape(name: string): TableShape<C> | undefined {
    return this.tables.known.get(name).value?.shape;
  }

  newWidening(): Widening<C> {
    return new Widening(this.dialect, this.context, this.#impossibleWidenings);
  }

  newCells(widening: Widening<C> = this.newWidening()): CheckedCells<C> {
    const { dialect, options, context, job } = this;
    const rules = { options, advice: adviceOf(context.mode), syncs: job?.syncs === true };
    return new CheckedCells(dialect, widening, rules);
  }

  /** See `Tables.prepare`. */
  async prepare(
    session: Session<C>,
    rows: readonly Row[],
    prepared: Map<string, Known<C>>,
    signal: AbortSignal,
    widening?: Widening<C>,
  ): ReturnType<Tables<C>["prepare"]> {
    const isInSource: IsInSource = (row, name) => this.source.hasTable(row, name, signal);
    const tables = await this.tables.prepare(session, rows, prepared, isInSource, widening).catch(
      (error: unknown) => {
        const isKnown = error instanceof WriteError || error instanceof NarrowColumn;
        throw isKnown ? error : this.dialect.toTableError(error);
      },
    );
    const user = this.progress
      ? "exactlyOnce"
      : this.loads && this.options.exactlyOnce && "a copy without a key";
    for (const [name, { table: { lacksTransactions } }] of user ? tables : []) {
      if (!lacksTransactions) continue;
      throw new PermanentError(
        `${user} needs transactions, but table ${name} ${lacksTransactions}`,
      );
    }
    return tables;
  }

  explain(row: Row, table: TableShape<C> | undefined, thrown: unknown, error: WriteError): Error {
    const stored = this.knownShape(row.table);
    return explainRefusal({ row, table, stored, thrown, error }, this.dialect, this.context);
  }
}
