/** The mutable records that `AssignmentTable` consists of. */
import type { Revision } from "../../../base/mod.ts";
import {
  findHealthyService,
  hashStage,
  isReachable,
  isSameTarget,
  localServiceKey,
  type PlannedPipeline,
  type PlannedSidecar,
  stageKey,
} from "./assignment_planner.ts";
import { hashName, type NameHash } from "./rendezvous_hash.ts";
import type { PipelineAssignment, StageTarget } from "./sidecar.ts";

/** An enabled pipeline. Lists are by index of the stage. */
export type PipelineEntry = {
  readonly id: string;
  readonly stageIds: readonly string[];
  readonly stageKeys: readonly string[];
  readonly stageHashes: readonly NameHash[];
  readonly assignments: Set<AssignmentEntry>;
};

export type SidecarEntry = {
  readonly sidecarId: string;
  readonly hash: NameHash;
  /** The target for others that send to it; undefined while it is not reachable. */
  remoteTarget: StageTarget | undefined;
  /** The local target by service key; undefined while the service is unhealthy. */
  localTargets: ReadonlyMap<string, StageTarget | undefined>;
  /** By pipeline id. */
  readonly assignments: Map<string, AssignmentEntry>;
};

export type AssignmentEntry = {
  readonly sidecar: SidecarEntry;
  readonly sidecarHash: NameHash;
  assignment: PipelineAssignment;
  /** The rendezvous weight of each target: compared with that of a new host. */
  weights: number[];
};

export function newPipelineEntry({ id, stages }: PlannedPipeline): PipelineEntry {
  return {
    id,
    stageIds: stages.map((stage) => stage.id),
    stageKeys: stages.map(stageKey),
    stageHashes: stages.map((stage) => hashStage(id, stage.id)),
    assignments: new Set(),
  };
}

export function hasSameStages(a: PipelineEntry, b: PipelineEntry): boolean {
  return a.stageKeys.length === b.stageKeys.length &&
    a.stageKeys.every((key, i) => key === b.stageKeys[i]) &&
    a.stageIds.every((id, i) => id === b.stageIds[i]);
}

export function newSidecarEntry(sidecarId: string): SidecarEntry {
  return {
    sidecarId,
    hash: hashName(sidecarId),
    remoteTarget: undefined,
    localTargets: new Map(),
    assignments: new Map(),
  };
}

/** Updates the targets that the entry offers; undefined for a sidecar that is gone. */
export function updateTargets(entry: SidecarEntry, sidecar: PlannedSidecar | undefined): void {
  const localTargets = new Map<string, StageTarget | undefined>();
  for (const service of sidecar?.localServices ?? []) {
    const key = localServiceKey(service);
    const healthy = sidecar && findHealthyService(sidecar, key);
    localTargets.set(key, healthy && { type: "local", endpoint: healthy.endpoint });
  }
  entry.localTargets = localTargets;
  entry.remoteTarget = sidecar !== undefined && isReachable(sidecar)
    ? { type: "remote", sidecarId: sidecar.sidecarId, endpoint: sidecar.endpoint }
    : undefined;
}

/** The target that a sidecar offers to others for stages with this key. */
export function hostedTarget(
  { localTargets, remoteTarget }: Pick<SidecarEntry, "localTargets" | "remoteTarget">,
  key: string,
): StageTarget | undefined {
  return localTargets.get(key) === undefined ? undefined : remoteTarget;
}

export function setTarget(
  entry: AssignmentEntry,
  stage: number,
  target: StageTarget | undefined,
  weight: number,
  version: Revision,
): void {
  const { pipelineId, stageIds, targets } = entry.assignment;
  entry.assignment = { pipelineId, version, stageIds, targets: targets.with(stage, target) };
  entry.weights[stage] = weight;
}

export function isSameAssignment(a: PipelineAssignment, b: PipelineAssignment): boolean {
  return a.targets.length === b.targets.length &&
    a.targets.every((target, i) => isSameTarget(target, b.targets[i])) &&
    a.stageIds.every((id, i) => id === b.stageIds[i]);
}
