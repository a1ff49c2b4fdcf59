import type { StepStatus } from "../../step.ts";
import type { Rows } from "./rows.ts";

/** Counts the deletes that a sink gets, but does not apply. */
export class IgnoredDeletes {
  #count = 0;

  /** Call once the rows have their results. */
  add({ rows, results }: Rows, status: StepStatus): void {
    const before = this.#count;
    // Reading the metadata of each row would slow down plain loads.
    const hasChanges = rows.find((it) => it !== undefined)?.record.metadata.has("op");
    for (const row of rows) {
      if (row === undefined || (!hasChanges && row.shape?.table === undefined)) continue;
      const isDone = results[row.index]?.kind === "done";
      if (isDone && row.record.metadata.get("op") === "delete") this.#count++;
    }
    if (this.#count === before) return;
    const subject = this.#count === 1 ? "delete was" : "deletes were";
    status.setWarning(
      "deletes",
      `${this.#count} ${subject} not applied, so the table has rows that the source has lost; set ` +
        "`deletes: true` and run `reread`, or drop deletes with a `filter` to keep the rows",
    );
  }
}
