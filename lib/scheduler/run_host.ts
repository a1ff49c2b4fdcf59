/** What the scheduler needs of its machine. */
import type { Millis } from "../base/mod.ts";
import type { AttemptEnding, Job, Run, RunReport } from "../cluster/state/mod.ts";

export interface RunHost {
  /** Does not throw: an attempt that cannot start ends as failed. */
  start(task: RunTask, listener: RunListener): RunProcess;
  /** Deletes the data directories of jobs, except for those that `isUsed` accepts. */
  removeDirectories(isUsed: (directoryId: string) => boolean): Promise<void>;
}

export type RunTask = {
  /** The job at the start of the attempt. */
  readonly job: Job;
  readonly run: Run;
  /** Monotonic time from which the process must not write. */
  readonly leaseEnd: Millis;
};

export interface RunListener {
  onProgress(progress: Pick<RunReport, "finished" | "share">): void;
  onOutput(text: string): void;
  /** Resolves when the cluster has the dead letters. One call at a time. */
  onDeadLetters(lines: readonly string[]): Promise<void>;
}

export interface RunProcess {
  /** Resolves only when the process is gone. Never rejects. */
  readonly ended: Promise<AttemptResult>;
  extendLease(leaseEnd: Millis): void;
  /** Asks the process to end soon. */
  stop(): void;
  kill(): void;
}

export type AttemptResult = {
  readonly ending: AttemptEnding;
  readonly mayHaveWritten: boolean;
  readonly report: Omit<RunReport, "log">;
  /** The packed data directory of a job that continues; `kept` if it cannot leave the node. */
  readonly directory: Uint8Array | "kept" | undefined;
  readonly removedLetters: readonly number[];
};
