import { equalItems, type Revision, type Timestamp } from "../../base/mod.ts";
import { PendingWatermarks } from "./pending_watermarks.ts";
import { RecordLog, type RunPart, type Slice, type SliceLimits } from "./record_log.ts";
import type { RecordRun } from "./record_run.ts";

/** Records that another owner has to get, and the pipelines that they enter there. */
export type HandOverPart = RunPart & { readonly pipelineIds: readonly string[] };

export type TakeOptions = { readonly isOwner?: boolean; readonly isOrdered?: boolean };

export function partitionKey(sourceId: string, number: number): string {
  return `${number} ${sourceId}`;
}

/** The records of one source partition that this node stores. */
export class Partition {
  /** Records with sequence numbers, in their order. They stay until the offset has passed them. */
  readonly numbered = new RecordLog();
  /** Records with an idempotency key only. They move no offset, and are removed when finished. */
  readonly unnumbered = new RecordLog();
  /** The source's watermarks that aren't reached yet. */
  watermarks = new PendingWatermarks();
  /** Dead letters that are delivered again. They need no order, and stay on the node that has them. */
  readonly replayed = new RecordLog();
  /** Revision at which this node became the owner; 0 if it isn't the owner. */
  epoch: Revision = 0;
  /** Whether earlier owners may still have records of the partition. */
  hasEarlierOwners = false;
  /** For an internal source, the lowest number that this owner gives a record. */
  firstNumber = 1n;
  /** Records with lower numbers were posted to a pipeline that was deleted, even if another has its name. */
  firstCurrent = 0n;
  /** Whether its records without numbers are moving to the internal source. */
  isRenumbering = false;
  /** How often such a move has begun. */
  renumberCount = 0;
  /** After a start, while its dead letters may have no copy. */
  holdsOffset = false;
  /** Ends the run of its built-in source at once, which then starts again at its position. */
  stopSource: (() => void) | undefined;
  /** Whether this node fetches its records from a queue. The last ones are accepted before it departs. */
  isFetching = false;
  /** The last epoch in which its built-in source has started. That reads all records that the log lacks. */
  readEpoch: Revision | undefined;
  /** Whether a job keeps the records of its built-in source only in memory. */
  isUnstored = false;
  /** Its built-in source waits until the offset has gone back. */
  isRewinding = false;
  /**
   * Set while it gets ready for another owner; its built-in source is then stopped. `draining` accepts no
   * pushes. `halted` delivers only up to the last record that a pipeline has taken. `resting` does both.
   */
  departure: "draining" | "halted" | "resting" | undefined;
  /** Up to this number, its records have had a copy since the start of the node. */
  copiedUpTo = 0n;
  /** The name of its input, if its built-in source has given one. */
  name = "";
  #committedOffset = 0n;
  /** The highest offset that this node has proposed in its epoch. */
  #proposedOffset = 0n;
  /** The highest number that a pipeline has taken in this epoch. */
  #takenUpTo = 0n;
  /** The source vouches that it leaves out no record up to this number. */
  #completeUpTo = 0n;
  /** The source has left nothing out in this range, the newest one. */
  #sent: { readonly from: bigint; readonly to: bigint } | undefined;

  /** Unique on a node. Made once, since a new string has to be hashed for each lookup. */
  readonly key: string;

  constructor(readonly sourceId: string, readonly number: number) {
    this.key = partitionKey(sourceId, number);
  }

  /** As in the replicated state. */
  get committedOffset(): bigint {
    return this.#committedOffset;
  }

  get proposedOffset(): bigint {
    return this.#proposedOffset;
  }

  /** The lowest number that a new record can have. */
  get nextNumber(): bigint {
    const { lastNumber } = this.numbered;
    const last = lastNumber > this.#committedOffset ? lastNumber : this.#committedOffset;
    return last < this.firstNumber ? this.firstNumber : last + 1n;
  }

  /** Whether it has no records that belong to the owner. */
  get isEmpty(): boolean {
    return this.numbered.isEmpty && this.unnumbered.isEmpty;
  }

  get holdsPushes(): boolean {
    return !this.isFetching && (this.departure === "draining" || this.departure === "resting");
  }

