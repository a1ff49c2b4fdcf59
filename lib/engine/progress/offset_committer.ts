import { type Millis, PARTITION_BATCH_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Partition } from "../buffer/mod.ts";
import {
  committedOffsetsOf,
  inPartitionBatches,
  mergeReplays,
  type PartitionOffset,
} from "../../cluster/state/mod.ts";
import type { DeadLetterKey } from "../../cluster/storage/mod.ts";
import { ReplicatedCounts } from "./replicated_counts.ts";
import type { SourcePositions } from "./source_positions.ts";
import type { RecordWriter } from "../store/record_writer.ts";
import type { NodeParts } from "../node_parts.ts";

export type OffsetCommitterOptions =
  & Pick<NodeParts, "nodeId" | "plane" | "buffer" | "timers" | "logger">
  & {
    readonly writer: RecordWriter;
    readonly positions: SourcePositions;
    /** Records have left the store. */
    readonly onRemoved: () => void;
  };

/** Time between two commits: each is an entry in the Raft log. */
const COMMIT_INTERVAL_MS: Millis = 50;
const RETRY_INTERVAL_MS: Millis = 500;

/**
 * Commits the offsets of finished records to the replicated state, those of many partitions together.
 * Records leave the store only after that: a new owner needs everything above the committed offset.
 */
export class OffsetCommitter {
  readonly #changed = new Set<Partition>();
  readonly #preceding = new Map<string, () => Promise<void>>();
  readonly #counts: ReplicatedCounts;
  #running: Promise<void> | undefined;
  /** After a start or a failure, the state can have offsets that this node has not applied. */
  #mayBeBehind = true;
  #isDue = false;
  #hasFailed = false;
  readonly #stopping = new AbortController();

  constructor(private readonly options: OffsetCommitterOptions) {
    this.#counts = new ReplicatedCounts(options);
  }

  /** The partition may have finished records. */
  add(partition: Partition): void {
    this.#changed.add(partition);
    this.schedule();
  }

  /** Runs `write` before any further offset is committed. It replaces a waiting one with the same key. */
  precede(key: string, write: () => Promise<void>): void {
    this.#preceding.set(key, write);
  }

  /** Counts or tombstones may have changed. */
  schedule(): void {
    this.#isDue = true;
    if (this.#running !== undefined || this.#stopping.signal.aborted) return;
    this.#running = this.#run().finally(() => {
      this.#running = undefined;
      // Added after the last look at the set.
      if (this.#isDue) this.schedule();
    });
  }

  /** Commits all that has finished so far. Does not retry. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    // Records can have finished during the commit that was under way.
    if (!this.#hasFailed) await this.#run();
  }

  /** After a start, makes the ledgers count what a disk with less than before no longer has. */
  async restoreCounts(replayed: readonly DeadLetterKey[], isOlderCopy: boolean): Promise<void> {
    const { nodeId, plane, buffer, writer } = this.options;
    await this.#applyEarlierCommits();
    const { pipelines, finishedCounts } = plane.localState;
    const outdated = new Set(replayed.map(({ pipelineId }) => pipelineId));
    for (const { spec: { id } } of pipelines.values()) {
      const counts = finishedCounts.get(id)?.get(nodeId);
      const loss = isOlderCopy ? "older copy" : outdated.has(id) ? "replays" : "none";
      if (counts !== undefined) buffer.catchUp(id, counts, loss);
    }
    await writer.write({ removedDeadLetters: replayed });
    // A replay can have ended after the last commit before the start.
    this.schedule();
  }

