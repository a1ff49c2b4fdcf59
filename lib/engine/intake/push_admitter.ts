import { appendTo, type Millis, RECORD_LIMITS } from "../../base/mod.ts";
import {
  type Audience,
  fitInRun,
  IndexSet,
  type Partition,
  type RecordBuffer,
  RecordRun,
} from "../buffer/mod.ts";
import type { Audiences } from "../store/audiences.ts";
import { toBinaryString } from "../store/idempotency_key_log.ts";
import { type BatchRecords, distanceIn, type RecordRange } from "../wire/batch_records.ts";
import { encodeIngestionTime } from "../wire/record.ts";
import type { BatchWatermark, RecordBatch } from "../wire/record_batch.ts";
import { ANNOTATION_FIELD, encodeFullRecordId } from "../../model/record/mod.ts";
import type { PostLines } from "./post_line.ts";
import type { PushProgress, RecordResult, ResultRange } from "./push.ts";
import { PushedItems } from "./pushed_items.ts";
import { validateRange } from "./validate_range.ts";

/** Admitted records of a partition, in rising order of their numbers. */
type OpenRun = {
  readonly partition: Partition;
  readonly audience: Audience;
  readonly first: bigint;
  last: bigint;
  /** Distance of each number from the first. */
  readonly distances: number[];
  readonly sizes: number[];
  /** Indexes. */
  readonly withinTransactions: number[];
  /** Only of an internal source. */
  readonly keys: string[];
};

export type PendingRun = { readonly partition: Partition; readonly run: RecordRun };

/** Admitted records and watermarks that have to be stored with one write. */
export class PendingWrite {
  readonly runs: PendingRun[] = [];
  /** The records of `runs`, in the same order. */
  readonly items: PushedItems[] = [];
  /** New idempotency keys by source. */
  readonly keys = new Map<string, string[]>();
  readonly watermarks: BatchWatermark[] = [];
  /** Number of accepted records by source. */
  readonly recordCounts = new Map<string, number>();
  /** Those of accepted records and duplicates. */
  readonly partitions = new Set<Partition>();
  /** The results of `Placement.sourceOfUnnumbered`, which cost too much for each record. */
  readonly unnumberedSources = new Map<string, string>();
  /** The next record belongs to a partition of another node. */
  isFenced = false;

  /** `ingestionTime` is appended to every record. */
  constructor(readonly ingestionTime: Uint8Array) {}
}

/** Enabled pipelines that take a source's records, by source. */
export type SourcePipelines = ReadonlyMap<string, readonly string[]>;

const ACCEPTED: RecordResult = { status: "accepted" };
const DUPLICATE: RecordResult = { status: "duplicate" };
const NO_PIPELINE = rejected("no enabled pipeline takes records of this source");
const RESERVED = rejected(`starts with field ${ANNOTATION_FIELD}, which is reserved`);

/** Where records without a number go. */
export interface Placement {
  /** The source under which records without a number are stored: their own, or its internal one. */
  sourceOfUnnumbered(sourceId: string): string;
  /** Whether an internal source can give records their numbers now. */
  mayNumber(partition: Partition): boolean;
}

/** Validates and admits the records of pushes. */
export class PushAdmitter {
  #open: OpenRun | undefined;
  #lastDuplicate: RecordResult | undefined;

  constructor(
    private readonly buffer: RecordBuffer,
    private readonly audiences: Audiences,
    private readonly placement: Placement,
    private readonly roles: { isOwner(partition: Partition): boolean },
    /** Whether the pipeline takes the batches of its source whole, or not at all. */
    private readonly takesWhole: (pipelineId: string, sourceId: string) => boolean,
    private readonly lines: PostLines,
  ) {}

  /**
   * Admits records until the push is complete, the buffer is full, or another node owns the next one.
   * Those that an earlier owner hands over always have room: the buffer can be full of records that
   * wait for them. So do those of a source that is draining.
   */
  admit(
    push: PushProgress,
    pipelines: SourcePipelines,
    wallMs: Millis,
    isHandOver: boolean,
    isDraining = false,
  ): PendingWrite {
    // Records that are handed over keep their time, from which their lag counts.
    const write = new PendingWrite(isHandOver ? new Uint8Array() : encodeIngestionTime(wallMs));
    admission: for (let batch = push.currentBatch; batch !== undefined; batch = push.currentBatch) {
      const { watermark } = batch;
      for (let range = push.currentRange; range !== undefined; range = push.currentRange) {
        const admitted = this.#admitRange(
          push,
          batch,
          range,
          pipelines,
          write,
          isHandOver,
          isDraining,
        );
        if (admitted === undefined) break admission;
        push.addResult(admitted.result, admitted.count);
      }
      if (watermark !== undefined && hasPipeline(pipelines, watermark.sourceId)) {
        const source = this.buffer.source(watermark.sourceId);
        if (this.#isFenced(source.partition(watermark.partition), write)) break admission;
        write.watermarks.push(watermark);
      }
      push.nextBatch();
    }
    this.#closeRun(write);
    return write;
  }

