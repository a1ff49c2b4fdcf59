import type { ReplicatedState } from "../../cluster/state/mod.ts";
import { type Partition, partitionKey, type RecordBuffer } from "../buffer/mod.ts";
import { findBuiltInSource, findStep } from "../catalog/mod.ts";
import { PipelineChanges } from "../routing/watch_changes.ts";

/** `count`: the waiting records that are exempt from the limits. */
type Entry = { readonly pipelineId: string; count: number };

/**
 * The paused partitions of the built-in sources that read. Such a partition gets no more records. Those that it has
 * can fill the pipeline, so they do not count against the limits of the buffer.
 */
export class PausedReads {
  /** By `Partition.key`. A built-in source has one pipeline. */
  readonly #entries = new Map<string, Entry>();
  readonly #changes = new PipelineChanges();

  constructor(private readonly buffer: RecordBuffer) {}

  has({ key }: Partition): boolean {
    return this.#entries.has(key);
  }

  /** Returns whether a pause may have started or ended. */
  update({ pipelines }: ReplicatedState): boolean {
    const ids = this.#changes.take(pipelines);
    if (ids?.length === 0) return false;
    const hadEntries = this.#entries.size > 0;
    for (const [key, entry] of this.#entries) {
      if (ids?.includes(entry.pipelineId) === false) continue;
      this.#setCount(entry, 0);
      this.#entries.delete(key);
    }
    const changed = ids?.flatMap((id) => pipelines.get(id) ?? []) ?? pipelines.values();
    for (const { spec, partitionPauses = [] } of new Set(changed)) {
      // Such a pipeline never holds its source back: it makes room with dead letters.
      if (spec.whenFull === "dead_letter") continue;
      for (const { sourceId, partition } of partitionPauses) {
        const kind = findStep("source", findBuiltInSource(spec, sourceId)?.builtin ?? "");
        if (kind === undefined || kind.push) continue;
        this.#entries.set(partitionKey(sourceId, partition), { pipelineId: spec.id, count: 0 });
        const stored = this.buffer.findPartition(sourceId, partition);
        if (stored !== undefined) this.recount(stored);
      }
    }
    return hadEntries || this.#entries.size > 0;
  }

  /** Call when the partition has got or lost waiting records. */
  recount(partition: Partition): void {
    const entry = this.#entries.get(partition.key);
    if (entry !== undefined) this.#setCount(entry, partition.countWaiting(entry.pipelineId));
  }

  #setCount(entry: Entry, count: number): void {
    this.buffer.flow.exempt(this.buffer.peekBacklog(entry.pipelineId), count - entry.count);
    entry.count = count;
  }
}
