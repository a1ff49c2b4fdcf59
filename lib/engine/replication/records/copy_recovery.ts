import { concatBytes, COPY_LIMITS, type NodeId } from "../../../base/mod.ts";
import {
  findPresence,
  getOwnership,
  isInternalSource,
  type PartitionEpoch,
  publicSourceOf,
} from "../../../cluster/state/mod.ts";
import type { Claims } from "../../ownership/claims.ts";
import type { StoredCopy } from "../../store/recovery.ts";
import { decodeBatch } from "../../wire/record_batch.ts";
import type { Comparisons } from "./comparisons.ts";
import { salvage } from "./copy_index.ts";
import { ignoreConveyorError } from "../nodes/holders.ts";
import { sendFinishedKeys } from "./send_keys.ts";
import { type CopyContent, decodeContent } from "../nodes/messages.ts";
import { groupCopies } from "../nodes/spans.ts";
import type { CopyParts } from "../../copy_parts.ts";

export type CopyRecoveryOptions = CopyParts & {
  readonly comparisons: Comparisons;
  readonly claims: Claims;
};

/** Gives the new owner of a partition the copies that this node holds, also if that is this node. */
export class CopyRecovery {
  constructor(private readonly options: CopyRecoveryOptions) {}

  /** Returns the partitions whose owner has all that it needs from this node. */
  async handOver(partitions: readonly PartitionEpoch[]): Promise<readonly PartitionEpoch[]> {
    const { plane, copyStore, claims } = this.options;
    if (partitions.length > 0) await copyStore.flush();
    const current = partitions.filter((id) =>
      getOwnership(plane.localState, id).epoch === id.epoch
    );
    const byOwner = Map.groupBy(current, (id) => getOwnership(plane.localState, id).owner);
    const done = await Promise.all(Array.from(byOwner, async ([owner, ids]) => {
      if (owner !== undefined) return await this.#handOverTo(owner, ids);
      const [held, empty] = [
        ids.filter((id) => copyStore.has(id)),
        ids.filter((id) => !copyStore.has(id)),
      ];
      await claims.findOwners(held, () => false).catch(ignoreConveyorError);
      return empty;
    }));
    return done.flat();
  }

