import type { SidecarHeartbeatResult } from "../../../cluster/node/api.ts";
import {
  type AssignmentChange,
  isLocalComplete,
  type PipelineAssignment,
  type StageTarget,
} from "../../../cluster/state/mod.ts";
import type { PipelineAssignment as WireAssignment } from "../../../../proto/gen/conveyor_etl/sidecar/PipelineAssignment.ts";
import type { PipelineAssignmentEvent } from "../../../../proto/gen/conveyor_etl/sidecar/PipelineAssignmentEvent.ts";
import type { SidecarCommand } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarCommand.ts";
import type { StageAssignment } from "../../../../proto/gen/conveyor_etl/sidecar/StageAssignment.ts";

const ASSIGNMENT_EVENT_TYPES = {
  assigned: "EVENT_TYPE_ASSIGNED",
  updated: "EVENT_TYPE_UPDATED",
  revoked: "EVENT_TYPE_REVOKED",
} as const satisfies Record<AssignmentChange["kind"], string>;

/** Omits stages without a host. */
export function toPipelineAssignment(assignment: PipelineAssignment): WireAssignment {
  const stages = assignment.targets.flatMap((target, i) =>
    target === undefined ? [] : [toStageAssignment(assignment.stageIds[i] ?? "", target)]
  );
  return {
    pipeline_id: assignment.pipelineId,
    is_local_complete: isLocalComplete(assignment),
    stages,
    version: assignment.version,
  };
}

export function toStageAssignment(stage_id: string, target: StageTarget): StageAssignment {
  if (target.type === "local") return { stage_id, local_endpoint: target.endpoint };
  return { stage_id, remote_sidecar: { sidecar_id: target.sidecarId, endpoint: target.endpoint } };
}

export function toAssignmentEvent({ kind, assignment }: AssignmentChange): PipelineAssignmentEvent {
  return { event_type: ASSIGNMENT_EVENT_TYPES[kind], assignment: toPipelineAssignment(assignment) };
}

/** Revocations come first, since they may free the capacity for new assignments. */
export function toSidecarCommands(
  { assign, revoke, drain }: SidecarHeartbeatResult,
): SidecarCommand[] {
  const commands: SidecarCommand[] = revoke.map((pipeline_id) => ({
    revoke: { pipeline_id, drain_first: true },
  }));
  for (const assignment of assign) commands.push({ assign: toPipelineAssignment(assignment) });
  if (drain !== undefined) {
    const { pipelineIds, timeout } = drain;
    commands.push({ drain: { pipeline_ids: [...pipelineIds], timeout_ms: Math.ceil(timeout) } });
  }
  return commands;
}
