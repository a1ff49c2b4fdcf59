import type { Clock, NodeId, Revision } from "../../base/mod.ts";
import {
  type HandOverPart,
  type Outcome,
  type Partition,
  type PendingWatermark,
  type RecordLog,
  type RecordRun,
  type RunPart,
  type Slice,
  type StateChange,
  STATUS,
  type Status,
} from "../buffer/mod.ts";
import { type FinishedReplays, publicSourceOf } from "../../cluster/state/mod.ts";
import {
  type DeadLetterKey,
  type ItemPosition,
  type NewDeadLetter,
  type NoteChange,
  originOfCopy,
  type RecordWrite,
} from "../../cluster/storage/mod.ts";
import type { DeadLetterIndex } from "./dead_letter_index.ts";
import { encodeDeadLetterInfo, letterIdOf } from "./dead_letter_info.ts";
import type { IdempotencyKeyLog } from "./idempotency_key_log.ts";
import { LedgerWrites, type LedgerWritesOptions } from "./ledger_writes.ts";
import { LoadedRecords } from "./loaded_records.ts";
import { encodeJson, encodeWatermarks, NOTE_KEYS } from "./notes.ts";
import { keysOf, locate, removalsOf } from "./run_parts.ts";
import type { Unconfirmed } from "./unconfirmed.ts";
import { type Shape, withoutTable, withShape } from "../../model/record/mod.ts";

export type RecordWriterOptions = LedgerWritesOptions & {
  readonly nodeId: NodeId;
  readonly deadLetterIndex: DeadLetterIndex;
  readonly keys: IdempotencyKeyLog;
  readonly unconfirmed: Unconfirmed;
  readonly clock: Clock;
  /** See `NOTE_KEYS`. */
  readonly lastDeadLetter?: number;
  /** Resolves when the node may make dead letters; with false if it stops before. */
  readonly whenStarted?: () => Promise<boolean> | true;
  /** See `LateWrites.secure`. Returns undefined on a node without late writes. */
  readonly secure: (run: RecordRun) => Promise<boolean> | undefined;
  /** See `RecordRepair.repair`. */
  readonly repairRecords?: (
    positions: readonly ItemPosition[],
  ) => Promise<ReadonlyMap<ItemPosition, ItemPosition>>;
  /** See `OwnerDriver.protect`. */
  readonly protect?: (
    letters: readonly NewDeadLetter[],
    written: Promise<boolean>,
  ) => Promise<boolean>;
};

/** What a write removes. */
type Removal = {
  readonly stateChanges: StateChange[];
  readonly removedDeadLetters: DeadLetterKey[];
  readonly notes: NoteChange[];
  readonly hasRemoved: boolean;
};

/** A record that failed for good in a stage, as it arrived there. */
export type FailedRecord = {
  readonly record: {
    readonly bytes: Uint8Array;
    readonly index: number;
    readonly shape?: Shape | undefined;
  };
  readonly stageId: string;
  readonly error: string;
  readonly attempts: number;
  readonly place?: string | undefined;
};

/**
 * Writes what became of records, together with the ledgers that count them. While the disk can't be
 * written it waits and tries again.
 */
export class RecordWriter {
  /** Until they are committed with the counts. */
  readonly finishedReplays: FinishedReplays[] = [];
  readonly #writes: LedgerWrites;
  /** The last outcome of each partition that waits for its records to be accepted. */
  readonly #securing = new Map<RecordLog, Promise<boolean>>();
  #lastDeadLetter: number;
  #unnumberedWritten: Promise<boolean> | undefined;

