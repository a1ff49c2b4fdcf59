/** A run of a job, with all its attempts. */
import { JOB_LIMITS, type Millis, type NodeId, type Revision } from "../../../base/mod.ts";
import type { Period } from "../../../model/job/mod.ts";

/** Stored by index, so these lists can only be appended to. */
export const TRIGGERS = ["schedule", "after", "manual", "backfill", "replay"] as const;
export const RUN_STATUSES = [
  "waiting",
  "running",
  "succeeded",
  "dead_letters",
  "incorrect",
  "failed",
  "cancelled",
  "skipped",
] as const;

export type Trigger = typeof TRIGGERS[number];
export type RunStatus = typeof RUN_STATUSES[number];

/** What a run has done to one table, or with one file. */
export type TableReport = {
  readonly name: string;
  /** The `action` of a load in `once -o json`, or `written`. */
  readonly action: string;
  readonly rows: number;
  readonly dead: number;
  /** Where the next run continues; empty without a cursor. */
  readonly cursor: string;
};

/** What the last attempt of a run has reported. `error`, `log` and cursors can quote a record. */
export type RunReport = {
  /** The records that are finished so far, also those that are not committed yet. */
  readonly finished: number;
  /** From 0 to 1; undefined if the size of the input is unknown. */
  readonly share: number | undefined;
  readonly delivered: number;
  readonly filtered: number;
  readonly dead: number;
  readonly tables: readonly TableReport[];
  readonly error: string;
  /** The error as an alert may have it, without values of records. */
  readonly cause: string;
  /** Also has the output of earlier attempts. */
  readonly log: string;
};

/** The process that may write for a job. */
export type Attempt = {
  /** Chosen by its node, and unique. */
  readonly id: string;
  readonly leaseMs: Millis;
  /** The leader ends an attempt whose count stands still. */
  readonly renewals: number;
  /** The dead letters that it has added. */
  readonly letterCount: number;
};

/** The slots in whose place a later one has run. */
export type SkippedSlots = {
  readonly first: Millis;
  readonly last: Millis;
  readonly count: number;
};

export type Run = {
  /** Counts the runs of its job, from 1. */
  readonly number: number;
  readonly trigger: Trigger;
  readonly status: RunStatus;
  /** Set for the trigger `schedule`. */
  readonly slot: Millis | undefined;
  readonly period: Period | undefined;
  /** Set for the status `skipped`. */
  readonly skipped: SkippedSlots | undefined;
  readonly isFromStart: boolean;
  readonly openedRevision: Revision;
  /** When its next attempt is due, or its last one was. */
  readonly dueAt: Millis;
  /** The start of the last attempt. */
  readonly startedAt: Millis | undefined;
  readonly endedAt: Millis | undefined;
  readonly nodeId: NodeId | undefined;
  readonly attempts: number;
  /** The attempts that count against `retries`. */
  readonly failures: number;
  /** Set for the status `running`. */
  readonly attempt: Attempt | undefined;
  readonly isCancelling: boolean;
  readonly report: RunReport;
};

export const EMPTY_REPORT: RunReport = {
  finished: 0,
  share: undefined,
  delivered: 0,
  filtered: 0,
  dead: 0,
  tables: [],
  error: "",
  cause: "",
  log: "",
};

export function estimateRunBytes({ report: { tables, error, cause, log } }: Run): number {
  const tableBytes = tables.reduce((sum, it) => sum + 100 + it.name.length + it.cursor.length, 0);
  return 400 + tableBytes + error.length + cause.length + log.length;
}

/** A log that is too long keeps its start and its end. */
export function appendToLog(log: string, text: string): string {
  const whole = log + text;
  if (whole.length <= JOB_LIMITS.logLength) return whole.toWellFormed();
  const gap = "\n[lines left out]\n";
  const headLength = JOB_LIMITS.logLength / 4;
  const tailLength = JOB_LIMITS.logLength - headLength - gap.length;
  return `${whole.slice(0, headLength)}${gap}${whole.slice(-tailLength)}`.toWellFormed();
}