  async #run(): Promise<void> {
    const { timers, logger } = this.options;
    while (this.#isDue) {
      this.#isDue = false;
      const partitions = [...this.#changed];
      this.#changed.clear();
      try {
        await this.#commit(partitions);
        this.#hasFailed = false;
        if (this.#stopping.signal.aborted) return;
        // The stop ends this pause, which would delay the end of every job.
        await sleep(timers, COMMIT_INTERVAL_MS, this.#stopping.signal).catch(() => {});
      } catch (error) {
        // No leader, or the response was lost: repeating a commit is harmless.
        for (const partition of partitions) this.#changed.add(partition);
        this.#isDue = true;
        this.#mayBeBehind = true;
        if (!this.#hasFailed) logger.warn("cannot commit offsets; retrying", { error: `${error}` });
        this.#hasFailed = true;
        if (this.#stopping.signal.aborted) return;
        await sleep(timers, RETRY_INTERVAL_MS);
      }
    }
  }

  async #commit(partitions: readonly Partition[]): Promise<void> {
    if (this.#mayBeBehind) await this.#applyEarlierCommits();
    this.#mayBeBehind = false;
    const offsets: PartitionOffset[] = [];
    for (const partition of partitions) {
      const offset = await this.#findOffset(partition);
      if (offset !== undefined) offsets.push(offset);
    }
    if (this.#preceding.size > 0) {
      const writes = [...this.#preceding.values()];
      this.#preceding.clear();
      await Promise.all(writes.map((write) => write()));
    }
    // Records without numbers change the counts, but no offset.
    let hasMoreCounts = true;
    for (const batch of inPartitionBatches(offsets)) hasMoreCounts = await this.#commitBatch(batch);
    // Bounded, since counts can change faster than they are committed.
    const { size } = this.options.plane.localState.pipelines;
    for (let sent = 0; hasMoreCounts && sent < size; sent += PARTITION_BATCH_LIMITS.pipelines) {
      hasMoreCounts = await this.#commitBatch([]);
    }
    for (const partition of partitions) await this.#reportWatermark(partition);
  }

  /** Otherwise the next counts would leave out the records that these offsets have passed. */
  async #applyEarlierCommits(): Promise<void> {
    const { plane, nodeId, buffer, writer, onRemoved } = this.options;
    await plane.read(() => {}, { consistency: "linearizable" });
    const writes = [...buffer.sources()].flatMap((source) => [...source.partitions()])
      .filter(({ numbered }) => !numbered.isEmpty)
      .map((partition) => {
        const id = { sourceId: partition.sourceId, partition: partition.number };
        const { offset, countedUpTo } = committedOffsetsOf(plane.localState, id, nodeId);
        return writer.applyCommittedOffset(partition, countedUpTo < offset ? countedUpTo : offset);
      });
    const state = plane.localState;
    const isRead = (sourceId: string): boolean =>
      [...state.pipelines.values()].some(({ spec }) =>
        spec.stages.some(({ selector }) => selector.serviceName === sourceId)
      );
    const resolved = writer.resolveUnconfirmed(({ sourceId, number: partition }) => {
      const { offset, countedUpTo } = committedOffsetsOf(state, { sourceId, partition }, nodeId);
      return !isRead(sourceId) ? undefined : countedUpTo < offset ? countedUpTo : offset;
    });
    await Promise.all([...writes, resolved]);
    onRemoved();
  }

  /** Undefined if there is nothing to commit. */
  async #findOffset(partition: Partition): Promise<PartitionOffset | undefined> {
    const { sourceId, number, epoch, committedOffset } = partition;
    if (epoch === 0) return undefined;
    const offset = partition.finishedOffset();
    partition.onProposed(offset);
    const position = await this.options.positions.find(partition, offset);
    if (offset <= committedOffset && position === undefined) return undefined;
    return { sourceId, partition: number, epoch, offset, ...(position && { position }) };
  }

  /** Returns whether counts may be left to commit. */
  async #commitBatch(offsets: readonly PartitionOffset[]): Promise<boolean> {
    const { plane, nodeId, buffer, writer, positions, onRemoved } = this.options;
    const partitionOf = ({ sourceId, partition }: PartitionOffset) =>
      buffer.source(sourceId).partition(partition);
    const passed = offsets.map((it) => [partitionOf(it), it.offset] as const);
    await writer.prepareCommit(passed);
    const { fields, onCommitted } = this.#counts.findChanged(passed);
    const { counts } = fields;
    const replayCount = writer.finishedReplays.length;
    if (offsets.length + counts.length + replayCount === 0) return false;
    const type = "commit_partition_offsets";
    const replays = replayCount > 0 && { replays: mergeReplays(writer.finishedReplays) };
    // No offset says that such records are counted. After a crash they would be delivered and counted again.
    if (await writer.unnumberedWritten === false) return false;
    const { applied } =
      (await plane.propose({ type, nodeId, offsets, ...fields, ...replays })).result;
    // In parallel, so that the removals share a write.
    await Promise.all(offsets.map(async (entry, i) => {
      // Another node owns the partition now.
      if (!applied[i]) return;
      if (entry.position) positions.onCommitted(partitionOf(entry), entry.epoch, entry.position);
      await writer.applyCommittedOffset(partitionOf(entry), entry.offset);
    }));
    onRemoved();
    if (applied.includes(false)) return true;
    onCommitted();
    writer.finishedReplays.splice(0, replayCount);
    return counts.length === PARTITION_BATCH_LIMITS.pipelines;
  }

  async #reportWatermark(partition: Partition): Promise<void> {
    const { plane, writer } = this.options;
    const { sourceId, number, watermarks, committedOffset } = partition;
    const watermark = watermarks.findReached(committedOffset);
    if (watermark === undefined) return;
    const { position, timestamp } = watermark;
    await plane.propose({
      type: "report_watermark",
      sourceId,
      partition: number,
      position,
      timestamp,
    });
    await writer.removeWatermark(partition, watermark);
  }
}
