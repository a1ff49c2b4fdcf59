import type { NodeId } from "../../base/mod.ts";
import { internalSourceOf, type Pipeline, type ReplicatedState } from "../../cluster/state/mod.ts";

/** The owner of the first partition that has one. */
export function findSourceOwner(state: ReplicatedState, { spec }: Pipeline): NodeId | undefined {
  const sourceIds = spec.stages.filter(({ stageType }) => stageType === "source")
    .flatMap(({ selector: { serviceName } }) => [internalSourceOf(serviceName), serviceName]);
  for (const sourceId of sourceIds) {
    for (const { ownership } of state.offsets.get(sourceId)?.values() ?? []) {
      if (ownership?.owner !== undefined) return ownership.owner;
    }
  }
  return undefined;
}
