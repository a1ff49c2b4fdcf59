/**
 * Batches that have passed all stages, while a sink holds their records for an object. They are outside the
 * core and the limits of the buffer, and wait on disk until the object is written.
 */
import { type DeliveryLimits, RECORD_LIMITS, type Timers } from "../../base/mod.ts";
import type { Partition, Slice } from "../buffer/mod.ts";
import type { Hold } from "../../steps/mod.ts";
import type { RecordRouter } from "../record_router.ts";

export type HeldBatch = {
  readonly lane: Partition;
  readonly slice: Slice;
  /** None for a batch that only waits behind others. */
  readonly holds: readonly Hold[];
  /** Bytes of its dead letters, which stay in memory. */
  readonly letterBytes: number;
  /** Returns a reason instead if the node cannot store its dead letters. */
  readonly settle: () => Promise<void> | string;
};

export type HeldBatchesOptions = {
  readonly records: RecordRouter;
  readonly timers: Timers;
  readonly limits: DeliveryLimits;
  /** The partition has records to take again. */
  readonly onRewound: (lane: Partition) => void;
  readonly onChange: () => void;
};

/** `isRoom`: its records do not count against the limits of the buffer. */
type Entry = HeldBatch & { readonly isRoom: boolean; readonly weight: number };

type Pipeline = {
  recordCount: number;
  /** 1 is the limit. */
  weight: number;
  /** With the number of batches that wait for each. */
  readonly holds: Map<Hold, number>;
  /** In the order in which they are settled. */
  readonly lanes: Map<Partition, Entry[]>;
};

/** Room for the next objects while those at the limit are written. */
const MAX_WEIGHT = 1.5;

export class HeldBatches {
  readonly #pipelines = new Map<string, Pipeline>();
  readonly #settling = new Set<Promise<void>>();
  /** The sink of each hold that has not ended. */
  readonly #open = new Map<Hold, string>();
  #isStopping = false;
  #isClosed = false;
  #cancelRetry: (() => void) | undefined;

  constructor(private readonly options: HeldBatchesOptions) {}

