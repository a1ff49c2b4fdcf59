import assert from "node:assert/strict";
import type { MemoryGauge } from "../base/memory/mod.ts";
import { Buffer } from "node:buffer";
import { type Clock, nodeId, type Timers } from "../base/mod.ts";
import { systemClock, systemTimers } from "../base/system.ts";
import {
  type LedgerCounts,
  type Outcome,
  type Partition,
  type Slice,
  STATUS,
} from "./buffer/mod.ts";
import { ProtobufWriter } from "../base/protobuf/mod.ts";
import { MemoryRecordDisk, MemoryRecordStore } from "../../tests/support/storage/memory/mod.ts";
import { silentLogger } from "../base/telemetry/mod.ts";
import { eventually } from "../../tests/support/eventually.ts";
import { MemoryPlane } from "../../tests/support/memory_plane.ts";
import { type Edge, pipelineOf } from "../../tests/support/pipelines.ts";
import { finishRecords, takeRecords } from "../../tests/support/record_delivery.ts";
import { VirtualTime } from "../../tests/support/virtual_time.ts";
import type { PushClient, PushResult } from "./intake/push.ts";
import type { Dispatcher } from "./dispatch/dispatcher.ts";
import { PipelineStatsReader, type StageStats } from "./dispatch/pipeline_stats.ts";
import { RecordRouter } from "./record_router.ts";
import { decodeBatch, type RecordBatch } from "./wire/record_batch.ts";
import { encodeRecordId } from "../model/record/mod.ts";

/** A record of source `src`. Its payload is `payload` and the sequence number by default. */
export type TestRecord = {
  readonly sequence?: number | bigint;
  readonly key?: string;
  readonly partition?: number;
  readonly payload?: string;
};

/** The record router of one node. Its disk survives a restart. */
export class TestNode {
  readonly disk = new MemoryRecordDisk();
  store!: MemoryRecordStore;
  router!: RecordRouter;
  clock: Clock = systemClock;
  timers: Timers = systemTimers;
  makesCopies = true;
  hasLateWrites = true;
  gauge: MemoryGauge | undefined;
  /** Small enough for tests to fill it. */
  bufferSettings = { maxTotalRecords: 1_000, maxPerStage: 100, backpressureThreshold: 0.8 };

  constructor(readonly plane = new MemoryPlane(), readonly id = nodeId(1)) {}

  /** Starts a node with the ordered pipeline `p`. */
  static async start(...edges: Edge[]): Promise<TestNode> {
    const node = new TestNode();
    await node.plane.propose({ type: "create_pipeline", spec: pipelineOf("p", edges, 1) });
    await node.restart();
    return node;
  }

  /** Restarts as after a crash: the old router is not stopped. */
  async restart({ waits = true } = {}): Promise<void> {
    this.store = new MemoryRecordStore(this.disk);
    this.router = await RecordRouter.start({
      settings: this.bufferSettings,
      makesCopies: this.makesCopies,
      hasLateWrites: this.hasLateWrites,
      gauge: this.gauge,
      nodeId: this.id,
      plane: this.plane,
      store: this.store,
      clock: this.clock,
      timers: this.timers,
      logger: silentLogger(),
      onFatal: (error) => assert.fail(error),
    });
    const isReady = () => !waits || this.disk.isFull || this.#canDeliver();
    // The first call asks for a confirmation.
    if (isReady()) return;
    if (this.timers instanceof VirtualTime) await this.timers.until(isReady);
    else await eventually("the node may deliver records", isReady);
  }

  /** Whether it knows the epochs of its partitions, and may deliver their records. */
  #canDeliver(): boolean {
    const partitions = [...this.router.buffer.sources()].flatMap((it) => [...it.partitions()]);
    return this.router.mayCall && partitions.every(({ sourceId, number, epoch: known }) => {
      const { owner, epoch } = this.plane.state.offsets.ownership(sourceId, number);
      return owner !== this.id || known === epoch;
    });
  }

  /** Returns the status of each record. `watermark`: a position in partition 0. */
  async push(records: readonly TestRecord[], watermark?: number): Promise<string[]> {
    const client: PushClient = { signal: new AbortController().signal, onBackpressure: () => {} };
    return statusesOf(await this.router.pushes.push([batchOf(records, watermark)], client));
  }

  /** Takes the next records of a partition for a pipeline, as its delivery does. */
  take(count = 1_000, partition = this.partition(), pipelineId = "p"): Slice | undefined {
    return takeRecords(this.router, partition, { pipelineId, count });
  }

  /** Finishes records that were taken. Returns their payloads. */
  async finish(
    slice: Slice,
    outcome: Outcome = STATUS.delivered,
    partition = this.partition(),
  ): Promise<string[]> {
    const records = await finishRecords(this.router, partition, slice, outcome);
    return records.map(({ payload }) => payload);
  }

  /** Finishes up to `count` records of partition 0. Returns their payloads. */
  async deliver(count = 1_000): Promise<string[]> {
    const payloads: string[] = [];
    while (payloads.length < count) {
      const slice = this.take(count - payloads.length);
      if (slice === undefined) break;
      payloads.push(...await this.finish(slice));
    }
    return payloads;
  }

  /** Set while pipelines are delivered. */
  dispatcher: Dispatcher | undefined;

  /** State of a stage of pipeline `p`. */
  stage(stageId: string): StageStats {
    assert.ok(this.dispatcher);
    const { stages } = new PipelineStatsReader(this.router, this.dispatcher).of("p");
    const stage = stages.find((stage) => stage.stageId === stageId);
    assert.ok(stage, `no stage ${stageId}`);
    return stage;
  }

  /** The ledger of pipeline `p`. */
  get ledger(): LedgerCounts {
    return this.router.buffer.backlog("p").ledger.counts;
  }

  /** Commits an offset of partition 0, as another node would. */
  async commit(offset: bigint, reset = false): Promise<void> {
    await this.plane.propose({
      type: "commit_offset",
      sourceId: "src",
      partition: 0,
      offset,
      timestamp: undefined,
      reset,
    });
  }

  /** Partition 0, as this node knows it. */
  partition(): Partition {
    return this.router.buffer.source("src").partition(0);
  }

  /** The committed offset in the replicated state. */
  committedOffset(partition = 0): bigint {
    return this.plane.state.offsets.get("src")?.get(partition)?.offset ?? 0n;
  }

  /** The watermark of partition 0 in the replicated state. */
  watermark(): bigint | undefined {
    return this.plane.state.watermarks.get("src")?.get(0)?.position;
  }
}

export function statusesOf({ results }: PushResult): string[] {
  return results.flat().flatMap(({ result, count }) => Array<string>(count).fill(result.status));
}

export function sequences(from: number, to: number): TestRecord[] {
  return Array.from({ length: to - from + 1 }, (_, i) => ({ sequence: from + i }));
}

export function encodeRecord(
  { sequence = 0, key = "", partition = 0, payload = `payload ${sequence}` }: TestRecord,
): Buffer {
  const writer = new ProtobufWriter();
  writer.message(1, () => {
    writer.append(encodeRecordId("src", partition, BigInt(sequence)));
    writer.string(4, key);
  });
  writer.string(4, payload);
  return writer.finish();
}

export function batchOf(records: readonly TestRecord[], watermark?: number): RecordBatch {
  const writer = new ProtobufWriter();
  for (const record of records) writer.bytes(2, encodeRecord(record));
  // Watermark has the same first fields as RecordId.
  if (watermark !== undefined) writer.bytes(3, encodeRecordId("src", 0, BigInt(watermark)));
  return decodeBatch(writer.finish());
}
