/** Writes rows to a SQL database. Each strategy of `write_plan.ts` has its implementation here. */
import { PermanentError } from "../../../steps/step.ts";
import { WriteError } from "../../../steps/write_records.ts";
import { type Bulk, placeCells } from "./bulk.ts";
import type { CheckedCells } from "./cells.ts";
import { RepeatWrite, type Session } from "../dialect.ts";
import type { Admitted } from "../exactly_once/progress.ts";
import { toLoadSession } from "../job/load_table.ts";
import type { Known } from "../preparation.ts";
import type { Row } from "../rows.ts";
import type { Column, TableShape } from "../table_shape.ts";
import { RollBack, type SqlTarget } from "../target.ts";
import { splitByDefinition } from "./transactions.ts";
import { withClearedColumns } from "./cleared_columns.ts";
import type { Widening } from "../widening.ts";
import { type Outcome, runPlan, type Strategy, type WriteFacts } from "./write_plan.ts";

export type WriteInput<C extends Column> =
  | {
    readonly kind: "bulk";
    readonly bulk: Bulk;
    readonly isTooLarge: boolean;
    readonly areCellsPaused: boolean;
  }
  /** `within`: an open transaction. */
  | {
    readonly kind: "rows";
    readonly rows: readonly Row[];
    readonly within?: Session<C> | undefined;
  };

type Shapes<C extends Column> = ReadonlyMap<string, TableShape<C>>;

/** Returns false if the transaction must be rolled back, and the next strategy be tried. */
type Body<C extends Column> = (session: Session<C>, cells: CheckedCells<C>) => Promise<boolean>;

export class Write<C extends Column> {
  /** The strategies that have declined, in order. */
  readonly declined: Strategy[] = [];
  /** The rows to write. A bulk has only its first one here. */
  readonly #rows: readonly Row[];
  readonly #bulk: Bulk | undefined;
  readonly #widening: Widening<C>;
  /** The tables as they were at the last commit, if they need no change. */
  #expected: Shapes<C> | undefined;
  /** What the current attempt has learned, and has admitted with `exactlyOnce`. */
  readonly #prepared = new Map<string, Known<C>>();
  #admitted: Admitted[] = [];
  #onLoaded: (() => void) | undefined;

  constructor(
    private readonly target: SqlTarget<C>,
    private readonly input: WriteInput<C>,
    private readonly signal: AbortSignal,
  ) {
    this.#bulk = input.kind === "bulk" ? input.bulk : undefined;
    this.#rows = input.kind === "bulk" ? [input.bulk.first] : input.rows;
    this.#widening = target.newWidening();
  }

