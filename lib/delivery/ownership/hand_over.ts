import {
  ConveyorError,
  DELIVERY_LIMITS,
  type Millis,
  type NodeId,
  type Timers,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Partition } from "../../buffer/mod.ts";
import type { ControlPlane } from "../../node/api.ts";
import {
  getOwnership,
  getUnsettledPartitions,
  inPartitionBatches,
  type PartitionEpoch,
} from "../../state/mod.ts";
import type { Logger } from "../../telemetry/mod.ts";
import type { ResultRange } from "../intake/push.ts";
import type { RecordWriter } from "../store/record_writer.ts";
import { HandOverSender } from "./hand_over_sender.ts";
import { committedOffsetsOf, type PartitionOwners } from "./partition_owners.ts";
import type { RemotePush, RemotePushResult } from "./remote_push.ts";

export type HandOverOptions = {
  readonly nodeId: NodeId;
  readonly plane: ControlPlane;
  readonly writer: RecordWriter;
  readonly owners: PartitionOwners;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly pushTo: (owner: NodeId, push: RemotePush) => Promise<RemotePushResult>;
  /** The records of the partition have left this node. */
  readonly onHandedOver: (partition: Partition) => void;
  readonly findPartition: (sourceId: string, partition: number) => Partition | undefined;
};

const RETRY_INTERVAL_MS: Millis = 500;
/** Handed over in parallel, so that they share pushes and writes. */
const CONCURRENT_PARTITIONS = 1_000;

/**
 * For partitions that another node owns now: deletes the records that the committed offset has passed. Sends
 * the others to that node, in order, and deletes them once they are on disk there. With nothing left this node reports itself settled.
 */
export class HandOver {
  readonly #options: HandOverOptions;
  readonly #sender: HandOverSender;
  readonly #partitions = new Set<Partition>();
  #isRunning = false;
  /** Something may have changed since the current round began. */
  #isRequested = false;
  #isStopped = false;

  constructor(options: HandOverOptions) {
    this.#options = options;
    this.#sender = new HandOverSender(options);
  }

  /** Another node owns the partition, or this node may be an earlier owner of some. */
  start(partition?: Partition): void {
    if (partition !== undefined) this.#partitions.add(partition);
    if (this.#isStopped) return;
    this.#isRequested = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { timers, logger } = this.#options;
    let lastError = "";
    while (!this.#isStopped) {
      this.#isRequested = false;
      try {
        const errors = await this.#sendAll();
        const hasSettled = await this.#settle();
        if (errors.length > 0) throw errors[0];
        if (this.#isRequested) continue;
        if (hasSettled && this.#partitions.size === 0) break;
      } catch (error) {
        if (!(error instanceof ConveyorError)) throw error;
        const fields = { error: error.message };
        if (error.message !== lastError) {
          logger.warn("cannot hand records over to their owner; retrying", fields);
        }
        lastError = error.message;
      }
      await sleep(timers, RETRY_INTERVAL_MS);
    }
    this.#isRunning = false;
  }

  /** Returns the errors of partitions that could not be sent: they must not hold up the others. */
  async #sendAll(): Promise<unknown[]> {
    const errors: unknown[] = [];
    const partitions = [...this.#partitions];
    for (let at = 0; at < partitions.length; at += CONCURRENT_PARTITIONS) {
      const results = await Promise.allSettled(
        partitions.slice(at, at + CONCURRENT_PARTITIONS).map(async (partition) => {
          if (!await this.#send(partition)) return;
          this.#partitions.delete(partition);
          this.#options.onHandedOver(partition);
        }),
      );
      for (const result of results) if (result.status === "rejected") errors.push(result.reason);
    }
    return errors;
  }

  /** Returns false if some records have to wait. */
  async #send(partition: Partition): Promise<boolean> {
    const { plane, nodeId, owners, writer } = this.#options;
    const id = { sourceId: partition.sourceId, partition: partition.number };
    for (;;) {
      const { owner, offset, countedUpTo } = await plane.read((state) => {
        return { owner: getOwnership(state, id).owner, ...committedOffsetsOf(state, id, nodeId) };
      }, { consistency: "stale" });
      if (owner === nodeId) return true;
      await writer.applyCommittedOffset(partition, offset, countedUpTo);
      const { batchRecords, batchBytes } = DELIVERY_LIMITS;
      const part = partition.firstToHandOver(batchRecords, batchBytes);
      if (part === undefined) return await this.#sendWatermark(partition, owner);
      if (part.pipelineIds.length === 0) {
        await writer.removeHandedOver(partition, part);
        continue;
      }
      // A node with records of a partition without an owner claims it.
      if (owner === undefined) {
        await owners.findOwners([id], () => false);
        continue;
      }
      const watermark = partition.watermarks.findReached(part.run.numberAt(part.to - 1));
      const results = await this.#sender.send({
        owner,
        part,
        watermark: watermark && { ...id, ...watermark },
      });
      // This node may have become the owner again in the meantime.
      const next = partition.firstToHandOver(batchRecords, batchBytes);
      if (partition.epoch > 0 || next?.run !== part.run || next.from !== part.from) continue;
      const count = results.reduce((sum, range) => sum + range.count, 0);
      if (count === 0) return false;
      this.#reportRejected(partition, results);
      await writer.removeHandedOver(partition, { ...part, to: part.from + count });
      if (watermark !== undefined && part.from + count === part.to) {
        await writer.removeWatermark(partition, watermark);
      }
    }
  }

  /** Sends the source's newest watermark if it waits for no record here. */
  async #sendWatermark(partition: Partition, owner: NodeId | undefined): Promise<boolean> {
    const { writer } = this.#options;
    const { sourceId, number } = partition;
    const watermark = partition.watermarks.list.at(-1);
    if (watermark === undefined) return true;
    if (owner === undefined) return false;
    await this.#sender.send({ owner, watermark: { sourceId, partition: number, ...watermark } });
    if (partition.epoch === 0) await writer.removeWatermark(partition, watermark);
    return true;
  }

  #reportRejected({ sourceId, number }: Partition, results: readonly ResultRange[]): void {
    for (const { result, count } of results) {
      if (result.status !== "rejected") continue;
      const fields = { source: sourceId, partition: number, records: count, reason: result.reason };
      this.#options.logger.error("lost records that were damaged on disk", fields);
    }
  }

  /** Leaves the earlier owners of partitions of which nothing is left. */
  async #settle(): Promise<boolean> {
    const { plane, nodeId, findPartition } = this.#options;
    const unsettled = await plane.read((state) => getUnsettledPartitions(state, nodeId), {
      consistency: "stale",
    });
    const partitions: PartitionEpoch[] = [];
    for (const { sourceId, partition: number, epoch } of unsettled) {
      const partition = findPartition(sourceId, number);
      if (partition === undefined || partition.isHandedOver) {
        partitions.push({ sourceId, partition: number, epoch });
      } else this.#partitions.add(partition);
    }
    for (const batch of inPartitionBatches(partitions)) {
      await plane.propose({ type: "settle_partitions", nodeId, partitions: batch });
    }
    return partitions.length === unsettled.length;
  }
}
