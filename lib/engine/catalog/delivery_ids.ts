/** The parts of delivery ids that follow from a pipeline. */
import { hash } from "node:crypto";
import type { PipelineSpec, Stage, StageIdentity } from "../../model/pipeline/mod.ts";
import { identitiesOf } from "./identify_stages.ts";
import { findStep } from "./steps.ts";

const splitVersions = new WeakMap<PipelineSpec, string>();

export function findBuiltInSource({ stages }: PipelineSpec, sourceId: string): Stage | undefined {
  return stages.find(({ builtin, stageType, selector }) =>
    stageType === "source" && builtin !== "" && selector.serviceName === sourceId
  );
}

/** See `Numbering.input`. The partition of a pattern's match is derived from its path. */
export function inputOf(source: Stage | undefined, partition: number): string {
  if (source === undefined || partition !== 0) return "";
  return findStep("source", source.builtin)?.files?.inputPaths?.(source.config).join() ?? "";
}

/**
 * See `StagePlan.partsVersion`. Behind a service or a join, several parts can share an id, so the id
 * identifies them only while the same parts arrive.
 */
export function partsVersionOf(spec: PipelineSpec, identity: StageIdentity | undefined): string {
  const path = new Set(identity && [identity]);
  for (const { previous } of path) for (const it of previous) path.add(it);
  const sharesIds = path.values().some(({ stage: { stageType, builtin }, previous }) =>
    (stageType === "transform" && builtin === "") ||
    (previous.length > 1 && previous.some(({ stage }) => stage.stageType !== "source"))
  );
  return sharesIds ? identity?.input ?? "" : splitVersionOf(spec);
}

/** See `Delivery.splitVersion`. */
export function splitVersionOf(spec: PipelineSpec): string {
  const known = splitVersions.get(spec);
  if (known !== undefined) return known;
  const splits = [...identitiesOf(spec).values()]
    .filter(({ stage }) => findStep("transform", stage.builtin)?.splitsRecords)
    .map(({ before, key }) => `${before} ${key}`);
  const version = hash("sha256", splits.sort().join(), "base64url").slice(0, 6);
  splitVersions.set(spec, version);
  return version;
}
