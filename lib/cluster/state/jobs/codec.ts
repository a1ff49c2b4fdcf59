/** The stored form of jobs, and of the commands that change them. */
import type {
  JobSettings,
  JobSpec,
  JobTraits,
  Period,
  Schedule,
  Upstream,
} from "../../../model/job/mod.ts";
import * as c from "../encoding/codec.ts";
import { SPEC } from "../pipelines/spec_codec.ts";
import { NODE } from "../sources/codec.ts";
import { type ChangeJobLetters, type EndAttempt, ENDINGS, type JobCommand } from "./commands.ts";
import type { Job, JobLetter, JobMemory, MissingPeriods, RunResult } from "./job.ts";
import {
  type Attempt,
  type Run,
  RUN_STATUSES,
  type RunReport,
  type SkippedSlots,
  type TableReport,
  TRIGGERS,
} from "./run.ts";

export const JOB_SPEC: c.Codec<JobSpec> = c.record<JobSpec>({
  pipeline: c.nested(SPEC),
  settings: c.record<JobSettings>({
    schedule: c.nullable(c.record<Schedule>({ cron: c.interned, timeZone: c.interned })),
    after: c.list(c.record<Upstream>({ jobId: c.string, allowsDeadLetters: c.boolean })),
    retries: c.integer,
    backoffMs: c.number,
    timeoutMs: c.number,
    memoryBytes: c.number,
    lateMs: c.number,
    continues: c.nullable(c.boolean),
  }),
  traits: c.record<JobTraits>({
    continues: c.boolean,
    usesPeriod: c.boolean,
    replaces: c.boolean,
    isRepeatable: c.boolean,
  }),
});

const PERIOD = c.record<Period>({ start: c.number, end: c.number });
const SKIPPED = c.record<SkippedSlots>({ first: c.number, last: c.number, count: c.integer });
const TRIGGER = c.oneOf(TRIGGERS);
const STATUS = c.oneOf(RUN_STATUSES);

const REPORT = c.record<RunReport>({
  finished: c.number,
  share: c.nullable(c.number),
  delivered: c.number,
  filtered: c.number,
  dead: c.number,
  tables: c.list(c.record<TableReport>({
    name: c.interned,
    action: c.interned,
    rows: c.number,
    dead: c.number,
    cursor: c.string,
  })),
  error: c.string,
  cause: c.string,
  log: c.string,
});

const RUN = c.record<Run>({
  number: c.integer,
  trigger: TRIGGER,
  status: STATUS,
  slot: c.nullable(c.number),
  period: c.nullable(PERIOD),
  skipped: c.nullable(SKIPPED),
  isFromStart: c.boolean,
  openedRevision: c.integer,
  dueAt: c.number,
  startedAt: c.nullable(c.number),
  endedAt: c.nullable(c.number),
  nodeId: c.nullable(NODE),
  attempts: c.integer,
  failures: c.integer,
  attempt: c.nullable(c.record<Attempt>({
    id: c.string,
    leaseMs: c.number,
    renewals: c.integer,
    letterCount: c.integer,
  })),
  isCancelling: c.boolean,
  report: REPORT,
});

const RESULT = c.nullable(c.record<RunResult>({
  number: c.integer,
  status: STATUS,
  revision: c.integer,
  at: c.number,
  cause: c.string,
}));

/** A job without its dead letters and the chunks of its memory, which follow in records of their own. */
export type JobHead = Omit<Job, "letters" | "memory"> & {
  readonly memory: Omit<JobMemory, "chunks">;
};

export const JOB_HEAD: c.Codec<JobHead> = c.inline({
  spec: JOB_SPEC,
  version: c.integer,
  createdAt: c.number,
  createdRevision: c.integer,
  isPaused: c.boolean,
  openedUpTo: c.number,
  endedUpTo: c.number,
  periodEnd: c.nullable(c.number),
  seenRevision: c.integer,
  backfill: c.nullable(PERIOD),
  lastRunNumber: c.integer,
  current: c.nullable(RUN),
  history: c.list(RUN),
  result: RESULT,
  failure: RESULT,
  loss: RESULT,
  missing: c.list(
    c.record<MissingPeriods>({ start: c.number, end: c.number, hasDeadLetters: c.boolean }),
  ),
  appended: c.list(PERIOD),
  lastLetterNumber: c.integer,
  memory: c.record<JobHead["memory"]>({
    onlyOn: c.nullable(NODE),
    directoryId: c.string,
    isBehind: c.boolean,
    lastNodeId: c.nullable(NODE),
  }),
});

export const STORED_JOB_LETTER: c.Codec<JobLetter> = c.inline({
  number: c.integer,
  line: c.string,
  period: c.nullable(PERIOD),
  replayRevision: c.nullable(c.integer),
});

const ATTEMPT = { jobId: c.string, attemptId: c.string } as const;

export const JOB_COMMANDS: c.CommandCodecs<JobCommand> = c.byType<JobCommand>({
  put_job: { spec: JOB_SPEC, expectedVersion: c.nullable(c.integer) },
  delete_job: { jobId: c.string, expectedVersion: c.nullable(c.integer) },
  pause_job: { jobId: c.string, isPaused: c.boolean },
  dismiss_job_loss: { jobId: c.string, upTo: c.nullable(c.integer) },
  start_backfill: { jobId: c.string, range: PERIOD },
  cancel_run: { jobId: c.string, number: c.nullable(c.integer) },
  open_run: {
    jobId: c.string,
    version: c.integer,
    lastRunNumber: c.integer,
    trigger: TRIGGER,
    slot: c.nullable(c.number),
    period: c.nullable(PERIOD),
    skipped: c.nullable(SKIPPED),
    isFromStart: c.boolean,
  },
  start_attempt: {
    ...ATTEMPT,
    version: c.integer,
    number: c.integer,
    attempts: c.integer,
    nodeId: NODE,
    leaseMs: c.number,
  },
  renew_attempt: {
    ...ATTEMPT,
    finished: c.number,
    share: c.nullable(c.number),
    log: c.nullable(c.string),
  },
  end_attempt: {
    ...ATTEMPT,
    ending: c.oneOf(ENDINGS),
    mayHaveWritten: c.boolean,
    report: REPORT,
    upload: c.nullable(
      c.record<NonNullable<EndAttempt["upload"]>>({ uploadId: c.string, parts: c.integer }),
    ),
    isKeptOnNode: c.boolean,
    removedLetters: c.integers,
  },
  expire_attempt: { ...ATTEMPT, renewals: c.integer },
  add_job_letters: { ...ATTEMPT, letterCount: c.integer, lines: c.list(c.string) },
  change_job_letters: {
    jobId: c.string,
    discarded: c.integers,
    replayed: c.list(c.record<ChangeJobLetters["replayed"][number]>({
      number: c.integer,
      line: c.nullable(c.string),
    })),
  },
});
