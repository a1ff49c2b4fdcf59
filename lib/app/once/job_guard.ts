/** What `copy --data-dir` adds to a job: it compares the targets with those of its earlier runs. */
import type { Message } from "../../base/mod.ts";
import type { Input, JobContext, LevelRequest, TablePlan } from "../../steps/mod.ts";

/** Asks the sink; see `JobSink.measure`. */
export type Measure = (request: LevelRequest) => Promise<number | undefined>;

export interface JobGuard {
  /** The data directory with the types of earlier runs. A dry run reads them too, although it keeps its state in memory. */
  readonly typesDir: string | undefined;
  readonly increment: NonNullable<JobContext["increment"]>;
  /** Applies to all that the sources declare. */
  readonly inputTraits: Pick<Input, "widensToText" | "asksForData">;
  /** The job has its storage, and has changed no offset yet. Throws FatalError. */
  onOpened(): Promise<void>;
  /** With a refusal, the job writes nothing. */
  findRefusals(tables: readonly TablePlan[], measure: Measure): Promise<readonly Message[]>;
  /** The targets are about to get their first row. Throws FatalError. */
  onPlanned(tables: readonly TablePlan[], measure: Measure): Promise<void>;
  /** The job has ended, and has delivered records. Throws FatalError. */
  onDelivered(tables: readonly TablePlan[], measure: Measure): Promise<void>;
}
