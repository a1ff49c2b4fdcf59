import { ConveyorError } from "../../../base/mod.ts";
import { findBackfill, type Period } from "../../../model/job/mod.ts";
import { type Job, jobIdOf } from "../../../cluster/state/mod.ts";
import { requestRun } from "../../../scheduler/core/mod.ts";
import type { JobServiceDefinition } from "../../../../proto/gen/conveyor_etl/job/JobService.ts";
import type { Period__Output } from "../../../../proto/gen/conveyor_etl/job/Period.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import { findReturn } from "../rpc/manifest_files.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { checkName, RequestErrors } from "../rpc/validation.ts";
import { requireJob } from "./find_job.ts";
import { findUnfinishedBackfill, revisionOf, toWirePeriod } from "./responses.ts";

/** What the client has seen of a job. */
type Expectations = { readonly expected_revision?: string; readonly expected_last_run?: number };

/**
 * The methods of JobService that change a job. Each reads it first, so no command of jobs reaches a cluster
 * whose nodes do not all know them.
 */
export function addJobActions(
  methods: MethodRegistrar,
  { RunJob, BackfillJob, CancelJob, PauseJob, ResumeJob, DeleteJob }: JobServiceDefinition,
  context: HandlerContext,
): void {
  const { plane, clock } = context;
  const readJob = (jobId: string, { signal }: Call): Promise<Job> =>
    plane.read((state) => requireJob(state, jobId), { consistency: "linearizable", signal });

  methods.unary(RunJob, async (request, call) => {
    const job = await readJob(request.job_id, call);
    checkExpectations(job, request);
    const command = requestRun(job, clock.wall(), request.from_start);
    await plane.propose(command, call);
    return { number: command.lastRunNumber + 1, period: toWirePeriod(job, command.period) };
  });

  methods.unary(BackfillJob, async (request, call) => {
    const errors = new RequestErrors();
    for (const name of ["from", "to"] as const) checkName(errors, name, request[name]);
    errors.throwIfAny();
    const job = await readJob(request.job_id, call);
    checkExpectations(job, request);
    const { settings: { schedule }, traits: { usesPeriod } } = job.spec;
    if (schedule === undefined || !usesPeriod) {
      const message = `${
        nameOf(job)
      } uses no period, so it has no backfill; run it without a range`;
      throw new ConveyorError("failed_precondition", message);
    }
    const range = findBackfill(schedule, request, clock.wall(), job.missing);
    await plane.propose({ type: "start_backfill", jobId: request.job_id, range }, call);
    return { range: toWirePeriod(job, range), last_run: job.lastRunNumber };
  });

  methods.unary(CancelJob, async (request, call) => {
    const { job_id: jobId, number: seenNumber, only_run, expected_backfill: seen } = request;
    const before = await readJob(jobId, call);
    const backfill = findUnfinishedBackfill(before);
    const hadBackfill = backfill !== undefined;
    if (seen && backfill && !isRestOf(backfill, seen)) {
      throw changedMeanwhile(before, "another backfill");
    }
    if (only_run && hadBackfill) throw changedMeanwhile(before, "a backfill");
    // Without a number, the command could hit a run that the response does not name.
    const number = seenNumber ?? before.current?.number;
    await plane.propose({ type: "cancel_run", jobId, number }, call);
    const { current, history } = await readJob(jobId, call);
    const firstNumber = before.current?.number ?? before.lastRunNumber + 1;
    const cancelled = current?.isCancelling
      ? current
      : history.findLast((run) => run.status === "cancelled" && run.number >= firstNumber);
    return {
      number: cancelled?.number ?? 0,
      cancelling: cancelled?.status === "running",
      had_backfill: hadBackfill,
    };
  });

  for (const [method, isPaused] of [[PauseJob, true], [ResumeJob, false]] as const) {
    methods.unary(method, async (request, call) => {
      const { job_id: jobId } = request;
      checkExpectations(await readJob(jobId, call), request);
      return (await plane.propose({ type: "pause_job", jobId, isPaused }, call)).result;
    });
  }

  methods.unary(DeleteJob, async (request, call) => {
    const { job_id: jobId, expected_dead_letters = Infinity } = request;
    const comeback = await findReturn(context, jobId, call);
    if (comeback !== undefined) {
      const message = `job ${comeback}; remove it from that file first`;
      throw new ConveyorError("failed_precondition", message);
    }
    const job = await readJob(jobId, call);
    checkExpectations(job, request);
    const expectedVersion = request.expected_revision === undefined ? undefined : job.version;
    if (job.letters.length > expected_dead_letters) {
      throw changedMeanwhile(job, "more dead letters");
    }
    await plane.propose({ type: "delete_job", jobId, expectedVersion }, call);
    return {};
  });
}

function checkExpectations(job: Job, expected: Expectations): void {
  const { expected_revision = revisionOf(job), expected_last_run = job.lastRunNumber } = expected;
  if (Number(expected_revision) < job.createdRevision) {
    throw new ConveyorError(
      "aborted",
      `${nameOf(job)} was deleted and created again; check it first`,
    );
  }
  if (Number(expected_revision) !== revisionOf(job)) {
    throw changedMeanwhile(job, `version ${job.version}`);
  }
  if (expected_last_run === job.lastRunNumber) return;
  throw changedMeanwhile(job, `run ${job.lastRunNumber}`);
}

/** Periods start and end at whole seconds. */
function isRestOf({ start, end }: Period, seen: Period__Output): boolean {
  return start >= Number(seen.start?.seconds) * 1_000 && end === Number(seen.end?.seconds) * 1_000;
}

function changedMeanwhile(job: Job, addition: string): ConveyorError {
  return new ConveyorError("aborted", `${nameOf(job)} has ${addition} by now; check it first`);
}

function nameOf(job: Job): string {
  return `job ${JSON.stringify(jobIdOf(job))}`;
}
