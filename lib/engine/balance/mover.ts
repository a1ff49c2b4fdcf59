import { BALANCE_LIMITS, type Millis, type NodeId } from "../../base/mod.ts";
import {
  getOwnership,
  inPartitionBatches,
  isOnTwoDisks,
  type PartitionId,
} from "../../cluster/state/mod.ts";
import { ignoreConveyorError } from "../replication/nodes/holders.ts";
import { partitionKey } from "../ownership/partition_queue.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";
import type { RouterParts } from "../record_router.ts";
import { findSourceProblem, hasOpenWrites, isTiedToNode } from "./blockages.ts";
import type { Move, MoveRequest, OfferRequest } from "./messages.ts";
import { findMobility } from "./mobility.ts";

export type MoverOptions = Pick<RouterParts, "plane" | "clock" | "logger" | "records"> & {
  readonly dispatcher: Dispatcher;
  /** Whether this node stops, or leaves the cluster. */
  readonly isEnding: () => boolean;
  /** Whether the built-in source could repeat records if it started again now. */
  readonly mustKeepReading: (id: PartitionId) => boolean;
  /** Returns the sources whose partitions the target can take now. */
  readonly offer: (target: NodeId, request: OfferRequest) => Promise<readonly string[]>;
  /** `moving` or `staying` has changed. */
  readonly onChange: () => void;
};

/** Moves partitions of this node for balance. One that cannot move without a repeat or a refused push stays. */
export class Mover {
  readonly #moving = new Map<string, Move>();
  readonly #staying = new Map<string, { readonly id: PartitionId; readonly until: Millis }>();

  constructor(private readonly options: MoverOptions) {}

  get moving(): Move[] {
    return [...this.#moving.values()];
  }

  get staying(): PartitionId[] {
    return Array.from(this.#staying.values(), ({ id }) => id);
  }

  /** Lets the plan try partitions again that have stayed for long enough. */
  expireStays(): void {
    for (const [key, { until }] of this.#staying) {
      if (until > this.options.clock.monotonic()) continue;
      this.#staying.delete(key);
      this.options.onChange();
    }
  }

  /** `moving` has the partitions as soon as this is called. */
  async move({ moves, absentVoters }: MoveRequest): Promise<void> {
    const { records, dispatcher, onChange } = this.options;
    const partitions = moves.filter((move) => {
      const key = partitionKey(move);
      return this.#isCurrent(move) && !this.#moving.has(key) && !this.#staying.has(key);
    });
    for (const move of partitions) this.#moving.set(partitionKey(move), move);
    onChange();
    try {
      const accepted = await this.#findAccepted(partitions, "drain");
      // After a restart, partitions without records have no role yet.
      await records.copies.driver.sync(accepted);
      const byCause = Map.groupBy(accepted, ({ isRescue }) => isRescue ? "rescue" : "balance");
      await Promise.all(Array.from(byCause, ([cause, some]) =>
        records.departures.run({
          cause,
          partitions: some,
          hasOpenWrites: (partition) => hasOpenWrites(dispatcher, partition),
          mustStay: (move) => this.#mustStay(move) || !this.#canSpare(move, absentVoters),
          heirsOf: ({ target }) => [target],
          leave: (resting) => this.#transferAll(resting),
          onEnded: (move) => this.#end(move),
        })));
    } finally {
      for (const move of partitions) this.#end(move);
    }
  }

  async #findAccepted(moves: readonly Move[], next: "drain" | "transfer"): Promise<Move[]> {
    const { records, offer } = this.options;
    const byTarget = Map.groupBy(moves, ({ target }) => target);
    const accepted = await Promise.all(Array.from(byTarget, async ([target, some]) => {
      const sourceIds = new Set(some.map(({ sourceId }) => sourceId));
      const transfer = { from: records.nodeId, partitions: some.filter((it) => !it.isRescue) };
      const taken = await offer(target, {
        sourceIds: [...sourceIds],
        ...next === "transfer" && { transfer },
      });
      return some.filter(({ sourceId }) => taken.includes(sourceId));
    }));
    return accepted.flat();
  }

  #isCurrent(move: Move): boolean {
    const { plane, records } = this.options;
    const { owner, epoch } = getOwnership(plane.localState, move);
    return owner === records.nodeId && epoch === move.epoch;
  }

