import type { Storage } from "../../steps/mod.ts";
import {
  assertInvariant,
  ConveyorError,
  DELIVERY_LIMITS,
  type Millis,
  RECORD_LIMITS,
  type Revision,
} from "../../base/mod.ts";
import type { MemoryBudget } from "../../base/memory/mod.ts";
import { unlessAborted } from "../../base/wait.ts";
import { isAbsent } from "../../cluster/state/mod.ts";
import {
  ENVELOPE_BYTES,
  ReadBatch,
  SourceBatch,
  type SourceRecord,
  type SourceRecords,
  toSourceBatch,
} from "../../model/record/mod.ts";
import { type Audience, IndexSet, type Partition, RecordRun } from "../buffer/mod.ts";
import type { Intake } from "../intake/intake.ts";
import type { NodeParts } from "../node_parts.ts";
import type { SourcePositions } from "../progress/source_positions.ts";
import type { Audiences } from "../store/audiences.ts";
import type { StoreRepair } from "../store/store_repair.ts";
import type { LateWrites } from "./late_writes.ts";
import type { PausedReads } from "./paused_reads.ts";
import { ReadAhead } from "./read_ahead.ts";
import type { HeldRead } from "./source_memory.ts";

export type ReadIntakeOptions = NodeParts & {
  readonly intake: Intake;
  readonly memory: Pick<MemoryBudget, "isFullOfReads">;
  readonly lateWrites: LateWrites | undefined;
  readonly unstoredSourceBytes?: number | undefined;
  readonly batchBytes?: number | undefined;
  readonly pausedReads: PausedReads;
  readonly positions: SourcePositions;
  readonly audiences: Audiences;
  readonly repair: StoreRepair;
  readonly lease: { renewIfExpired(): Promise<boolean>; waitUntilValid(): Promise<unknown> };
  readonly onRecords: (partition: Partition, pipelineIds: Iterable<string>) => void;
  readonly onFull: (pipelineIds: Iterable<string>) => void;
};

export type Reading = {
  /** Aborted at the latest when the epoch of the partition ends. */
  readonly signal: AbortSignal;
  /** Returns the stored form of a position. */
  readonly seal: (state: Uint8Array) => Uint8Array;
  readonly storage: Storage;
  readonly held?: HeldRead | undefined;
  /** Gets each run before its records are delivered. */
  readonly onRun?: (run: RecordRun) => void;
  /** See `Progress.onPause`. */
  readonly onPause?: ((ended: Promise<void>) => void) | undefined;
};

/** How long a source waits for records of earlier owners that have no copy, before it reads them again. */
const HAND_OVER_MS: Millis = 5_000;

/** Adds what built-in sources read to the logs of their partitions, as provisional runs. */
export class ReadIntake {
  readonly #gaps = new WeakMap<Partition, { readonly epoch: Revision; readonly since: Millis }>();
  /** The partitions whose sources wait for room, with the pipelines that take their records. */
  readonly #waiting = new Map<Partition, readonly string[]>();
  readonly #readAhead: ReadAhead;

  constructor(private readonly options: ReadIntakeOptions) {
    const { batchBytes: limitBytes = DELIVERY_LIMITS.batchBytes } = options;
    this.#readAhead = new ReadAhead({ ...options, limitBytes });
  }

  /** A source continues after the last accepted record, so this node needs all of them first. */
  mayRead(partition: Partition): boolean {
    const { plane, clock } = this.options;
    const { sourceId, number, epoch } = partition;
    if (epoch === 0 || partition.isRewinding || partition.departure !== undefined) return false;
    const { offsets, presences } = plane.localState;
    const { copies, earlier } = offsets.ownership(sourceId, number);
    if (partition.hasEarlierOwners && copies) return false;
    // A start would end a hand-over within a batch, whose first records have no position.
    const mayGetMore = partition.readEpoch !== epoch &&
      earlier.some((nodeId) => !isAbsent(presences, nodeId));
    if (!partition.hasEarlierOwners && !mayGetMore) return true;
    const known = this.#gaps.get(partition);
    const gap = known?.epoch === epoch ? known : { epoch, since: clock.monotonic() };
    this.#gaps.set(partition, gap);
    return clock.monotonic() - gap.since >= HAND_OVER_MS;
  }

