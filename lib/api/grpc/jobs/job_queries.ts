import { ConveyorError, JOB_LIMITS } from "../../../base/mod.ts";
import { type Job, jobIdOf, type ReplicatedState } from "../../../cluster/state/mod.ts";
import type { JobServiceDefinition } from "../../../../proto/gen/conveyor_etl/job/JobService.ts";
import { toShownConfig } from "../pipelines/pipeline_admin.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { showReport } from "../rpc/record_texts.ts";
import { checkPageSize, RequestErrors } from "../rpc/validation.ts";
import { requireJob, runsOf } from "./find_job.ts";
import { toWireSettings } from "./job_settings.ts";
import { toJobStatus, toWireRun, type View } from "./responses.ts";
import { selectRuns } from "./run_pages.ts";

/** The methods of JobService that read. */
export function addJobQueries(
  methods: MethodRegistrar,
  { GetJob, ListJobs, GetRun, ListRuns }: JobServiceDefinition,
  { plane, clock }: HandlerContext,
): void {
  const read = <T>(call: Call, query: (state: ReplicatedState, view: View) => T): Promise<T> =>
    plane.read(
      (state) => query(state, { access: call.access, now: clock.wall() }),
      call.readOptions(),
    );

  methods.unary(GetJob, ({ job_id }, call) =>
    read(call, (state, view) => {
      const job = requireJob(state, job_id);
      const { pipeline, settings } = job.spec;
      return {
        config: { pipeline: toShownConfig(pipeline), settings: toWireSettings(settings) },
        status: toJobStatus(job, state.jobs, Infinity, view),
      };
    }));

  methods.unary(ListJobs, (request, call) =>
    read(call, (state, view) => {
      const limit = parsePageSize(request.limit);
      const recentCount = Math.min(request.recent_runs, JOB_LIMITS.listedRuns);
      const all = selectJobs(state, request.job_id, call);
      const rest = all.filter((job) => jobIdOf(job) > request.after);
      const jobs = rest.slice(0, limit).map((it) => toJobStatus(it, state.jobs, recentCount, view));
      return {
        jobs,
        next: rest.length > limit ? jobs.at(-1)?.job_id ?? "" : "",
        total: all.length,
      };
    }));

  methods.unary(GetRun, ({ job_id, number }, call) =>
    read(call, (state, view) => {
      const job = requireJob(state, job_id);
      const run = runsOf(job).find((it) => it.number === number);
      if (run === undefined) throw runNotFound(job, number);
      return { run: toWireRun(job, run, view), log: showReport(run.report, call.access).log };
    }));

  methods.unary(ListRuns, ({ job_id, after, limit }, call) =>
    read(call, (state, view) => {
      const { runs, next } = selectRuns(
        selectJobs(state, job_id, call),
        after,
        parsePageSize(limit),
      );
      return { runs: runs.map(({ job, run }) => toWireRun(job, run, view)), next };
    }));
}

/** Returns one job, or else all that the client may use. */
function selectJobs(state: ReplicatedState, jobId: string, { access }: Call): Job[] {
  if (jobId !== "") return [requireJob(state, jobId)];
  return state.jobs.toArray().filter((job) => access.mayUse(jobIdOf(job)));
}

function parsePageSize(limit: number): number {
  const errors = new RequestErrors();
  checkPageSize(errors, limit, JOB_LIMITS.maxPageSize);
  errors.throwIfAny();
  return limit || JOB_LIMITS.pageSize;
}

function runNotFound(job: Job, number: number): ConveyorError {
  const [first] = runsOf(job);
  const known = first === undefined
    ? "it has not run yet"
    : `its history has the runs ${first.number} to ${job.lastRunNumber}`;
  const name = JSON.stringify(jobIdOf(job));
  return new ConveyorError("not_found", `run ${number} of job ${name} not found; ${known}`);
}
