import type { NodeId, Revision } from "../../base/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { LogId, OwnerEffect, View } from "./core/mod.ts";
import {
  committedOffsetsOf,
  GENERATION_SHIFT,
  getOwnership,
  hasEndedEpoch,
  hasHadWorkers,
  isGapOpen,
  isInternalSource,
  isOnTwoDisks,
  type PartitionId,
  publicSourceOf,
} from "../../cluster/state/mod.ts";
import { findLog, idOf, partitionKey } from "../ownership/partition_queue.ts";
import { encodeJson, NOTE_KEYS } from "../store/notes.ts";
import { keysOf } from "../store/run_parts.ts";
import type { CopyParts } from "../copy_parts.ts";

export type EpochsOptions = CopyParts & {
  /** Up to this revision, records on disk have the status of their current epoch. */
  readonly syncedRevision: Revision;
  /** See `NOTE_KEYS`. */
  readonly lastReset: Revision;
  readonly mayRenumber: (partition: Partition) => boolean;
};

/** Reads the view of a partition, and writes the role that the core has derived from it into the buffer. */
export class Epochs {
  #syncedRevision: Revision;
  #lastReset: Revision;
  /** Whether a role has changed since `#syncedRevision`. */
  #hasChanges = false;
  /** The committed offsets of the partitions that still had the epoch of their records at the start. */
  readonly #ownedAtStart = new WeakMap<Partition, bigint>();
  /** See `Partition.holdsOffset`. */
  #held: readonly Partition[] = [];

  constructor(private readonly options: EpochsOptions) {
    this.#syncedRevision = options.syncedRevision;
    this.#lastReset = options.lastReset;
  }

  /** A disk from before a reset or deletion has finished records, whose numbers the source can have used again. */
  async removeOutdated(): Promise<void> {
    const { buffer, writer } = this.options;
    const outdated = [...buffer.sources()].flatMap((source) => [...source.partitions()])
      .filter((it) =>
        this.#resetAt({ sourceId: it.sourceId, partition: it.number }) > this.#lastReset ||
        this.#isForgotten(it)
      );
    await Promise.all(
      outdated.map((it) => writer.applyCommittedOffset(it, it.numbered.lastNumber)),
    );
  }

  /** Call with a current state, before the start begins new epochs. */
  noteOwned(): void {
    const { plane: { localState }, nodeId, buffer } = this.options;
    for (const partition of [...buffer.sources()].flatMap((source) => [...source.partitions()])) {
      const { offset = 0n, ownership } =
        localState.offsets.get(partition.sourceId)?.get(partition.number) ?? {};
      const isSynced = ownership?.owner === nodeId && ownership.epoch <= this.#syncedRevision;
      if (isSynced) this.#ownedAtStart.set(partition, offset);
    }
  }

  viewsOf(ids: readonly PartitionId[]): View[] {
    return [...Map.groupBy(ids, ({ sourceId }) => sourceId)].flatMap(([sourceId, some]) => {
      const wantsCopies = this.options.placement.wantsCopies(sourceId) === true;
      return some.flatMap((id) => {
        const view = this.#viewOf(id, wantsCopies);
        // An internal source takes the records without numbers that its public one still has.
        const older = { ...id, sourceId: publicSourceOf(sourceId) };
        const hasOlder = older.sourceId !== sourceId &&
          this.options.buffer.findPartition(older.sourceId, id.partition)?.unnumbered.isEmpty ===
            false;
        return hasOlder ? [view, ...this.viewsOf([older])] : [view];
      });
    });
  }

