import type { Millis, Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { CallOptions, ControlPlane } from "../../cluster/node/api.ts";
import {
  type CommitOffset,
  findPresence,
  getPartitionLosses,
  getSourcePartitions,
  internalSourceOf,
  type SourceOffset,
} from "../../cluster/state/mod.ts";
import type { MemberCalls } from "./member_calls.ts";

/** A hand-over without records takes a moment after each move, and refuses resets and deletions meanwhile. */
const HAND_OVER_MS: Millis = 2_000;
const POLL_MS: Millis = 50;

/** Resets and deletes committed offsets through the owners of their partitions. */
export class ClusterOffsets {
  constructor(
    private readonly calls: MemberCalls,
    private readonly options: { readonly plane: ControlPlane; readonly timers: Timers },
  ) {}

  /**
   * Sets the committed offset of a partition, through its owner if it has one. Fails with
   * `failed_precondition` while records of the partition are not finished.
   */
  async resetOffset(command: CommitOffset, options: CallOptions): Promise<void> {
    const { plane } = this.options;
    const { sourceId, partition, offset } = command;
    const owner = (await this.#readSettled(sourceId, partition, options)).get(partition)?.ownership
      ?.owner;
    if (owner === undefined) await plane.propose(command, options);
    else {
      const request = { sourceId, partition, offset: `${offset}` };
      const revision = await this.calls.call(owner, "reset_offset", request, options);
      options.onCommitted?.(revision);
    }
    // The operator has decided what the source sends again.
    const losses = [sourceId, internalSourceOf(sourceId)].flatMap((sourceId) =>
      getPartitionLosses(plane.localState, { sourceId, partition })
        .map(({ nodeId }) => ({ sourceId, partition, nodeId }))
    );
    if (losses.length > 0) await plane.propose({ type: "clear_lost", losses }, options);
  }

  /**
   * Deletes the committed offsets of a source, or of one of its partitions. Returns how many. Fails with
   * `failed_precondition` while records are not finished.
   */
  async deleteOffsets(
    sourceId: string,
    partition: number | undefined,
    options: CallOptions,
  ): Promise<number> {
    const { plane } = this.options;
    const count = Math.max(
      await this.#release(sourceId, partition, options),
      await this.#release(internalSourceOf(sourceId), partition, options),
    );
    const command = { type: "delete_offsets", sourceId, partition } as const;
    const { result: { deletedPartitions } } = await plane.propose(command, options);
    // Those with offset 0 are gone when they have no owner.
    return Math.max(deletedPartitions, count);
  }

  /** Makes all owners give up their partitions. Fails like `deleteOffsets`. */
  async releaseAll(options: CallOptions): Promise<void> {
    const sourceIds = await this.options.plane.read(
      ({ offsets }) => Array.from(offsets.values(), ({ sourceId }) => sourceId),
      { ...options, consistency: "linearizable" },
    );
    await Promise.all(sourceIds.map((sourceId) => this.#release(sourceId, undefined, options)));
  }

  /** Returns the number of selected partitions, with or without an owner. */
  async #release(
    sourceId: string,
    partition: number | undefined,
    options: CallOptions,
  ): Promise<number> {
    const partitions = [...await this.#readSettled(sourceId, partition, options)];
    const owned = partitions.flatMap(([number, { ownership }]) => {
      return ownership?.owner === undefined ? [] : { number, owner: ownership.owner };
    });
    for (const [owner, partitions] of Map.groupBy(owned, ({ owner }) => owner)) {
      const numbers = partitions.map(({ number }) => number);
      await this.calls.call(owner, "release", { sourceId, partitions: numbers }, options);
    }
    return partitions.length;
  }

  /** Returns the selected partitions, after a short wait for the hand-overs of running nodes. */
  async #readSettled(
    sourceId: string,
    partition: number | undefined,
    options: CallOptions,
  ): Promise<ReadonlyMap<number, SourceOffset>> {
    const { plane, timers } = this.options;
    await plane.read(() => {}, { ...options, consistency: "linearizable" });
    for (let waitedMs = 0;; waitedMs += POLL_MS) {
      const state = plane.localState;
      const partitions = getSourcePartitions(state, sourceId, partition);
      const isMoving = partitions.values().some(({ ownership }) =>
        ownership?.earlier.some((id) => findPresence(state.presences, id)?.isAway === false)
      );
      if (!isMoving || waitedMs >= HAND_OVER_MS) return partitions;
      await sleep(timers, POLL_MS);
    }
  }
}