  #end(move: Move): void {
    const { clock, onChange } = this.options;
    const key = partitionKey(move);
    if (this.#moving.get(key) !== move) return;
    this.#moving.delete(key);
    const until = clock.monotonic() + BALANCE_LIMITS.retryMs;
    if (this.#isCurrent(move)) this.#staying.set(key, { id: move, until });
    onChange();
  }

  #mustStay(move: Move): boolean {
    const { plane, records: { buffer, pipelines, intake }, isEnding } = this.options;
    const partition = buffer.findPartition(move.sourceId, move.partition);
    if (partition?.epoch !== move.epoch || isEnding()) return true;
    if (partition.hasEarlierOwners || partition.isRewinding || partition.isRenumbering) return true;
    // The next owner would number new records before these.
    if (this.options.records.copies.placement.hasOlderRecords(partition)) return true;
    // A stream that has resumed continues only if the offset has reached its last record.
    if (partition.endsWithRejected) return true;
    if (findMobility(plane.localState, pipelines, move.sourceId) !== "movable") return true;
    if (partition.departure !== undefined) return false;
    if (this.options.mustKeepReading(move)) return true;
    if (move.isRescue) return isTiedToNode(this.options.dispatcher, partition);
    // The next owner would take the outage for a fault of its own.
    if (findSourceProblem(this.options.records, move.sourceId) !== undefined) return true;
    // A post that waits for room has no time left for a move.
    return partition.pipelineIds().values().some((id) => intake.hasWaitingPost(id));
  }

  /** Whether the next owner could close its gap without these voters. */
  #canSpare(move: Move, absentVoters: readonly NodeId[]): boolean {
    const { localState } = this.options.plane;
    const ownership = getOwnership(localState, move);
    const { copies } = ownership;
    if (copies === undefined) return true;
    const awaited = absentVoters.filter((id) => !copies.excused?.includes(id));
    return awaited.length <= (isOnTwoDisks(localState, ownership) ? 1 : 0);
  }

  async #transferAll(moves: readonly Move[]): Promise<void> {
    await Promise.all(Array.from(
      Map.groupBy(moves, ({ target }) => target),
      ([target, some]) => this.#transfer(target, some).catch(ignoreConveyorError),
    ));
  }

  async #transfer(target: NodeId, resting: readonly Move[]): Promise<void> {
    const { records, logger } = this.options;
    // The target can have begun to stop during the drain.
    const planned = await this.#findAccepted(resting, "transfer");
    const moves = planned.filter((move) => this.#isCurrent(move) && !this.#mustStay(move));
    if (moves.length === 0) return;
    // A claim with an unknown outcome can still be applied, so the partitions rest until one is answered.
    await records.copies.driver.whileFenced(
      moves,
      () => records.nodeStart.retry(() => this.#claimFor(target, moves)),
    );
    const partitions = moves.filter((move) => !this.#isCurrent(move)).length;
    if (partitions > 0) logger.info("moved partitions for balance", { partitions, to: target });
  }

  async #claimFor(nodeId: NodeId, moves: readonly Move[]): Promise<void> {
    const { plane } = this.options;
    const ids = moves.map(({ sourceId, partition, epoch }) => ({ sourceId, partition, epoch }));
    // Copies stay as they are, and the next owner starts them if it needs to.
    const byCopies = Map.groupBy(
      ids,
      (id) => getOwnership(plane.localState, id).copies !== undefined,
    );
    for (const [isWanted, some] of byCopies) {
      const copies = { isWanted, members: [] };
      for (const partitions of inPartitionBatches(some)) {
        await plane.propose({ type: "claim_partitions", nodeId, partitions, copies });
      }
    }
    // This node may apply the commands later than the leader.
    await plane.read(() => {}, { consistency: "linearizable" });
  }
}
