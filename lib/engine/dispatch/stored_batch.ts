import type { DeliveryLimits, Revision } from "../../base/mod.ts";
import {
  concatSlices,
  findWritten,
  isSliceBefore,
  type Partition,
  type Receipt,
  type Slice,
} from "../buffer/mod.ts";
import type { BatchResult, DeadLetter } from "./core/mod.ts";
import { RecordList, StepRecord, withDeliveryId } from "../../model/record/mod.ts";
import type { Hold } from "../../steps/mod.ts";
import type { Ticket } from "../keys/open_batches.ts";
import type { RouterParts } from "../record_router.ts";
import type { BatchRouter, Entry } from "../routing/batch_router.ts";
import { entryStagesFor } from "../routing/source_route.ts";
import type { Deliveries } from "./deliveries.ts";
import type { DeliveryMemory } from "./delivery_memory.ts";
import { deletedPipeline } from "./discard_backlog.ts";
import type { HeldBatches } from "./held_batches.ts";
import type { TakenBatch } from "./pipeline_driver.ts";

export type StoredBatchOptions = Pick<RouterParts, "plane" | "clock" | "records"> & {
  readonly limits: DeliveryLimits;
  readonly held: HeldBatches;
};

const DAMAGED = "DATA_LOSS: the record is damaged on this node's disk";

/** Waiting records that a pipeline delivers, from the store or from memory. */
export class StoredBatch implements TakenBatch {
  readonly isReplay: boolean;
  readonly #holds: Hold[] = [];
  readonly receipts: readonly Receipt[];
  readonly #epoch: Revision;
  readonly #renumberCount: number;
  #reservedBytes = 0;
  #wasLoaded = false;
  #isHeld = false;
  #isKept = false;
  #isGivenBack = false;

  constructor(
    readonly lane: Partition,
    public size: Slice,
    private readonly isDeleted: () => boolean,
    private readonly isPaused: () => boolean,
    private readonly deliveries: Deliveries,
    private readonly options: StoredBatchOptions,
    private readonly onDeadLetter: (record: StepRecord) => void,
    private readonly ticket: Ticket,
    private readonly memory: DeliveryMemory,
  ) {
    this.isReplay = size.log === lane.replayed;
    this.#epoch = lane.epoch;
    this.#renumberCount = lane.renumberCount;
    this.receipts = options.records.buffer.receipts.take(size);
    for (const { hold } of this.receipts) {
      if (hold !== undefined && hold.state !== "lost") this.addHold(hold as Hold);
    }
  }

  permission(): "now" | "later" | "never" {
    const { size: slice, options: { records } } = this;
    if (!slice.log.isCurrent(slice)) return "never";
    if (this.lane.departure === "resting" && !this.isReplay) return "later";
    // Dead letters are replayed by the node that has them. Without a majority the call says so.
    return this.isReplay || !records.mayCall || records.mayDeliver(this.lane) ? "now" : "later";
  }

  giveBackIfPaused(): boolean {
    const { lane, size: slice } = this;
    if (this.isReplay || this.isDeleted() || !this.isPaused()) return false;
    if (!slice.log.isCurrent(slice)) return false;
    slice.log.giveBack(slice);
    this.deliveries.onRepeat(lane);
    return this.#isGivenBack = true;
  }

