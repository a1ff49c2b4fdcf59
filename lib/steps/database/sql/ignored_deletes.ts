import type { StepContext, StepStatus } from "../../step.ts";
import type { SqlOptions } from "./options.ts";
import type { Rows } from "./rows.ts";

/** Counts the deletes of a source's tables that a sink with `key` gets, but does not apply. */
export class IgnoredDeletes {
  #count = 0;

  /** `deletes: false` says that the rows are to stay. */
  static of({ key, deletes }: SqlOptions, { stage }: StepContext): IgnoredDeletes | undefined {
    const isWanted = deletes || key.length === 0 || stage?.config?.has("deletes");
    return isWanted ? undefined : new IgnoredDeletes();
  }

  /** Call once the rows have their results. */
  add({ rows, results }: Rows, status: StepStatus): void {
    const before = this.#count;
    for (const row of rows) {
      if (row?.shape?.table === undefined || results[row.index]?.kind !== "done") continue;
      if (row.record.metadata.get("op") === "delete") this.#count++;
    }
    if (this.#count === before) return;
    status.setWarning(
      "deletes",
      `${this.#count} ${this.#count === 1 ? "delete was" : "deletes were"} not applied, so the ` +
        "table has rows that the source has lost; set `deletes: true` and run `reread`, or set " +
        "`deletes: false` to keep them",
    );
  }
}
