/** How commands change consumer groups. A partition never has two owners. */
import { equalItems, GROUP_LIMITS, type Revision } from "../../../base/mod.ts";
import { type ApplyContext, type CommandRefusal, quote, refuse } from "../command.ts";
import type { ServiceEffect, ServiceEvent } from "../event.ts";
import { ownedPartitionsIn, setPartitionsIn } from "../services/owned_partitions.ts";
import { checkRegistration, noSuchService } from "../services/rules.ts";
import type { Service } from "../services/service.ts";
import type { ServiceTable } from "../services/service_table.ts";
import type {
  AcknowledgeRevokes,
  EvictMember,
  GroupCommand,
  JoinGroup,
  LeaveGroup,
  RebalanceGroup,
} from "./commands.ts";
import { notMember, staleGeneration } from "./fences.ts";
import {
  type ConsumerGroup,
  type ConsumerGroupMember,
  type Generation,
  getMember,
  holdsPartitions,
  newMember,
  putMember,
  removeMember,
  withRevokeTimeout,
} from "./group.ts";
import {
  acknowledgeGeneration,
  applyStep,
  assignStep,
  nextRebalanceStep,
  oldestRevoke,
  partitionsToKeep,
  replan,
  revokeStep,
} from "./rebalance.ts";
import { countEntries, type GroupTable, type ReadonlyGroupTable } from "./group_table.ts";

/** The parts of the state that group commands read and change. */
export type GroupTables = {
  readonly services: ServiceTable;
  readonly groups: GroupTable;
  /** Undefined if there is no such stage, or if it does not set its parallelism. */
  readonly parallelismOf: (stageId: string) => number | undefined;
};

type GroupEffect = ServiceEffect<GroupCommand>;

const UNCHANGED: GroupEffect = {
  outcome: { ok: true, result: { changed: false } },
  event: undefined,
};

/**
 * The new member gets free partitions at once, and the others after their owners have released
 * them. Joining again starts a generation only if the partition count has changed.
 */
export function joinGroup(
  tables: GroupTables,
  command: JoinGroup,
  { revision }: ApplyContext,
): GroupEffect {
  const { services, groups } = tables;
  const { groupId, serviceId, preferences, fencing } = command;
  const fenced = checkRegistration(services, serviceId, fencing?.registrationId);
  if (fenced !== undefined) return refused(fenced);
  const service = services.get(serviceId);
  if (service === undefined) return refused(noSuchService(serviceId));
  const previous = groups.get(groupId);
  const partitionCount = choosePartitionCount(tables, previous, command);
  if (typeof partitionCount !== "number") return refused(partitionCount);
  const known = previous && getMember(previous, serviceId);
  const member = withRevokeTimeout(
    known === undefined
      ? newMember(serviceId, service.registrationId, preferences, revision)
      : { ...known, preferences, leaving: false },
    fencing?.revokeTimeoutMs ?? 0,
  );
  const stageId = command.stageId === "" ? previous?.stageId ?? "" : command.stageId;
  const group = previous ?? { groupId, generation: 0, partitionCount, stageId, members: [] };
  const joined = putMember({ ...group, partitionCount, stageId }, member);
  const refusal = checkPreferences(command, partitionCount) ??
    checkGroupLimits(groups, previous, joined) ??
    (known === undefined ? checkGroupsOfService(groups, serviceId) : undefined);
  if (refusal !== undefined) return refused(refusal);
  if (known?.leaving === false && partitionCount === group.partitionCount) {
    groups.put(joined);
    return joinEffect(joined, serviceId, undefined);
  }
  const planned = replan(joined, revision);
  const step = assignStep(planned, getMember(planned, serviceId)!);
  const assigned = step === undefined ? planned : putMember(planned, applyStep(planned, step));
  groups.put(assigned);
  return joinEffect(assigned, serviceId, updateService(tables, assigned, serviceId, revision));
}

function joinEffect(
  group: ConsumerGroup,
  serviceId: string,
  event: ServiceEvent | undefined,
): GroupEffect {
  const partitions = partitionsToKeep(getMember(group, serviceId)!);
  return { outcome: { ok: true, result: { generation: group.generation, partitions } }, event };
}

