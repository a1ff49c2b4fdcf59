/** Warnings about records that count as delivered, although the table has not changed. */
import type { StepStatus } from "../../../steps/step.ts";
import type { Rows } from "../rows.ts";

/** Counts the deletes that a sink without `deletes` gets. Call it once the rows have their results. */
export function countIgnoredDeletes({ rows, results }: Rows, status: StepStatus): void {
  let count = 0;
  // Reading the metadata of each row would slow down plain loads.
  const hasChanges = rows.find((it) => it !== undefined)?.record.change.op !== undefined;
  for (const row of rows) {
    if (row === undefined || (!hasChanges && row.shape?.table === undefined)) continue;
    const isDone = results[row.index]?.kind === "done";
    if (isDone && row.record.change.op === "delete") count++;
  }
  const text = "not applied, so the table has rows that the source has lost; set " +
    "`deletes: true` and run `reread`, or drop deletes with a `filter` to keep the rows";
  status.report({
    kind: "count",
    code: "target_differs",
    key: "deletes",
    count,
    unit: "delete",
    text,
  });
}

/** Counts the rows that the database has skipped without an error. Call it once the write is committed. */
export function countSkippedRows(byTable: ReadonlyMap<string, number>, status: StepStatus): void {
  for (const [table, count] of byTable) {
    const text = "counted as delivered, although the database has skipped the write, last in " +
      `table ${table}; check its triggers, rules and conflict clauses, and let them raise an ` +
      "error to get dead letters";
    status.report({
      kind: "count",
      code: "delivery_unconfirmed",
      key: "skipped",
      count,
      unit: "record",
      text,
      isLatest: true,
    });
  }
}
