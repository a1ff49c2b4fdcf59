/** The committed offsets of consumer groups: each group has its own for every source. */
import { SortedRecords } from "../collections/sorted_records.ts";
import {
  type CommittedOffset,
  OffsetTable,
  type ReadonlyOffsetTable,
} from "../checkpoints/offset_table.ts";
import type { FrozenSource } from "../checkpoints/partition_table.ts";

export interface ReadonlyGroupOffsetTable {
  /** Undefined for a group that has committed nothing. */
  get(groupId: string): ReadonlyOffsetTable | undefined;
}

export type FrozenGroupOffsets = {
  readonly groupId: string;
  readonly sources: readonly FrozenSource<CommittedOffset>[];
};

type GroupOffsets = { readonly groupId: string; readonly offsets: OffsetTable };

/** Offsets outlive the members of their group. */
export class GroupOffsetTable implements ReadonlyGroupOffsetTable {
  readonly #byId = new Map<string, GroupOffsets>();
  readonly #sorted = new SortedRecords<GroupOffsets>((group) => group.groupId);

  get(groupId: string): OffsetTable | undefined {
    return this.#byId.get(groupId)?.offsets;
  }

  getOrCreate(groupId: string): OffsetTable {
    const known = this.#byId.get(groupId);
    if (known !== undefined) return known.offsets;
    const group = { groupId, offsets: new OffsetTable() };
    this.#byId.set(groupId, group);
    this.#sorted.put(group);
    return group.offsets;
  }

  /** In code-unit order of the group ids. O(n), but copies only pointers. */
  freeze(): FrozenGroupOffsets[] {
    return this.#sorted.toArray()
      .map(({ groupId, offsets }) => ({ groupId, sources: offsets.freeze() }));
  }
}
