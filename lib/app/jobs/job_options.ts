/** What goes into a job, and what comes out. */

import type { Clock, Millis, Problem, Timers } from "../../base/mod.ts";
import type { PipelineNotices } from "../../cluster/state/mod.ts";
import type { Advice, LoadResult } from "../../steps/mod.ts";
import type { JobListener } from "./job_listener.ts";
import type { JobNodeOptions } from "./job_node.ts";
import type { SinkPlan } from "./job_plans.ts";
import type { Ledger } from "./job_state.ts";
import type { ReadRejects } from "./replay.ts";

/** What a run reads. */
export type JobInput =
  | { readonly kind: "sources" }
  /** Only as much as the plans need. Nothing is written. */
  | { readonly kind: "dry_run" }
  /** In place of the sources. `remove` gets the number of those that need not be kept any more. */
  | {
    readonly kind: "replay";
    readonly read: ReadRejects;
    /** Whether a record may overwrite a newer row. */
    readonly isForced: boolean;
    readonly remove: (count: number) => Promise<void>;
  };

/** The dead letters that their file had before this run. */
export type Rejects = {
  /** Returns the metadata `load` of each. */
  readStamps(pipelineId: string): Promise<readonly (string | undefined)[]>;
  remove(pipelineId: string, isRemoved: (index: number) => boolean): Promise<void>;
};

export type JobOptions = Omit<JobNodeOptions, "storage"> & {
  readonly dataDir: string | undefined;
  readonly input: JobInput;
  readonly isFromStart: boolean;
  readonly rejects: Rejects | undefined;
  /** For how long a stage may be blocked. */
  readonly timeoutMs: Millis;
  readonly listener: JobListener;
  readonly advice?: Advice | undefined;
  /** Ends the job early. */
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly timers: Timers;
};

export type JobResult = {
  readonly kind: "finished" | "interrupted" | "failed";
  readonly errors: readonly Problem[];
  /** Whether a sink has failed after its last record, as for different rows with one key. */
  readonly hasFailedAtEnd: boolean;
  /** The counts of this run, by pipeline. */
  readonly ledgers: ReadonlyMap<string, Ledger>;
  /** The number of delivered records that are in no target, since nothing was committed; by pipeline. */
  readonly discarded: ReadonlyMap<string, number>;
  /** The number of rows that had the key of an earlier row, by pipeline. */
  readonly repeatedKeys: ReadonlyMap<string, number>;
  readonly plans: readonly SinkPlan[];
  /** The files or tables of the sources with a list of loads. */
  readonly loads?: readonly LoadResult[] | undefined;
  /** Whether such a source reads several tables, or syncs one. */
  readonly hasTables?: boolean;
  readonly hasFiles?: boolean;
  readonly syncs?: boolean;
  /** Vanished input is among the errors, also in later runs until it is dismissed. */
  readonly vanished: readonly PipelineNotices[];
};
