/** A table whose rows are passing the pipeline. */

import type { FailureKind, Warning } from "../../../base/mod.ts";
import type { ComparableTarget, TableStart } from "../../../steps/mod.ts";

export type RunningTable = TableStart & {
  isNew: boolean;
  readonly errors: Warning[];
  isReferred: boolean;
  /** Whether a sink has failed. Its further records are then dropped. */
  isDropped: boolean;
  rows: number;
  dead: number;
  /** The reason of the first dead letter. */
  refusal?: string;
  target?: ComparableTarget | undefined;
};

export function startRunning(table: TableStart, isNew: boolean): RunningTable {
  return { ...table, isNew, errors: [], isReferred: false, isDropped: false, rows: 0, dead: 0 };
}

export function addError({ errors }: RunningTable, text: string, failureKind?: FailureKind): void {
  errors.push({ code: "job_failed", text, failureKind });
}
