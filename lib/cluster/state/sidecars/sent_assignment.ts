/**
 * What is sent to sidecars that do not report versions. They pass every batch on to all remote stages in
 * their assignment, whichever stage they received it for. For two sidecars that list each other, this
 * would never end. So they only get remote stages behind their own ones, at sidecars that come later in
 * the pipeline or pass nothing on.
 */
import {
  type PipelineSpec,
  reachableFrom,
  reversed,
  stageGraph,
  topologicalPositions,
} from "../../../model/pipeline/mod.ts";
import type { ReplicatedState } from "../state.ts";
import { findHealthyService, localServiceKey, stageKey } from "./assignment_planner.ts";
import { isLocalComplete, type PipelineAssignment, type Sidecar } from "./sidecar.ts";

/** Returns the assignment as it is sent to the sidecar. */
export function toSentAssignment(
  state: ReplicatedState,
  sidecar: Sidecar,
  assignment: PipelineAssignment,
): PipelineAssignment {
  const spec = state.pipelines.get(assignment.pipelineId)?.spec;
  if (sidecar.reportsVersions || spec === undefined) return assignment;
  const graph = stageGraph(spec);
  const positions = topologicalPositions(graph);
  const own = ownStages(spec, sidecar);
  const following = reachableFrom(graph, own);
  const preceding = reachableFrom(reversed(graph), own);
  const place = placeOf(spec, positions, sidecar);
  const isForward = (stage: number, hostId: string) => {
    const host = state.sidecars.get(hostId);
    const isBehind = following.has(stage) && !preceding.has(stage);
    if (host === undefined || !(isBehind || own.includes(stage))) return false;
    const hosted = state.sidecars.assignment(hostId, spec.id);
    return (hosted !== undefined && isLocalComplete(hosted)) ||
      isLater(placeOf(spec, positions, host), place);
  };
  const targets = assignment.targets.map((target, stage) =>
    target?.type === "remote" && !isForward(stage, target.sidecarId) ? undefined : target
  );
  if (targets.every((target, stage) => target === assignment.targets[stage])) return assignment;
  // If the sidecar does confirm this version, it is sent the complete assignment.
  return { ...assignment, targets, version: assignment.version - 1 };
}

/** The indexes of the stages that select a local service, healthy or not. */
function ownStages({ stages }: PipelineSpec, { localServices }: Sidecar): number[] {
  const keys = new Set(localServices.map(localServiceKey));
  return [...stages.keys()].filter((i) => keys.has(stageKey(stages[i]!)));
}

/** Where a sidecar is in a pipeline: compared number by number. */
type Place = readonly [firstStage: number, lastStage: number, healthyStages: number];

function placeOf(
  spec: PipelineSpec,
  positions: ReadonlyMap<number, number>,
  sidecar: Sidecar,
): Place {
  const stages = ownStages(spec, sidecar);
  const own = stages.map((stage) => positions.get(stage) ?? 0);
  const isHealthy = (i: number) =>
    findHealthyService(sidecar, stageKey(spec.stages[i]!)) !== undefined;
  return [Math.min(...own), Math.max(...own), stages.filter(isHealthy).length];
}

/** Never true in both directions, so that no chain of sidecars leads back to its start. */
function isLater(place: Place, other: Place): boolean {
  const difference = place.findIndex((value, i) => value !== other[i]);
  return difference >= 0 && place[difference]! > other[difference]!;
}