  async load({ routes }: BatchRouter): Promise<readonly Entry[] | undefined> {
    const { lane, size: slice, options: { records: { writer }, plane } } = this;
    if (!slice.log.isCurrent(slice)) return undefined;
    this.#releaseMemory();
    const reserved = this.memory.reserveBatch(slice.bytes);
    if (reserved !== undefined) await reserved;
    this.#reservedBytes = slice.bytes;
    if (!slice.log.isCurrent(slice)) return undefined;
    if (this.isDeleted() || lane.isOfDeletedPipeline(slice)) {
      return void await writer.giveUp(lane, slice, deletedPipeline(slice.pipelineId));
    }
    const loaded = await writer.load(slice.parts);
    if (routes.hasExactlyOnce) {
      if (this.#wasLoaded) this.deliveries.onRepeat(lane);
      loaded.delivery = this.deliveries.of(routes.spec, lane, slice, loaded);
    }
    this.#wasLoaded = true;
    const sources = entryStagesFor(routes, lane.sourceId, plane.localState);
    const entries: Entry[] = [];
    for (const { run: { audience: { stageId, place } }, ...part } of loaded.parts) {
      const stageIds = stageId === undefined ? sources : [stageId];
      for (const [at, id] of stageIds.entries()) {
        const records = routes.branch(part.records, stageIds, at);
        entries.push({
          stageId: id,
          records,
          place,
          mayHaveSourceErrors: part.mayHaveSourceErrors,
        });
      }
    }
    const damaged = RecordList.of(loaded.damaged);
    if (damaged.length > 0) entries.push({ stageId: "", records: damaged, error: DAMAGED });
    return entries;
  }

  addHold(hold: Hold): void {
    if (this.#holds.includes(hold)) return;
    this.#holds.push(hold);
    this.options.held.track(this.size.pipelineId, hold);
  }

  precedes(next: StoredBatch): boolean {
    // The router knows the place of a replayed record by its batch and index.
    return !this.isReplay && this.#epoch === next.#epoch &&
      this.#renumberCount === next.#renumberCount && isSliceBefore(this.size, next.size);
  }

  append(next: StoredBatch): void {
    this.size = concatSlices(this.size, next.size);
    this.#reservedBytes += next.#reservedBytes;
    for (const hold of next.#holds) if (!this.#holds.includes(hold)) this.#holds.push(hold);
  }

  mayComeAgain(): boolean {
    const isFreed = this.lane.isUnstored && !this.isReplay;
    const staysWaiting = this.#isGivenBack || (this.#isHeld && !isFreed);
    return !this.#isKept && (staysWaiting || !this.size.log.isCurrent(this.size));
  }

  keep(receipts: readonly Receipt[]): void {
    const { lane, size: slice, options: { records: { buffer } } } = this;
    if (this.#isKept) return;
    this.#isKept = true;
    const isRenumbered = slice.log === lane.unnumbered && lane.renumberCount > this.#renumberCount;
    const hasMoved = !this.isReplay && (lane.epoch !== this.#epoch || isRenumbered);
    if (!hasMoved) return buffer.receipts.put(slice, receipts);
    // The buffer counts the records of a batch that was settled before the move.
    if (!buffer.isSettled(slice)) buffer.addRepeats(slice.pipelineId, findWritten(receipts).size);
  }

  settle(given: BatchResult<StepRecord>, router: BatchRouter): Promise<void> | string {
    const { lane, size: slice, options: { held } } = this;
    const result = { ...given, deadLetters: given.deadLetters.map(keepDeliveryId) };
    for (const { record } of given.deadLetters) this.onDeadLetter(record);
    const waits = this.#holds.length > 0 || held.has(slice.pipelineId, lane);
    if (!waits || !slice.log.isCurrent(slice)) return this.#settleNow(result, router);
    // A record refers to all that was read with it.
    const deadLetters = result.deadLetters.map(({ record: { bytes, index, shape }, ...letter }) => {
      const record = new StepRecord(bytes.slice(), index);
      record.adoptShape(shape);
      return { ...letter, record };
    });
    const { outcomes } = result;
    this.#isHeld = true;
    this.ticket.hold();
    held.add({
      ...{ lane, slice, holds: this.#holds },
      letterBytes: deadLetters.reduce((sum, { record }) => sum + record.size, 0),
      settle: this.#settleNow.bind(this, { outcomes, deadLetters }, router),
    });
    return Promise.resolve();
  }

  #settleNow(result: BatchResult<StepRecord>, router: BatchRouter): Promise<void> | string {
    const { lane, size: slice, options: { records, clock, limits } } = this;
    const needsSpace = result.deadLetters.length > 0 && slice.log.isCurrent(slice);
    if (needsSpace && records.deadLetters.isFull && !this.isDeleted()) {
      return `dead letters on this node have reached the limit of ` +
        `${limits.storedDeadLetterBytes} bytes; replay or discard some`;
    }
    records.buffer.backlog(slice.pipelineId).throughput.add(clock.monotonic(), slice.count);
    const deadLetters = result.deadLetters.map((letter) => ({
      ...letter,
      place: router.placeOf(this, letter),
    }));
    this.ticket.close(true);
    return records.writer.settle(lane, slice, { ...result, deadLetters });
  }

  end(): void {
    if (!this.#isHeld) this.ticket.close();
    this.#releaseMemory();
    this.options.records.onBatchEnded?.(this.lane, this.size);
    this.options.records.onProgress(this.lane);
  }

  #releaseMemory(): void {
    this.memory.release(this.#reservedBytes);
    this.#reservedBytes = 0;
  }
}

function keepDeliveryId(letter: DeadLetter<StepRecord>): DeadLetter<StepRecord> {
  const { record } = letter;
  const id = record.deliveryId;
  return id ? { ...letter, record: record.withEnvelope(withDeliveryId(record.bytes, id)) } : letter;
}