  async #handOverTo(
    owner: NodeId,
    partitions: readonly PartitionEpoch[],
  ): Promise<PartitionEpoch[]> {
    const done: PartitionEpoch[] = [];
    for (const batch of this.#inBatches(partitions)) {
      if (await this.#send(owner, batch).catch(ignoreConveyorError)) done.push(...batch);
    }
    if (owner === this.options.nodeId) return done;
    const bySource = Array.from(
      Map.groupBy(done, ({ sourceId }) => sourceId),
      async ([sourceId, ids]) => {
        if (!isInternalSource(sourceId)) return ids;
        return await sendFinishedKeys(this.options, owner, sourceId).then(
          () => ids,
          ignoreConveyorError,
        ) ?? [];
      },
    );
    return (await Promise.all(bySource)).flat();
  }

  /** Makes copies records of this node while its gap is open. Another node may have the damaged ones. */
  async takeWhole(id: PartitionEpoch): Promise<void> {
    const { nodeId, copyStore, start } = this.options;
    await copyStore.flush();
    const copies = await this.#findMissing(nodeId, id, copyStore.of(id));
    while (copies.length > 0 && !start.isStopped) {
      if (!await this.#push(nodeId, takeFirst(copies), new Map())) return;
    }
  }

  /** Partitions that share their pushes. A full disk has room for few copies beside their records. */
  *#inBatches(partitions: readonly PartitionEpoch[]): Generator<readonly PartitionEpoch[]> {
    let [batch, bytes]: [PartitionEpoch[], number] = [[], 0];
    for (const partition of partitions) {
      batch.push(partition);
      bytes += bytesOf(this.options.copyStore.of(partition));
      if (batch.length < COPY_LIMITS.turnPartitions && bytes < COPY_LIMITS.copyBytes) continue;
      yield batch;
      [batch, bytes] = [[], 0];
    }
    yield batch;
  }

  /** Returns false if the owner has not taken all copies. */
  async #send(owner: NodeId, ids: readonly PartitionEpoch[]): Promise<boolean> {
    const { nodeId, copyStore, start } = this.options;
    const copies = (await Promise.all(ids.map((id) => {
      const all = copyStore.of(id);
      return bytesOf(all) < COPY_LIMITS.offerBytes
        ? all
        : this.#findMissing(owner, id, all, nodeId);
    }))).flat();
    const damaged = new Map<StoredCopy, number>();
    while (copies.length > 0) {
      if (start.isStopped || !await this.#push(owner, takeFirst(copies), damaged)) return false;
    }
    for (const id of damaged.size === 0 ? [] : ids) {
      // Others were deleted while they were read.
      const lost = await this.#findMissing(
        owner,
        id,
        copyStore.of(id).filter((it) => damaged.has(it)),
      );
      const lostCount = lost.reduce((sum, copy) => sum + (damaged.get(copy) ?? 0), 0);
      if (lostCount > 0) await this.#reportDamage(id, lostCount);
    }
    return true;
  }

  /** The copies of which the owner may lack records. If that is this node, the others are deleted. */
  async #findMissing(
    owner: NodeId,
    id: PartitionEpoch,
    copies: readonly StoredCopy[],
    allOf?: NodeId,
  ): Promise<StoredCopy[]> {
    const { nodeId, comparisons, copyStore } = this.options;
    if (copies.length === 0) return [];
    const groups = groupCopies(copies);
    const holdings = await comparisons.offer(owner, id, groups, allOf);
    const copiesOf = (isMissing: boolean) =>
      groups.flatMap(({ copies }, i) => (holdings[i] === "missing") === isMissing ? copies : []);
    if (owner === nodeId) await copyStore.remove(copiesOf(false));
    return copiesOf(true);
  }

  /** Returns false if the owner has not taken all records. `damaged` gets the number of unreadable ones by copy. */
  async #push(
    owner: NodeId,
    copies: readonly StoredCopy[],
    damaged: Map<StoredCopy, number>,
  ): Promise<boolean> {
    const { nodeId, plane, store, copyStore, pushTo } = this.options;
    const { since = 0 } = findPresence(plane.localState.presences, nodeId) ?? {};
    const origin = owner === nodeId ? { isOwnCopy: true } : { keptBy: { nodeId, since } };
    const stored = await copyStore.read(copies);
    const contents: CopyContent[] = [];
    for (const [i, bytes] of stored.entries()) {
      const copy = copies[i] as StoredCopy;
      const rest = bytes ? undefined : salvage(await store.readDamaged(copy.position));
      if (bytes === undefined) damaged.set(copy, Math.max(0, copy.count - (rest?.count ?? 0)));
      const content = bytes ? decodeContent(bytes) : rest?.content;
      if (content !== undefined) contents.push(content);
    }
    const pushes = Map.groupBy(contents, (it) => JSON.stringify([it.pipelineIds, !it.numbers]));
    const areTaken = await Promise.all(
      pushes.values().map(async (alike) => {
        const { pipelineIds, numbers: first } = alike[0] as CopyContent;
        const batch = concatBytes(alike.map(({ batch }) => batch));
        const numbers = first && alike.flatMap(({ numbers = [] }) => numbers);
        const { results } = await pushTo(owner, {
          batch,
          resumed: [],
          pipelineIds,
          numbers,
          ...origin,
        });
        return results.reduce((sum, { count }) => sum + count, 0) >=
          decodeBatch(batch).records.length;
      }),
    );
    if (areTaken.includes(false)) return false;
    // They are its records now, so a takeover needs the space of a backlog once.
    if (owner === nodeId) await copyStore.remove(copies.filter((_, i) => stored[i] !== undefined));
    return true;
  }

  /** The owner then waits for every node, since this one does not count as one of two disks. */
  async #reportDamage(id: PartitionEpoch, records: number): Promise<void> {
    const { plane, nodeId, logger } = this.options;
    const { sourceId, partition, epoch } = id;
    logger.error("copies are damaged on disk", {
      source: publicSourceOf(sourceId),
      partition,
      records,
    });
    const { removalCount } = plane.localState.removedNodes;
    const partitions = [{ sourceId, partition, epoch }];
    await plane.propose({ type: "set_copies", nodeId, change: "unmark", removalCount, partitions });
    await plane.read(() => {}, { consistency: "linearizable" });
  }
}

function bytesOf(copies: readonly StoredCopy[]): number {
  return copies.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Removes the copies that fit into one push. */
function takeFirst(copies: StoredCopy[]): StoredCopy[] {
  let [records, bytes] = [0, 0];
  const end = copies.findIndex((copy, i) => {
    [records, bytes] = [records + copy.count, bytes + copy.bytes];
    return i > 0 && (records > COPY_LIMITS.copyRecords || bytes > COPY_LIMITS.copyBytes);
  });
  return copies.splice(0, end < 0 ? Infinity : end);
}