  constructor(private readonly options: RecordWriterOptions) {
    this.#writes = new LedgerWrites(options);
    this.#lastDeadLetter = options.lastDeadLetter ?? 0;
    if (this.#lastDeadLetter > 0) options.store.nextDeadLetterPosition(this.#lastDeadLetter);
  }

  /** The highest position that a dead letter of this node has had, as far as its disk knows. */
  get lastDeadLetter(): number {
    return this.#lastDeadLetter;
  }

  /**
   * Resolves when the finished records without numbers, such as replays, have left the disk; with false if
   * the node stops before. Undefined if there were none.
   */
  get unnumberedWritten(): Promise<boolean> | undefined {
    return this.#unnumberedWritten;
  }

  async raiseLastDeadLetter(position: number): Promise<void> {
    this.options.store.nextDeadLetterPosition(position);
    if (position > this.#lastDeadLetter) await this.write({ notes: [this.#noteLetter(position)] });
  }

  #noteLetter(position: number): NoteChange {
    this.#lastDeadLetter = Math.max(this.#lastDeadLetter, position);
    return { key: NOTE_KEYS.lastDeadLetter, value: encodeJson(this.#lastDeadLetter) };
  }

  /** Records in the requested order; undefined for damaged ones without a copy. */
  async read(positions: readonly ItemPosition[]): Promise<readonly (Uint8Array | undefined)[]> {
    const records = await this.readItems(positions);
    const { repairRecords } = this.options;
    if (repairRecords === undefined || !records.includes(undefined)) return records;
    const moved = await repairRecords(positions.filter((_, i) => records[i] === undefined));
    if (!positions.some((position) => moved.has(position))) return records;
    return await this.readItems(positions.map((position) => moved.get(position) ?? position));
  }

  /** Payloads in the requested order; undefined for damaged ones. */
  async readItems(
    positions: readonly ItemPosition[],
  ): Promise<readonly (Uint8Array | undefined)[]> {
    const { store, repair } = this.options;
    for (;;) {
      try {
        return await store.read(positions);
      } catch (error) {
        await repair.waitForRepair(error);
      }
    }
  }

  /** The records in their order, from memory or from the store. */
  async load(parts: readonly RunPart[]): Promise<LoadedRecords> {
    const inMemory = parts.map(({ run }) => run.memory);
    const stored = positionsOf(parts.filter(({ run }) => run.memory === undefined));
    return new LoadedRecords(parts, inMemory, stored.length === 0 ? [] : await this.read(stored));
  }

  /** Stores the outcome of a batch. */
  async settle(
    partition: Partition,
    slice: Slice,
    { outcomes, deadLetters }: {
      readonly outcomes: Outcome | readonly Status[];
      readonly deadLetters: readonly FailedRecord[];
    },
  ): Promise<void> {
    const { buffer } = this.options;
    const secured = this.#whenSecured(slice, deadLetters.length > 0);
    if (secured !== undefined && !await secured) return;
    // The partition has begun a new epoch: its records are delivered again.
    if (!slice.log.isCurrent(slice)) return;
    const counted = new Set<number>();
    const letters = deadLetters.map((letter) => {
      const isFirst = !counted.has(letter.record.index);
      counted.add(letter.record.index);
      return this.#deadLetterOf(partition, slice, letter, isFirst);
    });
    const settled = buffer.settle(slice, outcomes);
    const removed = slice.log === partition.numbered ? [] : this.#removeFinished(slice.log);
    const write = { stateChanges: settled.concat(removed), deadLetters: letters };
    if (write.stateChanges.length + letters.length === 0) return slice.log.markWritten(slice);
    const written = this.write(write).then((positions) => positions !== undefined);
    if (removed.length > 0) this.#unnumberedWritten = written;
    const isSafe = letters.length > 0 ? this.options.protect?.(letters, written) : undefined;
    // Otherwise the offset could pass a dead letter that is not on disk, or has no copy.
    if (!await (isSafe ?? written)) return;
    slice.log.markWritten(slice);
    for (const part of slice.parts) this.#noteReplay(part, true);
  }

  /**
   * Only an accepted record has a dead letter. Later outcomes wait behind it, or a crash would repeat
   * earlier records alone. Resolves with false if the node stops first.
   */
  #whenSecured({ log, parts }: Slice, hasDeadLetters: boolean): Promise<boolean> | undefined {
    const last = hasDeadLetters ? parts.findLast(({ run }) => run.provisional) : undefined;
    const earlier = this.#securing.get(log);
    const own = last && this.options.secure(last.run);
    if (own === undefined && earlier === undefined) return undefined;
    const secured = Promise.all([earlier, own]).then((results) => !results.includes(false));
    this.#securing.set(log, secured);
    void secured.then(() => this.#securing.get(log) === secured && this.#securing.delete(log));
    return secured;
  }

  /** One that has failed again changes no count, and is finished only when its new dead letter has a copy. */
  #noteReplay({ run, from, to }: RunPart, hasFailed: boolean): void {
    run.letters?.slice(from, to).forEach(({ position, failedAt }, i) => {
      if ((run.statusOf(from + i, 0) === STATUS.dead) !== hasFailed) return;
      this.finishedReplays.push({ first: position, last: position, failedAt });
    });
  }

  /** Turns records that no stage has got yet into dead letters. */
  async giveUp(
    partition: Partition,
    slice: Slice,
    { stageId, error }: { readonly stageId: string; readonly error: string },
  ): Promise<void> {
    if (!await (this.options.whenStarted?.() ?? true)) return;
    const records = await this.load(slice.parts);
    const deadLetters = records.toArray().map((record) => {
      // A replayed record has passed the stages before its own.
      const { stageId: own = stageId, place } = locate(slice.parts, record.index).run.audience;
      return { record, stageId: own, error, attempts: 0, place };
    });
    await this.settle(partition, slice, { outcomes: STATUS.dead, deadLetters });
  }

  /** Removes the first records of a log whose records have no numbers. */
  #removeFinished(log: RecordLog): StateChange[] {
    const removed: RunPart[] = [];
    log.removeWhile(({ run, from, to }) => run.finishedUntil(from, to), (part) => {
      this.options.buffer.onRemoved(part);
      this.#noteReplay(part, false);
      removed.push(part);
    });
    return removed.flatMap(removalsOf);
  }

  /**
   * Removes the records that the committed offset has passed. Those above `countedUpTo` had another owner
   * then, which counts them and has their dead letters.
   */
  async applyCommittedOffset(
    partition: Partition,
    offset: bigint,
    countedUpTo = offset,
  ): Promise<void> {
    const removal = this.#removeCommitted(partition, offset, countedUpTo);
    if (removal.hasRemoved) await this.write(removal);
  }

  /** Resolves when a crash after the commit of these offsets would leave the ledgers exact. */
  async prepareCommit(offsets: readonly (readonly [Partition, bigint])[]): Promise<void> {
    const notes = offsets.flatMap((it) => this.options.unconfirmed.onProposal(...it));
    if (notes.length > 0) await this.writeOnce({ notes });
  }

  /** See `Unconfirmed.resolve`. */
  async resolveUnconfirmed(
    committedOf: (partition: Partition) => bigint | undefined,
  ): Promise<void> {
    const write = this.options.unconfirmed.resolve(committedOf);
    if (write.notes.length > 0) await this.write(write);
  }

  /**
   * Starts an epoch of this node as the owner. If it is new to the records on disk, all above the
   * committed offset are delivered again: another node may have delivered older ones meanwhile.
   */
  async beginEpoch(
    partition: Partition,
    epoch: Revision,
    committedOffset: bigint,
    { isNew, countedUpTo }: { readonly isNew: boolean; readonly countedUpTo: bigint },
  ): Promise<void> {
    partition.beginEpoch(epoch, committedOffset);
    const removal = this.#removeCommitted(partition, committedOffset, countedUpTo);
    const dropped = this.options.buffer.dropProvisional(partition);
    const restarted = isNew ? this.options.buffer.restart(partition) : [];
    const stateChanges = removal.stateChanges.concat(dropped, restarted);
    const notes = [
      ...removal.notes,
      ...isNew ? this.options.unconfirmed.onRemoved(partition) : [],
    ];
    if (!removal.hasRemoved && stateChanges.length + notes.length === 0) return;
    await this.write({ ...removal, stateChanges, notes });
  }

  #removeCommitted(partition: Partition, offset: bigint, countedUpTo: bigint): Removal {
    const { buffer, deadLetterIndex } = this.options;
    const parts: RunPart[] = [];
    const uncounted: (readonly DeadLetterKey[])[] = [];
    const finishedKeys: string[] = [];
    const remove = (part: RunPart, isCounted: boolean) => {
      if (isCounted) { for (const key of keysOf(part)) if (key !== "") finishedKeys.push(key); }
      else this.#forgetKeys(partition, part);
      buffer.onRemoved(part, isCounted ? [] : part.run.audience.pipelineIds);
      parts.push(part);
      if (isCounted) deadLetterIndex.take(partition, part);
      else uncounted.push(deadLetterIndex.giveAway(partition, part));
    };
    const counted = countedUpTo < offset ? countedUpTo : offset;
    partition.applyCommittedOffset(counted, (part) => remove(part, true));
    partition.applyCommittedOffset(offset, (part) => remove(part, false));
    return {
      stateChanges: parts.flatMap(removalsOf),
      removedDeadLetters: uncounted.flat(),
      notes: [
        ...this.notesForKeys(publicSourceOf(partition.sourceId), finishedKeys),
        ...parts.length > 0 ? this.options.unconfirmed.onRemoved(partition, offset) : [],
      ],
      hasRemoved: parts.length > 0,
    };
  }

