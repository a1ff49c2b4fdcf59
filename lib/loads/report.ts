/** What a load has done, for the result of its job. */
import { createProblem, type Problem, type Warning } from "../base/mod.ts";
import type { SinkPlan } from "./sinks/sinks.ts";

export type LoadResult = {
  readonly name: string;
  readonly action:
    | "new"
    | "continued"
    | "reread"
    | "replaced"
    | "replayed"
    | "unchanged"
    | "synced"
    | "equal"
    | "failed";
  /** The rows that a sync has found to differ. A dry run has `deleted` for every replaced table. */
  readonly added?: number;
  readonly changed?: number;
  readonly deleted?: number | undefined;
  readonly rows?: number | undefined;
  readonly dead?: number | undefined;
  /** Why the file or table has failed. */
  readonly reason?: string | undefined;
};

export class LoadReport {
  readonly plans: SinkPlan[] = [];
  readonly results: Map<string, LoadResult> = new Map();
  /** The errors of single files and tables, by their text. */
  readonly errors: Map<string, Problem> = new Map();
  /** The records that count as delivered, but are in no target. */
  discardedCount = 0;
  /** The records that count as delivered, although their commit got no answer. */
  unconfirmedCount = 0;
  /** Whether the input has neither a table nor a header. */
  hasNoTables = false;

  addResult(result: LoadResult): void {
    // Two schemas can have a table of one name.
    this.results.set(result.action === "failed" ? `\0${result.name}` : result.name, result);
  }

  /** Makes the job end with an error, without stopping it. */
  addError(
    { code, text, subject, failureKind }: Warning,
    place: Pick<Problem, "pipelineId" | "stageId"> = {},
  ): void {
    this.errors.set(text, createProblem(code, { ...place, subject, failureKind, text }));
  }
}
