import { type Millis, type NodeId, PLACEMENT_LIMITS } from "../../base/mod.ts";
import { internalSourceOf, type PartitionId, publicSourceOf } from "../../cluster/state/mod.ts";
import { partitionKey } from "../ownership/partition_queue.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";
import type { RouterParts } from "../record_router.ts";
import { findSourceProblem, findStageProblem } from "./blockages.ts";
import { afterReturn, type Failures, NO_FAILURES } from "./core/mod.ts";
import type { Return } from "./messages.ts";

export type ArrivalsOptions = Pick<RouterParts, "clock" | "logger" | "records"> & {
  readonly dispatcher: Dispatcher;
  /** `refused` or `returning` has changed. */
  readonly onChange: () => void;
};

/** A pipeline that has got a partition on this node, and has yet to show that it flows. */
type Trial = {
  /** By their keys. The target is the last owner. */
  readonly partitions: Map<string, Return>;
  readonly deliveredCount: number;
  readonly offeredAt: Millis;
  /** When it was first and last found blocked. */
  blocked: { readonly since: Millis; readonly at: Millis } | undefined;
};

type Refusal = { readonly reason: string; readonly until: Millis };

/** A move that has not happened in this time was given up. */
const TRANSFER_MS: Millis = 5_000;
/** A source whose attempts time out shows no problem for up to so long. */
const ATTEMPT_MS: Millis = 45_000;
const CHECK_MS: Millis = 2_000;

/** Watches the partitions that have moved here. Only a delivery shows that a secret is valid, and a sink reachable. */
export class Arrivals {
  returns: Failures = NO_FAILURES;
  /** The pipelines that have blocked after a move. */
  readonly refused = new Map<string, Refusal>();
  readonly #trials = new Map<string, Trial>();
  #checkedAt: Millis = -Infinity;

  constructor(private readonly options: ArrivalsOptions) {}

  get returning(): Return[] {
    return [...this.refused.keys()]
      .flatMap((id) => [...this.#trials.get(id)?.partitions.values() ?? []]);
  }

  /** These partitions are about to arrive, and go to the node `from` if they block. */
  expect(from: NodeId, partitions: readonly PartitionId[]): void {
    const { records: { pipelines, state }, clock } = this.options;
    const offeredAt = clock.monotonic();
    for (const { sourceId: storedId, partition } of partitions) {
      // The first move of a webhook can give it an internal source.
      const id = { sourceId: publicSourceOf(storedId), partition };
      for (const pipelineId of pipelines.pipelinesOf(state, id.sourceId)) {
        const partitions = this.#trials.get(pipelineId)?.partitions ?? new Map<string, Return>();
        partitions.set(partitionKey(id), { ...id, target: from });
        const deliveredCount = this.#countDelivered(pipelineId);
        this.#trials.set(pipelineId, {
          partitions,
          deliveredCount,
          offeredAt,
          blocked: undefined,
        });
      }
    }
  }

  check(): void {
    const now = this.options.clock.monotonic();
    if (now - this.#checkedAt < CHECK_MS) return;
    this.#checkedAt = now;
    for (const [id, trial] of this.#trials) this.#judge(id, trial, now);
    for (const [id, { until }] of this.refused) {
      if (until <= now || this.options.records.pipelines.get(id) === undefined) this.#accept(id);
    }
  }

  #judge(pipelineId: string, trial: Trial, now: Millis): void {
    const { records, dispatcher } = this.options;
    const owned = [...trial.partitions.values()].filter((id) => this.#owns(id));
    if (owned.length === 0 || records.pipelines.get(pipelineId) === undefined) {
      if (now - trial.offeredAt >= TRANSFER_MS) this.#trials.delete(pipelineId);
      return;
    }
    const hasDelivered = this.#countDelivered(pipelineId) > trial.deliveredCount;
    // A backlog that has moved along is delivered even if the source fails.
    const reason = (hasDelivered ? undefined : findStageProblem(dispatcher, pipelineId)) ??
      owned.values().map(({ sourceId }) => findSourceProblem(records, sourceId)).find(Boolean);
    if (reason === undefined) {
      if (now - (trial.blocked?.at ?? trial.offeredAt) < ATTEMPT_MS) return;
      trial.blocked = undefined;
      if (hasDelivered) this.#trials.delete(pipelineId);
      return this.#accept(pipelineId);
    }
    trial.blocked = { since: trial.blocked?.since ?? now, at: now };
    const isLasting = now - trial.blocked.since >= PLACEMENT_LIMITS.blockedMs;
    if (isLasting && !this.refused.has(pipelineId)) this.#refuse(pipelineId, reason, now);
  }

  #refuse(pipeline: string, reason: string, now: Millis): void {
    this.options.logger.warn(
      "a pipeline is blocked since its move; another node gets it, unless that would repeat records",
      {
        pipeline,
        reason,
      },
    );
    this.returns = afterReturn(this.returns, now);
    const until = this.returns.waitsUntil + PLACEMENT_LIMITS.refusedMs;
    this.refused.set(pipeline, { reason, until });
    this.options.onChange();
  }

  #accept(pipelineId: string): void {
    if (this.refused.delete(pipelineId)) this.options.onChange();
  }

  #owns({ sourceId, partition }: PartitionId): boolean {
    const { state: { offsets }, nodeId } = this.options.records;
    const { owner } = offsets.ownership(internalSourceOf(sourceId), partition);
    return (owner ?? offsets.ownership(sourceId, partition).owner) === nodeId;
  }

  #countDelivered(pipelineId: string): number {
    return this.options.records.buffer.peekBacklog(pipelineId).ledger.counts.delivered;
  }
}
