/**
 * How partitions move between the members of a consumer group.
 *
 * Every change of members plans new targets. A partition moves in three steps, so that it never has
 * two owners: it is revoked from its owner, released by it (acknowledged), and assigned to the new
 * one.
 */
import { equalItems } from "../../../base/mod.ts";
import {
  type ConsumerGroup,
  type ConsumerGroupMember,
  type Generation,
  NO_PARTITIONS,
  type ReleasingPartition,
} from "./group.ts";
import { planPartitions } from "./partition_plan.ts";

/** A change of one member's partitions on the way to its target. */
export type RebalanceStep = {
  readonly kind: "revoke" | "assign";
  readonly member: ConsumerGroupMember;
  readonly partitions: readonly number[];
};

/** Later than every generation: no acknowledgement releases a partition that the member may keep. */
const REVOKE_CANCELLED: Generation = Number.MAX_SAFE_INTEGER;

/**
 * Starts a generation with new targets, after a change of members or of the partition count. As
 * many partitions as possible stay with the members that own them or will soon.
 */
export function replan(group: ConsumerGroup, generation: Generation): ConsumerGroup {
  const staying = group.members.filter(({ leaving }) => !leaving);
  // Later entries win: an owner has precedence over a releasing member, and that over a target.
  const previous = new Map<number, string>();
  for (const { serviceId, target } of staying) {
    for (const partition of target) previous.set(partition, serviceId);
  }
  for (const { serviceId, releasing } of staying) {
    for (const { partition } of releasing) previous.set(partition, serviceId);
  }
  for (const { serviceId, owned } of staying) {
    for (const partition of owned) previous.set(partition, serviceId);
  }
  const plan = planPartitions(
    group.partitionCount,
    staying,
    (partition) => previous.get(partition),
  );
  const members = group.members.map((member) => {
    const target = plan.get(member.serviceId) ?? NO_PARTITIONS;
    return {
      ...member,
      releasing: updateReleasing(member, target, generation),
      target: equalItems(target, member.owned) ? member.owned : target,
    };
  });
  return { ...group, generation, members };
}

/** Cancels revokes of partitions that are in the new target, and repeats those that no longer are. */
function updateReleasing(
  { releasing }: ConsumerGroupMember,
  target: readonly number[],
  generation: Generation,
): readonly ReleasingPartition[] {
  if (releasing.length === 0) return releasing;
  const planned = new Set(target);
  return releasing.map(({ partition, revokedIn }) => {
    if (planned.has(partition)) return { partition, revokedIn: REVOKE_CANCELLED };
    return { partition, revokedIn: revokedIn === REVOKE_CANCELLED ? generation : revokedIn };
  });
}

/**
 * Revokes come before assignments. Returns undefined if the group is balanced, or if every step
 * left needs an acknowledgement first.
 */
export function nextRebalanceStep(group: ConsumerGroup): RebalanceStep | undefined {
  for (const member of group.members) {
    const step = revokeStep(member);
    if (step !== undefined) return step;
  }
  const incomplete = group.members.filter((member) => member.target !== member.owned);
  if (incomplete.length === 0) return undefined;
  const holders = holdersByPartition(group);
  for (const member of incomplete) {
    const partitions = assignablePartitions(member, holders);
    if (partitions.length > 0) return { kind: "assign", member, partitions };
  }
  return undefined;
}

/** Counts the steps that are possible without another acknowledgement. */
export function countRebalanceSteps(group: ConsumerGroup): number {
  const holders = holdersByPartition(group);
  const countSteps = (member: ConsumerGroupMember) =>
    Number(surplusPartitions(member).length > 0) +
    Number(assignablePartitions(member, holders).length > 0);
  return group.members.reduce((sum, member) => sum + countSteps(member), 0);
}

/** Assigns the target partitions that no other member holds; undefined if there are none. */
export function assignStep(
  group: ConsumerGroup,
  member: ConsumerGroupMember,
): RebalanceStep | undefined {
  const partitions = assignablePartitions(member, holdersByPartition(group));
  return partitions.length === 0 ? undefined : { kind: "assign", member, partitions };
}

/** Revokes the owned partitions that are not in the target; undefined if there are none. */
export function revokeStep(member: ConsumerGroupMember): RebalanceStep | undefined {
  const partitions = surplusPartitions(member);
  return partitions.length === 0 ? undefined : { kind: "revoke", member, partitions };
}

