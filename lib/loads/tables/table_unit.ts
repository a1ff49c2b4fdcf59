/** A table of a snapshot as the loop of a load reads it. */
import type { Snapshot, SnapshotTable, TableRules } from "../../databases/tables/snapshot.ts";
import type { TableRows } from "../../databases/tables/table_rows.ts";
import type { Method } from "../../databases/tables/table_rules.ts";
import { type Batch, Unit } from "../group.ts";
import type { LoadParts } from "../parts.ts";
import type { TableResults } from "./table_results.ts";
import type { TableTask } from "./table_tasks.ts";

export type TableParts = LoadParts & { readonly rules: TableRules; readonly results: TableResults };

/** A table that the survey has found to need work. */
export type DueTable = {
  readonly snapshot: Snapshot;
  readonly table: SnapshotTable;
  readonly method: Method;
  readonly task: TableTask;
  readonly rows: TableRows;
  /** In a dry run: the rows that the task would read. */
  readonly count: number | undefined;
};

export class TableUnit extends Unit {
  hasStarted = false;
  /** Whether the snapshot is of no use after this table. */
  isLast = false;

  constructor(protected readonly parts: TableParts, readonly due: DueTable) {
    super();
  }

  read(): AsyncIterable<Batch> {
    return this.guard(this.due.task.read(this.due.rows));
  }

  /** An error is that of the table. It is also one of the source if the snapshot does not survive it. */
  protected async *guard(batches: AsyncIterable<Batch>): AsyncGenerator<Batch> {
    const { parts: { job: { signal }, results }, due: { snapshot, table, rows } } = this;
    this.hasStarted = true;
    try {
      await table.enter?.();
      await table.lock?.();
      yield* batches;
    } catch (error) {
      signal.throwIfAborted();
      this.errors.push(results.describe(error));
    } finally {
      if (!this.isLast && !signal.aborted) {
        await rows.skipRest();
        await snapshot.reset();
      }
    }
  }
}
