import {
  type Clock,
  ConveyorError,
  DELIVERY_LIMITS,
  type DeliveryLimits,
  type Millis,
  type NodeId,
  type Rng,
  type Timers,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Partition } from "../../buffer/mod.ts";
import type { ServiceSecurity } from "../../credentials/channel.ts";
import type { ControlPlane } from "../../node/api.ts";
import type { PausePipeline, ReplicatedState } from "../../state/mod.ts";
import { type Logger, rateLimited } from "../../telemetry/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import { EvaluationBudget } from "../routing/evaluation_budget.ts";
import { ChannelPool } from "../services/channel_pool.ts";
import { type Connect, connectByGrpc } from "../services/connection.ts";
import { InFlightRecords } from "../services/in_flight_records.ts";
import type { StepAccess } from "../services/step_service.ts";
import { StageTaps } from "../taps/stage_taps.ts";
import { discardBacklog } from "./discard_backlog.ts";
import { PipelineRunner, type PipelineRunnerOptions } from "./pipeline_runner.ts";

export type DispatcherOptions = {
  readonly records: RecordRouter;
  readonly plane: ControlPlane;
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly stepAccess: StepAccess;
  /** Replaces some of `DELIVERY_LIMITS` in tests. */
  readonly limits?: Partial<DeliveryLimits>;
  /** How services are called over TLS. */
  readonly serviceSecurity?: ServiceSecurity;
  /** Replaces gRPC in the simulator. */
  readonly connect?: Connect;
};

/** Time between two reads of the replicated state. */
const SERVICE_REFRESH_INTERVAL_MS: Millis = 5;
/** With many pipelines an update takes long; a longer pause then leaves time for other work. */
const REFRESH_PAUSE_FACTOR = 5;
const REFRESH_PAUSE_MAX_MS: Millis = 200;
const LOG_INTERVAL_MS: Millis = 30_000;

/** Delivers the records of a node. Every pipeline has its own runner, so none holds up another. */
export class Dispatcher {
  readonly taps: StageTaps;
  readonly #options: DispatcherOptions;
  readonly #limits: DeliveryLimits;
  readonly #channels: ChannelPool;
  readonly #inFlight = new InFlightRecords();
  readonly #runnerOptions: PipelineRunnerOptions;
  readonly #runners = new Map<string, PipelineRunner>();
  /** Partitions of pipelines that have no runner yet. */
  readonly #newWork = new Map<string, Set<Partition>>();
  /** Pipelines without a runner for which sources wait. */
  readonly #full = new Set<string>();
  readonly #abort = new AbortController();
  readonly #subscriptions: (() => void)[] = [];
  #cancelTimer = () => {};
  #refreshedAt: Millis = -Infinity;
  #updateTook: Millis = 0;
  #refreshing: Promise<void> | undefined;
  /** `changeCount` of services and pipelines at the last refresh. */
  #seenChanges = { services: -1, pipelines: -1 };
  /** A snapshot or a backup replaces the tables, and their counts start again. */
  #seenPipelines: ReplicatedState["pipelines"] | undefined;
  /** Whether changes are looked for regularly, because records wait. */
  #isPolling = false;
  #batchCount = 0;
  #isStarting = false;
  #isStopping = false;
  /** Whether a stop still waits for pipelines with a blocked stage. */
  #waitsForBlocked = true;
  #onIdle = () => {};

