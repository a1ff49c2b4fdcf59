import { lowerBound, type Millis, type Revision } from "../../../base/mod.ts";

/** The revision at which the group was planned last. */
export type Generation = Revision;

/** A partition that is revoked from a member and not yet released by it. */
export type ReleasingPartition = {
  readonly partition: number;
  /** Acknowledging this generation, or a later one, releases the partition. */
  readonly revokedIn: Generation;
};

/** All lists of partitions are ascending. */
export type ConsumerGroupMember = {
  readonly serviceId: string;
  /** The membership ends with this registration. */
  readonly registrationId: string;
  /** Preferred partitions, the most wanted first. */
  readonly preferences: readonly number[];
  readonly joinedRevision: Revision;
  /** It leaves gracefully: it stays a member until it has released its partitions. */
  readonly leaving: boolean;
  /** The same as `ownedPartitions` of its service. */
  readonly owned: readonly number[];
  readonly releasing: readonly ReleasingPartition[];
  /** What it will own after the rebalance. The same object as `owned` if they are equal. */
  readonly target: readonly number[];
  /** Time in which it must acknowledge a revoke. Missing for no limit. */
  readonly revokeTimeoutMs?: Millis;
};

/** Immutable: every change replaces the whole group. */
export type ConsumerGroup = {
  readonly groupId: string;
  readonly generation: Generation;
  /** Partitions are numbered from 0. */
  readonly partitionCount: number;
  /** The stage whose parallelism sets the partition count, "" for none. */
  readonly stageId: string;
  /** In code-unit order of the service ids. */
  readonly members: readonly ConsumerGroupMember[];
};

export const NO_PARTITIONS: readonly number[] = [];
const NOT_RELEASING: readonly ReleasingPartition[] = [];

export function newMember(
  serviceId: string,
  registrationId: string,
  preferences: readonly number[],
  joinedRevision: Revision,
): ConsumerGroupMember {
  return {
    serviceId,
    registrationId,
    preferences,
    joinedRevision,
    leaving: false,
    owned: NO_PARTITIONS,
    releasing: NOT_RELEASING,
    target: NO_PARTITIONS,
  };
}

/** A timeout of 0 removes the limit. */
export function withRevokeTimeout(
  { revokeTimeoutMs: _, ...member }: ConsumerGroupMember,
  revokeTimeoutMs: Millis,
): ConsumerGroupMember {
  return revokeTimeoutMs === 0 ? member : { ...member, revokeTimeoutMs };
}

export function getMember(
  group: ConsumerGroup,
  serviceId: string,
): ConsumerGroupMember | undefined {
  const found = group.members[findIndex(group.members, serviceId)];
  return found?.serviceId === serviceId ? found : undefined;
}

/** Adds a member or replaces the one with its id. Does not change targets. */
export function putMember(group: ConsumerGroup, member: ConsumerGroupMember): ConsumerGroup {
  const index = findIndex(group.members, member.serviceId);
  const replaces = group.members[index]?.serviceId === member.serviceId;
  return { ...group, members: group.members.toSpliced(index, replaces ? 1 : 0, member) };
}

/** Does not change targets. */
export function removeMember(group: ConsumerGroup, serviceId: string): ConsumerGroup {
  return { ...group, members: group.members.filter((member) => member.serviceId !== serviceId) };
}

/** Binary search for the first member whose id is not less than `serviceId`. */
function findIndex(members: readonly ConsumerGroupMember[], serviceId: string): number {
  return lowerBound(0, members.length, (i) => members[i]!.serviceId < serviceId);
}

/** True while the member may still work on a partition, so that no other member may get it. */
export function holdsPartitions({ owned, releasing }: ConsumerGroupMember): boolean {
  return owned.length > 0 || releasing.length > 0;
}
