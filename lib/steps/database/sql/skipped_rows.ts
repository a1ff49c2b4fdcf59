import type { StepStatus } from "../../step.ts";

/** Counts the rows that a database has skipped without an error. A trigger may have stored them elsewhere. */
export class SkippedRows {
  #count = 0;

  /** Call once the write is committed. `byTable`: its skipped rows. */
  add(byTable: ReadonlyMap<string, number>, status: StepStatus): void {
    for (const [table, count] of byTable) {
      this.#count += count;
      const subject = this.#count === 1 ? "record was" : "records were";
      status.setWarning(
        "skipped",
        `${this.#count} ${subject} counted as delivered, although the database has skipped the ` +
          `write, last in table ${table}; check its triggers, rules and conflict clauses, and ` +
          "let them raise an error to get dead letters",
      );
    }
  }
}
