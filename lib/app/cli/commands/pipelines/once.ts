import { createProblem } from "../../../../base/mod.ts";
import { type CompiledPipeline, formatManifestError } from "../../../../model/manifest/mod.ts";
import { findNodeNeeds, validateForNodes } from "../../../../engine/catalog/mod.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT, isInterrupted, worseOf } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { bindValues } from "../../jobs/bind_values.ts";
import { runJobCommand } from "../../jobs/job_command.ts";
import { checkRange } from "../../jobs/job_periods.ts";
import type { ProblemReport } from "../../jobs/problem_report.ts";
import { planJobs, runJobs } from "../../jobs/run_by_hand.ts";
import { runPipelines } from "../../jobs/run_pipelines.ts";
import { readValidManifests } from "../../pipelines/manifests.ts";

export function run(invocation: Invocation, io: Io): Promise<number> {
  return runJobCommand(invocation, io, (problems) => runOnce(invocation, io, problems));
}

async function runOnce(invocation: Invocation, io: Io, problems: ProblemReport): Promise<number> {
  const manifests = await readValidManifests(invocation.files);
  const pipelines = manifests.pipelines.filter(({ spec }) => spec.enabled);
  const jobs = manifests.jobs.filter(({ spec }) => spec.enabled);
  checkManifests([...pipelines, ...jobs], problems);
  checkRange(jobs, invocation);
  const bound = pipelines.map((it) => bindValues(it, io));
  const planned = planJobs(jobs, invocation, io);
  const canContinue = bound.every(({ spec }) => validateForNodes(spec).length === 0);
  const exitCode = bound.length === 0
    ? EXIT.ok
    : await runPipelines(bound, invocation, io, { problems, canContinue });
  if (isInterrupted(exitCode)) return exitCode;
  const ofJobs = await runJobs(planned, invocation, io, problems);
  return isInterrupted(ofJobs) ? ofJobs : worseOf(exitCode, ofJobs);
}

function checkManifests(all: readonly CompiledPipeline[], problems: ProblemReport): void {
  if (all.length === 0) throw new CommandError("the manifests contain no enabled pipeline");
  const needs = findNodeNeeds(all.map(({ spec }) => spec));
  if (needs.length > 0) throw new CommandError(needs.join("\n"));
  for (const warning of all.flatMap(({ warnings }) => warnings)) {
    problems.warn(createProblem("option_doubtful", { text: formatManifestError(warning) }));
  }
}
