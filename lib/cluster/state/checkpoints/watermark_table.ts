import { SortedRecords } from "../collections/sorted_records.ts";
import type { PartitionWatermark, Watermark } from "./commands.ts";
import { type FrozenSource, PartitionTable, type SourcePartitions } from "./partition_table.ts";

export interface ReadonlyWatermarkTable {
  /** Partitions of all sources. */
  readonly size: number;
  /** Estimated. */
  readonly memoryBytes: number;
  /** Unordered; undefined for an unknown source. */
  get(sourceId: string): ReadonlyMap<number, Watermark> | undefined;
  /** The watermark furthest behind; undefined for an unknown source. */
  global(sourceId: string): PartitionWatermark | undefined;
  /** In code-unit order of the source ids. */
  startingAt(sourceId: string): Iterable<SourcePartitions<Watermark>>;
}

/** Watermarks by source and partition. No change takes O(n). */
export class WatermarkTable implements ReadonlyWatermarkTable {
  readonly #table = new PartitionTable<Watermark>();
  readonly #rankings = new Map<string, Ranking>();

  get size(): number {
    return this.#table.size;
  }

  /** Each watermark is also in two rankings. */
  get memoryBytes(): number {
    return 3 * this.#table.memoryBytes;
  }

  get(sourceId: string): ReadonlyMap<number, Watermark> | undefined {
    return this.#table.get(sourceId);
  }

  global(sourceId: string): PartitionWatermark | undefined {
    return this.#rankings.get(sourceId)?.first;
  }

  startingAt(sourceId: string): Iterable<SourcePartitions<Watermark>> {
    return this.#table.startingAt(sourceId);
  }

  put(sourceId: string, partition: number, watermark: Watermark): void {
    const previous = this.#table.get(sourceId)?.get(partition);
    this.#table.put(sourceId, partition, watermark);
    const ranking = this.#rankings.getOrInsertComputed(sourceId, () => new Ranking());
    if (previous !== undefined) ranking.remove({ partition, ...previous });
    ranking.add({ partition, ...watermark });
  }

  /** Returns false if there is no such partition. */
  remove(sourceId: string, partition: number): boolean {
    const watermark = this.#table.get(sourceId)?.get(partition);
    if (watermark === undefined) return false;
    this.#rankings.get(sourceId)?.remove({ partition, ...watermark });
    this.#table.remove(sourceId, partition);
    if (this.#table.get(sourceId) === undefined) this.#rankings.delete(sourceId);
    return true;
  }

  freeze(): FrozenSource<Watermark>[] {
    return this.#table.freeze();
  }
}

/**
 * The partitions of one source, the furthest behind first. Ordered by timestamp, position and
 * partition, or, if any partition has no timestamp, by position and partition.
 */
class Ranking {
  readonly #byPosition = new SortedRecords<PartitionWatermark>(positionKey);
  /** Only watermarks with a timestamp. */
  readonly #byTime = new SortedRecords<PartitionWatermark>(timeKey);
  #withoutTimestamp = 0;

  get first(): PartitionWatermark | undefined {
    return this.#withoutTimestamp === 0 ? this.#byTime.first : this.#byPosition.first;
  }

  add(watermark: PartitionWatermark): void {
    this.#byPosition.put(watermark);
    if (watermark.timestamp === undefined) this.#withoutTimestamp++;
    else this.#byTime.put(watermark);
  }

  remove(watermark: PartitionWatermark): void {
    this.#byPosition.remove(positionKey(watermark));
    if (watermark.timestamp === undefined) this.#withoutTimestamp--;
    else this.#byTime.remove(timeKey(watermark));
  }
}

/** Hex digits of fixed length, so that code-unit order is numeric order. */
function positionKey({ position, partition }: PartitionWatermark): string {
  return toHex(position, 16) + toHex(partition, 14);
}

function timeKey(watermark: PartitionWatermark): string {
  const { seconds, nanos } = watermark.timestamp ?? { seconds: 0n, nanos: 0 };
  return toHex(seconds + 2n ** 63n, 16) + toHex(nanos, 14) + positionKey(watermark);
}

/** A uint64 has at most 16 digits, a safe integer 14. */
function toHex(value: number | bigint, digits: number): string {
  return value.toString(16).padStart(digits, "0");
}