  /** Resolves when all records are in the log, with the number of those that it had before. */
  async add(partition: Partition, given: SourceRecords, reading: Reading): Promise<number> {
    const { buffer, audiences, lateWrites, clock, onRecords } = this.options;
    const { signal, storage } = reading;
    const storesFirst = storage === "first";
    partition.isUnstored = storage === "never" || lateWrites === undefined;
    const records = toSourceBatch(given);
    const origin = {
      sourceId: partition.sourceId,
      partition: partition.number,
      wallMs: clock.wall(),
    };
    const batch = new ReadBatch(records, origin);
    const knownCount = this.#skipKnown(partition, records, reading);
    for (let from = knownCount; from < records.length;) {
      const pipelineIds = await this.#waitForNode(partition, signal);
      signal.throwIfAborted();
      if (this.options.pausedReads.has(partition)) {
        const ended = this.#waitForResume(partition, signal);
        reading.onPause?.(ended);
        await ended;
        continue;
      }
      const to = findEnd(given, from, this.#findRoom(partition, pipelineIds, reading));
      if (to === from) {
        const isPressable = reading.held?.isPressed === false;
        await this.#waitForRoom(
          partition,
          pipelineIds,
          isPressable ? reading.held.pressed : signal,
        );
        continue;
      }
      if (!storesFirst && this.#readAhead.isAhead(partition, pipelineIds)) {
        await this.#readAhead.wait(partition, pipelineIds, signal);
        continue;
      }
      const run = toRun(batch, from, to, audiences.get(pipelineIds));
      run.provisional = { epoch: partition.epoch, storesFirst, phase: "memory" };
      run.withinTransactions = findWithinTransactions(given, from, to);
      run.sourcePosition = positionAt(given, to - 1, reading);
      run.storedAt = clock.monotonic();
      buffer.addProvisional(
        partition,
        run,
        1 + Math.floor(records.bytes * run.count / records.length),
      );
      if (partition.hasEarlierOwners) partition.vouch(partition.committedOffset, run.last);
      reading.onRun?.(run);
      lateWrites?.watch();
      if (storesFirst) void lateWrites?.secure(run);
      else onRecords(partition, pipelineIds);
      from = to;
    }
    return knownCount;
  }

  get isWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Resolves when the pipelines of the source take records, or when `signal` is aborted. */
  async whenRoom({ sourceId }: Partition, signal: AbortSignal): Promise<void> {
    const { intake } = this.options;
    const pipelineIds = (await intake.findPipelines([sourceId])).get(sourceId) ?? [];
    while (!signal.aborted && intake.findRoom(pipelineIds) === 0) await intake.whenReleased(signal);
  }

