import { nodeId } from "../../../base/mod.ts";
import type { JobSpec } from "../../../model/job/mod.ts";
import type { Command } from "../command.ts";
import type { ByType } from "../encoding/codec.ts";
import { FULL_PIPELINE } from "../fixtures_test.ts";
import type { JobCommand } from "./commands.ts";

const ATTEMPT = { jobId: "j", attemptId: "a" };
const JOB_SPEC: JobSpec = {
  pipeline: {
    ...FULL_PIPELINE,
    description: "",
    id: "j",
    stages: [],
    edges: [],
    deadLetter: undefined,
  },
  settings: {
    schedule: { cron: "c", timeZone: "z" },
    after: [],
    retries: 1,
    backoffMs: 2,
    timeoutMs: 3,
    memoryBytes: 4,
    lateMs: 5,
    continues: undefined,
  },
  traits: { continues: true, usesPeriod: true, replaces: false, isRepeatable: true },
};

export const JOB_SAMPLES: ByType<JobCommand> = {
  put_job: { type: "put_job", spec: JOB_SPEC, expectedVersion: 2 },
  delete_job: { type: "delete_job", jobId: "j", expectedVersion: undefined },
  pause_job: { type: "pause_job", jobId: "j", isPaused: true },
  dismiss_job_loss: { type: "dismiss_job_loss", jobId: "j", upTo: 3 },
  start_backfill: { type: "start_backfill", jobId: "j", range: { start: 1, end: 2 } },
  cancel_run: { type: "cancel_run", jobId: "j", number: 3 },
  open_run: {
    type: "open_run",
    jobId: "j",
    version: 1,
    lastRunNumber: 0,
    trigger: "schedule",
    slot: 5_000,
    period: { start: 3, end: 4 },
    skipped: { first: 5, last: 6, count: 7 },
    isFromStart: true,
  },
  start_attempt: {
    type: "start_attempt",
    ...ATTEMPT,
    version: 1,
    number: 2,
    attempts: 0,
    nodeId: nodeId(4),
    leaseMs: 5,
  },
  renew_attempt: { type: "renew_attempt", ...ATTEMPT, finished: 1, share: 0.5, log: "l" },
  end_attempt: {
    type: "end_attempt",
    ...ATTEMPT,
    ending: "incorrect",
    mayHaveWritten: true,
    report: {
      finished: 1,
      share: undefined,
      delivered: 2,
      filtered: 3,
      dead: 4,
      tables: [{ name: "t", action: "new", rows: 5, dead: 6, cursor: "c" }],
      error: "e",
      cause: "c",
      log: "l",
    },
    upload: { uploadId: "u", parts: 1 },
    isKeptOnNode: false,
    removedLetters: [7],
  },
  expire_attempt: { type: "expire_attempt", ...ATTEMPT, renewals: 1 },
  add_job_letters: { type: "add_job_letters", ...ATTEMPT, letterCount: 0, lines: ["l"] },
  change_job_letters: {
    type: "change_job_letters",
    jobId: "j",
    discarded: [2],
    replayed: [{ number: 1, line: "m" }],
  },
};

/** Leaves a job with a history, a backfill, a dead letter and a data directory. */
export const JOB_HISTORY: readonly Command[] = [
  { ...JOB_SAMPLES.put_job, expectedVersion: 0 },
  JOB_SAMPLES.open_run,
  JOB_SAMPLES.start_attempt,
  JOB_SAMPLES.add_job_letters,
  { type: "stage_checkpoint", uploadId: "u", bytes: 300, part: 0, data: Uint8Array.of(1, 2) },
  JOB_SAMPLES.end_attempt,
  JOB_SAMPLES.start_backfill,
  JOB_SAMPLES.change_job_letters,
];
