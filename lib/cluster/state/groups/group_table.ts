import { SortedRecords } from "../collections/sorted_records.ts";
import type { ConsumerGroup, ConsumerGroupMember } from "./group.ts";
import { nextRebalanceStep } from "./rebalance.ts";
import { listTimedRevokes, type TimedRevoke } from "./timed_revokes.ts";

export type ReadonlyGroupTable = Pick<
  GroupTable,
  "size" | "entryCount" | "get" | "values" | "groupIdsOf" | "rebalancing" | "timedRevokes"
>;

const NO_GROUPS: readonly string[] = [];

/** The consumer groups with their indexes. No change takes O(n). */
export class GroupTable {
  readonly #byId = new Map<string, ConsumerGroup>();
  readonly #sorted = new SortedRecords<ConsumerGroup>((group) => group.groupId);
  readonly #groupIdsByService = new Map<string, readonly string[]>();
  readonly #rebalancing = new Set<string>();
  readonly #timedRevokes = new Map<string, readonly TimedRevoke[]>();
  #entryCount = 0;

  get size(): number {
    return this.#byId.size;
  }

  /** The sum of `countEntries` over all groups. */
  get entryCount(): number {
    return this.#entryCount;
  }

  /** Ids of the groups for which a `rebalance_group` command would take a step. */
  get rebalancing(): ReadonlySet<string> {
    return this.#rebalancing;
  }

  /** By group id, for the groups that have any. */
  get timedRevokes(): ReadonlyMap<string, readonly TimedRevoke[]> {
    return this.#timedRevokes;
  }

  get(groupId: string): ConsumerGroup | undefined {
    return this.#byId.get(groupId);
  }

  /** In code-unit order of the ids. */
  values(): Iterable<ConsumerGroup> {
    return this.#sorted;
  }

  toArray(): ConsumerGroup[] {
    return this.#sorted.toArray();
  }

  /** The groups that the service is a member of, in code-unit order. */
  groupIdsOf(serviceId: string): readonly string[] {
    return this.#groupIdsByService.get(serviceId) ?? NO_GROUPS;
  }

  /** Adds or replaces a group; removes it if it has no members. */
  put(group: ConsumerGroup): void {
    const { groupId } = group;
    const previous = this.#byId.get(groupId);
    if (previous !== undefined) this.#entryCount -= countEntries(previous);
    this.#indexMembers(groupId, previous?.members ?? [], group.members);
    const timedRevokes = listTimedRevokes(group);
    if (timedRevokes.length === 0) this.#timedRevokes.delete(groupId);
    else this.#timedRevokes.set(groupId, timedRevokes);
    if (group.members.length === 0) {
      this.#byId.delete(groupId);
      this.#sorted.remove(groupId);
      this.#rebalancing.delete(groupId);
      return;
    }
    this.#entryCount += countEntries(group);
    this.#byId.set(groupId, group);
    this.#sorted.put(group);
    if (nextRebalanceStep(group) === undefined) this.#rebalancing.delete(groupId);
    else this.#rebalancing.add(groupId);
  }

  /** Merges the two lists, which are sorted by service id. */
  #indexMembers(
    groupId: string,
    before: readonly ConsumerGroupMember[],
    after: readonly ConsumerGroupMember[],
  ): void {
    let [i, j] = [0, 0];
    while (i < before.length || j < after.length) {
      const [oldId, newId] = [before[i]?.serviceId, after[j]?.serviceId];
      if (oldId === newId) [i, j] = [i + 1, j + 1];
      else if (newId === undefined || (oldId !== undefined && oldId < newId)) {
        this.#removeFromIndex(oldId!, groupId);
        i++;
      } else {
        this.#addToIndex(newId, groupId);
        j++;
      }
    }
  }

  #addToIndex(serviceId: string, groupId: string): void {
    const groupIds = this.groupIdsOf(serviceId);
    const index = groupIds.findLastIndex((id) => id < groupId) + 1;
    this.#groupIdsByService.set(serviceId, groupIds.toSpliced(index, 0, groupId));
  }

  #removeFromIndex(serviceId: string, groupId: string): void {
    const remaining = this.groupIdsOf(serviceId).filter((id) => id !== groupId);
    if (remaining.length === 0) this.#groupIdsByService.delete(serviceId);
    else this.#groupIdsByService.set(serviceId, remaining);
  }
}

/** Partitions, members and preferences of a group: its part of `GROUP_LIMITS.totalEntries`. */
export function countEntries({ partitionCount, members }: ConsumerGroup): number {
  return members.reduce((sum, { preferences }) => sum + 1 + preferences.length, partitionCount);
}
