import { DELIVERY_LIMITS, type NodeId } from "../../base/mod.ts";
import type { Partition, RunPart } from "../buffer/mod.ts";
import { committedOffsetsOf, getOwnership, type PartitionId } from "../../cluster/state/mod.ts";
import type { ResultRange } from "../intake/push.ts";
import type { Placement } from "../intake/push_admitter.ts";
import type { Claims } from "./claims.ts";
import { HandOverSender } from "./hand_over_sender.ts";
import type { PushTo } from "./remote_push.ts";
import type { StoreParts } from "../store_parts.ts";

export type HandOverOptions = StoreParts & {
  readonly claims: Claims;
  readonly pushTo: PushTo;
  readonly placement: Pick<Placement, "sourceOfUnnumbered">;
  readonly comparisons: {
    /** Whether the owner has these records and a copy of them. False if they are too small to ask. */
    isCopiedBy(owner: NodeId, partition: Partition, parts: readonly RunPart[]): Promise<boolean>;
  };
};

/** Handed over in parallel, so that they share pushes and writes. */
const CONCURRENT_PARTITIONS = 1_000;

/**
 * For partitions that another node owns now: deletes the records that the committed offset has passed. Sends
 * the others to that node, in order, and deletes them once it has acknowledged them. Records without numbers
 * move to the internal source in the same way.
 */
export class HandOver {
  readonly #sender: HandOverSender;

  constructor(private readonly options: HandOverOptions) {
    this.#sender = new HandOverSender({
      writer: options.writer,
      // Records that stay on this disk do not wait for a copy: a crash meanwhile would leave them there twice.
      pushTo: (owner, push) =>
        options.pushTo(owner, owner === options.nodeId ? { ...push, isOwnCopy: true } : push),
    });
  }

  /** Sends what the owners take now. Fails only in the end, so that no partition holds up the others. */
  async send(ids: readonly PartitionId[]): Promise<void> {
    const { buffer, events } = this.options;
    const errors: unknown[] = [];
    const partitions = ids.flatMap((id) => buffer.findPartition(id.sourceId, id.partition) ?? []);
    while (partitions.length > 0) {
      await Promise.all(
        partitions.splice(0, CONCURRENT_PARTITIONS).map((partition) =>
          this.#send(partition).then(
            (isDone) => isDone && events.onHandedOver(partition),
            (error: unknown) => errors.push(error),
          )
        ),
      );
    }
    if (errors.length > 0) throw errors[0];
  }

  /** Returns false if some records have to wait. */
  async #send(partition: Partition): Promise<boolean> {
    const { plane, nodeId, claims, writer, placement } = this.options;
    const id = { sourceId: partition.sourceId, partition: partition.number };
    for (;;) {
      const { owner: current, offset, countedUpTo } = await plane.read((state) => {
        return { owner: getOwnership(state, id).owner, ...committedOffsetsOf(state, id, nodeId) };
      }, { consistency: "stale" });
      const isOwner = current === nodeId;
      if (isOwner && (!partition.isRenumbering || partition.epoch === 0)) return true;
      if (!isOwner) await writer.applyCommittedOffset(partition, offset, countedUpTo);
      if (!isOwner && partition.epoch === 0) await writer.dropProvisional(partition);
      if (!isOwner && partition.numbered.last?.run.provisional !== undefined) return false;
      const { batchRecords, batchBytes } = DELIVERY_LIMITS;
      const parts = partition.firstToHandOver(batchRecords, batchBytes);
      const [part, last] = [parts[0], parts.at(-1)];
      if (!part || !last) return isOwner || await this.#sendWatermark(partition, current);
      const target = part.run.first > 0n
        ? id
        : { ...id, sourceId: placement.sourceOfUnnumbered(id.sourceId) };
      const { owner } = getOwnership(plane.localState, target);
      if (owner === nodeId && target.sourceId === id.sourceId) return true;
      if (part.pipelineIds.length === 0) {
        await writer.removeHandedOver(partition, parts);
        continue;
      }
      // A node with records of a partition without an owner claims it.
      if (owner === undefined) {
        const [claimed] = await claims.findOwners([target], () => false);
        if (claimed?.owner === undefined) return false;
        continue;
      }
      const watermark = isOwner || owner !== current
        ? undefined
        : partition.watermarks.findReached(last.run.numberAt(last.to - 1));
      const isCopied = watermark === undefined && part.run.first > 0n &&
        await this.options.comparisons.isCopiedBy(owner, partition, parts);
      const count = parts.reduce((sum, { from, to }) => sum + to - from, 0);
      const results: readonly ResultRange[] = isCopied
        ? [{ result: { status: "duplicate" }, count }]
        : await this.#sender.send({
          owner,
          parts,
          watermark: watermark && { ...id, ...watermark },
        });
      // This node may have become the owner again in the meantime.
      const isOwnAgain = partition.epoch > 0 && target.sourceId === id.sourceId;
      const next = partition.firstToHandOver(batchRecords, batchBytes);
      const isSame = ({ run, from, to }: RunPart, i: number) =>
        next[i]?.run === run && next[i].from === from && next[i].to >= to;
      if (isOwnAgain || !parts.every(isSame)) continue;
      let rest = results.reduce((sum, range) => sum + range.count, 0);
      if (rest === 0) return false;
      this.#reportRejected(partition, results);
      const taken = parts.flatMap((one) => {
        const count = Math.min(rest, one.to - one.from);
        rest -= count;
        return count === 0 ? [] : { ...one, to: one.from + count };
      });
      await writer.removeHandedOver(partition, taken);
      if (watermark !== undefined && taken[parts.length - 1]?.to === last.to) {
        await writer.removeWatermark(partition, watermark);
      }
    }
  }

  /** Sends the source's newest watermark if it waits for no record here. */
  async #sendWatermark(partition: Partition, owner: NodeId | undefined): Promise<boolean> {
    const { writer } = this.options;
    const { sourceId, number } = partition;
    const watermark = partition.watermarks.list.at(-1);
    if (watermark === undefined) return true;
    if (owner === undefined) {
      // No node can take it, so this one reports it.
      this.options.events.onHandedOver(partition);
      return false;
    }
    await this.#sender.send({ owner, watermark: { sourceId, partition: number, ...watermark } });
    if (partition.epoch === 0) await writer.removeWatermark(partition, watermark);
    return true;
  }

  #reportRejected({ sourceId, number }: Partition, results: readonly ResultRange[]): void {
    for (const { result, count } of results) {
      if (result.status !== "rejected") continue;
      const fields = { source: sourceId, partition: number, records: count, reason: result.reason };
      this.options.logger.error("lost records that were damaged on disk", fields);
    }
  }
}