  private constructor(options: DispatcherOptions) {
    const { clock, rng, records, nodeId, logger, timers, stepAccess } = options;
    this.#options = options;
    this.taps = new StageTaps(options);
    const limits = this.#limits = { ...DELIVERY_LIMITS, ...options.limits };
    const connect = options.connect ??
      connectByGrpc({ limits, security: options.serviceSecurity });
    this.#channels = new ChannelPool({ clock, rng, limits, connect });
    const startedAt = Math.round(clock.wall()).toString(36);
    this.#runnerOptions = {
      nodeId,
      writer: records.writer,
      channels: this.#channels,
      inFlight: this.#inFlight,
      nextProbes: new Map(),
      stepAccess,
      budget: new EvaluationBudget(timers),
      taps: this.taps,
      inProgress: { bytes: 0 },
      clock,
      timers,
      rng,
      logger: rateLimited(logger, {
        ...{ clock, intervalMs: LOG_INTERVAL_MS },
        by: ["pipeline", "stage"],
      }),
      limits,
      deadLetterBytes: () => records.deadLetters.bytes,
      nextBatchId: () => `${nodeId}-${startedAt}-${++this.#batchCount}`,
      signal: this.#abort.signal,
      updateServices: () => this.#updateServices(),
      mayCall: () => records.mayCall,
      getCallSignal: () => records.callSignal,
      isFull: (backlog) => records.buffer.flow.freeCapacity([backlog]) === 0,
      isStopping: () => this.#isStopping,
      isOwner: (partition) => records.mayDeliver(partition),
      onFlood: (pipelineId, stageId, error) => this.#pauseStage(pipelineId, stageId, error),
      onProgress: (partition) => this.#onProgress(partition),
    };
  }

  static start(options: DispatcherOptions): Dispatcher {
    const dispatcher = new Dispatcher(options);
    const { records } = options;
    dispatcher.#subscriptions.push(
      records.onRecords((partition, pipelineIds) => dispatcher.#add(partition, pipelineIds)),
      records.onPipelineChange(() => dispatcher.#scheduleRefresh()),
    );
    records.onFull = (pipelineIds) => {
      for (const id of pipelineIds) {
        const runner = dispatcher.runner(id);
        if (runner === undefined) dispatcher.#full.add(id);
        else runner.onFull();
      }
    };
    dispatcher.#addStored(() => true);
    return dispatcher;
  }

  runner(pipelineId: string): PipelineRunner | undefined {
    return this.#runners.get(pipelineId);
  }

  runners(): Iterable<[pipelineId: string, runner: PipelineRunner]> {
    return this.#runners;
  }

  /** Records that a registered service is processing for this node. */
  recordsInFlight(serviceId: string): number {
    return this.#inFlight.count(serviceId);
  }

  /**
   * Starts no more batches, and waits for those in progress. After `graceMs` it cancels them, and much
   * sooner if they wait for a blocked stage; the next start repeats them.
   */
  async stop(graceMs: Millis): Promise<void> {
    this.#isStopping = true;
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#cancelTimer();
    const idle = new Promise<void>((resolve) => this.#onIdle = resolve);
    const { timers } = this.#options;
    const cancelAbort = timers.after(graceMs, () => this.#abort.abort());
    const cancelShort = timers.after(Math.min(graceMs, this.#limits.blockedGraceMs), () => {
      this.#waitsForBlocked = false;
      this.#checkIdle();
    });
    this.#checkIdle();
    await idle;
    cancelAbort();
    cancelShort();
    this.#abort.abort();
    this.taps.close();
    for (const runner of this.#runners.values()) runner.close();
    this.#channels.close();
  }

  /** Adds the partitions that have records for the selected pipelines. */
  #addStored(isSelected: (pipelineId: string) => boolean): void {
    for (const source of this.#options.records.buffer.sources()) {
      for (const partition of source.partitions()) {
        const pipelineIds = [...partition.pipelineIds()].filter(isSelected);
        if (pipelineIds.length > 0) this.#add(partition, pipelineIds);
      }
    }
  }

  #add(partition: Partition, pipelineIds: Iterable<string>): void {
    for (const id of pipelineIds) {
      const runner = this.#runners.get(id);
      if (runner !== undefined) runner.add(partition);
      else {
        const partitions = this.#newWork.get(id) ?? new Set();
        this.#newWork.set(id, partitions.add(partition));
        this.#scheduleRefresh();
      }
    }
    // While nothing waited, a pause can have ended.
    if (!this.#isPolling) {
      this.#isPolling = true;
      this.#scheduleRefresh();
    }
    this.#startBatches();
  }

  /** Starts batches in a later event-loop turn: once for many changes. */
  #startBatches(): void {
    if (this.#isStarting || this.#isStopping) return;
    this.#isStarting = true;
    queueMicrotask(() => {
      this.#isStarting = false;
      for (const runner of this.#runners.values()) runner.start();
    });
  }

  #onProgress(partition: Partition): void {
    this.#options.records.onProgress(partition);
    if (this.#isStopping) this.#checkIdle();
    else this.#startBatches();
  }

  #checkIdle(): void {
    for (const runner of this.#runners.values()) {
      if (runner.isBusy && (this.#waitsForBlocked || !runner.isBlocked)) return;
    }
    this.#onIdle();
  }

  /** So many failures in a row are rather an outage than bad records. */
  #pauseStage(pipelineId: string, stageId: string, error: string): void {
    const { deadLettersInARow } = this.#limits;
    const reason = `${deadLettersInARow} records in a row failed, the last one with: ${error}`;
    this.#runnerOptions.logger.error("stage paused itself", {
      pipeline: pipelineId,
      stage: stageId,
      reason,
    });
    const applied = this.#replicatePause({ type: "pause_pipeline", pipelineId, stageId, reason });
    this.#runners.get(pipelineId)?.pause(stageId, reason, applied);
  }

  /** Resolves once this node has applied the pause. Only a replicated pause can be resumed. */
  async #replicatePause(command: PausePipeline): Promise<void> {
    const { plane, timers } = this.#options;
    for (;;) {
      try {
        await plane.propose(command);
        return await plane.read(() => {}, { consistency: "linearizable" });
      } catch (error) {
        if (error instanceof ConveyorError && error.code === "not_found") return;
        await sleep(timers, this.#limits.pollIntervalMs, this.#abort.signal);
      }
    }
  }

  /** A service that has left, or a paused stage, must not get another call, so this comes before each. */
  async #updateServices(): Promise<void> {
    const isCurrent = await this.#options.plane.read(
      ({ services, pipelines }) =>
        pipelines === this.#seenPipelines &&
        services.changeCount === this.#seenChanges.services &&
        pipelines.changeCount === this.#seenChanges.pipelines,
      { consistency: "stale" },
    );
    if (!isCurrent) await this.#refresh();
  }

  #scheduleRefresh(): void {
    if (this.#isStopping) return;
    this.#refresh().catch((error) => {
      this.#runnerOptions.logger.error("cannot read the pipelines; retrying", {
        error: `${error}`,
      });
      this.#setTimer();
    });
  }

  /** Reads pipelines and services. Concurrent callers share one refresh. */
  #refresh(): Promise<void> {
    this.#refreshing ??= this.#readState().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  async #readState(): Promise<void> {
    const { plane, records, clock, timers } = this.#options;
    const pause = Math.min(this.#updateTook * REFRESH_PAUSE_FACTOR, REFRESH_PAUSE_MAX_MS);
    const earliest = this.#refreshedAt + Math.max(SERVICE_REFRESH_INTERVAL_MS, pause);
    if (clock.monotonic() < earliest) await sleep(timers, earliest - clock.monotonic());
    this.#refreshedAt = clock.monotonic();
    await records.refresh();
    await plane.read((state) => {
      const startedAt = clock.monotonic();
      this.#updateRunners(state);
      this.#updateTook = clock.monotonic() - startedAt;
    }, { consistency: "stale" });
    this.#channels.closeIdle();
    this.#startBatches();
    this.#setTimer();
  }

  /** Only pipelines with records need a runner. */
  #updateRunners(state: ReplicatedState): void {
    const { pipelines, buffer } = this.#options.records;
    this.#seenPipelines = state.pipelines;
    this.#seenChanges = {
      services: state.services.changeCount,
      pipelines: state.pipelines.changeCount,
    };
    for (const backlog of buffer.backlogs()) {
      const { pipelineId } = backlog;
      const routes = pipelines.get(pipelineId);
      if (routes === undefined) {
        if (backlog.waiting > 0) void this.#discardDeleted(pipelineId);
        continue;
      }
      let runner = this.#runners.get(pipelineId);
      if (runner === undefined) {
        if (backlog.waiting === 0) continue;
        runner = new PipelineRunner(routes, backlog, this.#runnerOptions);
        this.#runners.set(pipelineId, runner);
      }
      runner.update(state, routes);
      runner.resume();
      for (const partition of this.#newWork.get(pipelineId) ?? []) runner.add(partition);
      this.#newWork.delete(pipelineId);
      if (this.#full.delete(pipelineId)) runner.onFull();
    }
  }

  /** Records of a deleted pipeline become dead letters, unless the pipeline comes back. */
  async #discardDeleted(pipelineId: string): Promise<void> {
    const { plane, records, timers } = this.#options;
    const { removedStageGraceMs } = this.#limits;
    const runner = this.#runners.get(pipelineId);
    if (this.#discarding.has(pipelineId)) return;
    this.#discarding.add(pipelineId);
    try {
      // The offsets of built-in sources are deleted with their pipeline, so it cannot continue.
      const isFinal = runner?.routes.spec.stages
        .some(({ stageType, builtin }) => stageType === "source" && builtin !== "");
      if (!isFinal) await sleep(timers, removedStageGraceMs, this.#abort.signal);
      // After a start this node can lag behind, so only a linearizable read proves the deletion.
      const exists = await plane.read(
        ({ pipelines }) => pipelines.get(pipelineId) !== undefined,
        { consistency: "linearizable" },
      );
      if (exists || this.#isStopping) return;
      this.#runners.delete(pipelineId);
      runner?.close();
      await discardBacklog(pipelineId, records, () => {
        return records.deadLetters.bytes < this.#limits.storedDeadLetterBytes;
      });
      // What is left goes to a new pipeline with the same id.
      this.#newWork.delete(pipelineId);
      this.#addStored((id) => id === pipelineId);
    } catch (error) {
      if (this.#abort.signal.aborted) return;
      const fields = { pipeline: pipelineId, error: `${error}` };
      this.#runnerOptions.logger.warn("cannot discard the records of a deleted pipeline", fields);
    } finally {
      this.#discarding.delete(pipelineId);
    }
  }

  readonly #discarding = new Set<string>();

  /** While records wait, changes of pipelines and services are looked for. */
  #setTimer(): void {
    this.#cancelTimer();
    if (this.#isStopping) return;
    const { timers, records } = this.#options;
    const hasBacklog = [...records.buffer.backlogs()].some(({ waiting }) => waiting > 0);
    this.#isPolling = hasBacklog;
    if (!hasBacklog) return;
    this.#cancelTimer = timers.after(this.#limits.pollIntervalMs, () => this.#scheduleRefresh());
  }
}