  /** Whether a source of the pipeline waits for memory that only the end of more records can free. */
  waitsForMemory(pipelineId: string): boolean {
    const isWaiting = this.#waiting.entries().some(([partition, pipelineIds]) =>
      partition.isUnstored && pipelineIds.includes(pipelineId) && this.#lacksMemory(partition)
    );
    return isWaiting && !this.#hasFinishedRun(pipelineId);
  }

  /** The next commit frees a finished run, and wakes its source. */
  #hasFinishedRun(pipelineId: string): boolean {
    return this.options.buffer.provisional.entries().some(({ run, partition }) =>
      run.slotOf(pipelineId) >= 0 && run.last <= partition.finishedOffset()
    );
  }

  /** A source with stable numbers can resume before records that have no position. */
  #skipKnown(partition: Partition, records: SourceBatch, { seal }: Reading): number {
    const { nextNumber } = partition;
    let count = 0;
    while (count < records.length && records.sequenceAt(count) < nextNumber) count++;
    this.options.intake.addCount("duplicate", count);
    if (count === records.length) {
      const { sequence, position } = records.at(-1) as SourceRecord;
      this.options.positions.mark(partition, { sequence, bytes: seal(position) });
    }
    return count;
  }

  /** Waits for a majority and for disk space. Returns the pipelines that take the records. */
  async #waitForNode({ sourceId }: Partition, signal: AbortSignal): Promise<readonly string[]> {
    const { lease, store, repair, intake } = this.options;
    if (!await lease.renewIfExpired()) await unlessAborted(lease.waitUntilValid(), signal);
    if (store.failed || !store.hasDiskSpace("records", 0)) {
      await unlessAborted(repair.waitForDiskSpace("records"), signal);
    }
    const pipelineIds = (await intake.findPipelines([sourceId])).get(sourceId) ?? [];
    if (pipelineIds.length > 0) return pipelineIds;
    throw new ConveyorError("unavailable", "no enabled pipeline takes records of this source");
  }

  /** The number of records that fit now. If none does, it asks for room. */
  #findRoom(partition: Partition, pipelineIds: readonly string[], { held }: Reading): number {
    const { intake, store } = this.options;
    if (partition.isUnstored && store.deadLetterBytes >= RECORD_LIMITS.unreportedLetterBytes) {
      return 0;
    }
    if (this.#lacksMemory(partition)) return 0;
    // On disk, the records keep no other source waiting.
    return held?.isPressed && !partition.isUnstored ? Infinity : intake.findRoom(pipelineIds);
  }

  #lacksMemory({ sourceId, numbered, isUnstored }: Partition): boolean {
    const { buffer: { provisional }, memory } = this.options;
    const { unstoredSourceBytes = RECORD_LIMITS.unstoredSourceBytes } = this.options;
    const isAtLimit = provisional.bytesOf(sourceId) >= unstoredSourceBytes ||
      provisional.totalBytesOf(sourceId) >= RECORD_LIMITS.unstoredHeldBytes ||
      memory.isFullOfReads;
    // Each partition can have one batch, if a late write frees its memory again. Otherwise each source can.
    const hasBatch = !isUnstored
      ? numbered.last?.run.provisional !== undefined
      : provisional.bytesOf(sourceId) > 0;
    return isAtLimit && hasBatch;
  }

  async #waitForResume(partition: Partition, signal: AbortSignal): Promise<void> {
    const { intake, pausedReads } = this.options;
    while (pausedReads.has(partition) && !signal.aborted) await intake.whenReleased(signal);
  }

  async #waitForRoom(
    partition: Partition,
    pipelineIds: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { intake, onFull, lateWrites, memory } = this.options;
    if (memory.isFullOfReads) lateWrites?.check();
    const released = intake.whenReleased(signal);
    this.#waiting.set(partition, pipelineIds);
    if (partition.isUnstored && this.#lacksMemory(partition)) onFull(pipelineIds);
    await released.finally(() => this.#waiting.delete(partition));
  }
}

/** The index after the records that take up `room`, and after the rest of their event and transaction. */
function findEnd(records: SourceRecords, from: number, room: number): number {
  let to = Math.min(records.length, from + room);
  if (to === from || records instanceof SourceBatch) return to;
  while (to < records.length && isFollowed(records[to - 1] as SourceRecord)) to++;
  return to;
}

function isFollowed({ isWithinEvent, isWithinTransaction }: SourceRecord): boolean {
  return isWithinEvent === true || isWithinTransaction === true;
}

function findWithinTransactions(
  records: SourceRecords,
  from: number,
  to: number,
): IndexSet | undefined {
  if (records instanceof SourceBatch) return undefined;
  const indexes: number[] = [];
  for (let i = from; i < to; i++) if (records[i]?.isWithinTransaction) indexes.push(i - from);
  return IndexSet.of(indexes);
}

/** A position within a batch is costly, and most are never needed. A list is not kept for it. */
function positionAt(records: SourceRecords, index: number, { seal }: Reading): () => Uint8Array {
  if (records instanceof SourceBatch) {
    const { parts } = records;
    return () => seal(parts.positionAt(index));
  }
  const { position } = records[index] as SourceRecord;
  return () => seal(position);
}

function toRun(batch: ReadBatch, from: number, to: number, audience: Audience): RecordRun {
  const { records } = batch;
  const { numbers } = records.parts;
  const sizes = new Uint32Array(to - from);
  for (let i = from; i < to; i++) {
    assertInvariant(i === 0 || numbers[i]! > numbers[i - 1]!, "the numbers of a source rise");
    sizes[i - from] = records.sizeAt(i) + ENVELOPE_BYTES;
  }
  const distances = findDistances(numbers, from, to);
  const run = new RecordRun(audience, { first: records.sequenceAt(from), distances }, sizes);
  run.memory = { batch, from };
  return run;
}

/** Undefined if the numbers are consecutive. */
function findDistances(
  numbers: ArrayLike<number>,
  from: number,
  to: number,
): Float64Array | undefined {
  const first = numbers[from] as number;
  if ((numbers[to - 1] as number) - first === to - 1 - from) return undefined;
  const distances = new Float64Array(to - from);
  for (let i = from; i < to; i++) distances[i - from] = (numbers[i] as number) - first;
  return distances;
}