export function leaveGroup(
  tables: GroupTables,
  command: LeaveGroup,
  { revision }: ApplyContext,
): GroupEffect {
  const { groupId, serviceId, graceful, generation } = command;
  const group = tables.groups.get(groupId);
  const member = group && getMember(group, serviceId);
  if (group === undefined || member === undefined) return refused(notMember(groupId, serviceId));
  if (generation !== 0 && generation !== group.generation) {
    return refused(staleGeneration(group, generation));
  }
  if (graceful && member.leaving) return UNCHANGED;
  const next = graceful
    ? leaveGracefully(tables, group, member, revision)
    : removeAndReplan(tables, group, serviceId, revision);
  return changed(tables, next, serviceId, revision);
}

/** The member stays until it has released its partitions. */
function leaveGracefully(
  tables: GroupTables,
  group: ConsumerGroup,
  member: ConsumerGroupMember,
  generation: Generation,
): ConsumerGroup {
  const { serviceId } = member;
  if (!holdsPartitions(member)) return removeAndReplan(tables, group, serviceId, generation);
  const current = updatePartitionCount(tables, group);
  const planned = replan(putMember(current, { ...member, leaving: true }), generation);
  const step = revokeStep(getMember(planned, serviceId)!);
  return step === undefined ? planned : putMember(planned, applyStep(planned, step));
}

export function acknowledgeRevokes(
  tables: GroupTables,
  command: AcknowledgeRevokes,
  { revision }: ApplyContext,
): GroupEffect {
  const { groupId, serviceId, registrationId, generation } = command;
  const group = tables.groups.get(groupId);
  const member = group && getMember(group, serviceId);
  if (group === undefined || member?.registrationId !== registrationId) return UNCHANGED;
  const after = acknowledgeGeneration(group, member, generation);
  if (after === member) return UNCHANGED;
  const hasLeft = after.leaving && !holdsPartitions(after);
  const next = hasLeft ? removeMember(group, serviceId) : putMember(group, after);
  return changed(tables, next, serviceId, revision);
}

/** Takes all partitions of the member, not only the revoked ones: it is likely to hang. */
export function evictMember(
  tables: GroupTables,
  { groupId, serviceId, registrationId, generation }: EvictMember,
  { revision }: ApplyContext,
): GroupEffect {
  const group = tables.groups.get(groupId);
  const member = group && getMember(group, serviceId);
  if (group === undefined || member?.registrationId !== registrationId) return UNCHANGED;
  if ((oldestRevoke(member) ?? Infinity) > generation) return UNCHANGED;
  return changed(tables, removeAndReplan(tables, group, serviceId, revision), serviceId, revision);
}

/** Changes a single member, since a command causes at most one event. */
export function rebalanceGroup(
  tables: GroupTables,
  { groupId }: RebalanceGroup,
  { revision }: ApplyContext,
): GroupEffect {
  const group = tables.groups.get(groupId);
  const step = group && nextRebalanceStep(group);
  if (group === undefined || step === undefined) return UNCHANGED;
  const next = putMember(group, applyStep(group, step));
  return changed(tables, next, step.member.serviceId, revision);
}

/** Call after a service was removed: its partitions are free. Does not change the service record. */
export function endMemberships(tables: GroupTables, serviceId: string, revision: Revision): void {
  for (const group of groupsOf(tables, serviceId)) {
    tables.groups.put(removeAndReplan(tables, group, serviceId, revision));
  }
}

/**
 * Call after a service has registered again, with a record that owns no partitions. The service leaves
 * its groups, but gracefully: if the registration is a delayed duplicate, the member still works on its
 * partitions. They are free once the new registration has released them or has expired; a member
 * that joins again gets them back at once.
 */
export function replaceRegistration(
  tables: GroupTables,
  { serviceId, registrationId }: Pick<Service, "serviceId" | "registrationId">,
  revision: Revision,
): void {
  for (const group of groupsOf(tables, serviceId)) {
    const member = { ...getMember(group, serviceId)!, registrationId };
    tables.groups.put(leaveGracefully(tables, group, member, revision));
  }
}

function groupsOf({ groups }: GroupTables, serviceId: string): ConsumerGroup[] {
  return groups.groupIdsOf(serviceId).flatMap((groupId) => groups.get(groupId) ?? []);
}

function removeAndReplan(
  tables: GroupTables,
  group: ConsumerGroup,
  serviceId: string,
  generation: Generation,
): ConsumerGroup {
  return replan(removeMember(updatePartitionCount(tables, group), serviceId), generation);
}

