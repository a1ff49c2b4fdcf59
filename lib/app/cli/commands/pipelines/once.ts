import { validateForNodes } from "../../../../engine/catalog/mod.ts";
import { findNodeNeeds } from "../../../jobs/mod.ts";
import type { Invocation } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { runPipelines } from "../../jobs/run_pipelines.ts";
import { printWarnings, readPipelines } from "../../pipelines/manifests.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const pipelines = (await readPipelines(invocation.files)).filter(({ spec }) => spec.enabled);
  if (pipelines.length === 0) throw new CommandError("the manifests contain no enabled pipeline");
  const problems = findNodeNeeds(pipelines.map(({ spec }) => spec));
  if (problems.length > 0) throw new CommandError(problems.join("\n"));
  printWarnings(io, pipelines);
  const canContinue = pipelines.every(({ spec }) => validateForNodes(spec).length === 0);
  return await runPipelines(pipelines, invocation, io, { canContinue });
}
