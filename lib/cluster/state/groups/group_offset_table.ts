/** The committed offsets of consumer groups: each group has its own for every source. */
import { STATE_SIZES } from "../../../base/mod.ts";
import { SortedRecords } from "../collections/sorted_records.ts";
import {
  type CommittedOffset,
  OffsetTable,
  type ReadonlyOffsetTable,
} from "../checkpoints/offset_table.ts";
import type { FrozenSource } from "../checkpoints/partition_table.ts";

export type GroupOffsets = { readonly groupId: string; readonly offsets: ReadonlyOffsetTable };

export type ReadonlyGroupOffsetTable = Pick<
  GroupOffsetTable,
  "memoryBytes" | "get" | "values" | "startingAt"
>;

export type FrozenGroupOffsets = {
  readonly groupId: string;
  readonly sources: readonly FrozenSource<CommittedOffset>[];
};

type MutableOffsets = { readonly groupId: string; readonly offsets: OffsetTable };

/** Offsets outlive the members of their group. */
export class GroupOffsetTable {
  readonly #byId = new Map<string, MutableOffsets>();
  readonly #sorted = new SortedRecords<MutableOffsets>((group) => group.groupId);
  #memoryBytes = 0;

  /** Estimated. */
  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  /** Undefined for a group that has committed nothing. */
  get(groupId: string): ReadonlyOffsetTable | undefined {
    return this.#byId.get(groupId)?.offsets;
  }

  /** In code-unit order of the group ids. */
  values(): Iterable<GroupOffsets> {
    return this.#sorted;
  }

  startingAt(groupId: string): Iterable<GroupOffsets> {
    return this.#sorted.startingAt(groupId);
  }

  /** Lends the offsets of a group to `change`. A group exists only while it has offsets. */
  update<T>(groupId: string, change: (offsets: OffsetTable) => T): T {
    const known = this.#byId.get(groupId);
    const group = known ?? { groupId, offsets: new OffsetTable() };
    this.#memoryBytes -= estimateBytes(group);
    const result = change(group.offsets);
    this.#memoryBytes += estimateBytes(group);
    if (group.offsets.size === 0) {
      this.#byId.delete(groupId);
      if (known !== undefined) this.#sorted.remove(groupId);
    } else if (known === undefined) {
      this.#byId.set(groupId, group);
      this.#sorted.put(group);
    }
    return result;
  }

  /** Removes the offsets of one source, or of all. Returns the number of partitions. */
  remove(groupId: string, sourceId?: string): number {
    return this.update(groupId, (offsets) => {
      const sizeBefore = offsets.size;
      for (const source of offsets.freeze()) {
        if (sourceId !== undefined && source.sourceId !== sourceId) continue;
        for (const [partition] of source.partitions) offsets.remove(source.sourceId, partition);
      }
      return sizeBefore - offsets.size;
    });
  }

  /** In code-unit order of the group ids. O(n), but copies only pointers. */
  freeze(): FrozenGroupOffsets[] {
    return this.#sorted.toArray()
      .map(({ groupId, offsets }) => ({ groupId, sources: offsets.freeze() }));
  }
}

function estimateBytes({ groupId, offsets }: GroupOffsets): number {
  return offsets.size === 0 ? 0 : STATE_SIZES.group + groupId.length + offsets.memoryBytes;
}