/** Returns the changed member. */
export function applyStep(
  { generation }: ConsumerGroup,
  { kind, member, partitions }: RebalanceStep,
): ConsumerGroupMember {
  const moved = new Set(partitions);
  switch (kind) {
    case "revoke": {
      const owned = member.owned.filter((partition) => !moved.has(partition));
      const revoked = partitions.map((partition) => ({ partition, revokedIn: generation }));
      const releasing = [...member.releasing, ...revoked]
        .sort((a, b) => a.partition - b.partition);
      return { ...member, owned: shareWithTarget(member, owned), releasing };
    }
    case "assign": {
      const owned = [...member.owned, ...partitions].sort((a, b) => a - b);
      // Includes partitions whose revoke was cancelled before the member released them.
      const releasing = member.releasing.filter(({ partition }) => !moved.has(partition));
      return { ...member, owned: shareWithTarget(member, owned), releasing };
    }
  }
}

/** Equal lists share one object: this saves memory and makes comparisons fast. */
function shareWithTarget(
  { target }: ConsumerGroupMember,
  owned: readonly number[],
): readonly number[] {
  return equalItems(owned, target) ? target : owned;
}

/**
 * Returns the member after it has released everything revoked up to `generation`, or the same
 * object if that changes nothing. A member learns of a generation and of all its revokes together,
 * so acknowledging the current generation also releases partitions that are not revoked yet.
 */
export function acknowledgeGeneration(
  group: ConsumerGroup,
  member: ConsumerGroupMember,
  generation: Generation,
): ConsumerGroupMember {
  if (generation > group.generation) return member;
  const releasing = member.releasing.filter(({ revokedIn }) => revokedIn > generation);
  const released = new Set(
    generation === group.generation ? surplusPartitions(member) : NO_PARTITIONS,
  );
  if (releasing.length === member.releasing.length && released.size === 0) return member;
  if (released.size === 0) return { ...member, releasing };
  const owned = member.owned.filter((partition) => !released.has(partition));
  return { ...member, owned: shareWithTarget(member, owned), releasing };
}

/** Partitions that the member must release, revoked already or not. */
export function partitionsToRevoke(member: ConsumerGroupMember): readonly number[] {
  if (member.target === member.owned && member.releasing.length === 0) return NO_PARTITIONS;
  const target = new Set(member.target);
  const revoked = member.releasing.map(({ partition }) => partition)
    .filter((partition) => !target.has(partition));
  return [...surplusPartitions(member), ...revoked].sort((a, b) => a - b);
}

/** The generation of the oldest revoke that the member has not acknowledged. */
export function oldestRevoke({ releasing }: ConsumerGroupMember): Generation | undefined {
  const oldest = releasing.reduce((min, it) => Math.min(min, it.revokedIn), REVOKE_CANCELLED);
  return oldest === REVOKE_CANCELLED ? undefined : oldest;
}

/** Owned partitions that are also in the target. */
export function partitionsToKeep(member: ConsumerGroupMember): readonly number[] {
  if (member.target === member.owned) return member.owned;
  const target = new Set(member.target);
  return member.owned.filter((partition) => target.has(partition));
}

/** Owned partitions that are not in the target. */
function surplusPartitions({ owned, target }: ConsumerGroupMember): readonly number[] {
  if (owned === target || owned.length === 0) return NO_PARTITIONS;
  const planned = new Set(target);
  return owned.filter((partition) => !planned.has(partition));
}

/** Target partitions that the member does not own and no other member holds. */
function assignablePartitions(
  member: ConsumerGroupMember,
  holders: ReadonlyMap<number, ConsumerGroupMember>,
): readonly number[] {
  if (member.target === member.owned) return NO_PARTITIONS;
  const owned = new Set(member.owned);
  return member.target.filter((partition) => {
    const holder = holders.get(partition)?.serviceId;
    return !owned.has(partition) && (holder === undefined || holder === member.serviceId);
  });
}

function holdersByPartition({ members }: ConsumerGroup): ReadonlyMap<number, ConsumerGroupMember> {
  const holders = new Map<number, ConsumerGroupMember>();
  for (const member of members) {
    for (const partition of member.owned) holders.set(partition, member);
    for (const { partition } of member.releasing) holders.set(partition, member);
  }
  return holders;
}
