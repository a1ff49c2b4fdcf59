import type { ControlPlane } from "../../cluster/node/api.ts";
import { definitionOf, type PipelineSpec, type StageIdentity } from "../../model/pipeline/mod.ts";
import type { Mode } from "../../steps/mod.ts";
import { identitiesOf } from "../catalog/mod.ts";

const IDENTITIES = new WeakMap<PipelineSpec, ReadonlyMap<string, StageIdentity>>();

/** The same on all nodes. Undefined if the pipeline has been deleted. */
export function findRequestScope(
  { pipelines }: ControlPlane["localState"],
  pipelineId: string,
  stageId: string,
  mode: Mode,
): string | undefined {
  const { spec, createdAt = 0 } = pipelines.get(pipelineId) ?? {};
  if (spec === undefined) return undefined;
  const identities = IDENTITIES.getOrInsertComputed(spec, () => identitiesOf(spec));
  // Such a job creates its pipeline in each run, and a run after a failure repeats the requests.
  const input = mode.kind === "whole_job"
    ? spec.stages.filter(({ stageType }) => stageType === "source").map((it) => definitionOf(it))
    : createdAt;
  // The dead-letter sink has no identity.
  return `${pipelineId} ${input} ${identities.get(stageId)?.key ?? ""}`;
}
