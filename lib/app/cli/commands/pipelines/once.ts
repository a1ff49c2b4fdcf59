import { createProblem } from "../../../../base/mod.ts";
import { formatManifestError } from "../../../../model/manifest/mod.ts";
import { validateForNodes } from "../../../../engine/catalog/mod.ts";
import { findNodeNeeds } from "../../../jobs/mod.ts";
import type { Invocation } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { runJobCommand } from "../../jobs/job_command.ts";
import type { ProblemReport } from "../../jobs/problem_report.ts";
import { runPipelines } from "../../jobs/run_pipelines.ts";
import { readPipelines } from "../../pipelines/manifests.ts";

export function run(invocation: Invocation, io: Io): Promise<number> {
  return runJobCommand(invocation, io, (problems) => runOnce(invocation, io, problems));
}

async function runOnce(invocation: Invocation, io: Io, problems: ProblemReport): Promise<number> {
  const pipelines = (await readPipelines(invocation.files)).filter(({ spec }) => spec.enabled);
  if (pipelines.length === 0) throw new CommandError("the manifests contain no enabled pipeline");
  const needs = findNodeNeeds(pipelines.map(({ spec }) => spec));
  if (needs.length > 0) throw new CommandError(needs.join("\n"));
  for (const warning of pipelines.flatMap(({ warnings }) => warnings)) {
    problems.warn(createProblem("option_doubtful", { text: formatManifestError(warning) }));
  }
  const canContinue = pipelines.every(({ spec }) => validateForNodes(spec).length === 0);
  return await runPipelines(pipelines, invocation, io, { problems, canContinue });
}
