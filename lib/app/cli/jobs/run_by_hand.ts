/** Runs `kind: Job` manifests for `once`, one after another, as a cluster would. */
import { createProblem, isFault } from "../../../base/mod.ts";
import { formatPeriod, type Period, timeZoneOf } from "../../../model/job/mod.ts";
import type { CompiledJob } from "../../../model/manifest/mod.ts";
import { checkPeriodTargets, describeJobTraits } from "../../../engine/catalog/mod.ts";
import type { Invocation } from "../command.ts";
import { EXIT, isInterrupted, UsageError, worseOf } from "../errors.ts";
import type { Io } from "../io.ts";
import { bindValues } from "./bind_values.ts";
import { listPeriods } from "./job_periods.ts";
import type { ProblemReport } from "./problem_report.ts";
import { runPipelines } from "./run_pipelines.ts";

export type PlannedJob = {
  readonly job: CompiledJob;
  /** The period of each run; undefined for a job that uses none. */
  readonly periods: readonly (Period | undefined)[];
};

/** Throws if a job lacks a value or its periods share a target, so that no other job starts before that is known. */
export function planJobs(
  jobs: readonly CompiledJob[],
  invocation: Invocation,
  io: Io,
): PlannedJob[] {
  const now = io.clock.wall();
  return selectJobs(jobs, invocation).map((job) => {
    const periods = listPeriods(job, invocation, now);
    bindValues(job, io, periods[0], timeZoneOf(job.settings));
    const { schedule } = job.settings;
    const env = (name: string): string | undefined => io.env[name];
    for (const period of periods) {
      if (schedule && period) checkPeriodTargets(job.spec, { env, schedule, period, written: [] });
    }
    return { job, periods };
  });
}

/** `jobs` are in the order of `after`. Returns the worst exit code. */
export async function runJobs(
  jobs: readonly PlannedJob[],
  invocation: Invocation,
  io: Io,
  problems: ProblemReport,
): Promise<number> {
  const exitCodes = new Map<string, number>();
  for (const planned of jobs) {
    const { spec: { id }, settings: { after } } = planned.job;
    const blocker = after.find(({ jobId, allowsDeadLetters }) => {
      const exitCode = exitCodes.get(jobId) ?? EXIT.ok;
      return exitCode !== EXIT.ok && !(allowsDeadLetters && exitCode === EXIT.deadLetters);
    });
    if (blocker !== undefined) {
      reportSkipped(id, `has not run, since job ${blocker.jobId} has not succeeded`, problems);
    }
    const exitCode = blocker ? EXIT.failure : await runJob(planned, invocation, io, problems);
    if (isInterrupted(exitCode)) return exitCode;
    exitCodes.set(id, exitCode);
  }
  return exitCodes.values().reduce(worseOf, EXIT.ok);
}

async function runJob(
  { job, periods }: PlannedJob,
  given: Invocation,
  io: Io,
  problems: ProblemReport,
): Promise<number> {
  const { id } = job.spec;
  const timeZone = timeZoneOf(job.settings);
  const canContinue = continues(job);
  const invocation = canContinue ? given : withoutState(given);
  let worst: number = EXIT.ok;
  for (const [i, period] of periods.entries()) {
    if (period !== undefined) problems.print(`${id}: period ${formatPeriod(period, timeZone)}\n`);
    const bound = bindValues(job, io, period, timeZone);
    const exitCode = await runPipelines([bound], invocation, io, { problems, canContinue });
    if (isInterrupted(exitCode)) return exitCode;
    worst = worseOf(worst, exitCode);
    if (exitCode !== EXIT.failure) continue;
    if (i < periods.length - 1) reportSkipped(id, "has not run its later periods", problems);
    break;
  }
  const hasFault = problems.all.some((it) => it.pipelineId === id && isFault(it));
  return worst === EXIT.ok && hasFault ? EXIT.problems : worst;
}

/** The data directory has the dead letters only of the jobs that continue. */
function selectJobs(
  jobs: readonly CompiledJob[],
  { flagValues, dataDir }: Invocation,
): readonly CompiledJob[] {
  if (!flagValues.has("replay") || flagValues.has("rejects") || dataDir === undefined) return jobs;
  const continuing = jobs.filter(continues);
  if (continuing.length > 0 || jobs[0] === undefined) return continuing;
  throw new UsageError(
    `--replay: job ${jobs[0].spec.id} reads its input again in each run; run it without --replay`,
  );
}

function continues({ spec, settings }: CompiledJob): boolean {
  return describeJobTraits(spec, settings.continues).continues;
}

function withoutState(invocation: Invocation): Invocation {
  const flagValues = new Map(invocation.flagValues);
  flagValues.delete("data-dir");
  flagValues.delete("from-start");
  return { ...invocation, dataDir: undefined, flagValues };
}

function reportSkipped(pipelineId: string, text: string, problems: ProblemReport): void {
  problems.add(createProblem("job_failed", { pipelineId, text }));
  problems.print(`${pipelineId}: ${text}\n`);
}
