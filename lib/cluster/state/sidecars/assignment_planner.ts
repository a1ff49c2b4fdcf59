/**
 * Which sidecars take part in which pipelines, and where each sends the records of a stage. Depends
 * only on the enabled pipelines and the sidecars.
 *
 * - A sidecar **hosts** a stage if it has a healthy local service with the name and type that the
 *   stage selects. Labels and groups of the selector do not apply to sidecars.
 * - A sidecar is **reachable** for others while its lease is valid and it is not draining.
 * - A pipeline is **assigned** to every sidecar with a local service for one of its stages, healthy
 *   or not: health changes the targets, not who takes part.
 * - Stages with a fixed endpoint are not special: only the router delivers to that address.
 */
import type { Stage } from "../../../model/pipeline/mod.ts";
import { chooseHost, hashName, type NameHash } from "./rendezvous_hash.ts";
import type { LocalService, Sidecar, StageTarget } from "./sidecar.ts";

/** The part of a pipeline spec that assignments depend on. */
export type PlannedPipeline = {
  readonly id: string;
  readonly stages: readonly Pick<Stage, "id" | "stageType" | "selector">[];
};

/** The part of a sidecar that assignments depend on. */
export type PlannedSidecar = Pick<
  Sidecar,
  "sidecarId" | "endpoint" | "localServices" | "leaseExpired" | "draining" | "unhealthyServices"
>;

/** Stages and local services with the same key match. */
export function stageKey({ stageType, selector }: PlannedPipeline["stages"][number]): string {
  return serviceKey(stageType, selector.serviceName);
}

export function localServiceKey({ serviceType, serviceName }: LocalService): string {
  return serviceKey(serviceType, serviceName);
}

function serviceKey(type: string, name: string): string {
  return `${type} ${name}`;
}

/** Includes the pipeline, so that equal stages of different pipelines use different hosts. */
export function hashStage(pipelineId: string, stageId: string): NameHash {
  return hashName(JSON.stringify([pipelineId, stageId]));
}

export function findHealthyService(
  sidecar: PlannedSidecar,
  key: string,
): LocalService | undefined {
  return sidecar.localServices.find((service) =>
    localServiceKey(service) === key && !sidecar.unhealthyServices.has(service.serviceName)
  );
}

/** True if other sidecars may send to this one. */
export function isReachable({ leaseExpired, draining }: PlannedSidecar): boolean {
  return !leaseExpired && !draining;
}

/** An assignment without its version. */
export type PlannedAssignment = {
  readonly sidecarId: string;
  readonly pipelineId: string;
  readonly stageIds: readonly string[];
  readonly targets: readonly (StageTarget | undefined)[];
};

/**
 * Plans all assignments from scratch. `AssignmentTable` must always have the same result, but
 * updates it incrementally.
 */
export function planAssignments(
  pipelines: readonly PlannedPipeline[],
  sidecars: readonly PlannedSidecar[],
): PlannedAssignment[] {
  const planned: PlannedAssignment[] = [];
  for (const sidecar of sidecars) {
    for (const pipeline of pipelines) {
      if (!isAssigned(pipeline, sidecar)) continue;
      planned.push({
        sidecarId: sidecar.sidecarId,
        pipelineId: pipeline.id,
        stageIds: pipeline.stages.map(({ id }) => id),
        targets: planTargets(pipeline, sidecar, sidecars),
      });
    }
  }
  return planned;
}

function isAssigned({ stages }: PlannedPipeline, { localServices }: PlannedSidecar): boolean {
  const keys = new Set(stages.map(stageKey));
  return localServices.some((service) => keys.has(localServiceKey(service)));
}

/** The targets for `sender`, by index of the stage. O(stages x sidecars). */
export function planTargets(
  pipeline: PlannedPipeline,
  sender: PlannedSidecar,
  sidecars: readonly PlannedSidecar[],
): (StageTarget | undefined)[] {
  return pipeline.stages.map((stage): StageTarget | undefined => {
    const key = stageKey(stage);
    const local = findHealthyService(sender, key);
    if (local !== undefined) return { type: "local", endpoint: local.endpoint };
    const hosts = sidecars
      .filter((sidecar) =>
        sidecar.sidecarId !== sender.sidecarId && isReachable(sidecar) &&
        findHealthyService(sidecar, key) !== undefined
      )
      .map(({ sidecarId, endpoint }) => ({ sidecarId, endpoint, hash: hashName(sidecarId) }));
    const stageHash = hashStage(pipeline.id, stage.id);
    const host = chooseHost(stageHash, hashName(sender.sidecarId), hosts)?.host;
    if (host === undefined) return undefined;
    return { type: "remote", sidecarId: host.sidecarId, endpoint: host.endpoint };
  });
}

export function isSameTarget(a: StageTarget | undefined, b: StageTarget | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined || a.endpoint !== b.endpoint) return false;
  if (a.type === "local" || b.type === "local") return a.type === b.type;
  return a.sidecarId === b.sidecarId;
}
