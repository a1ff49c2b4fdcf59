/** Gives each command to the rules of its entity, and updates the entities that depend on that one. */
import type { StateParts } from "./state_parts.ts";
import { FatalError } from "../../base/mod.ts";
import type { CommitGroupOffset } from "./checkpoints/commands.ts";
import { isExactlyOnce } from "../../model/pipeline/mod.ts";
import { witnessIdOf } from "./checkpoints/witness.ts";
import * as checkpoints from "./checkpoints/rules.ts";
import {
  type ApplyContext,
  type Command,
  type CommandRefusal,
  type Outcome,
  quote,
  refuse,
} from "./command.ts";
import type { ServiceEvent } from "./event.ts";
import { rulesOf } from "./version_rules.ts";
import { checkGroupFence, checkPartitionOwner } from "./groups/fences.ts";
import * as groups from "./groups/rules.ts";
import { applyJobCommand } from "./jobs/rules.ts";
import * as problems from "./problems/rules.ts";
import * as notices from "./notices/rules.ts";
import type { PipelineChange } from "./pipelines/pipeline.ts";
import { forgetPartitionPauses } from "./pipelines/partition_pauses.ts";
import * as pipelines from "./pipelines/rules.ts";
import { isSameDefinition } from "./pipelines/spec_changes.ts";
import * as retention from "./retention/rules.ts";
import * as services from "./services/rules.ts";
import * as sidecars from "./sidecars/rules.ts";
import type { SidecarChanges } from "./sidecars/rules.ts";
import { restoreState } from "./snapshot/restore_command.ts";
import type { PartitionId } from "./sources/commands.ts";
import { endGenerations } from "./sources/deleted_sources.ts";
import { reportPresence } from "./sources/presence_rules.ts";
import * as sources from "./sources/rules.ts";
import type { CreateToken } from "./tokens/commands.ts";
import * as tokens from "./tokens/rules.ts";
import { endVersion7 } from "./sources/version_7_workers.ts";
import { confirmWorker, enrollWorker } from "./sources/worker_rules.ts";

/** The outcome of one command, and what it changed. */
export type ApplyResult = {
  readonly outcome: Outcome;
  readonly event: ServiceEvent | undefined;
  readonly sidecarChanges: SidecarChanges | undefined;
  /** Source partitions with another owner, epoch or other earlier owners. */
  readonly ownershipChanges: readonly PartitionId[];
  /** A snapshot that replaces the state; see `nextState`. */
  readonly backup?: readonly Uint8Array[];
};

/** The result of one entity's rules. */
type CommandEffect = {
  readonly outcome: Outcome;
  readonly event?: ServiceEvent | undefined;
  readonly sidecarChanges?: SidecarChanges | undefined;
  readonly pipelineChange?: PipelineChange | undefined;
  readonly ownershipChanges?: readonly PartitionId[];
  readonly backup?: readonly Uint8Array[];
};

const NO_CHANGES: readonly PartitionId[] = [];

/** `parts` have the revision and time of the command already. */
export function applyCommand(parts: StateParts, command: Command): ApplyResult {
  const { revision, time } = parts;
  parts.checkpoints.removeIdleUploads(time);
  const effect = applyRule(parts, command, { revision, time });
  const { outcome, event, pipelineChange, ownershipChanges = NO_CHANGES } = effect;
  if (event !== undefined) updateMemberships(parts, event);
  const sidecarChanges = pipelineChange === undefined
    ? effect.sidecarChanges
    : updateAssignments(parts, pipelineChange);
  const result = { outcome, event, sidecarChanges, ownershipChanges };
  return effect.backup === undefined ? result : { ...result, backup: effect.backup };
}

function updateMemberships(
  parts: StateParts,
  { kind, service, previous, revision }: ServiceEvent,
): void {
  const tables = groupTables(parts);
  if (kind === "removed") groups.endMemberships(tables, service.serviceId, revision);
  else if (previous !== undefined && previous.registrationId !== service.registrationId) {
    groups.replaceRegistration(tables, service, revision);
  }
}

function updateAssignments(
  parts: StateParts,
  { pipeline, previous }: PipelineChange,
): SidecarChanges | undefined {
  const spec = (pipeline ?? previous)?.spec;
  if (spec === undefined) return undefined;
  const enabled = pipeline?.spec.enabled ? pipeline.spec : undefined;
  const redefined = enabled !== undefined && previous !== undefined &&
    !isSameDefinition(previous.spec, enabled);
  const assignments = parts.sidecars.setPipeline(spec.id, enabled, redefined, parts.revision);
  if (assignments.length === 0) return undefined;
  return { previous: undefined, sidecar: undefined, assignments };
}

function groupTables(parts: StateParts): groups.GroupTables {
  const parallelismOf = (stage: string) => parts.pipelines.parallelismOf(stage);
  return { services: parts.services, groups: parts.groups, parallelismOf };
}