  /** Whether a stop has something to wait for. */
  get isBusy(): boolean {
    const bySink = Map.groupBy(this.#open, ([, sink]) => sink);
    // The holds of a sink are written one after the other.
    return this.#settling.size > 0 ||
      bySink.values().some((holds) =>
        holds.some(([{ state }]) => state === "pending") &&
        !holds.some(([{ state }]) => state === "failing")
      );
  }

  /** Call for each hold. A stop waits for it, also while its batch waits for another sink. */
  track(pipelineId: string, hold: Hold): void {
    if (this.#isClosed) return hold.abandon();
    if (this.#open.has(hold)) return;
    this.#open.set(hold, `${pipelineId} ${hold.stageId}`);
    void hold.ended.then(() => {
      this.#open.delete(hold);
      this.#advance(pipelineId);
    });
  }

  /** With `stageId`, 0 unless that sink has the oldest hold. */
  countOf(pipelineId: string, stageId?: string): number {
    const pipeline = this.#pipelines.get(pipelineId);
    const isOther = stageId !== undefined &&
      pipeline?.holds.keys().next().value?.stageId !== stageId;
    return isOther ? 0 : pipeline?.recordCount ?? 0;
  }

  has(pipelineId: string, lane: Partition): boolean {
    return this.#pipelines.get(pipelineId)?.lanes.has(lane) ?? false;
  }

  /** The objects that records of the partition wait for. */
  holdsOf(pipelineId: string, lane: Partition): Hold[] {
    return this.#pipelines.get(pipelineId)?.lanes.get(lane)?.flatMap(({ holds }) => holds) ?? [];
  }

  add(batch: HeldBatch): void {
    const { lane, slice, holds, letterBytes } = batch;
    const { records: { buffer }, limits } = this.options;
    const pipeline: Pipeline = this.#pipelines.get(slice.pipelineId) ??
      { recordCount: 0, weight: 0, holds: new Map(), lanes: new Map() };
    this.#pipelines.set(slice.pipelineId, pipeline);
    const weight = Math.max(
      ...[slice.count / limits.heldRecords, slice.bytes / limits.heldBytes],
      ...[1 / limits.heldBatches, letterBytes / limits.heldDeadLetterBytes],
    );
    pipeline.recordCount += slice.count;
    pipeline.weight += weight;
    const isRoom = pipeline.weight <= MAX_WEIGHT;
    if (isRoom) buffer.hold(slice, 1);
    for (const { run: { provisional } } of holds.length > 0 ? slice.parts : []) {
      if (provisional === undefined) continue;
      provisional.isFinishing = () => holds.every(isFinishing);
      provisional.isLasting = () => holds.some(isLasting);
    }
    if (!pipeline.lanes.has(lane)) pipeline.lanes.set(lane, []);
    pipeline.lanes.get(lane)?.push({ ...batch, isRoom, weight });
    for (const hold of holds) pipeline.holds.set(hold, (pipeline.holds.get(hold) ?? 0) + 1);
    // Only the oldest: the next objects would be tiny.
    if (pipeline.weight >= 1) { for (const hold of oldestHolds(pipeline)) hold.flush(); }
    this.flushIfDrained(slice.pipelineId);
    const hasEnded = holds.some(({ state }) => state === "written" || state === "lost");
    if (hasEnded) queueMicrotask(() => this.#advance(slice.pipelineId));
    if (this.#isStopping) queueMicrotask(this.options.onChange);
  }

  flush(pipelineId: string): void {
    for (const hold of this.#pipelines.get(pipelineId)?.holds.keys() ?? []) hold.flush();
  }

  /** A disabled pipeline gets no more records for its objects. */
  flushIfDrained(pipelineId: string): void {
    const { pipelines } = this.options.records;
    if (pipelines.get(pipelineId)?.spec.enabled === false) this.flushIfAllHeld(pipelineId);
  }

  /** Does nothing while other records are on their way, since they would get small objects. */
  flushIfAllHeld(pipelineId: string): void {
    const { buffer } = this.options.records;
    if (buffer.backlog(pipelineId).waiting <= this.countOf(pipelineId)) this.flush(pipelineId);
  }

  /** Call before the records of a partition are used that may have got a new epoch. */
  check(lane: Partition): void {
    if (this.#isClosed) return;
    for (const [id, { lanes }] of this.#pipelines) {
      const [first] = lanes.get(lane) ?? [];
      if (first !== undefined && !isCurrent(first)) this.#advanceLane(id, lane);
    }
  }

  /** For a stop, once no more records reach the sinks. */
  flushAll(): void {
    this.#isStopping = true;
    for (const hold of this.#open.keys()) hold.flush();
  }

  /** The next start delivers the records of unwritten holds again. */
  close(): void {
    this.#isClosed = true;
    this.#cancelRetry?.();
    for (const hold of this.#open.keys()) hold.abandon();
  }

  #advance(pipelineId: string): void {
    if (this.#isClosed) return;
    for (const lane of [...this.#pipelines.get(pipelineId)?.lanes.keys() ?? []]) {
      this.#advanceLane(pipelineId, lane);
    }
    this.options.onChange();
  }

  #advanceLane(pipelineId: string, lane: Partition): void {
    const { records, timers, limits, onRewound } = this.options;
    const pipeline = this.#pipelines.get(pipelineId);
    const entries = pipeline?.lanes.get(lane);
    if (pipeline === undefined || entries === undefined) return;
    let [count, isRewound] = [0, false];
    for (const entry of entries) {
      const { holds, slice, isRoom } = entry;
      // The records behind it come again too, which keeps their order.
      if (isCurrent(entry) && holds.some(({ state }) => state === "lost")) slice.log.invalidate();
      if (!isCurrent(entry)) isRewound = true;
      else if (holds.some(({ state }) => state !== "written")) break;
      else if (!this.#settle(entry)) {
        this.#cancelRetry ??= timers.after(limits.coolDownMaxMs, () => {
          this.#cancelRetry = undefined;
          for (const id of [...this.#pipelines.keys()]) this.#advance(id);
        });
        break;
      }
      if (isRoom) records.buffer.hold(slice, -1);
      remove(pipeline, entry);
      count++;
    }
    entries.splice(0, count);
    if (entries.length === 0) pipeline.lanes.delete(lane);
    if (pipeline.lanes.size === 0) this.#pipelines.delete(pipelineId);
    if (isRewound) queueMicrotask(() => onRewound(lane));
  }

  #settle({ lane, settle }: Entry): boolean {
    const settled = settle();
    if (typeof settled === "string") return false;
    const ended: Promise<void> = settled.then(() => {
      this.#settling.delete(ended);
      this.options.records.onProgress(lane);
      if (this.#settling.size === 0) this.options.onChange();
    });
    this.#settling.add(ended);
    return true;
  }
}

function isFinishing({ isOpen, state }: Hold): boolean {
  return isOpen === false && (state === "pending" || state === "written");
}

function isLasting({ remainingMs = 0 }: Hold): boolean {
  return remainingMs > RECORD_LIMITS.unstoredMs;
}

function isCurrent({ slice }: Entry): boolean {
  return slice.log.isCurrent(slice);
}

function oldestHolds({ lanes }: Pipeline): readonly Hold[] {
  return [...lanes.values()].flatMap(([first]) => first?.holds ?? []);
}

function remove(pipeline: Pipeline, { slice, weight, holds }: Entry): void {
  pipeline.recordCount -= slice.count;
  pipeline.weight -= weight;
  for (const hold of holds) {
    const count = (pipeline.holds.get(hold) ?? 1) - 1;
    if (count > 0) pipeline.holds.set(hold, count);
    else pipeline.holds.delete(hold);
  }
}
