/** What goes into a job, and what comes out. */

import type { Problem } from "../../base/mod.ts";
import type { PipelineNotices } from "../../cluster/state/mod.ts";
import type { JobSettings, LoadListener, LoadResult, SinkPlan } from "../../loads/mod.ts";
import type { JobNodeOptions } from "./job_node.ts";
import type { JobProgress, Ledger } from "./job_state.ts";

export interface JobListener extends LoadListener {
  onProgress(progress: JobProgress): void;
}

export type JobOptions = Omit<JobNodeOptions, "storage"> & Omit<JobSettings, "listener"> & {
  readonly listener: JobListener;
  /** Whether `isFromStart` is refused if a stream would add its rows to a target again. */
  readonly guardsRestart?: boolean;
  /** Ends the job early. */
  readonly signal: AbortSignal;
};

/** The counts of one run. */
export type PipelineResult = Ledger & {
  readonly id: string;
  /** The records that sinks have taken, but not committed. */
  readonly discarded?: number;
  /** The records whose commit got no answer. */
  readonly unconfirmed?: number;
  /** The rows that had the key of an earlier row. */
  readonly repeatedKeys?: number;
};

/** What a run has done to a table, or with a file. */
export type TableRows = Pick<LoadResult, "name" | "rows" | "dead"> & {
  readonly action: LoadResult["action"] | "written";
  /** Where the next run continues. */
  readonly cursor?: string | undefined;
};

export type JobResult = {
  readonly kind: "finished" | "interrupted" | "failed";
  readonly errors: readonly Problem[];
  readonly pipelines: readonly PipelineResult[];
  readonly tables: readonly TableRows[];
  /** The sinks that would repeat rows after the loss of the data directory. */
  readonly unkeyedSinks: readonly { readonly pipelineId: string; readonly stageId: string }[];
  readonly plans: readonly SinkPlan[];
  /** The files or tables of the sources with a list of loads, and the files that have failed. */
  readonly loads: readonly LoadResult[] | undefined;
  /** Whether such a source reads several tables, or syncs one. */
  readonly hasTables: boolean;
  readonly hasFiles: boolean;
  readonly syncs: boolean;
  /** Vanished input is among the errors, also in later runs until it is dismissed. */
  readonly vanished: readonly PipelineNotices[];
};