/** Adopts the current parallelism of the group's stage. */
function updatePartitionCount({ parallelismOf }: GroupTables, group: ConsumerGroup): ConsumerGroup {
  const partitionCount = group.stageId === "" ? undefined : parallelismOf(group.stageId);
  const isValid = partitionCount !== undefined && partitionCount <= GROUP_LIMITS.partitions;
  return isValid ? { ...group, partitionCount } : group;
}

/** The stage's parallelism, else the requested count, else the group's current one. */
function choosePartitionCount(
  { parallelismOf }: GroupTables,
  group: ConsumerGroup | undefined,
  { groupId, stageId, partitionCount }: JoinGroup,
): number | CommandRefusal {
  const parallelism = stageId === "" ? undefined : parallelismOf(stageId);
  const requested = parallelism ?? (partitionCount === 0 ? undefined : partitionCount);
  const count = requested ?? group?.partitionCount ?? GROUP_LIMITS.partitionsDefault;
  if (count > GROUP_LIMITS.partitions) {
    return exhausted(
      `group ${quote(groupId)} would have ${count} partitions; the limit is ` +
        GROUP_LIMITS.partitions,
    );
  }
  // Only the stage may change the count of an existing group, and only if all members use it.
  const isAllowed = group === undefined || count === group.partitionCount ||
    (parallelism !== undefined && (group.stageId === "" || group.stageId === stageId));
  if (isAllowed) return count;
  return refuse(
    "failed_precondition",
    `group ${quote(groupId)} has ${group.partitionCount} partitions, not ${count}`,
  );
}

function checkPreferences(
  { preferences }: JoinGroup,
  partitionCount: number,
): CommandRefusal | undefined {
  const errors = preferences.flatMap((partition, i) =>
    partition < partitionCount ? [] : [
      `partition_preferences[${i}]: partition ${partition} does not exist; the group has ` +
      `partitions 0 to ${partitionCount - 1}`,
    ]
  );
  return errors.length === 0 ? undefined : refuse("invalid_argument", errors.join("; "));
}

/** Groups that do not grow are never refused, even over a limit. */
export function checkGroupLimits(
  groups: Pick<GroupTable, "size" | "entryCount">,
  before: ConsumerGroup | undefined,
  after: ConsumerGroup,
): CommandRefusal | undefined {
  const { members, groups: groupLimit, totalEntries } = GROUP_LIMITS;
  if (after.members.length > members) {
    return exhausted(`limit of ${members} members in group ${quote(after.groupId)} reached`);
  }
  if (before === undefined && groups.size >= groupLimit) {
    return exhausted(`limit of ${groupLimit} groups reached`);
  }
  const growth = countEntries(after) - (before === undefined ? 0 : countEntries(before));
  if (growth <= 0 || groups.entryCount + growth <= totalEntries) return undefined;
  return exhausted(
    `all groups together have ${groups.entryCount} partitions, members and preferences; the ` +
      `limit is ${totalEntries}`,
  );
}

function checkGroupsOfService(
  groups: ReadonlyGroupTable,
  serviceId: string,
): CommandRefusal | undefined {
  const limit = GROUP_LIMITS.groupsPerService;
  if (groups.groupIdsOf(serviceId).length < limit) return undefined;
  return exhausted(`limit of ${limit} groups for service ${quote(serviceId)} reached`);
}

function changed(
  tables: GroupTables,
  group: ConsumerGroup,
  serviceId: string,
  revision: Revision,
): GroupEffect {
  tables.groups.put(group);
  const event = updateService(tables, group, serviceId, revision);
  return { outcome: { ok: true, result: { changed: true } }, event };
}

/** Copies the member's owned partitions to its service record. Undefined if they are the same. */
function updateService(
  { services }: GroupTables,
  group: ConsumerGroup,
  serviceId: string,
  revision: Revision,
): ServiceEvent | undefined {
  const previous = services.get(serviceId);
  if (previous === undefined) return undefined;
  const before = ownedPartitionsIn(previous, group.groupId);
  const after = getMember(group, serviceId)?.owned ?? [];
  if (equalItems(before, after)) return undefined;
  const service = setPartitionsIn(previous, group.groupId, after, revision);
  services.put(service);
  const kind = after.length > before.length ? "partitions_assigned" : "partitions_revoked";
  return { kind, service, previous, revision };
}

function refused(outcome: CommandRefusal): GroupEffect {
  return { outcome, event: undefined };
}

function exhausted(message: string): CommandRefusal {
  return refuse("resource_exhausted", message);
}
