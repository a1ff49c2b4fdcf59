/** The estimated memory of the state, and the commands that its limit refuses. */
import { STATE_SIZES } from "../../base/mod.ts";
import { internalSourceOf } from "./checkpoints/unnumbered.ts";
import type { Command } from "./command.ts";
import type { ReplicatedState } from "./state.ts";

/** Bytes by kind of state. */
export type StateSizes = {
  readonly services: number;
  readonly checkpoints: number;
  readonly offsets: number;
  readonly group_offsets: number;
  readonly watermarks: number;
  readonly groups: number;
  readonly pipelines: number;
  readonly jobs: number;
  readonly sidecars: number;
  readonly tokens: number;
};

/** O(1). */
export function getStateSizes(state: ReplicatedState): StateSizes {
  return {
    services: state.services.memoryBytes,
    checkpoints: state.checkpoints.memoryBytes,
    offsets: state.offsets.memoryBytes,
    group_offsets: state.groupOffsets.memoryBytes,
    watermarks: state.watermarks.memoryBytes,
    groups: state.groups.size * STATE_SIZES.group +
      state.groups.entryCount * STATE_SIZES.groupEntry,
    pipelines: state.pipelines.memoryBytes,
    jobs: state.jobs.memoryBytes,
    sidecars: state.sidecars.size * STATE_SIZES.sidecar,
    tokens: state.tokens.size * STATE_SIZES.token,
  };
}

export function getStateBytes(state: ReplicatedState): number {
  return Object.values(getStateSizes(state)).reduce((sum, bytes) => sum + bytes, 0);
}

/**
 * Whether a client's command adds a name to the state. Claims and commits of nodes never count: a refusal would
 * stop records that are accepted already.
 */
export function addsName(state: ReplicatedState, command: Command): boolean {
  switch (command.type) {
    case "register":
      return state.services.get(command.service.serviceId) === undefined;
    case "register_sidecar":
      return state.sidecars.get(command.sidecar.sidecarId) === undefined;
    case "create_token":
      return state.tokens.get(command.name) === undefined;
    case "create_pipeline":
      return state.pipelines.get(command.spec.id) === undefined;
    case "put_job":
      return state.jobs.get(command.spec.pipeline.id) === undefined;
    case "join_group":
      return (state.groups.get(command.groupId) ?? state.groupOffsets.get(command.groupId)) ===
        undefined;
    case "save_checkpoint":
      return state.checkpoints.get(command.serviceId) === undefined;
    case "commit_offset":
      return !state.offsets.get(command.sourceId)?.has(command.partition);
    case "commit_group_offset": {
      const { groupId, sourceId, partition } = command;
      const offsets = state.groupOffsets.get(groupId)?.get(sourceId);
      // A member can be given a partition of its source at any time.
      const isAssigned = offsets !== undefined &&
        partition < (state.groups.get(groupId)?.partitionCount ?? 0);
      return !isAssigned && !offsets?.has(partition);
    }
    case "report_watermark": {
      const { sourceId, partition } = command;
      // Nodes report the watermarks of the partitions that they own.
      return !state.watermarks.get(sourceId)?.has(partition) &&
        !state.offsets.get(sourceId)?.has(partition) &&
        !state.offsets.get(internalSourceOf(sourceId))?.has(partition);
    }
    default:
      return false;
  }
}
