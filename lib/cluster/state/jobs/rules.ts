/** Gives each command of a job to its rule. A rule returns the job as it is afterwards, or a refusal. */
import type { CheckpointTable } from "../checkpoints/checkpoint_table.ts";
import { takeStagedData } from "../checkpoints/rules.ts";
import { type ApplyContext, type CommandRefusal, type Outcome, quote, refuse } from "../command.ts";
import * as attempts from "./attempt_rules.ts";
import type { DeleteJob, JobCommand, PutJob } from "./commands.ts";
import type { Job } from "./job.ts";
import { checkDeletion, dismissLoss, type JobNames, putJob } from "./job_rules.ts";
import type { JobTable } from "./job_table.ts";
import { addLetters, changeLetters } from "./letter_rules.ts";
import { cancelRun, openRun, startBackfill } from "./run_rules.ts";

type JobTables = JobNames & { readonly jobs: JobTable; readonly checkpoints: CheckpointTable };

export function applyJobCommand(
  tables: JobTables,
  command: JobCommand,
  context: ApplyContext,
): Outcome<JobCommand> {
  const { jobs, checkpoints } = tables;
  if (command.type === "put_job") {
    return store(jobs, jobs.get(command.spec.pipeline.id), putJob(tables, command, context));
  }
  const upload = command.type === "end_attempt" ? command.upload : undefined;
  const chunks = upload && takeStagedData(checkpoints, upload.uploadId, upload.parts);
  if (upload !== undefined && chunks === undefined) {
    return refuse("unavailable", "the state of the job was not replicated completely");
  }
  const job = jobs.get(command.jobId);
  if (job === undefined) return refuse("not_found", `job ${quote(command.jobId)} not found`);
  if (command.type !== "delete_job") {
    return store(jobs, job, applyRule(job, command, context, chunks));
  }
  const refusal = checkDeletion(jobs, job, command);
  if (refusal === undefined) jobs.remove(command.jobId);
  return refusal ?? { ok: true, result: { changed: true } };
}

function applyRule(
  job: Job,
  command: Exclude<JobCommand, PutJob | DeleteJob>,
  context: ApplyContext,
  chunks: readonly Uint8Array[] | undefined,
): Job | CommandRefusal {
  switch (command.type) {
    case "pause_job":
      return job.isPaused === command.isPaused ? job : { ...job, isPaused: command.isPaused };
    case "dismiss_job_loss":
      return dismissLoss(job, command);
    case "start_backfill":
      return startBackfill(job, command);
    case "cancel_run":
      return cancelRun(job, command, context);
    case "open_run":
      return openRun(job, command, context);
    case "start_attempt":
      return attempts.startAttempt(job, command, context);
    case "renew_attempt":
      return attempts.renewAttempt(job, command);
    case "end_attempt":
      return attempts.endAttempt(job, command, context, chunks);
    case "expire_attempt":
      return attempts.expireAttempt(job, command, context);
    case "add_job_letters":
      return addLetters(job, command);
    case "change_job_letters":
      return changeLetters(job, command, context);
  }
}

function store(
  jobs: JobTable,
  before: Job | undefined,
  after: Job | CommandRefusal,
): Outcome<JobCommand> {
  if ("ok" in after) return after;
  if (after !== before) jobs.put(after);
  return { ok: true, result: { changed: after !== before } };
}