function sourceTables(parts: StateParts): sources.SourceTables {
  const rules = rulesOf(parts.featureVersion);
  return {
    offsets: parts.offsets,
    watermarks: parts.watermarks,
    removedNodes: parts.removedNodes,
    finishedCounts: parts.finishedCounts,
    lastRecordTimes: rules.hasLastRecordTimes ? parts.lastRecordTimes : undefined,
    tombstones: parts.tombstones,
    presences: parts.presences,
    pipelines: parts.pipelines,
    keepsResets: rules.keepsResets,
    reopensReleased: rules.reopensReleased,
    workerRules: rules.workers,
  };
}

function applyRule(parts: StateParts, command: Command, context: ApplyContext): CommandEffect {
  switch (command.type) {
    case "register":
      return services.registerService(parts.services, command, context);
    case "deregister":
      return services.deregisterService(parts.services, command, context);
    case "drain_service":
      return services.drainService(parts.services, command, context);
    case "end_drain":
      return services.endDrain(parts.services, command, context);
    case "report_health":
      return services.reportHealth(parts.services, command, context);
    case "expire_lease":
      return services.expireLease(parts.services, command, context);
    case "renew_lease":
      return services.renewLease(parts.services, command, context);
    case "remove_expired_service":
      return services.removeExpiredService(parts.services, command, context);
    case "join_group":
      parts.retention.idleGroups.delete(command.groupId);
      return groups.joinGroup(groupTables(parts), command, context);
    case "leave_group":
      return groups.leaveGroup(groupTables(parts), command, context);
    case "acknowledge_revokes":
      return groups.acknowledgeRevokes(groupTables(parts), command, context);
    case "evict_member":
      return groups.evictMember(groupTables(parts), command, context);
    case "rebalance_group":
      return groups.rebalanceGroup(groupTables(parts), command, context);
    case "commit_offset":
      return { outcome: sources.commitSourceOffset(sourceTables(parts), command, context) };
    case "commit_group_offset":
      return { outcome: commitGroupOffset(parts, command, context) };
    case "report_watermark": {
      const result = checkpoints.reportWatermark(parts.watermarks, command);
      return { outcome: { ok: true, result } };
    }
    case "stage_checkpoint":
      return { outcome: checkpoints.stageCheckpoint(parts.checkpoints, command, context) };
    case "save_checkpoint":
      return { outcome: checkpoints.saveCheckpoint(parts, command, context) };
    case "drop_upload":
      return { outcome: checkpoints.dropUpload(parts.checkpoints, command) };
    case "create_pipeline":
      if (parts.jobs.get(command.spec.id) !== undefined) {
        const message = `${
          quote(command.spec.id)
        } is a job; delete it, or give the pipeline another name`;
        return { outcome: refuse("failed_precondition", message) };
      }
      return pipelines.createPipeline(
        parts.pipelines,
        command,
        context,
        rulesOf(parts.featureVersion),
      );
    case "update_pipeline":
      return pipelines.updatePipeline(parts.pipelines, command, context);
    case "delete_pipeline": {
      const effect = pipelines.deletePipeline(parts.pipelines, command);
      if (effect.outcome.ok) {
        parts.finishedCounts.remove(command.pipelineId);
        parts.notices.delete(command.pipelineId);
        parts.losses.delete(command.pipelineId);
        parts.lastRecordTimes.delete(command.pipelineId);
      }
      if (!rulesOf(parts.featureVersion).endsDeletedSources) return effect;
      const { stages = [] } = effect.pipelineChange?.previous?.spec ?? {};
      for (const { id } of stages.filter(isExactlyOnce)) {
        parts.checkpoints.remove(witnessIdOf(command.pipelineId, id));
      }
      const sourceIds = stages
        .filter(({ stageType, builtin }) => stageType === "source" && builtin !== "")
        .map(({ selector }) => selector.serviceName);
      for (const sourceId of sourceIds) parts.retention.forgotten.delete(sourceId);
      return { ...effect, ownershipChanges: endGenerations(parts.offsets, sourceIds) };
    }
    case "set_pipeline_enabled":
      return pipelines.setPipelineEnabled(parts.pipelines, command, context);
    case "register_sidecar":
      return sidecars.registerSidecar(parts.sidecars, command, context);
    case "deregister_sidecar":
      return sidecars.deregisterSidecar(parts.sidecars, command, context);
    case "report_sidecar":
      return sidecars.reportSidecar(parts.sidecars, command, context);
    case "expire_sidecar_lease":
      return sidecars.expireSidecarLease(parts.sidecars, command, context);
    case "renew_sidecar_lease":
      return sidecars.renewSidecarLease(parts.sidecars, command, context);
    case "remove_sidecar":
      return sidecars.removeSidecar(parts.sidecars, command, context);
    case "delete_checkpoint":
      return { outcome: checkpoints.deleteCheckpoint(parts, command) };
    case "pause_pipeline":
      return { outcome: pipelines.pausePipeline(parts.pipelines, command, context) };
    case "resume_pipeline":
      return { outcome: pipelines.resumePipeline(parts.pipelines, command, context) };
    case "keep_losses":
      return { outcome: problems.keepLosses(parts, command) };
    case "dismiss_losses":
      return { outcome: problems.dismissLosses(parts, command) };
    case "update_alerts":
      return { outcome: problems.updateAlerts(parts.alerts, command) };
    case "add_notice":
      return { outcome: notices.addNotice(parts, command, context) };
    case "count_repeats":
      return { outcome: notices.countRepeats(parts, command, context) };
    case "dismiss_notices":
      return { outcome: notices.dismissNotices(parts, command) };
    case "claim_partitions":
      return sources.claimPartitions(sourceTables(parts), command, context);
    case "commit_partition_offsets":
      return { outcome: sources.commitPartitionOffsets(sourceTables(parts), command, context) };
    case "settle_partitions":
      return sources.settlePartitions(sourceTables(parts), command);
    case "release_partitions":
      return sources.releasePartitions(sourceTables(parts), command, context);
    case "reset_partition_offset":
      return sources.resetPartitionOffset(sourceTables(parts), command, context);
    case "forget_node":
      if (command.keepsRecords && sources.wouldLoseRecords(parts, command.nodeId)) {
        return { outcome: { ok: true, result: { changed: false } } };
      }
      parts.presences = parts.presences.filter(({ nodeId }) => nodeId !== command.nodeId);
      parts.diskStamps.delete(command.nodeId);
      return sources.forgetNode(sourceTables(parts), command, context);
    case "report_presence": {
      const effect = reportPresence(sourceTables(parts), command, context);
      parts.presences = effect.presences;
      return effect;
    }
    case "stamp_disk": {
      const { nodeId, stamp } = command;
      const changed = stamp > (parts.diskStamps.get(nodeId) ?? 0) &&
        !parts.removedNodes.has(nodeId);
      if (changed) parts.diskStamps.set(nodeId, stamp);
      return { outcome: { ok: true, result: { changed } } };
    }
    case "enroll_worker":
      return { outcome: enrollWorker(parts, command) };
    case "confirm_worker":
      return { outcome: confirmWorker(parts, command) };
    case "set_copies":
      return sources.setCopies(sourceTables(parts), command);
    case "clear_lost":
      return { outcome: sources.clearLost(sourceTables(parts), command) };
    case "delete_offsets": {
      const effect = sources.deleteOffsets(sourceTables(parts), command, context);
      const deletesAll = effect.outcome.ok && command.partition === undefined;
      if (deletesAll) parts.retention.forgotten.delete(command.sourceId);
      return effect;
    }
    case "age_state":
      return { outcome: retention.ageState(parts, command, context) };
    case "delete_group_offsets":
      return { outcome: retention.deleteGroupOffsets(parts, command) };
    case "retire_partitions": {
      const effect = retention.retirePartitions(parts, command, context);
      forgetPartitionPauses(parts.pipelines, effect.ownershipChanges ?? [], context.revision);
      return effect;
    }
    case "restore_state":
      return restoreState(parts.offsets, parts.checkpoints, command);
    case "create_token":
      return { outcome: createToken(parts, command, context) };
    case "revoke_token":
      return { outcome: tokens.revokeToken(parts.tokens, command) };
    case "put_job":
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
      return { outcome: applyJobCommand(parts, command, context) };
    case "raise_feature_version": {
      const changed = command.version > parts.featureVersion;
      const before = rulesOf(parts.featureVersion);
      if (changed) parts.featureVersion = command.version;
      const after = rulesOf(parts.featureVersion);
      const ownershipChanges = after.workers === before.workers ? NO_CHANGES : endVersion7(parts);
      if (after.hasContentKeys) parts.contentKeysAt ??= context.time;
      return { outcome: { ok: true, result: { changed } }, ownershipChanges };
    }
    default: {
      const unknown: never = command;
      throw new FatalError(`unknown command ${JSON.stringify(unknown)}`);
    }
  }
}

