/** What `copy --data-dir` adds to a job: it compares the targets with those of its earlier runs. */
import type {
  DeclaredTables,
  JobContext,
  LoadPlan,
  RunCountRequest,
  TablePlan,
} from "../../steps/mod.ts";

/** Asks the sink about its targets; see `JobSink`. */
export type TargetProbe = {
  readonly measure: (name: string) => Promise<number | undefined>;
  readonly countRuns: (request: RunCountRequest) => Promise<number | undefined>;
};

export type GuardedTarget = Pick<TablePlan, "name" | "hasData">;

/** With a refusal, the job writes nothing. */
export type Findings = Pick<LoadPlan, "refusals" | "warnings">;

export interface JobGuard {
  /** The data directory with the types of earlier runs. A dry run reads them too, although it keeps its state in memory. */
  readonly typesDir: string | undefined;
  readonly increment: NonNullable<JobContext["increment"]>;
  /** Applies to all that the sources declare. */
  readonly inputTraits: Pick<DeclaredTables, "widensToText" | "asksForData">;
  /** The job has its storage, and has changed no offset yet. Throws FatalError. */
  onOpened(): Promise<void>;
  /** Returns the targets of earlier runs, for a replay, which makes no plan. */
  listTargets(probe: TargetProbe): Promise<readonly GuardedTarget[]>;
  check(targets: readonly GuardedTarget[], probe: TargetProbe): Promise<Findings>;
  /** The targets are about to get their first row. Throws FatalError. */
  onPlanned(targets: readonly GuardedTarget[], probe: TargetProbe): Promise<void>;
  /** The job has ended. `probe` is undefined if it has delivered no record. Throws FatalError. */
  onEnded(probe: TargetProbe | undefined): Promise<void>;
}