  /** Notes that keep idempotency keys. They must go into a `write`. */
  notesForKeys(sourceId: string, keys: readonly string[]): NoteChange[] {
    if (keys.length === 0) return [];
    const { notes, markStored } = this.options.keys
      .notesFor(new Map([[sourceId, keys]]));
    markStored();
    return notes;
  }

  /** Records that are still stored keep theirs. */
  async forgetStoredKeys(sourceId: string): Promise<void> {
    const notes = this.options.keys.notesToForget(sourceId);
    if (notes.length > 0) await this.write({ notes });
  }

  /** These records may never have been acknowledged or delivered, so a repetition is no duplicate. */
  #forgetKeys({ sourceId }: Partition, part: RunPart): void {
    if (part.run.keys === undefined) return;
    const { keys } = this.options.buffer.source(publicSourceOf(sourceId));
    for (const key of keysOf(part)) keys.delete(key);
  }

  /** For a partition that has another owner, whose source reads these records again. */
  async dropProvisional(partition: Partition): Promise<void> {
    const { buffer, unconfirmed } = this.options;
    const stateChanges = buffer.dropProvisional(partition);
    const notes = unconfirmed.onRemoved(partition);
    if (stateChanges.length + notes.length > 0) await this.write({ stateChanges, notes });
  }

  /** Removes records that another node has taken over. */
  async removeHandedOver(partition: Partition, parts: readonly HandOverPart[]): Promise<void> {
    const { buffer, deadLetterIndex } = this.options;
    for (const part of parts) {
      buffer.onRemoved(part, part.pipelineIds);
      partition.removeFirst(part);
      this.#forgetKeys(partition, part);
    }
    await this.write({
      stateChanges: parts.flatMap(removalsOf),
      removedDeadLetters: parts.flatMap((part) => deadLetterIndex.giveAway(partition, part)),
    });
  }

  /** Removes a watermark that was reported or handed over, and those that it includes. */
  async removeWatermark(
    { sourceId, number, watermarks }: Partition,
    watermark: PendingWatermark,
  ): Promise<void> {
    watermarks.remove(watermark);
    const { list } = watermarks;
    const value = list.length === 0 ? undefined : encodeWatermarks(list);
    await this.write({ notes: [{ key: NOTE_KEYS.watermarks(sourceId, number), value }] });
  }

  /**
   * Writes records together with the ledgers that have changed with them. Resolves once everything is on
   * disk; with undefined if the node stops before.
   */
  async write(
    change: RecordWrite,
    { keepsLastDeadLetter = false } = {},
  ): Promise<readonly ItemPosition[] | undefined> {
    const letter = change.deadLetters?.findLast(({ pipelineId }) => !originOfCopy(pipelineId));
    const write = letter === undefined || keepsLastDeadLetter
      ? change
      : { ...change, notes: [...change.notes ?? [], this.#noteLetter(letter.position)] };
    return await this.#writes.write(write);
  }

  /** As `write`, but fails if the disk can't be written. */
  writeOnce(write: RecordWrite): Promise<readonly ItemPosition[]> {
    return this.#writes.writeOnce(write);
  }

  #deadLetterOf(
    partition: Partition,
    { parts, pipelineId }: Slice,
    { record, stageId, error, attempts, place }: FailedRecord,
    isFirstOfRecord: boolean,
  ): NewDeadLetter {
    const { nodeId, buffer, store, clock, deadLetterIndex } = this.options;
    const { run, at } = locate(parts, record.index);
    const sequence = run.first === 0n ? 0n : run.numberAt(at);
    const replayed = run.letters?.[at];
    const info = encodeDeadLetterInfo({
      error,
      attempts,
      failedAt: clock.wall(),
      sourceId: partition.sourceId,
      partition: partition.number,
      sequence: String(sequence),
      epoch: sequence > 0n ? partition.epoch : undefined,
      isUncounted: isFirstOfRecord ? run.audience.isUncounted : true,
      place,
      replaces: replayed && letterIdOf(nodeId, replayed.position, replayed.failedAt),
      createdRevision: buffer.backlog(pipelineId).ledger.createdRevision || undefined,
    });
    const key = { pipelineId, stageId, position: store.nextDeadLetterPosition() };
    if (sequence > 0n) deadLetterIndex.add(partition, sequence, key);
    return { ...key, info, payload: this.payloadOf(record) };
  }

  /** The record as a dead letter stores it. */
  payloadOf({ bytes, shape }: FailedRecord["record"]): Uint8Array {
    return withShape(bytes, shape && withoutTable(shape));
  }
}

export function positionsOf(parts: readonly RunPart[]): number[] {
  const positions: number[] = [];
  for (const { run, from, to } of parts) {
    for (let i = from; i < to; i++) positions.push(run.positionOf(i));
  }
  return positions;
}