function commitGroupOffset(
  parts: StateParts,
  command: CommitGroupOffset,
  context: ApplyContext,
): Outcome {
  parts.retention.idleGroups.delete(command.groupId);
  return checkCommitter(parts, command) ?? parts.groupOffsets.update(
    command.groupId,
    (offsets) => checkpoints.commitOffset(offsets, command, context),
  );
}

function createToken(parts: StateParts, command: CreateToken, context: ApplyContext): Outcome {
  const isNew = parts.tokens.get(command.name) === undefined;
  if (isNew && rulesOf(parts.featureVersion).evictsExpiredTokens) {
    tokens.evictExpiredToken(parts.tokens, context.time);
  }
  parts.retention.expiredTokens.delete(command.name);
  return tokens.createToken(parts.tokens, command, context);
}

/** Clients that send neither an id nor a generation are not fenced. */
function checkCommitter(
  parts: StateParts,
  { groupId, serviceId, generation, partition }: CommitGroupOffset,
): CommandRefusal | undefined {
  if (serviceId === "" && generation === 0n) return undefined;
  const refusal = checkGroupFence(parts.groups, groupId, serviceId, generation);
  if (refusal !== undefined || !rulesOf(parts.featureVersion).checksCommitOwner) return refusal;
  return checkPartitionOwner(parts.groups, groupId, serviceId, partition);
}
