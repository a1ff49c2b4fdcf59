import type { Millis } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { definitionOf, type PipelineSpec, type StageIdentity } from "../../model/pipeline/mod.ts";
import type { Mode, RequestScope } from "../../steps/mod.ts";
import { identitiesOf } from "../catalog/mod.ts";

/** A node learns of a new feature version after the leader, and has another clock. */
const UPGRADE_MARGIN_MS: Millis = 5_000;

const IDENTITIES = new WeakMap<PipelineSpec, ReadonlyMap<string, StageIdentity>>();

/** The same on all nodes. Undefined if the pipeline has been deleted. */
export function findRequestScope(
  { pipelines, contentKeysAt }: ControlPlane["localState"],
  pipelineId: string,
  stageId: string,
  mode: Mode,
): RequestScope | undefined {
  const { spec, createdAt = 0 } = pipelines.get(pipelineId) ?? {};
  if (spec === undefined) return undefined;
  const identities = IDENTITIES.get(spec) ?? identitiesOf(spec);
  IDENTITIES.set(spec, identities);
  // Such a job creates its pipeline in each run, and a run after a failure repeats the requests.
  const input = mode.kind === "whole_job"
    ? spec.stages.filter(({ stageType }) => stageType === "source").map((it) => definitionOf(it))
    : createdAt;
  return {
    // The dead-letter sink has no identity.
    name: `${pipelineId} ${input} ${identities.get(stageId)?.key ?? ""}`,
    mayPredateContentKeys(record) {
      if (contentKeysAt === undefined) return true;
      if (createdAt >= contentKeysAt) return false;
      const until = contentKeysAt + (mode.job === undefined ? UPGRADE_MARGIN_MS : 0);
      return (record.ingestionTimeMs ?? Infinity) < until;
    },
  };
}
