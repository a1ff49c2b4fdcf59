import { Semaphore } from "../../base/concurrency.ts";
import type { Partition, RecordBuffer } from "../buffer/mod.ts";
import type { PartitionId } from "../../cluster/state/mod.ts";

/** Collects partitions, and handles all that have come together at once. */
export class PartitionQueue {
  readonly #waiting = new Set<string>();
  /** The run that begins next. */
  #next: Promise<void> | undefined;
  readonly #lock = new Semaphore(1);

  /** `handle` takes the partitions when it begins with them; there can be none. */
  constructor(private readonly handle: () => Promise<void>) {}

  /** Resolves when the partitions have been handled. Fails as `handle` does. */
  add(partitions: Iterable<PartitionId>): Promise<void> {
    for (const partition of partitions) this.#waiting.add(partitionKey(partition));
    return this.#next ??= this.#lock.run(async () => {
      // Partitions that are added in this turn share the run.
      await Promise.resolve();
      this.#next = undefined;
      await this.handle();
    });
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  has({ key }: Partition): boolean {
    return this.#waiting.has(key);
  }

  take(limit = Infinity): readonly PartitionId[] {
    const keys = this.#waiting.keys().take(limit).toArray();
    for (const key of keys) this.#waiting.delete(key);
    return keys.map(idOf);
  }
}

/** As `Partition.key`. */
export function partitionKey({ sourceId, partition }: PartitionId): string {
  return `${partition} ${sourceId}`;
}

export function idOf(key: string): PartitionId {
  const at = key.indexOf(" ");
  return { sourceId: key.slice(at + 1), partition: Number(key.slice(0, at)) };
}

/** Undefined for a log of dead letters, and for a partition that this node does not know. */
export function findLog(buffer: RecordBuffer, key: string): Partition | undefined {
  const { sourceId, partition } = idOf(key);
  return key.includes(" ") ? buffer.findPartition(sourceId, partition) : undefined;
}