  #isFenced(partition: Partition, write: PendingWrite): boolean {
    write.isFenced = !write.partitions.has(partition) && !this.roles.isOwner(partition);
    return write.isFenced;
  }

  #sourceOfUnnumbered(sourceId: string, { unnumberedSources }: PendingWrite): string {
    return unnumberedSources.getOrInsertComputed(
      sourceId,
      () => this.placement.sourceOfUnnumbered(sourceId),
    );
  }

  /** Returns the result for the first records of the range; undefined if they can't be admitted now. */
  #admitRange(
    push: PushProgress,
    { records, numbers }: RecordBatch,
    range: RecordRange,
    pipelines: SourcePipelines,
    write: PendingWrite,
    isHandOver: boolean,
    isDraining: boolean,
  ): ResultRange | undefined {
    const { id } = range;
    // A node adds fields to the records that it hands over.
    const maxRecordBytes = isHandOver ? RECORD_LIMITS.payloadBytes : RECORD_LIMITS.recordBytes;
    const error = validateRange(range, records, maxRecordBytes);
    if (error !== undefined) return { result: rejected(error), count: range.count };
    if (!isHandOver && records.hasAnnotation(range)) {
      return { result: RESERVED, count: range.count };
    }
    const pipelineIds = id && pipelines.get(id.sourceId);
    if (id === undefined || pipelineIds === undefined || pipelineIds.length === 0) {
      return { result: NO_PIPELINE, count: range.count };
    }
    const source = this.buffer.source(id.sourceId);
    const sourceId = id.sequence > 0n ? source.id : this.#sourceOfUnnumbered(source.id, write);
    const isInternal = sourceId !== source.id;
    const partition = (isInternal ? this.buffer.source(sourceId) : source).partition(id.partition);
    if (this.#isFenced(partition, write)) return undefined;
    write.isFenced = isInternal ? !isHandOver && !this.placement.mayNumber(partition) : !!numbers;
    write.isFenced ||= partition.holdsPushes;
    if (write.isFenced) return undefined;
    // They were never accepted, or this node would have had them before its source started.
    if (isHandOver && partition.readEpoch === partition.epoch) {
      return { result: DUPLICATE, count: range.count };
    }
    write.partitions.add(partition);
    const sequence = isInternal
      ? numbers?.[range.from] ?? this.#nextNumber(partition)
      : id.sequence;
    const key = id.key.length === 0 ? "" : toBinaryString(id.key);
    const keyEpoch = key === "" ? undefined : source.keys.epochOf(key);
    // Since an earlier epoch, this node may have handed the record over, or the offset was reset.
    const isKeyKnown = id.sequence > 0n || isHandOver
      ? keyEpoch === partition.epoch
      : keyEpoch !== undefined;
    const found = isKeyKnown
      ? { isKnown: true, count: 1 }
      : this.#look(partition, sequence, range, write);
    if (found.isKnown) {
      return { result: this.#duplicate(partition, id.sequence), count: found.count };
    }
    const rest = records.length - range.from;
    const capacity = isHandOver || isDraining
      ? Infinity
      : write.recordCounts.has(source.id)
      ? this.buffer.freeCapacity(pipelineIds)
      : this.#takeTurn(push, pipelineIds, source.id, rest);
    const count = Math.min(found.count, capacity);
    if (count === 0) return undefined;
    if (key !== "") {
      // An earlier owner can repeat its hand-over at any time, and only the key identifies these records.
      if (isHandOver && numbers === undefined) source.keys.addLasting(key, partition.epoch);
      else source.keys.add(key, partition.epoch);
      if (!isInternal) appendTo(write.keys, id.sourceId, key);
    }
    const audience = this.#open?.partition === partition
      ? this.#open.audience
      : this.audiences.get(pipelineIds);
    write.recordCounts.set(source.id, (write.recordCounts.get(source.id) ?? 0) + count);
    this.buffer.accept(audience, count);
    const ownId = isInternal ? encodeFullRecordId({ ...id, sourceId, sequence }) : undefined;
    this.#add(records, range, count, sequence, partition, audience, write, ownId);
    if (isInternal) this.#open?.keys.push(key);
    return { result: ACCEPTED, count };
  }

  /** Returns the room for the `count` records that the push has left. A post without room joins the line. */
  #takeTurn(
    push: PushProgress,
    pipelineIds: readonly string[],
    sourceId: string,
    count: number,
  ): number {
    const { buffer, lines } = this;
    const free = buffer.freeCapacity(pipelineIds);
    const room = lines.roomFor(push, sourceId, count, free);
    if (room >= count) {
      lines.leave(push);
      return room;
    }
    const whole = pipelineIds.filter((id) => this.takesWhole(id, sourceId));
    if (whole.length === 0) return room;
    lines.join(push, sourceId, count, free);
    // An empty pipeline gets no more room by waiting.
    const waitsForAll = whole.map((id) => buffer.backlog(id).capacity)
      .some(({ used, limit }) => count <= limit && (used > 0 || room < free));
    return waitsForAll ? 0 : room;
  }

  #nextNumber(partition: Partition): bigint {
    const { nextNumber } = partition;
    const last = this.#open?.partition === partition ? this.#open.last : 0n;
    return last < nextNumber ? nextNumber : last + 1n;
  }

  /** Names the offset that makes a record a duplicate; one object for many records. */
  #duplicate({ committedOffset }: Partition, sequence: bigint): RecordResult {
    if (sequence === 0n || sequence > committedOffset) return DUPLICATE;
    const reason = `the committed offset is ${committedOffset}`;
    const last = this.#lastDuplicate;
    if (last?.status === "duplicate" && last.reason === reason) return last;
    return this.#lastDuplicate = { status: "duplicate", reason };
  }

  #look(
    partition: Partition,
    sequence: bigint,
    { count, distances }: RecordRange,
    write: PendingWrite,
  ): { readonly isKnown: boolean; readonly count: number } {
    if (sequence === 0n) return { isKnown: false, count };
    // The partition doesn't know the numbers of an open run.
    const open = this.#open;
    if (open?.partition === partition && sequence <= open.last) this.#closeRun(write);
    if (distances === undefined) return partition.look(sequence, count);
    const isNew = sequence > partition.committedOffset && sequence > partition.numbered.lastNumber;
    return isNew ? { isKnown: false, count } : partition.look(sequence, 1);
  }

  #add(
    records: BatchRecords,
    range: RecordRange,
    count: number,
    sequence: bigint,
    partition: Partition,
    audience: Audience,
    write: PendingWrite,
    ownId: Uint8Array | undefined,
  ): void {
    const [{ items, ingestionTime }, { from }] = [write, range];
    const last = sequence + BigInt(distanceIn(range, count - 1));
    let open = this.#open;
    const isNext = open !== undefined && open.partition === partition &&
      open.audience === audience && (open.first === 0n) === (sequence === 0n) &&
      fitInRun(open.first, last + 1n);
    if (open === undefined || !isNext) {
      this.#closeRun(write);
      const first = sequence;
      this.#open = open = {
        partition,
        audience,
        first,
        last: first,
        distances: [],
        sizes: [],
        withinTransactions: [],
        keys: [],
      };
    }
    if (!isNext || ownId !== undefined || items.at(-1)?.isFollowedBy(records, from) !== true) {
      items.push(new PushedItems(records, from, audience.id, ingestionTime, ownId));
    }
    items.at(-1)?.extend(count);
    const distance = Number(sequence - open.first);
    for (let i = 0; i < count; i++) {
      open.distances.push(distance + distanceIn(range, i));
      if (records.isWithinTransaction(from + i)) open.withinTransactions.push(open.sizes.length);
      open.sizes.push(records.recordBytes(from + i));
    }
    if (sequence > 0n) open.last = last;
  }

  /** Adds the open run to its partition, where later records are compared with it. */
  #closeRun(write: PendingWrite): void {
    const open = this.#open;
    if (open === undefined) return;
    this.#open = undefined;
    const { partition, audience, first, last, sizes } = open;
    const hasGaps = first > 0n && last - first !== BigInt(sizes.length - 1);
    const distances = hasGaps ? new Float64Array(open.distances) : undefined;
    const run = new RecordRun(audience, { first, distances }, new Uint32Array(sizes));
    run.withinTransactions = IndexSet.of(open.withinTransactions);
    if (open.keys.length > 0) run.keys = open.keys;
    partition.add(run);
    write.runs.push({ partition, run });
  }
}

function hasPipeline(pipelines: SourcePipelines, sourceId: string): boolean {
  return (pipelines.get(sourceId)?.length ?? 0) > 0;
}

function rejected(reason: string): RecordResult {
  return { status: "rejected", reason };
}
