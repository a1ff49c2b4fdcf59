import type { Millis } from "../../base/mod.ts";
import {
  type Backpressure,
  type BackpressureLevel,
  estimateResumeAfter,
  isAtLeast,
  recommendedBatchSize,
} from "./backpressure.ts";
import { CapacityTracker } from "./capacity_tracker.ts";
import { CreditManager, type CreditPriority, type RequiredCapacity } from "./credit_manager.ts";
import { PipelineQuotas } from "./pipeline_quotas.ts";
import type { PipelineBacklog } from "./pipeline_backlog.ts";

/** Decides how many records fit into the buffer, and how many each source may send. */
export class FlowControl {
  /** All accepted records that are not finished. */
  readonly capacity: CapacityTracker;
  readonly credits = new CreditManager();
  readonly #quotas: PipelineQuotas;

  /** `threshold`: share of a capacity at which backpressure starts. */
  constructor(maxRecords: number, threshold: number) {
    this.capacity = new CapacityTracker(maxRecords, threshold);
    this.#quotas = new PipelineQuotas(maxRecords);
  }

  /** Sets whether the pipeline has a quota. */
  setActive(pipelineId: string, isActive: boolean): void {
    this.#quotas.setActive(pipelineId, isActive);
  }

  /** See `PipelineQuotas.remove`. */
  remove({ pipelineId }: PipelineBacklog): void {
    this.#quotas.remove(pipelineId);
  }

  /** Counts records that wait for a pipeline; `count` is negative when they leave. */
  add({ capacity, pipelineId }: PipelineBacklog, count: number): void {
    capacity.add(count);
    this.#quotas.add(pipelineId, count);
  }

  /** Takes waiting records out of the limits of their pipeline and of the node. See `CapacityTracker.exempt`. */
  exempt({ capacity }: PipelineBacklog, count: number): void {
    capacity.exempt(count);
    this.capacity.exempt(count);
  }

  /** Number of records that can be admitted to all of these pipelines. */
  freeCapacity(pipelines: readonly PipelineBacklog[]): number {
    let free = this.#freeInBuffer(pipelines);
    for (const { capacity } of pipelines) free = Math.min(free, capacity.free);
    return free;
  }

  /** Grants credits for records that enter these pipelines. */
  grantCredits(
    sourceId: string,
    pipelines: readonly PipelineBacklog[],
    requested: number,
    priority: CreditPriority,
    now: Millis,
  ): number {
    const least = this.#quotas.leastRoomOf(idsOf(pipelines), this.capacity.counted);
    const required: RequiredCapacity[] = [
      { capacity: this.capacity, available: this.#freeInBuffer(pipelines), least },
      ...pipelines.map(({ capacity }) => ({ capacity, available: Infinity })),
    ];
    return this.credits.grant(sourceId, required, requested, priority, now);
  }

  /** Backpressure for a source whose records enter these pipelines. */
  backpressure(pipelines: readonly PipelineBacklog[], now: Millis): Backpressure {
    const free = this.freeCapacity(pipelines);
    const capacities = [this.capacity, ...pipelines.map(({ capacity }) => capacity)];
    const level = free === 0 ? "critical" : highestLevel(capacities);
    const fullest = level === "none" ? undefined : fullestOf(pipelines);
    const excess = fullest?.capacity.excess ?? this.capacity.excess;
    const resumeAfter = free > 0
      ? 0
      : estimateResumeAfter(excess, fullest?.throughput.perSecond(now) ?? 0);
    const batchSize = recommendedBatchSize(level, free);
    const stage = fullest &&
      { pipelineId: fullest.pipelineId, stageId: fullest.bottleneck };
    return { level, pause: free === 0, batchSize, resumeAfter, stage };
  }

  #freeInBuffer(pipelines: readonly PipelineBacklog[]): number {
    return this.#quotas.roomOf(idsOf(pipelines), this.capacity.counted);
  }
}

function idsOf(pipelines: readonly PipelineBacklog[]): string[] {
  return pipelines.map(({ pipelineId }) => pipelineId);
}

function highestLevel(capacities: readonly CapacityTracker[]): BackpressureLevel {
  return capacities.reduce<BackpressureLevel>(
    (highest, { level }) => isAtLeast(level, highest) ? level : highest,
    "none",
  );
}

function fullestOf(pipelines: readonly PipelineBacklog[]): PipelineBacklog | undefined {
  const usage = ({ capacity }: PipelineBacklog) => capacity.counted / capacity.limit;
  return pipelines.reduce<PipelineBacklog | undefined>(
    (fullest, one) => fullest === undefined || usage(one) > usage(fullest) ? one : fullest,
    undefined,
  );
}
