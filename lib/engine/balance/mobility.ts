import {
  internalSourceOf,
  isInternalSource,
  publicSourceOf,
  type ReplicatedState,
  type SourceOffset,
} from "../../cluster/state/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { findStep, localSteps } from "../catalog/mod.ts";
import type { PipelineView } from "../routing/pipeline_view.ts";

/** What the plan may do with the partitions of a source. */
export type Mobility =
  /** No enabled pipeline takes its records, so they do not count. */
  | "disabled"
  /** A pipeline has `node`, or uses local files. */
  | "pinned"
  /** A step has keys in memory. The plan chooses an owner, which stays while it runs. */
  | "sticky"
  | "movable";

const MOBILITIES = new WeakMap<PipelineSpec, Mobility>();

export function findMobility(
  state: ReplicatedState,
  pipelines: PipelineView,
  sourceId: string,
): Mobility {
  const all = pipelines.pipelinesOf(state, publicSourceOf(sourceId))
    .flatMap((id) => pipelines.get(id)?.spec ?? []).map(mobilityOf);
  return (["pinned", "sticky", "movable"] as const).find((it) => all.includes(it)) ?? "disabled";
}

export function mobilityOf(spec: PipelineSpec): Mobility {
  const known = MOBILITIES.get(spec);
  if (known !== undefined) return known;
  const isPinned = spec.nodeId > 0 || localSteps(spec).length > 0;
  const hasKeys = spec.stages.some(({ stageType, builtin }) =>
    stageType === "transform" && findStep("transform", builtin)?.keys !== undefined
  );
  const mobility = isPinned ? "pinned" : hasKeys ? "sticky" : "movable";
  MOBILITIES.set(spec, mobility);
  return mobility;
}

/** The partitions of a source, without those whose records are all stored under its internal source. */
export function findUsedPartitions(
  { offsets }: ReplicatedState,
  sourceId: string,
): Iterable<readonly [number, SourceOffset]> {
  const partitions = offsets.get(sourceId) ?? [];
  const internal = isInternalSource(sourceId) ? undefined : offsets.get(internalSourceOf(sourceId));
  if (internal === undefined) return partitions;
  return [...partitions].filter(([number, { offset }]) => offset > 0n || !internal.has(number));
}
