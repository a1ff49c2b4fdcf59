/** One table of a sync: how it differs from its target, and what is written of it. */
import { messageOf } from "../../base/mod.ts";
import { countRows } from "../../databases/tables/cursor_queries.ts";
import { type Scan, subjectOf } from "../../databases/tables/snapshot.ts";
import {
  type ComparableTarget,
  type Difference,
  TableComparison,
  UNKNOWN,
} from "../../databases/tables/table_difference.ts";
import type { TablePatch } from "../../steps/mod.ts";
import type { Batch } from "../group.ts";
import { compareStepped, traceWay, type Way } from "./stepped_columns.ts";
import { readScans } from "./table_batches.ts";
import type { TableResult } from "./table_results.ts";
import { TableUnit } from "./table_unit.ts";

export const EQUAL: TableResult = { action: "equal", rows: 0, dead: 0 };

export class SyncedTable extends TableUnit {
  readonly way: Way | undefined = traceWay(this.parts, this.due.rows.input);
  /** Set if the table can be compared. */
  target: ComparableTarget | undefined;
  isNew = false;
  difference: Difference = UNKNOWN;
  /** Undefined if the target is left alone. */
  write: TablePatch | "whole" | undefined;

  override async *read(): AsyncGenerator<Batch> {
    const { write, difference, due: { task, rows } } = this;
    const conditions = difference.kind === "rows" ? difference.conditions : [];
    const scans = write === "whole"
      ? [this.#whole]
      : conditions.map((where) => ({ ...this.#whole, where }));
    if (scans.length > 0) yield* this.guard(readScans(task.load.id, rows, scans));
  }

  async compare(maxKeys: number): Promise<void> {
    const { parts, way, target, due: { table, rows } } = this;
    const findStepped = way?.stepped.length && target
      ? () => compareStepped(parts, way, rows.read({ ...this.#whole }), target, maxKeys)
      : undefined;
    const subject = `${subjectOf(table)} is replaced, since it cannot be compared`;
    this.difference =
      await this.#withComparison(subject, (it) => it.findDifference(maxKeys, findStepped)) ??
        UNKNOWN;
  }

  /** Call it after the commit. Returns how the target differs from what was written. */
  async check(hasFiredTriggers: boolean): Promise<string | undefined> {
    const { write, difference, target, due: { table } } = this;
    const keys = write !== "whole" && difference.kind === "rows" ? difference.keys : undefined;
    // A sample finds what a created table changes, since its types are the same for all rows.
    const checksAll = hasFiredTriggers || (write === "whole" && !target?.isCreated);
    if (!checksAll && write === undefined) return undefined;
    const subject = `the new rows of ${subjectOf(table)} cannot be compared`;
    return await this.#withComparison(
      subject,
      (it) => checksAll ? it.checkTable() : it.checkRows(keys),
    );
  }

  /** `deleted`: the old rows of its targets, in a dry run. */
  async toResult(deleted?: number): Promise<TableResult> {
    const { write, difference } = this;
    const counts = difference.kind === "rows" ? difference.counts : { deleted };
    if (write === undefined) return EQUAL;
    if (write !== "whole") return { action: "synced", ...counts, rows: this.rows, dead: 0 };
    const rows = this.parts.job.input.kind === "dry_run" ? await this.#count() : this.rows;
    return { action: this.isNew ? "new" : "replaced", ...counts, rows, dead: 0 };
  }

  get #whole(): Scan {
    return this.due.task.scans[0] as Scan;
  }

  async #count(): Promise<number> {
    const { snapshot, table } = this.due;
    await table.enter?.();
    return await countRows(snapshot, table, "true").finally(() => snapshot.reset());
  }

  /** An error is a warning if the snapshot survives it. */
  async #withComparison<T>(
    subject: string,
    task: (comparison: TableComparison) => Promise<T>,
  ): Promise<T | undefined> {
    const { parts: { job, results }, due: { snapshot, table, rows }, way, target } = this;
    if (table.rows === undefined || way === undefined || target === undefined) return undefined;
    let result: T | undefined;
    try {
      await table.lock?.();
      result = await task(new TableComparison(table.rows, way.plain, target)).finally(() =>
        rows.skipRest()
      );
    } catch (error) {
      job.signal.throwIfAborted();
      await snapshot.reset().catch(() => Promise.reject(error));
      results.warn("check_unavailable", `${subject}: ${messageOf(error)}`);
    }
    await snapshot.reset();
    return result;
  }
}
