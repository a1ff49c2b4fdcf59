import type { Clock, ConveyorError, DeliveryLimits, Millis, Rng, Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { RateMeter } from "../../buffer/mod.ts";
import type { Stage } from "../../pipeline/mod.ts";
import type { ReplicatedState } from "../../state/mod.ts";
import type { StageNotices } from "../../steps/mod.ts";
import type { Logger } from "../../telemetry/mod.ts";
import type { ChannelPool } from "../services/channel_pool.ts";
import type { InFlightRecords } from "../services/in_flight_records.ts";
import { ServicePool } from "../services/service_pool.ts";
import type { NextProbes } from "../services/shared_backoff.ts";
import type { StageRecord } from "../services/stage_service.ts";
import type { StepAccess } from "../services/step_service.ts";
import { AverageLatency } from "./average_latency.ts";
import type { RetryPolicy } from "./retry_policy.ts";
import { ServiceHealth } from "./service_health.ts";
import { type Blockage, type SendPermission, StageCalls } from "./stage_calls.ts";
import { type DeliveryStage, StageDelivery, type StageResult } from "./stage_delivery.ts";

/** Shared by all stages of a node. */
export type DeliveryContext = {
  readonly channels: ChannelPool;
  readonly inFlight: InFlightRecords;
  readonly stepAccess: StepAccess;
  readonly nextProbes: NextProbes;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly limits: DeliveryLimits;
  readonly nextBatchId: () => string;
  /** Finds the current services, before each call. */
  readonly updateServices: () => Promise<void>;
  /** Whether this node may deliver records now. */
  readonly mayCall: () => boolean;
  /** Aborted when it must not deliver them any more. */
  readonly getCallSignal: () => AbortSignal;
  /** Size of the dead letters on this node. */
  readonly deadLetterBytes: () => number;
  /** Aborted when the node stops. */
  readonly signal: AbortSignal;
};

export type StageError = { readonly message: string; readonly at: Millis };

/** Runs one stage of a pipeline on this node: delivers records, and knows how the stage is doing. */
export class StageRunner implements DeliveryStage {
  readonly calls: StageCalls;
  readonly health: ServiceHealth;
  readonly latency = new AverageLatency();
  readonly throughput = new RateMeter();
  retryPolicy: RetryPolicy;
  /** With the stage's own size of batches. */
  limits: DeliveryLimits;
  /** Whether a partition's records must reach the services in order. */
  isOrdered = true;
  /** Records that the stage has finished since the start of the node. */
  processedCount = 0;
  /** Failed attempts since the start of the node. */
  errorCount = 0;
  deadLetterCount = 0;
  /** Records in the stage, and their size. */
  recordCount = 0;
  bytes = 0;
  lastError: StageError | undefined;
  /** Records sent on, by next stage. */
  readonly sentCounts = new Map<string, number>();
  readonly #services: ServicePool;
  #deadLettersInARow = 0;
  /** Set while its dead letters have to wait for space. */
  #fullBlockage: Blockage | undefined;
  /** What its dead letters wait for. */
  readonly #waits = new Set<() => Blockage | undefined>();
  readonly #closing = new AbortController();

  constructor(
    readonly pipelineId: string,
    readonly stageId: string,
    private readonly context: DeliveryContext,
    /** Called when so many records in a row have failed that records can't be the cause. */
    private readonly onFlood: (stageId: string, error: string) => void,
  ) {
    const { channels, rng, limits, nextBatchId, stepAccess: access } = context;
    const { callTimeoutMs: timeoutMs } = limits;
    this.#services = new ServicePool(channels, { timeoutMs, nextBatchId }, rng, {
      ...context,
      pipelineId,
      access,
    });
    this.limits = limits;
    this.health = new ServiceHealth(context.clock);
    this.retryPolicy = {
      maxRetries: limits.retries,
      backoff: { initial: limits.initialBackoffMs, max: limits.maxBackoffMs },
    };
    this.calls = new StageCalls({
      ...context,
      services: this.#services,
      onCall: (took, count) => {
        this.latency.add(took);
        this.throughput.add(context.clock.monotonic(), count);
      },
      onFailure: (error) => this.#setError(error),
    });
  }

  get clock(): Clock {
    return this.context.clock;
  }
  get timers(): Timers {
    return this.context.timers;
  }
  get rng(): Rng {
    return this.context.rng;
  }
  get signal(): AbortSignal {
    return this.context.signal;
  }

  get blockage(): Blockage | undefined {
    const outage = this.recordCount > 0 ? this.health.outage : undefined;
    const [getBlockage] = this.#waits;
    return this.#fullBlockage ?? this.calls.blockage ?? outage ?? getBlockage?.() ??
      this.notices?.wait;
  }

  get notices(): StageNotices | undefined {
    return this.#services.notices;
  }

  update(state: ReplicatedState, stage: Stage, retryPolicy: RetryPolicy): void {
    const { concurrentCalls, concurrentCallsMax } = this.limits;
    const { batch, maxRecordsPerSecond } = stage;
    const batchRecords = Math.min(
      batch.maxRecords || this.context.limits.batchRecords,
      maxRecordsPerSecond || Infinity,
    );
    this.limits = { ...this.context.limits, batchRecords };
    this.calls.batchRecords = batchRecords;
    this.calls.maxRecordsPerSecond = maxRecordsPerSecond;
    this.retryPolicy = retryPolicy;
    this.calls.maxCalls = Math.min(stage.parallelism || concurrentCalls, concurrentCallsMax);
    this.calls.serviceName = stage.selector.serviceName || stage.id;
    this.#services.update(state, stage);
    this.calls.start();
  }

  /** Fails the records that wait. The stage is not used any more. */
  close(error: ConveyorError): void {
    this.#closing.abort(error);
    this.calls.close(error);
    this.#services.close();
  }

  /**
   * Resolves with a result for each record. Fails when the node stops. Replayed records that fail again
   * are no flood: they must not pause the stage for others.
   */
  deliver(
    records: readonly StageRecord[],
    getPermission?: () => SendPermission,
    isReplay = false,
  ): Promise<readonly StageResult[]> {
    return new StageDelivery(this, records, getPermission, isReplay).run();
  }

  /** Until `work` ends, what blocks it also blocks the stage. */
  async waitFor<T>(work: Promise<T>, getBlockage: () => Blockage | undefined): Promise<T> {
    this.#waits.add(getBlockage);
    try {
      return await work;
    } finally {
      this.#waits.delete(getBlockage);
    }
  }

  /** Resolves once the node may store more dead letters. Blocks the stage meanwhile. */
  async waitForDeadLetterSpace(): Promise<void> {
    const { clock, timers, limits, deadLetterBytes, signal } = this.context;
    const { storedDeadLetterBytes: limit } = limits;
    while (deadLetterBytes() >= limit) {
      const reason = `dead letters on this node have reached the limit of ${limit} bytes; replay ` +
        "or discard some";
      this.#fullBlockage ??= { reason, since: clock.wall() };
      await sleep(timers, limits.pollIntervalMs, signal);
      this.#closing.signal.throwIfAborted();
    }
    this.#fullBlockage = undefined;
  }

  /** Counts records that have arrived at the stage, or have left it. */
  count(records: readonly StageRecord[], sign: 1 | -1): void {
    this.recordCount += sign * records.length;
    for (const { bytes } of records) this.bytes += sign * bytes.length;
  }

  onSuccess(): void {
    this.#deadLettersInARow = 0;
    this.processedCount++;
  }

  onError(message: string): void {
    this.errorCount++;
    this.#setError(message);
  }

  onDeadLetter(error: string, isReplay: boolean): void {
    this.deadLetterCount++;
    if (isReplay) return;
    if (++this.#deadLettersInARow < this.limits.deadLettersInARow) return;
    this.#deadLettersInARow = 0;
    this.onFlood(this.stageId, error);
  }

  #setError(message: string): void {
    this.lastError = { message, at: this.clock.wall() };
    this.context.logger.warn("stage failed", {
      pipeline: this.pipelineId,
      stage: this.stageId,
      error: message,
    });
  }
}

export type { Blockage };
