import type { ServiceSelector } from "../../model/pipeline/mod.ts";
import { publicSourceOf, type ReplicatedState } from "../../cluster/state/mod.ts";
import type { PipelineRoutes } from "./pipeline_routes.ts";

/** The registration of a source, as selectors see it. */
export type SourceIdentity = {
  readonly name: string;
  readonly groupId: string;
  readonly labels: ReadonlyMap<string, string>;
};

/** Ids of a pipeline's source stages that select the source; `identity` is undefined if it isn't registered. */
export function sourceStagesFor(
  { spec }: PipelineRoutes,
  sourceId: string,
  identity: SourceIdentity | undefined,
): string[] {
  return spec.stages
    .filter(({ stageType, selector }) =>
      stageType === "source" && isSelected(selector, sourceId, identity)
    )
    .map(({ id }) => id);
}

/** If no source stage selects the source any more, its last records enter at the first one. */
export function entryStagesFor(
  routes: PipelineRoutes,
  storedSourceId: string,
  { services }: ReplicatedState,
): string[] {
  const sourceId = publicSourceOf(storedSourceId);
  const selected = sourceStagesFor(routes, sourceId, services.get(sourceId));
  if (selected.length > 0) return selected;
  const first = routes.spec.stages.find(({ stageType }) => stageType === "source");
  return first === undefined ? [] : [first.id];
}

/** A selector names a source by its id, or by its registered name, group and labels. */
function isSelected(
  { serviceName, groupId, labels }: ServiceSelector,
  sourceId: string,
  identity: SourceIdentity | undefined,
): boolean {
  if (serviceName === sourceId) return true;
  if (identity === undefined || identity.name !== serviceName || serviceName === "") return false;
  if (groupId !== "" && identity.groupId !== groupId) return false;
  return [...labels].every(([name, value]) => identity.labels.get(name) === value);
}
