/** Queries of consumer groups and their committed offsets. */
import type { CommittedOffset } from "../checkpoints/offset_table.ts";
import { selectPartitions } from "../checkpoints/partition_table.ts";
import type { ReplicatedState } from "../state.ts";
import type { AcknowledgeRevokes } from "./commands.ts";
import { type ConsumerGroup, getMember } from "./group.ts";
import { acknowledgeGeneration, countRebalanceSteps } from "./rebalance.ts";

/** Selects a page of groups, or a single one. */
export type GroupPageQuery = {
  /** "" for all groups. */
  readonly groupId: string;
  readonly limit: number;
  /** Starts after this id. */
  readonly after: string;
};

export type GroupPage = {
  readonly groups: readonly ConsumerGroup[];
  /** The `after` of the next page; "" if there is none. */
  readonly next: string;
};

/** In code-unit order of the ids. O(all groups). */
export function listGroups(
  state: ReplicatedState,
  { groupId, limit, after }: GroupPageQuery,
): GroupPage {
  if (groupId !== "") {
    const found = state.groups.get(groupId);
    return { groups: found === undefined ? [] : [found], next: "" };
  }
  const groups: ConsumerGroup[] = [];
  for (const group of state.groups.values()) {
    if (group.groupId <= after) continue;
    if (groups.length === limit) return { groups, next: groups.at(-1)?.groupId ?? "" };
    groups.push(group);
  }
  return { groups, next: "" };
}

/** Committed offsets by source and partition, ascending; of one source if it is given. */
export function getGroupOffsets(
  state: ReplicatedState,
  groupId: string,
  sourceId?: string,
): ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>> {
  const found = new Map<string, ReadonlyMap<number, CommittedOffset>>();
  const offsets = state.groupOffsets.get(groupId);
  if (sourceId !== undefined) {
    const partitions = offsets?.get(sourceId);
    if (partitions !== undefined) found.set(sourceId, selectPartitions(partitions));
    return found;
  }
  for (const source of offsets?.values() ?? []) {
    found.set(source.sourceId, selectPartitions(source.partitions));
  }
  return found;
}

/** Counts the `rebalance_group` commands that would each take a step now. */
export function countPendingSteps(state: ReplicatedState, groupId: string): number {
  const group = state.groups.get(groupId);
  return group === undefined ? 0 : countRebalanceSteps(group);
}

/** True if applying the command would change anything. */
export function hasRevokesToAcknowledge(
  state: ReplicatedState,
  { groupId, serviceId, registrationId, generation }: Omit<AcknowledgeRevokes, "type">,
): boolean {
  const group = state.groups.get(groupId);
  const member = group && getMember(group, serviceId);
  if (group === undefined || member?.registrationId !== registrationId) return false;
  return acknowledgeGeneration(group, member, generation) !== member;
}
