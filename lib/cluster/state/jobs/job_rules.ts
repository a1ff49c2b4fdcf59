/** How commands create, update and delete jobs. */
import { isDeepStrictEqual } from "node:util";
import { JOB_LIMITS } from "../../../base/mod.ts";
import { findCycle, type JobSpec } from "../../../model/job/mod.ts";
import { type ApplyContext, type CommandRefusal, quote, refuse } from "../command.ts";
import { packed } from "../encoding/codec.ts";
import type { ReadonlyPipelineTable } from "../pipelines/pipeline_table.ts";
import { JOB_SPEC } from "./codec.ts";
import type { DeleteJob, DismissJobLoss, PutJob } from "./commands.ts";
import { type Job, jobIdOf } from "./job.ts";
import type { ReadonlyJobTable } from "./job_table.ts";

/** Jobs and pipelines share their names. */
export type JobNames = {
  readonly jobs: ReadonlyJobTable;
  readonly pipelines: ReadonlyPipelineTable;
};

export function isSameJobSpec(a: JobSpec, b: JobSpec): boolean {
  return isDeepStrictEqual(packed(JOB_SPEC, a), packed(JOB_SPEC, b));
}

/** Returns why `put_job` would be refused, or undefined. */
export function checkPutJob(
  { jobs, pipelines }: JobNames,
  { spec, expectedVersion }: Omit<PutJob, "type">,
): CommandRefusal | undefined {
  const { pipeline: { id }, settings: { after } } = spec;
  const stored = jobs.get(id);
  if (stored !== undefined && isSameJobSpec(stored.spec, spec)) return undefined;
  if (pipelines.get(id) !== undefined) {
    const remedy = "delete it, or give the job another name";
    return refuse("failed_precondition", `${quote(id)} is a pipeline; ${remedy}`);
  }
  if (stored === undefined && jobs.size >= JOB_LIMITS.jobs) {
    return refuse("resource_exhausted", `the cluster has ${jobs.size} jobs, which is the limit`);
  }
  const cycle = findCycle(id, (it) => it === id ? after : jobs.get(it)?.spec.settings.after ?? []);
  if (cycle !== undefined) return refuse("failed_precondition", `after: ${cycle}`);
  const unknown = after.find(({ jobId }) => jobs.get(jobId) === undefined);
  if (unknown === undefined) return checkVersion(id, stored, expectedVersion);
  return refuse(
    "failed_precondition",
    `after: job ${quote(unknown.jobId)} not found; apply it first`,
  );
}

export function putJob(
  names: JobNames,
  command: PutJob,
  context: ApplyContext,
): Job | CommandRefusal {
  const { spec } = command;
  const refusal = checkPutJob(names, command);
  const stored = names.jobs.get(spec.pipeline.id);
  if (refusal !== undefined || stored === undefined) return refusal ?? createJob(spec, context);
  return isSameJobSpec(stored.spec, spec) ? stored : updateJob(stored, spec, context);
}

export function checkDeletion(
  jobs: ReadonlyJobTable,
  job: Job,
  { jobId, expectedVersion }: DeleteJob,
): CommandRefusal | undefined {
  // A new job of the same name could otherwise run beside this one.
  if (job.current?.status === "running") {
    const remedy = "cancel its run, or wait for it";
    return refuse("failed_precondition", `job ${quote(jobId)} is running; ${remedy}`);
  }
  const next = jobs.toArray().find(({ spec }) =>
    spec.settings.after.some((it) => it.jobId === jobId)
  );
  if (next === undefined) return checkVersion(jobId, job, expectedVersion);
  const remedy = "remove that entry of `after`, or delete that job first";
  const message = `job ${quote(jobIdOf(next))} runs after ${quote(jobId)}; ${remedy}`;
  return refuse("failed_precondition", message);
}

export function dismissLoss(job: Job, { upTo = Infinity }: DismissJobLoss): Job {
  const loss = job.loss !== undefined && job.loss.number > upTo ? job.loss : undefined;
  const missing = (job.result?.number ?? 0) > upTo ? job.missing : [];
  return loss === job.loss && missing.length === job.missing.length
    ? job
    : { ...job, loss, missing };
}

function checkVersion(
  jobId: string,
  job: Job | undefined,
  expected: number | undefined,
): CommandRefusal | undefined {
  const version = job?.version ?? 0;
  if (expected === undefined || expected === version) return undefined;
  return refuse(
    "aborted",
    `version ${expected} was expected, but job ${quote(jobId)} has ${version}`,
  );
}

function createJob(spec: JobSpec, { time, revision }: ApplyContext): Job {
  return {
    spec,
    version: 1,
    createdAt: time,
    createdRevision: revision,
    isPaused: false,
    openedUpTo: time,
    endedUpTo: time,
    periodEnd: undefined,
    seenRevision: revision,
    backfill: undefined,
    lastRunNumber: 0,
    current: undefined,
    history: [],
    result: undefined,
    failure: undefined,
    loss: undefined,
    missing: [],
    appended: [],
    lastLetterNumber: 0,
    letters: [],
    memory: {
      chunks: [],
      onlyOn: undefined,
      directoryId: "",
      isBehind: false,
      lastNodeId: undefined,
    },
  };
}

/** A new schedule has no missed slots, unless its periods must follow the last one without a gap. */
function updateJob(job: Job, spec: JobSpec, { time, revision }: ApplyContext): Job {
  const updated: Job = {
    ...job,
    spec,
    version: job.version + 1,
    ...!spec.traits.usesPeriod && { periodEnd: undefined, backfill: undefined, missing: [] },
  };
  const isRescheduled = !isDeepStrictEqual(job.spec.settings.schedule, spec.settings.schedule);
  if (!isRescheduled || updated.periodEnd !== undefined) return updated;
  const openedUpTo = Math.max(job.openedUpTo, time);
  const endedUpTo = job.current?.slot === undefined ? openedUpTo : job.endedUpTo;
  return { ...updated, openedUpTo, endedUpTo, seenRevision: revision };
}