  /** Whether the last record that its source has sent was not accepted, so that no offset reaches it. */
  get endsWithRejected(): boolean {
    return (this.#sent?.to ?? 0n) >= this.nextNumber;
  }

  /** Whether it has anything that the owner needs. */
  get isHandedOver(): boolean {
    return this.isEmpty && this.watermarks.list.length === 0;
  }

  /** Whether records from `sequence` on, at most `most`, are known already or new. */
  look(sequence: bigint, most: number): { readonly isKnown: boolean; readonly count: number } {
    const [committed, proposed] = [this.#committedOffset, this.#proposedOffset];
    const offset = proposed > committed ? proposed : committed;
    if (sequence > offset) return this.numbered.look(sequence, most);
    const known = offset - sequence + 1n;
    return { isKnown: true, count: known < BigInt(most) ? Number(known) : most };
  }

  /** Whether the run may never have been on two disks. */
  mayLackCopy(run: RecordRun): boolean {
    return run.isRestored && run.last > this.copiedUpTo;
  }

  /** Adds admitted records; `markStored` of the run makes them available. */
  add(run: RecordRun): void {
    this.logOf(run).add(run);
  }

  logOf({ first, audience }: RecordRun): RecordLog {
    if (first > 0n) return this.numbered;
    return audience.stageId === undefined ? this.unnumbered : this.replayed;
  }

  logs(): readonly RecordLog[] {
    return [this.numbered, this.unnumbered, this.replayed];
  }

  /** The pipelines that its records enter. */
  pipelineIds(): ReadonlySet<string> {
    const ids = new Set<string>();
    for (const log of this.logs()) {
      if (log.isEmpty) continue;
      for (const { run } of log.parts()) for (const id of run.audience.pipelineIds) ids.add(id);
    }
    return ids;
  }

  /** Counts the numbered records that wait for the pipeline. */
  countWaiting(pipelineId: string): number {
    let count = 0;
    for (const { run, from, to } of this.numbered.parts()) {
      const slot = run.slotOf(pipelineId);
      if (slot >= 0) count += run.countWaiting(slot, from, to);
    }
    return count;
  }

  /** The watermark is reached once all records so far are finished. */
  addWatermark(position: bigint, timestamp: Timestamp | undefined): void {
    const { lastNumber } = this.numbered;
    const after = lastNumber > this.#committedOffset ? lastNumber : this.#committedOffset;
    this.watermarks.add({ position, timestamp, after });
  }

  withdraw(run: RecordRun): void {
    this.logOf(run).withdraw(run);
  }

  /**
   * The next records for a pipeline. Only the owner of the partition gets others than replayed ones. If
   * the pipeline keeps the order, records wait for earlier ones that another node may have.
   */
  take(
    pipelineId: string,
    limits: SliceLimits,
    { isOwner = true, isOrdered = true }: TakeOptions = {},
  ): Slice | undefined {
    const replayed = this.replayed.take(pipelineId, limits);
    if (replayed !== undefined || !isOwner) return replayed;
    const isHalted = this.departure === "halted" || this.departure === "resting";
    let upTo = this.hasEarlierOwners && isOrdered ? this.#gapFreeUpTo() : undefined;
    if (isHalted && (upTo === undefined || upTo > this.#takenUpTo)) upTo = this.#takenUpTo;
    const slice = this.#takeNumbered(pipelineId, limits, upTo);
    const end = slice?.parts.at(-1);
    if (end === undefined) {
      return this.isRenumbering || isHalted ? undefined : this.unnumbered.take(pipelineId, limits);
    }
    const last = end.run.numberAt(end.to - 1);
    if (last > this.#takenUpTo) this.#takenUpTo = last;
    return slice;
  }

  #takeNumbered(pipelineId: string, limits: SliceLimits, upTo?: bigint): Slice | undefined {
    if (
      this.firstCurrent > this.#committedOffset + 1n &&
      (upTo ?? this.firstCurrent) >= this.firstCurrent
    ) {
      // A slice has records of one of the two pipelines.
      const old = this.numbered.take(pipelineId, { ...limits, upTo: this.firstCurrent - 1n });
      if (old !== undefined) return old;
    }
    return this.numbered.take(pipelineId, { ...limits, upTo });
  }

  /** Whether the records that the pipeline has not taken from one of the logs exceed `bytes`. */
  hasMoreBytes(pipelineId: string, bytes: number): boolean {
    return this.logs().some((log) => log.countUntakenBytes(pipelineId, bytes) > bytes);
  }

  /** See `firstCurrent`. */
  isOfDeletedPipeline({ log, pipelineId, parts: [part] }: Slice): boolean {
    return log === this.numbered && part !== undefined &&
      part.run.numberAt(part.from) < this.firstCurrent &&
      this.sourceId.startsWith(`${pipelineId}/`);
  }

  /**
   * The first records that another owner, or the internal source, has to get. All enter the same
   * pipelines.
   */
  firstToHandOver(maxRecords: number, maxBytes: number): HandOverPart[] {
    const log = this.epoch > 0 || this.numbered.isEmpty ? this.unnumbered : this.numbered;
    const parts: HandOverPart[] = [];
    let [count, bytes] = [0, 0];
    for (const { run, from, to: end } of log.parts()) {
      const slots = run.slotsToHandOver(from);
      const pipelineIds = slots.flatMap((slot) => run.audience.pipelineIds[slot] ?? []);
      const [first] = parts;
      if (first && (!run.isStored || !equalItems(first.pipelineIds, pipelineIds))) break;
      let to = from;
      for (; to < end && count < maxRecords; to++, count++) {
        bytes += run.sizes[to] ?? 0;
        if (count > 0 && (bytes > maxBytes || !equalItems(run.slotsToHandOver(to), slots))) break;
      }
      if (to > from) parts.push({ run, from, to, pipelineIds });
      if (to < end) break;
    }
    return parts;
  }

  /**
   * The source has resumed behind `offset`, and leaves nothing out up to `sequence`. That counts only
   * from a point on up to which this node knows that nothing is missing.
   */
  vouch(offset: bigint, sequence: bigint): void {
    if (offset > this.#gapFreeUpTo()) return;
    if (sequence > this.#completeUpTo) this.#completeUpTo = sequence;
  }

  /** The source has sent all that it has behind `offset`, up to `sequence`. */
  addSent(offset: bigint, sequence: bigint): void {
    const { from, to } = this.#sent ?? { from: offset, to: sequence };
    const isApart = offset > to || sequence < from;
    this.#sent = isApart
      ? { from: offset, to: sequence }
      : { from: offset < from ? offset : from, to: sequence > to ? sequence : to };
  }

  /** Whether the source has sent what follows `offset` since this node is the owner. */
  hasSentFrom(offset: bigint): boolean {
    return this.#sent !== undefined && this.#sent.from <= offset && offset <= this.#sent.to;
  }

  /** Highest number up to which every record is finished: what can be committed. */
  finishedOffset(): bigint {
    if (this.holdsOffset) return this.#committedOffset;
    const finished = this.numbered.finishedAfter(this.#committedOffset);
    if (!this.hasEarlierOwners) return finished;
    const limit = this.#gapFreeUpTo();
    return finished > limit ? limit : finished;
  }

  /** Whether the record with this number is finished, also if an earlier one is not. */
  hasFinished(sequence: bigint): boolean {
    if (sequence <= this.#committedOffset) return true;
    const part = this.numbered.parts().find(({ run }) =>
      run.first <= sequence && sequence <= run.last
    );
    return part !== undefined && part.run.isFinished(part.run.countUpTo(sequence) - 1);
  }

  /** From now on no record up to the offset is new: the commit could pass it before it is stored. */
  onProposed(offset: bigint): void {
    if (offset > this.#proposedOffset) this.#proposedOffset = offset;
  }

  /** Applies the offset of the replicated state. `onRemoved` gets the records that are done with. */
  applyCommittedOffset(offset: bigint, onRemoved: (part: RunPart) => void): void {
    if (offset <= this.#committedOffset) return;
    this.#committedOffset = offset;
    // A node takes the records of a deleted pipeline also if it is not their owner.
    if (this.epoch === 0) this.numbered.invalidate();
    this.numbered.removeWhile(({ run }) => run.countUpTo(offset), onRemoved);
  }

  /** This node is the owner from now on. */
  beginEpoch(epoch: Revision, committedOffset: bigint): void {
    this.epoch = epoch;
    this.#completeUpTo = this.#takenUpTo = this.#proposedOffset = committedOffset;
    this.#sent = undefined;
    // After a reset the offset can be lower than before.
    if (committedOffset < this.#committedOffset) this.#committedOffset = committedOffset;
  }

  /** Another node is the owner now. Batches in progress have no effect any more. */
  endEpoch(): void {
    this.epoch = 0;
    this.stopSource?.();
    this.hasEarlierOwners = false;
    this.numbered.invalidate();
    this.unnumbered.invalidate();
  }

  /** Removes the first records of a log. */
  removeFirst({ run, to }: RunPart): void {
    if (this.epoch === 0) this.logOf(run).invalidate();
    this.logOf(run).removeWhile((part) => part.run === run ? to : part.from, () => {});
  }

  /** Up to where no record can be missing, while earlier owners may have some. */
  #gapFreeUpTo(): bigint {
    let upTo = this.#completeUpTo > this.#committedOffset
      ? this.#completeUpTo
      : this.#committedOffset;
    for (const { run, from } of this.numbered.parts()) {
      if (run.numberAt(from) > upTo + 1n) break;
      upTo = run.withoutGapFrom(upTo);
    }
    return upTo;
  }
}
