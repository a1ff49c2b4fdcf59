import { STATE_SIZES } from "../../../base/mod.ts";
import { SortedRecords } from "../collections/sorted_records.ts";

/** The values of one source, by partition. */
export type SourcePartitions<T> = {
  readonly sourceId: string;
  readonly partitions: ReadonlyMap<number, T>;
};

export interface ReadonlyPartitionTable<T> {
  /** Partitions of all sources. */
  readonly size: number;
  /** Estimated. */
  readonly memoryBytes: number;
  /** Unordered; undefined for an unknown source. */
  get(sourceId: string): ReadonlyMap<number, T> | undefined;
  /** In code-unit order of the source ids. */
  values(): Iterable<SourcePartitions<T>>;
}

/** A source of a frozen table; its partitions are unordered. */
export type FrozenSource<T> = {
  readonly sourceId: string;
  readonly partitions: readonly (readonly [partition: number, value: T])[];
};

type MutablePartitions<T> = {
  readonly sourceId: string;
  readonly partitions: Map<number, T>;
};

/** One value for each partition of each source. No change takes O(n). */
export class PartitionTable<T> implements ReadonlyPartitionTable<T> {
  readonly #bySource = new Map<string, MutablePartitions<T>>();
  readonly #sorted = new SortedRecords<MutablePartitions<T>>((source) => source.sourceId);
  #size = 0;
  #sourceBytes = 0;

  get size(): number {
    return this.#size;
  }

  get memoryBytes(): number {
    return this.#sourceBytes + this.#size * STATE_SIZES.partition;
  }

  get(sourceId: string): ReadonlyMap<number, T> | undefined {
    return this.#bySource.get(sourceId)?.partitions;
  }

  values(): Iterable<SourcePartitions<T>> {
    return this.#sorted;
  }

  startingAt(sourceId: string): Iterable<SourcePartitions<T>> {
    return this.#sorted.startingAt(sourceId);
  }

  put(sourceId: string, partition: number, value: T): void {
    const { partitions } = this.#bySource.get(sourceId) ?? this.#addSource(sourceId);
    const sizeBefore = partitions.size;
    partitions.set(partition, value);
    this.#size += partitions.size - sizeBefore;
  }

  /** Returns false if there is no such partition. */
  remove(sourceId: string, partition: number): boolean {
    const partitions = this.#bySource.get(sourceId)?.partitions;
    if (partitions === undefined || !partitions.delete(partition)) return false;
    this.#size--;
    if (partitions.size === 0) {
      this.#bySource.delete(sourceId);
      this.#sorted.remove(sourceId);
      this.#sourceBytes -= STATE_SIZES.source + sourceId.length;
    }
    return true;
  }

  /** A copy that later changes do not affect. O(n), but copies only pointers. */
  freeze(): FrozenSource<T>[] {
    const sources: FrozenSource<T>[] = [];
    for (const { sourceId, partitions } of this.#sorted) {
      sources.push({ sourceId, partitions: [...partitions] });
    }
    return sources;
  }

  #addSource(sourceId: string): MutablePartitions<T> {
    const source = { sourceId, partitions: new Map<number, T>() };
    this.#bySource.set(sourceId, source);
    this.#sorted.put(source);
    this.#sourceBytes += STATE_SIZES.source + sourceId.length;
    return source;
  }
}

/** Iterates over a frozen table, sorted by source and partition. */
export function* sortedPartitions<T>(
  sources: readonly FrozenSource<T>[],
): Generator<readonly [sourceId: string, partition: number, value: T]> {
  for (const { sourceId, partitions } of sources) {
    for (const [partition, value] of partitions.toSorted(([a], [b]) => a - b)) {
      yield [sourceId, partition, value];
    }
  }
}

/** A sorted copy, or only the entry of `partition` if it is given. */
export function selectPartitions<T>(
  partitions: ReadonlyMap<number, T> | undefined,
  partition?: number,
): ReadonlyMap<number, T> {
  if (partition === undefined) return new Map([...partitions ?? []].sort(([a], [b]) => a - b));
  const value = partitions?.get(partition);
  return new Map(value === undefined ? [] : [[partition, value]]);
}
