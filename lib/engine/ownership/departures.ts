import type { Millis, NodeId } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { getOwnership, type PartitionEpoch, type PartitionId } from "../../cluster/state/mod.ts";
import {
  type DeliveryState,
  type DepartureCause,
  type DepartureFacts,
  nextDepartureStep,
} from "../balance/core/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { NodeParts } from "../node_parts.ts";

export type DeparturesOptions = NodeParts & {
  readonly start: { readonly isStopped: boolean };
  readonly placement: { isPushed(sourceId: string): boolean };
  readonly positions: {
    endsWithMark(partition: Partition): boolean;
    endsWithNote(partition: Partition): boolean;
  };
  /** Returns whether any of the nodes has got the idempotency keys of these partitions. */
  readonly transferKeys: (
    partitions: readonly PartitionId[],
    heirs: readonly NodeId[],
  ) => Promise<boolean>;
  readonly deliveryOf: (partition: Partition) => DeliveryState;
  /** Lets the delivery follow `Partition.departure`. */
  readonly wake: (partition: Partition) => void;
};

export type DepartureRequest<Id extends PartitionEpoch> = {
  readonly cause: DepartureCause;
  readonly partitions: readonly Id[];
  /** The nodes that can own the partition next. Without it, the partition remains on this node. */
  readonly heirsOf?: (id: Id) => readonly NodeId[];
  /** Ends the epochs of these partitions. Unless `isForced`, they are at rest, and stay so meanwhile. */
  readonly leave: (partitions: readonly Id[], isForced: boolean) => Promise<void>;
  /** Asked before each step; true keeps the partition on this node. */
  readonly mustStay: (id: Id) => boolean;
  /** Whether a sink has, or may be getting, a record of an open batch. */
  readonly hasOpenWrites?: (partition: Partition) => boolean;
  /** The partition has left, or stays. */
  readonly onEnded?: (id: Id) => void;
};

type Departure<Id> = {
  readonly id: Id;
  readonly partition: Partition;
  readonly isPushed: boolean;
  readonly startedAt: Millis;
  busyAt: Millis;
};

const POLL_MS: Millis = 50;

/**
 * Prepares every planned change of owner: a move, a removal and a stop. It brings partitions to rest and passes
 * their idempotency keys on, so that the next owner repeats no record and accepts none twice.
 */
export class Departures {
  readonly #departing = new Set<Partition>();

  constructor(private readonly options: DeparturesOptions) {}

  isBusy(partition: Partition): boolean {
    return this.options.deliveryOf(partition) === "busy";
  }

  /** Skips partitions whose departure has begun before. Fails as `leave` does. */
  async run<Id extends PartitionEpoch>(request: DepartureRequest<Id>): Promise<void> {
    const open = new Set(request.partitions.flatMap((id) => this.#begin(id) ?? []));
    const end = (departures: Iterable<Departure<Id>> = []): void => {
      for (const departure of departures) {
        open.delete(departure);
        this.#end(departure.partition);
        request.onEnded?.(departure.id);
      }
    };
    try {
      while (open.size > 0 && !this.options.start.isStopped) {
        const { stay, leave, force } = Object.groupBy(open, (it) => this.#step(it, request));
        end(stay);
        // Forcing cancels all calls of the node, so it waits for the other partitions.
        const leaving = leave ?? (force?.length === open.size ? force : undefined);
        if (leaving) await this.#leave(leaving.map(({ id }) => id), request, leave === undefined);
        else if (open.size > 0) await sleep(this.options.timers, POLL_MS);
        end(leaving);
      }
    } finally {
      end(open);
    }
  }

  /** A partition whose keys no heir has taken stays, unless it is evicted. */
  async #leave<Id extends PartitionEpoch>(
    ids: readonly Id[],
    { cause, heirsOf, leave }: DepartureRequest<Id>,
    isForced: boolean,
  ): Promise<void> {
    if (heirsOf === undefined || isForced) return await leave(ids, isForced);
    const byHeirs = Map.groupBy(ids, (id) => heirsOf(id).join());
    await Promise.all(Array.from(byHeirs.values(), async (some) => {
      const hasHeir = await this.options.transferKeys(some, heirsOf(some[0] as Id));
      if (hasHeir || cause === "eviction") await leave(some, false);
    }));
  }

  #begin<Id extends PartitionEpoch>(id: Id): Departure<Id> | undefined {
    const { buffer, placement, clock } = this.options;
    const partition = buffer.source(id.sourceId).partition(id.partition);
    if (this.#departing.has(partition)) return undefined;
    this.#departing.add(partition);
    const now = clock.monotonic();
    return {
      id,
      partition,
      isPushed: placement.isPushed(id.sourceId),
      startedAt: now,
      busyAt: now,
    };
  }

  #end(partition: Partition): void {
    this.#departing.delete(partition);
    if (partition.departure === undefined) return;
    partition.departure = undefined;
    if (partition.epoch > 0 && !this.options.start.isStopped) this.options.wake(partition);
  }

  #step<Id extends PartitionEpoch>(
    departure: Departure<Id>,
    { cause, mustStay, hasOpenWrites }: DepartureRequest<Id>,
  ): ReturnType<typeof nextDepartureStep> {
    const { plane, wake } = this.options;
    const { id, partition } = departure;
    if (getOwnership(plane.localState, id).epoch !== id.epoch || mustStay(id)) return "stay";
    const facts = this.#observe(departure, hasOpenWrites);
    const step = partition.isFetching && cause !== "stop"
      ? "drain"
      : nextDepartureStep(cause, facts);
    if (step === "stay") return step;
    if (partition.departure === undefined) partition.stopSource?.();
    partition.departure = step === "drain" ? "draining" : step === "leave" ? "resting" : "halted";
    if (step !== "leave") wake(partition);
    return step;
  }

  #observe(
    departure: Departure<unknown>,
    hasOpenWrites: ((partition: Partition) => boolean) | undefined,
  ): DepartureFacts {
    const { buffer, clock, positions, deliveryOf } = this.options;
    const { partition, isPushed, startedAt } = departure;
    const now = clock.monotonic();
    const delivery = deliveryOf(partition);
    if (delivery === "busy") departure.busyAt = now;
    const isStuck = delivery === "blocked" && !partition.isEmpty;
    const isBegun = (): boolean =>
      partition.numbered.last?.run.provisional !== undefined || buffer.hasWritten(partition) ||
      (isStuck && hasOpenWrites?.(partition) === true);
    return {
      elapsedMs: now - startedAt,
      stalledMs: now - departure.busyAt,
      delivery,
      isPushed,
      backlog: partition.isEmpty ? "none" : isBegun() ? "begun" : "untouched",
      // No commit passes on the mark of a blocked backlog, but its last record can have it.
      hasLocalPosition: isStuck
        ? positions.endsWithNote(partition)
        : positions.endsWithMark(partition),
    };
  }
}
