/** The commands of jobs, from feature version 9 on. Each names what its sender has seen, so a repeated or late one changes nothing. */
import type { Millis, NodeId } from "../../../base/mod.ts";
import type { JobSpec, Period } from "../../../model/job/mod.ts";
import type { RunReport, SkippedSlots, Trigger } from "./run.ts";

/** The first feature version with jobs. */
export const JOBS_VERSION = 9;

/** Creates or updates a job. `changed` is false if it has this spec already. */
export type PutJob = {
  readonly type: "put_job";
  readonly spec: JobSpec;
  /** 0 if the job must be new. */
  readonly expectedVersion: number | undefined;
};

/** Refused while the job runs, or another one waits for it. */
export type DeleteJob = {
  readonly type: "delete_job";
  readonly jobId: string;
  readonly expectedVersion: number | undefined;
};

export type PauseJob = {
  readonly type: "pause_job";
  readonly jobId: string;
  readonly isPaused: boolean;
};

/** Accepts the losses and the missing periods of the runs up to a number. */
export type DismissJobLoss = {
  readonly type: "dismiss_job_loss";
  readonly jobId: string;
  readonly upTo: number | undefined;
};

/** `range` starts and ends at slots; see `findBackfill`. */
export type StartBackfill = {
  readonly type: "start_backfill";
  readonly jobId: string;
  readonly range: Period;
};

/** Ends the current run and the backfill. */
export type CancelRun = {
  readonly type: "cancel_run";
  readonly jobId: string;
  /** If set, a later run is cancelled only as a part of the backfill. */
  readonly number: number | undefined;
};

/** Nodes can read a schedule differently, as after an update of the time zones. So the command has the times. */
export type OpenRun = {
  readonly type: "open_run";
  readonly jobId: string;
  readonly version: number;
  readonly lastRunNumber: number;
  readonly trigger: Trigger;
  readonly slot: Millis | undefined;
  readonly period: Period | undefined;
  readonly skipped: SkippedSlots | undefined;
  readonly isFromStart: boolean;
};

export type StartAttempt = {
  readonly type: "start_attempt";
  readonly jobId: string;
  readonly version: number;
  readonly number: number;
  /** The attempts of the run so far. */
  readonly attempts: number;
  readonly attemptId: string;
  readonly nodeId: NodeId;
  readonly leaseMs: Millis;
};

export type RenewAttempt = {
  readonly type: "renew_attempt";
  readonly jobId: string;
  readonly attemptId: string;
  readonly finished: number;
  readonly share: number | undefined;
  /** Undefined if it has not changed. */
  readonly log: string | undefined;
};

/** `stopped`: its node is stopping, which does not count as a failure. */
export const ENDINGS = ["succeeded", "dead_letters", "incorrect", "failed", "stopped"] as const;

export type AttemptEnding = typeof ENDINGS[number];

/** Call it only when the process has ended. */
export type EndAttempt = {
  readonly type: "end_attempt";
  readonly jobId: string;
  readonly attemptId: string;
  readonly ending: AttemptEnding;
  /** False if it is known that no target has changed. */
  readonly mayHaveWritten: boolean;
  readonly report: RunReport;
  /** The packed data directory. */
  readonly upload: { readonly uploadId: string; readonly parts: number } | undefined;
  /** Whether the data directory stays on the node. */
  readonly isKeptOnNode: boolean;
  /** The numbers of the dead letters that are delivered or outdated. */
  readonly removedLetters: readonly number[];
};

/** The leader has seen this count of renewals for longer than the lease. */
export type ExpireAttempt = {
  readonly type: "expire_attempt";
  readonly jobId: string;
  readonly attemptId: string;
  readonly renewals: number;
};

export type AddJobLetters = {
  readonly type: "add_job_letters";
  readonly jobId: string;
  readonly attemptId: string;
  /** The dead letters that the attempt has added before. */
  readonly letterCount: number;
  readonly lines: readonly string[];
};

/** Unknown numbers are ignored. */
export type ChangeJobLetters = {
  readonly type: "change_job_letters";
  readonly jobId: string;
  readonly discarded: readonly number[];
  /** `line` is a corrected one. */
  readonly replayed: readonly { readonly number: number; readonly line: string | undefined }[];
};

export type JobCommand =
  | AddJobLetters
  | CancelRun
  | ChangeJobLetters
  | DeleteJob
  | DismissJobLoss
  | EndAttempt
  | ExpireAttempt
  | OpenRun
  | PauseJob
  | PutJob
  | RenewAttempt
  | StartAttempt
  | StartBackfill;