  own({ log, epoch, isNew, mayLack, isRenumbering }: Extract<OwnerEffect, { type: "own" }>): void {
    const { plane: { localState }, nodeId, buffer, writer, start, placement, events } =
      this.options;
    const id = idOf(log);
    const partition = buffer.source(id.sourceId).partition(id.partition);
    const { generation = 0, firstGeneration = 0 } = getOwnership(localState, id);
    if (isRenumbering && !partition.isRenumbering) {
      partition.unnumbered.invalidate();
      partition.renumberCount++;
    }
    partition.isRenumbering = isRenumbering;
    partition.hasEarlierOwners = mayLack;
    partition.firstNumber = (BigInt(generation) << GENERATION_SHIFT) + 1n;
    partition.firstCurrent = BigInt(firstGeneration) << GENERATION_SHIFT;
    if (!isNew) return events.onDeliverable(partition);
    this.#hasChanges = true;
    const resetAt = this.#resetAt(id);
    if (resetAt > this.#lastReset) {
      // Before the first record of the epoch.
      const value = encodeJson(this.#lastReset = resetAt);
      void writer.write({ notes: [{ key: NOTE_KEYS.lastReset, value }] });
    }
    // After a restart within the epoch the status of the records is that on disk.
    // So it is in the epoch of a start, unless another node has been the owner since the last stop.
    const { offset, countedUpTo } = committedOffsetsOf(localState, id, nodeId);
    const continues = epoch === start.revision &&
      (!hasEndedEpoch(localState, id, nodeId) || this.#ownedAtStart.get(partition) === offset);
    const restarts = epoch > this.#syncedRevision && !continues;
    const options = { isNew: restarts, countedUpTo: restarts ? countedUpTo : offset };
    void writer.beginEpoch(partition, epoch, offset, options).then(() =>
      events.onDeliverable(partition)
    );
    this.#renewKeys(partition);
    // The only voter accepts records without a copy, also those that it has restored.
    if (!placement.hasHolder && hasHadWorkers(localState.removedNodes.workers)) {
      partition.copiedUpTo = partition.numbered.lastNumber;
    }
  }

  /** An earlier owner can hand over, under another number, a record that its source has repeated here. */
  #renewKeys({ sourceId, epoch, numbered }: Partition): void {
    if (!isInternalSource(sourceId)) return;
    const { keys } = this.options.buffer.source(publicSourceOf(sourceId));
    for (const part of numbered.parts()) {
      for (const key of keysOf(part)) if (keys.has(key)) keys.add(key, epoch);
    }
  }

  disown(log: LogId): void {
    const partition = findLog(this.options.buffer, log);
    this.#hasChanges = true;
    for (const id of partition?.pipelineIds() ?? []) this.options.buffer.backlog(id).rewindCount++;
    partition?.endEpoch();
    // After the step, which may begin another epoch.
    if (partition?.isHandedOver !== false) return;
    queueMicrotask(() => this.options.events.onRecords(partition, partition.pipelineIds()));
  }

  /** All partitions have the role that the replicated state gives them. */
  onSynced(): void {
    const { writer, plane: { localState: { revision } } } = this.options;
    if (!this.#hasChanges || revision <= this.#syncedRevision) return;
    this.#syncedRevision = revision;
    this.#hasChanges = false;
    void writer.write({ notes: [{ key: NOTE_KEYS.syncedRevision, value: encodeJson(revision) }] });
  }

  /**
   * Applies the offset that this node has committed in the current epoch. After a start its state lags
   * behind its records until its lease is valid, and commits are not reported as changes.
   */
  async applyOwnCommits(partition: Partition): Promise<void> {
    const { plane, writer } = this.options;
    const { sourceId, number, epoch, committedOffset } = partition;
    const { offset = 0n, ownership } = plane.localState.offsets.get(sourceId)?.get(number) ?? {};
    if (epoch === 0 || ownership?.epoch !== epoch || offset <= committedOffset) return;
    await writer.applyCommittedOffset(partition, offset);
  }

  get holdsOffsets(): boolean {
    return this.#held.length > 0;
  }

  /** After a start, no offset passes a dead letter until its copy is found. */
  holdOffsets(): void {
    const { buffer, deadLetterIndex } = this.options;
    const partitions = [...buffer.sources()].flatMap((source) => [...source.partitions()]);
    this.#held = partitions.filter((partition) => deadLetterIndex.has(partition));
    for (const partition of this.#held) partition.holdsOffset = true;
  }

  releaseOffsets(): void {
    const held = this.#held;
    this.#held = [];
    for (const partition of held) partition.holdsOffset = false;
    for (const partition of held) this.options.events.onDeliverable(partition);
  }

  #isForgotten({ sourceId, number, numbered }: Partition): boolean {
    const { offsets, retention } = this.options.plane.localState;
    const forgotten = retention.forgotten.get(sourceId);
    return forgotten !== undefined && numbered.lastNumber <= forgotten.offset &&
      !offsets.get(sourceId)?.has(number);
  }

  #resetAt({ sourceId, partition }: PartitionId): Revision {
    const { offsets, tombstones } = this.options.plane.localState;
    const deletedAt = tombstones.deletedAt(publicSourceOf(sourceId), partition);
    return Math.max(offsets.ownership(sourceId, partition).resetAt ?? 0, deletedAt);
  }

  #viewOf(id: PartitionId, wantsCopies: boolean): View {
    const { nodeId, plane: { localState: state }, buffer, placement, copyStore } = this.options;
    const ownership = getOwnership(state, id);
    const { owner, epoch, earlier, copies } = ownership;
    const partition = buffer.findPartition(id.sourceId, id.partition);
    const isOwner = owner === nodeId;
    const { workers } = state.removedNodes;
    // The start of the copies tells the only voter which dead letters of a removed worker count.
    const keepsCopies = copies !== undefined && hasHadWorkers(workers) && !placement.hasHolder;
    return {
      log: partitionKey(id),
      epoch,
      standing: isOwner ? "owner" : earlier.includes(nodeId) ? "earlier" : "none",
      gap: isGapOpen(state, ownership) ? "open" : earlier.length > 0 ? "closed" : "none",
      copies: copies === undefined ? "off" : isOnTwoDisks(state, ownership) ? "marked" : "started",
      wantsCopies: wantsCopies || keepsCopies,
      hasTwoVoters: this.options.holders.hasTwoVoters,
      excused: copies?.excused ?? NO_NODES,
      last: partition?.numbered.lastNumber ?? 0n,
      hasRecords: isOwner
        ? partition?.unnumbered.isEmpty === false &&
          placement.sourceOfUnnumbered(id.sourceId) !== id.sourceId &&
          this.options.mayRenumber(partition)
        : partition?.isHandedOver === false,
      hasCopies: isOwner && (copyStore.isWriting || copyStore.has(id)),
    };
  }
}

const NO_NODES: readonly NodeId[] = [];
