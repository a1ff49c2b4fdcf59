/** A scheduled job, as every node has it. */
import { JOB_LIMITS, type Millis, type NodeId, type Revision } from "../../../base/mod.ts";
import type { JobSpec, Period } from "../../../model/job/mod.ts";
import type { Run, RunStatus } from "./run.ts";

export type JobLetter = {
  /** Counts the dead letters of its job, from 1. */
  readonly number: number;
  /** A line of `--rejects`. */
  readonly line: string;
  readonly period: Period | undefined;
  /** When a replay was requested. */
  readonly replayRevision: Revision | undefined;
};

/** Periods whose last run has not written them. */
export type MissingPeriods = Period & { readonly hasDeadLetters: boolean };

/** How a run has ended. It outlives the history. */
export type RunResult = {
  readonly number: number;
  readonly status: RunStatus;
  readonly revision: Revision;
  readonly at: Millis;
  /** See `RunReport.cause`. */
  readonly cause: string;
};

/** What a job that continues keeps between its attempts. */
export type JobMemory = {
  /** The packed data directory; empty before the first attempt. */
  readonly chunks: readonly Uint8Array[];
  /** Set if the directory is too large, or the cluster has no room for it. */
  readonly onlyOn: NodeId | undefined;
  /** Names the directory on `lastNodeId`, which can be newer than `chunks`. Empty once `chunks` has replaced it. */
  readonly directoryId: string;
  /** Whether the directory lacks an attempt, since that was on another node. It lasts until a run finishes. */
  readonly isBehind: boolean;
  /** The node of the last attempt. */
  readonly lastNodeId: NodeId | undefined;
};

export type Job = {
  readonly spec: JobSpec;
  /** Counts the changes of `spec`, from 1. */
  readonly version: number;
  readonly createdAt: Millis;
  readonly createdRevision: Revision;
  readonly isPaused: boolean;
  /** Each slot up to this time has a run, is skipped, or precedes the schedule. */
  readonly openedUpTo: Millis;
  /** Each slot up to this time is skipped, or its run has ended. */
  readonly endedUpTo: Millis;
  /** Where the period of the next slot starts; undefined before the first. */
  readonly periodEnd: Millis | undefined;
  /** A job without a schedule has run for the results of `after` up to this revision. */
  readonly seenRevision: Revision;
  /** The periods of a backfill that have no run yet. */
  readonly backfill: Period | undefined;
  readonly lastRunNumber: number;
  /** The run that is waiting or running. */
  readonly current: Run | undefined;
  /** Finished runs, the oldest first. */
  readonly history: readonly Run[];
  /** The result of the last run that was no replay. */
  readonly result: RunResult | undefined;
  /** The last failed run, until another one finishes. `at` is the end of the first in that row. */
  readonly failure: RunResult | undefined;
  /** The last run with the status `incorrect`, until it is dismissed. */
  readonly loss: RunResult | undefined;
  /** In order, without overlaps. */
  readonly missing: readonly MissingPeriods[];
  /** The periods in which a job that is not repeatable may have written rows, in order. */
  readonly appended: readonly Period[];
  readonly lastLetterNumber: number;
  /** The oldest first. */
  readonly letters: readonly JobLetter[];
  readonly memory: JobMemory;
};

export function jobIdOf({ spec }: Job): string {
  return spec.pipeline.id;
}

/** Whether its schedule and `after` start runs. */
export function isJobActive({ isPaused, spec }: Job): boolean {
  return !isPaused && spec.pipeline.enabled;
}

/** Returns the delay of the attempt that follows so many failed ones. */
export function backoffOf({ spec: { settings } }: Job, failures: number): Millis {
  return failures === 0
    ? 0
    : Math.min(settings.backoffMs * 2 ** (failures - 1), JOB_LIMITS.backoffMs);
}

/** Returns the dead letters that a run with the trigger `replay` delivers. */
export function findReplayedLetters({ letters }: Job, run: Run): JobLetter[] {
  return letters.filter(({ replayRevision = Infinity, period }) =>
    replayRevision < run.openedRevision && period?.start === run.period?.start
  );
}

export function countLetterBytes(letters: readonly JobLetter[]): number {
  return letters.reduce((sum, { line }) => sum + line.length, 0);
}