  /**
   * Returns false if nothing of a bulk is written: its rows then show whose fault an error is. For rows, it throws
   * WriteError if they are refused.
   */
  async run(): Promise<boolean> {
    return await runPlan(() => this.#readFacts(), (it) => this.#attempt(it)) !== undefined;
  }

  /** A table as the write has found it. */
  tableOf(name: string): TableShape<C> | undefined {
    return this.#prepared.get(name)?.shape ?? this.#expected?.get(name);
  }

  #readFacts(): WriteFacts {
    const { input, target: { connection, tables, progress, options } } = this;
    const rows = this.#rows;
    const isMixed = rows.some(({ isChange }) => isChange !== rows[0]?.isChange) ||
      splitByDefinition(rows).length > 1;
    const mayExpect = this.#widening.isEmpty && (input.kind === "bulk" || connection.sendsAhead);
    this.#expected = mayExpect ? tables.expect(rows) : undefined;
    const known = { areTablesReady: this.#expected !== undefined, tracksProgress: !!progress };
    if (input.kind === "rows") {
      return { ...known, input: { kind: "rows", sendsAhead: !!connection.sendsAhead, isMixed } };
    }
    const { bulk, isTooLarge, areCellsPaused } = input;
    const table = this.#expected?.get(bulk.first.table);
    return {
      ...known,
      input: {
        kind: "bulk",
        takesLines: table !== undefined && connection.takesLines?.(table, bulk) === true,
        takesCells: table !== undefined && connection.takesCells?.(table, bulk) !== false,
        hasChanges: options.deletes,
        isTooLarge,
        areCellsPaused,
      },
    };
  }

  /** Tries a strategy in one transaction, so that a refused record leaves no new column behind. */
  async #attempt(strategy: Strategy): Promise<Outcome> {
    const body = this.#bodyOf(strategy);
    try {
      if (body === undefined) throw new RollBack();
      const cells = await this.#transact(async (session) => {
        const cells = this.target.newCells(this.#widening);
        this.#prepared.clear();
        this.#admitted = [];
        if (!await body(session, cells)) throw new RollBack();
        this.#onLoaded = await this.#noteLoads(session);
        return cells;
      });
      this.#onCommitted(cells);
      return "written";
    } catch (thrown) {
      const outcome = this.#judge(thrown);
      if (outcome === "declined") this.declined.push(strategy);
      return outcome;
    }
  }

  /** Undefined if the records lack the form that the strategy needs. */
  #bodyOf(strategy: Strategy): Body<C> | undefined {
    switch (strategy) {
      case "lines":
        return this.#writeLines(this.#bulk as Bulk);
      case "cells":
        return this.#writeCells(this.#bulk as Bulk);
      case "ahead":
        return async (session, cells) => {
          const tables = this.#expected as Shapes<C>;
          const rows = withClearedColumns(this.#rows, tables);
          return await session.writeIfUnchanged?.(tables, rows, cells) === true;
        };
      case "checked":
        return this.#writeChecked();
    }
  }

  #writeLines(bulk: Bulk): Body<C> | undefined {
    const table = this.#expected?.get(bulk.first.table) as TableShape<C>;
    const lines = bulk.readLines();
    // Only cells show the keys.
    const lacksKeys = this.target.job?.countsKeys && bulk.readCells() === undefined;
    if (lines === undefined || lacksKeys) return undefined;
    return async (session) => await session.writeLines?.(table, bulk, lines) === true;
  }

  #writeCells(bulk: Bulk): Body<C> | undefined {
    const { first } = bulk;
    const rows = bulk.readCells();
    return rows && (async (session, cells) => {
      const tables = this.target.connection.sendsAhead
        ? this.#expected
        : await this.target.prepare(session, [first], this.#prepared, this.signal);
      const table = tables?.get(first.table) as TableShape<C>;
      const placed = table.table.lacksTransactions ? undefined : placeCells(first, rows, table);
      return placed !== undefined && await session.writeCells(table, placed, cells);
    });
  }

  #writeChecked(): Body<C> {
    const { target, signal } = this;
    const lastWrite = target.progress?.lastWrite;
    return async (session, cells) => {
      for (const part of splitByDefinition(this.#rows)) {
        // First, since MySQL commits at each change of a table.
        const tables = await target.prepare(session, part, this.#prepared, signal, this.#widening);
        const fresh = await target.progress?.admit(session, part, lastWrite);
        if (fresh !== undefined) this.#admitted.push(fresh);
        const rows = withClearedColumns(fresh?.rows ?? part, tables);
        if (rows.length > 0) await session.write(tables, rows, cells);
      }
      await this.#requestLostRows();
      return true;
    };
  }

  #noteLoads(session: Session<C>): Promise<() => void> | undefined {
    const { loads, dialect } = this.target;
    const rows = this.#rows;
    const bulk = this.#bulk;
    return loads?.note(toLoadSession(dialect, session), {
      count: bulk?.count ?? rows.length,
      recordAt: (index) => bulk?.records.at(index) ?? (rows[index] as Row).record,
      tables: [...new Set(rows.map(({ table }) => table))],
    });
  }

  async #requestLostRows(): Promise<void> {
    const { source, context } = this.target;
    const lost = [...this.#prepared].filter(([, it]) => it.hasLostRows)
      .flatMap(([name]) => this.#rows.find((it) => it.table === name) ?? []);
    await source.request(lost, () => true, this.signal).catch((error: unknown) => {
      if (!(error instanceof PermanentError)) throw error;
      const text = `table ${lost[0]?.table} was created again and lacks rows: ${error.message}`;
      context.status.report({
        kind: "warning",
        code: "target_lost_rows",
        isEvent: true,
        key: "created",
        text,
      });
    });
  }

  #transact<T>(body: (session: Session<C>) => Promise<T>): Promise<T> {
    const { input, signal, target } = this;
    if (input.kind === "rows" && input.within !== undefined) return input.within.attempt(body);
    return target.commit(this.#bulk?.count ?? this.#rows.length, signal, body);
  }

  /** Throws the error of an attempt, unless another one can follow. */
  #judge(thrown: unknown): Outcome {
    const { target } = this;
    if (thrown instanceof RollBack) return "declined";
    if (thrown instanceof RepeatWrite) return this.#bulk ? "declined" : "repeat";
    const error = target.dialect.toWriteError(thrown);
    if (this.#bulk !== undefined && error instanceof WriteError) return "declined";
    const [row, second] = this.#rows;
    if (!(error instanceof WriteError) || row === undefined || second !== undefined) throw error;
    // No row has a key that its column cannot hold. Another sink of the pipeline may have one.
    const isDelete = row.isChange && row.op === "delete" && row.record.key.length > 0;
    if (isDelete && target.dialect.isMisfit(thrown)) return "written";
    const table = this.#prepared.get(row.table)?.shape ?? target.knownShape(row.table);
    throw target.explain(row, table, thrown, error);
  }

  #onCommitted({ skipped }: CheckedCells<C>): void {
    const { dialect, context, job, tables: { known } } = this.target;
    for (const { onCommitted } of this.#admitted) onCommitted();
    this.#onLoaded?.();
    for (const table of skipped) job?.proof.noteSkipped(table);
    for (const [name, value] of this.#prepared) {
      known.get(name).value = value;
    }
    if (this.#prepared.size === 0) return;
    known.warnOfOverflow(context.status, "table", "tables", dialect.costOfTable);
  }
}
