import type { Command, CommandType, PartitionEpoch } from "../../lib/cluster/state/mod.ts";

/** A description that is unique among the commands of the simulated clients, if `isUnique`. */
export function identify(command: Command): string {
  switch (command.type) {
    case "register":
      return `register ${command.service.serviceId} ${command.service.version}`;
    case "commit_offset": {
      const { sourceId, partition, offset } = command;
      return `commit ${sourceId}/${partition} ${offset}`;
    }
    case "commit_group_offset":
      return `commit for ${command.groupId} ${command.offset}`;
    case "report_watermark":
      return `watermark ${command.sourceId} ${command.position}`;
    case "create_pipeline":
    case "update_pipeline":
      return `${command.type} ${command.spec.id} ${command.spec.description}`;
    case "delete_pipeline":
      return `${command.type} ${command.pipelineId} ${command.expectedVersion}`;
    case "set_pipeline_enabled":
      return `${command.type} ${command.pipelineId} ${command.enabled}`;
    case "stage_checkpoint":
      return `stage ${command.uploadId} ${command.part}`;
    case "save_checkpoint":
      return `save ${command.serviceId} ${command.checkpointId}`;
    case "restore_state":
      return `restore ${command.uploadId}`;
    case "drop_upload":
      return `drop ${command.uploadId}`;
    case "report_health":
      return `health ${command.serviceId} ${command.health.message}`;
    case "deregister":
    case "expire_lease":
    case "renew_lease":
    case "remove_expired_service":
    case "drain_service":
    case "end_drain":
      return `${command.type} ${command.serviceId} ${command.registrationId}`;
    case "join_group":
    case "leave_group":
    case "evict_member":
    case "acknowledge_revokes": {
      const { type, groupId, serviceId } = command;
      return `${type} ${groupId} ${serviceId}`;
    }
    case "rebalance_group":
      return `${command.type} ${command.groupId}`;
    case "register_sidecar":
      return `register sidecar ${command.sidecar.sidecarId} ${command.sidecar.podName}`;
    case "deregister_sidecar":
      return `${command.type} ${command.sidecarId} ${command.drain}`;
    case "report_sidecar":
    case "expire_sidecar_lease":
    case "renew_sidecar_lease":
    case "remove_sidecar":
      return `${command.type} ${command.sidecarId} ${command.registrationId}`;
    case "claim_partitions":
    case "settle_partitions":
    case "release_partitions":
      return `${command.type} ${command.nodeId} ${describe(command.partitions)}`;
    case "set_copies":
      return `${command.type} ${command.change} ${describe(command.partitions)}`;
    case "commit_partition_offsets":
      return `${command.type} ${command.nodeId} ${describe(command.offsets)}`;
    case "reset_partition_offset":
      return `${command.type} ${describe([command])} ${command.offset}`;
    case "report_presence":
      return `${command.type} ${command.nodeId} ${command.event}`;
    case "enroll_worker":
      return `${command.type} ${command.incarnation}`;
    case "confirm_worker":
      return `${command.type} ${command.nodeId} ${command.uncopiedSince}`;
    case "stamp_disk":
      return `${command.type} ${command.nodeId} ${command.stamp}`;
    case "forget_node":
      return `${command.type} ${command.nodeId}`;
    case "clear_lost":
      return `${command.type} ${command.losses.length}`;
    case "delete_offsets":
      return `${command.type} ${command.sourceId} ${command.partition}`;
    case "retire_partitions":
      return `${command.type} ${command.change} ${describe(command.partitions)}`;
    case "age_state":
      return `${command.type} ${command.elapsedMs}`;
    case "delete_group_offsets":
      return `${command.type} ${command.groupId}`;
    case "delete_checkpoint":
      return `${command.type} ${command.serviceId}`;
    case "pause_pipeline":
    case "resume_pipeline":
      return `${command.type} ${command.pipelineId} ${command.stageId}`;
    case "update_alerts":
      return command.type;
    case "keep_losses":
    case "dismiss_losses":
    case "add_notice":
    case "count_repeats":
    case "dismiss_notices":
      return `${command.type} ${command.pipelineId}`;
    case "put_job":
      return `${command.type} ${command.spec.pipeline.id}`;
    case "delete_job":
    case "pause_job":
    case "dismiss_job_loss":
    case "start_backfill":
    case "cancel_run":
    case "open_run":
    case "start_attempt":
    case "renew_attempt":
    case "end_attempt":
    case "expire_attempt":
    case "add_job_letters":
    case "change_job_letters":
      return `${command.type} ${command.jobId}`;
    case "create_token":
    case "revoke_token":
      return `${command.type} ${command.name}`;
    case "raise_feature_version":
      return `${command.type} ${command.version}`;
    default: {
      const rest: never = command;
      return rest;
    }
  }
}

function describe(partitions: readonly PartitionEpoch[]): string {
  return partitions.map(({ sourceId, partition, epoch }) => `${sourceId}/${partition} ${epoch}`)
    .join();
}

const UNIQUE: ReadonlySet<CommandType> = new Set([
  "register",
  "commit_offset",
  "commit_group_offset",
  "report_watermark",
  "register_sidecar",
  "create_pipeline",
  "update_pipeline",
]);

/** Whether clients send each command of this type with a unique value. */
export function isUnique(command: Command): boolean {
  return UNIQUE.has(command.type);
}
