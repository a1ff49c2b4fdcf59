import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { findStep } from "../../engine/catalog/mod.ts";
import { isStandardInput } from "../../formats/mod.ts";

/** Why the pipelines cannot run without a node; one message per cause. */
export function findNodeNeeds(specs: readonly PipelineSpec[]): string[] {
  const problems = specs.flatMap(({ id, stages, deadLetter }) => {
    const found = stages.flatMap((stage) => {
      const problem = findStageNeed(stage);
      return problem === undefined ? [] : `pipeline ${id}: stage ${stage.id} ${problem}`;
    });
    const isRegistered = deadLetter !== undefined && deadLetter.serviceName !== "" &&
      deadLetter.endpoint === undefined && deadLetter.builtIn === undefined;
    return isRegistered ? [...found, `pipeline ${id}: its dlq ${NEEDS_ENDPOINT}`] : found;
  });
  const readers = specs.flatMap(({ id, stages }) =>
    stages.filter(isReader).map((stage) => `${id}/${stage.id}`)
  );
  if (readers.length < 2) return problems;
  return [...problems, `${readers.join(" and ")} read standard input; only one source can`];
}

export function standardInputOf({ stages }: PipelineSpec): Stage | undefined {
  return stages.find(isReader);
}

const NEEDS_ENDPOINT = "is a service that registers with a node; give it a grpc endpoint";

function findStageNeed({ stageType, builtin, endpoint }: Stage): string | undefined {
  if (stageType !== "source") {
    return builtin === "" && endpoint === undefined ? NEEDS_ENDPOINT : undefined;
  }
  const isPushed = builtin === "" || findStep("source", builtin)?.push !== undefined;
  return isPushed ? "receives pushed records, which needs a node; apply it to one" : undefined;
}

function isReader({ stageType, builtin, config }: Stage): boolean {
  if (stageType !== "source") return false;
  return isStandardInput(findStep("source", builtin)?.files?.inputPaths?.(config)[0]);
}
