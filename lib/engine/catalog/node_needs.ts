/** Finds what a pipeline needs of a node, and so cannot have as a job. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { isStandardInput } from "../../formats/mod.ts";
import { findStep } from "./steps.ts";

export type NodeNeed = {
  /** The path of the stage, in the form of `validatePipeline`. */
  readonly path: string;
  /** Starts with the stage. */
  readonly message: string;
};

const NEEDS_ENDPOINT = "is a service that registers with a node; give it a grpc endpoint";

/** Why the pipelines cannot run without a node; one message per cause. */
export function findNodeNeeds(specs: readonly PipelineSpec[]): string[] {
  const problems = specs.flatMap((spec) =>
    listNodeNeeds(spec, "apply it to one").map(({ message }) => `pipeline ${spec.id}: ${message}`)
  );
  const readers = specs.flatMap(({ id, stages }) =>
    stages.filter(isReader).map((stage) => `${id}/${stage.id}`)
  );
  if (readers.length < 2) return problems;
  return [...problems, `${readers.join(" and ")} read standard input; only one source can`];
}

/** `pushRemedy` says what to do about a source of pushed records. */
export function listNodeNeeds(
  { stages, deadLetter }: PipelineSpec,
  pushRemedy: string,
): NodeNeed[] {
  const needs = stages.flatMap((stage, i) => {
    const need = findStageNeed(stage, pushRemedy);
    return need === undefined
      ? []
      : { path: `config.stages[${i}]`, message: `stage ${stage.id} ${need}` };
  });
  const isRegistered = deadLetter !== undefined && deadLetter.serviceName !== "" &&
    deadLetter.endpoint === undefined && deadLetter.builtIn === undefined;
  if (isRegistered) {
    needs.push({ path: "config.dead_letter", message: `its dlq ${NEEDS_ENDPOINT}` });
  }
  return needs;
}

export function standardInputOf({ stages }: PipelineSpec): Stage | undefined {
  return stages.find(isReader);
}

function findStageNeed(
  { stageType, builtin, endpoint }: Stage,
  pushRemedy: string,
): string | undefined {
  if (stageType !== "source") {
    return builtin === "" && endpoint === undefined ? NEEDS_ENDPOINT : undefined;
  }
  const isPushed = builtin === "" || findStep("source", builtin)?.push !== undefined;
  return isPushed ? `receives pushed records, which needs a node; ${pushRemedy}` : undefined;
}

function isReader({ stageType, builtin, config }: Stage): boolean {
  if (stageType !== "source") return false;
  return isStandardInput(findStep("source", builtin)?.files?.inputPaths?.(config)[0]);
}
