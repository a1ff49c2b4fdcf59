import type { Millis, NodeId } from "../../../base/mod.ts";
import type { CommittedOffset } from "../checkpoints/offset_table.ts";
import { PartitionTable, type ReadonlyPartitionTable } from "../checkpoints/partition_table.ts";
import { NEVER_OWNED, type Ownership } from "./ownership.ts";

/** Where a built-in source resumes: behind the record `sequence`, at `bytes`, which only it can read. */
export type SourcePosition = { readonly sequence: bigint; readonly bytes: Uint8Array };

/**
 * Up to this offset, the ledger of the node counts the records that it stores: the offset passed them
 * while it was the owner. Later owners of the partition count the others.
 */
export type EpochEnd = { readonly nodeId: NodeId; readonly offset: bigint };

export type SourceOffset = CommittedOffset & {
  /** Undefined if the partition never had an owner. */
  readonly ownership?: Ownership;
  /** Of nodes that may still hold records from an earlier epoch; undefined if there are none. */
  readonly epochEnds?: readonly EpochEnd[];
  /** Only of built-in sources. It can be behind the offset. */
  readonly position?: SourcePosition;
  /** Since when the input of a built-in source is gone. From feature version 6 on. */
  readonly goneAt?: Millis;
};

export interface ReadonlySourceOffsetTable extends ReadonlyPartitionTable<SourceOffset> {
  ownership(sourceId: string, partition: number): Ownership;
  /** The number of partitions that the node owns. */
  ownedCount(nodeId: NodeId): number;
  /** The number of partitions that have the node as an earlier owner. */
  unsettledCount(nodeId: NodeId): number;
  /** Whether any partition has earlier owners. */
  readonly hasUnsettled: boolean;
}

/** Committed offsets and owners of source partitions. */
export class SourceOffsetTable extends PartitionTable<SourceOffset>
  implements ReadonlySourceOffsetTable {
  readonly #owned = new Map<NodeId, number>();
  readonly #unsettled = new Map<NodeId, number>();
  #positionBytes = 0;

  override get memoryBytes(): number {
    return super.memoryBytes + this.#positionBytes;
  }

  ownership(sourceId: string, partition: number): Ownership {
    return this.get(sourceId)?.get(partition)?.ownership ?? NEVER_OWNED;
  }

  ownedCount(nodeId: NodeId): number {
    return this.#owned.get(nodeId) ?? 0;
  }

  unsettledCount(nodeId: NodeId): number {
    return this.#unsettled.get(nodeId) ?? 0;
  }

  get hasUnsettled(): boolean {
    return [...this.#unsettled.values()].some((count) => count > 0);
  }

  override put(sourceId: string, partition: number, value: SourceOffset): void {
    const before = this.get(sourceId)?.get(partition);
    const previous = before?.ownership ?? NEVER_OWNED;
    this.#positionBytes += positionBytesOf(value) - positionBytesOf(before);
    super.put(sourceId, partition, value);
    if (previous === value.ownership) return;
    this.#count(previous, -1);
    this.#count(value.ownership ?? NEVER_OWNED, 1);
  }

  override remove(sourceId: string, partition: number): boolean {
    this.#count(this.ownership(sourceId, partition), -1);
    this.#positionBytes -= positionBytesOf(this.get(sourceId)?.get(partition));
    return super.remove(sourceId, partition);
  }

  #count({ owner, earlier }: Ownership, change: number): void {
    if (owner !== undefined) addTo(this.#owned, owner, change);
    for (const nodeId of earlier) addTo(this.#unsettled, nodeId, change);
  }
}

/** A source partition as it is replicated. */
export type SourcePartition = {
  readonly sourceId: string;
  readonly partition: number;
  readonly offset: bigint;
  readonly ownership: Ownership;
};

/** Sorted by source and partition. O(all partitions): 100,000 take a few milliseconds. */
export function findPartitions(
  table: ReadonlySourceOffsetTable,
  matches: (ownership: Ownership) => boolean,
): SourcePartition[] {
  const none: SourcePartition[] = [];
  const bySource: SourcePartition[][] = [];
  for (const { sourceId, partitions } of table.values()) {
    const found: SourcePartition[] = [];
    for (const [partition, { offset, ownership = NEVER_OWNED }] of partitions) {
      if (matches(ownership)) found.push({ sourceId, partition, offset, ownership });
    }
    if (found.length > 0) bySource.push(found.sort((a, b) => a.partition - b.partition));
  }
  return none.concat(...bySource);
}

function positionBytesOf(entry: SourceOffset | undefined): number {
  return entry?.position?.bytes.length ?? 0;
}

function addTo(counts: Map<NodeId, number>, nodeId: NodeId, change: number): void {
  counts.set(nodeId, (counts.get(nodeId) ?? 0) + change);
}
