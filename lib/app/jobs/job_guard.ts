/** What `copy --data-dir` adds to a job, which then has one pipeline with one sink. */
import type {
  DeclaredTables,
  Increment,
  JobSink,
  KeptText,
  LoadPlan,
  TablePlan,
} from "../../steps/mod.ts";

/** Waits while the system behind the sink is unavailable. After the end of the job, it tries once. */
export type UseSink = <T>(task: (sink: JobSink, signal: AbortSignal) => Promise<T>) => Promise<T>;

export type GuardedTarget = Pick<TablePlan, "name" | "hasData">;

/** With a refusal, the job writes nothing. */
export type Findings = Pick<LoadPlan, "refusals" | "warnings">;

export interface JobGuard {
  readonly increment: Increment;
  readonly keptTypes?: KeptText;
  /** Applies to all that the sources declare. */
  readonly inputTraits: Pick<DeclaredTables, "widensToText" | "asksForData">;
  onStarted?(useSink: UseSink): void;
  /** Returns the targets of earlier runs, for a replay, which makes no plan. */
  listTargets?(): Promise<readonly GuardedTarget[]>;
  check(targets: readonly GuardedTarget[]): Promise<Findings>;
  /** The targets are about to get their first row. */
  onPlanned(targets: readonly GuardedTarget[]): Promise<void>;
  /** The records up to this number are delivered, or the listener has their dead letters. */
  onFinished(offset: bigint): Promise<void>;
}
