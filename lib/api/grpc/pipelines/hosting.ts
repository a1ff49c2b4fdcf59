import type { Millis } from "../../../base/mod.ts";
import type { Stage } from "../../../model/pipeline/mod.ts";
import {
  findEndpoints,
  isHostedBySidecar,
  listRejections,
  type Pipeline,
  type ReplicatedState,
} from "../../../cluster/state/mod.ts";

/** A sidecar's rejection of its assignment. */
export type HostRejection = {
  readonly sidecarId: string;
  readonly version: number;
  readonly reason: string;
  readonly at: Millis;
};

export type Hosting = {
  /** Ids of stages without a host. */
  readonly unhostedStages: readonly string[];
  readonly rejections: readonly HostRejection[];
  /** Healthy services by stage. */
  readonly healthyInstances: ReadonlyMap<string, number>;
};

export function getHosting(state: ReplicatedState, { spec }: Pipeline): Hosting {
  const healthyInstances = new Map(
    spec.stages.map((stage) => [stage.id, countHealthy(state, stage)]),
  );
  const unhosted = spec.stages.filter((stage) =>
    !healthyInstances.get(stage.id) && !isHostedElsewhere(state, stage)
  );
  return {
    unhostedStages: unhosted.map(({ id }) => id),
    rejections: listRejections(state, spec.id),
    healthyInstances,
  };
}

function countHealthy(state: ReplicatedState, { selector, builtin }: Stage): number {
  if (builtin !== "") return 0;
  const { serviceName: name, groupId, labels } = selector;
  return findEndpoints(state, { name, groupId })
    .filter((service) => [...labels].every(([key, value]) => service.labels.get(key) === value))
    .length;
}

/** Whether a stage is built in, has a fixed endpoint, or is run by a sidecar. */
function isHostedElsewhere(state: ReplicatedState, stage: Stage): boolean {
  const { stageType, selector: { serviceName }, endpoint, builtin } = stage;
  if (builtin !== "" || endpoint !== undefined || isHostedBySidecar(state, stage)) return true;
  // A source may be selected by its service id.
  return stageType === "source" && state.services.get(serviceName) !== undefined;
}
