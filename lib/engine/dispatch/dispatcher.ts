import { BacklogProblems } from "./backlog_problems.ts";
import {
  type Cancel,
  ConveyorError,
  DELIVERY_LIMITS,
  type DeliveryLimits,
  type Millis,
  type NodeId,
} from "../../base/mod.ts";
import { sleep, waitAtMost } from "../../base/wait.ts";
import type { Partition } from "../buffer/mod.ts";
import type { Certificates, Reloaded } from "../../base/credentials/mod.ts";
import type { Deferral } from "./core/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { type Env, rateLimited } from "../../base/telemetry/mod.ts";
import type { NodeKeys } from "../keys/node_keys.ts";
import type { RecordRouter } from "../record_router.ts";
import { EvaluationBudget } from "../routing/evaluation_budget.ts";
import { PipelineChanges } from "../routing/watch_changes.ts";
import { ChannelPool } from "../services/channel_pool.ts";
import { connectByGrpc } from "../services/connect_by_grpc.ts";
import type { Connect } from "../services/connection.ts";
import { InFlightRecords } from "../services/in_flight_records.ts";
import { MisroutedRecords } from "../services/misrouted_records.ts";
import type { StepAccess, StepService } from "../services/step_service.ts";
import { StageTaps } from "../taps/stage_taps.ts";
import { findDelivery, flushForDeparture } from "./departing_lanes.ts";
import { discardBacklog } from "./discard_backlog.ts";
import { HeldBatches } from "./held_batches.ts";
import {
  PipelineRunner,
  type PipelineRunnerOptions,
  type RunnerEvents,
} from "./pipeline_runner.ts";
import { hasLocalDlq } from "./plan.ts";
import { getOwnedPartitions, type PausePipeline, publicSourceOf } from "../../cluster/state/mod.ts";

export type DispatcherOptions = Env & {
  readonly records: RecordRouter;
  readonly plane: ControlPlane;
  readonly nodeId: NodeId;
  readonly stepAccess: StepAccess;
  /** A job keeps the keys of `dedupe` itself. */
  readonly keys?: NodeKeys | undefined;
  /** Replaces some of `DELIVERY_LIMITS` in tests. */
  readonly limits?: Partial<DeliveryLimits>;
  /** For calls to services over TLS. */
  readonly certificates?: Reloaded<Certificates> | undefined;
  /** Replaces gRPC in the simulator. */
  readonly connect?: Connect;
};

const LOG_INTERVAL_MS: Millis = 30_000;
/** Registrations within this time wake the pipelines once. */
const SERVICE_WAKE_MS: Millis = 20;
/** How soon an idle sink with `exactlyOnce` notices a restore. */
const AUDIT_INTERVAL_MS: Millis = 5_000;

/** Gives every pipeline with records a runner, and tells the runners of what they wait for. */
export class Dispatcher implements RunnerEvents {
  readonly taps: StageTaps;
  readonly held: HeldBatches;
  readonly misrouted: MisroutedRecords;
  readonly backlogProblems: BacklogProblems;
  isStopping = false;
  readonly #options: PipelineRunnerOptions;
  readonly #runners = new Map<string, PipelineRunner>();
  /** Runners with a deferred call. Those in `#waitingForCalls` wait for the end of another one. */
  readonly #deferred = new Set<PipelineRunner>();
  readonly #waitingForCalls = new Set<PipelineRunner>();
  /** Deleted pipelines whose records are becoming dead letters. */
  readonly #discarding = new Set<string>();
  /** Runners of deleted pipelines, until their batches have ended. */
  readonly #deleted = new Set<PipelineRunner>();
  readonly #changes = new PipelineChanges();
  readonly #abort = new AbortController();
  readonly #unwatch: Cancel;
  #cancelWake: Cancel | undefined;
  #cancelAudit: Cancel | undefined;
  /** Whether a stop still waits for pipelines with a blocked stage. */
  #waitsForBlocked = true;
  #onStopped = () => {};

  private constructor(options: DispatcherOptions) {
    const { clock, rng, records, nodeId, logger, timers } = options;
    const limits = { ...DELIVERY_LIMITS, ...options.limits };
    const connect = options.connect ??
      connectByGrpc({ limits, certificates: options.certificates });
    const startedAt = Math.round(clock.wall()).toString(36);
    let batchCount = 0;
    this.taps = new StageTaps(options);
    this.held = new HeldBatches({
      ...{ records, timers, limits, onChange: () => this.onIdle() },
      onRewound: (partition) => this.#add(partition, partition.pipelineIds()),
    });
    this.#options = {
      held: this.held,
      ...options,
      limits,
      access: options.stepAccess,
      channels: new ChannelPool({ clock, timers, rng, limits, connect }),
      inFlight: new InFlightRecords(),
      nextProbes: new Map(),
      budget: new EvaluationBudget(timers, clock),
      taps: this.taps,
      logger: rateLimited(logger, {
        ...{ clock, intervalMs: LOG_INTERVAL_MS },
        by: ["pipeline", "stage"],
      }),
      nextBatchId: () => `${nodeId}-${startedAt}-${++batchCount}`,
      signal: this.#abort.signal,
      events: this,
    };
    records.deadLetters.limitBytes = limits.storedDeadLetterBytes;
    this.misrouted = new MisroutedRecords(this.#options.channels, logger, clock);
    this.backlogProblems = new BacklogProblems(records, clock);
    this.#unwatch = records.watch({
      onRecords: (partition, pipelineIds) => this.#add(partition, pipelineIds),
      deliveryOf: (partition) => findDelivery(this, partition),
      onDeparting: (partition) => flushForDeparture(this, partition),
      onFull: (pipelineIds) => {
        for (const id of pipelineIds) {
          const runner = this.#runners.get(id);
          if (runner?.routes.spec.whenFull === "dead_letter") runner.driver.send({ type: "full" });
        }
      },
      onPipelinesChanged: () => this.#updatePipelines(this.#changes.take(records.state.pipelines)),
      onServicesChanged: () => {
        this.#cancelWake ??= timers.after(SERVICE_WAKE_MS, () => {
          this.#cancelWake = undefined;
          this.misrouted.check(records.state);
          wake(this.#deferred);
        });
      },
      onResumed: () => wake(this.#deferred),
      onDeadLetterSpace: () => {
        wake(new Set(this.#runners.values()));
        this.#updatePipelines();
      },
      hasRunner: (id) =>
        this.#runners.has(id) || this.#deleted.values().some(({ routes }) => routes.spec.id === id),
    });
  }

  static start(options: DispatcherOptions): Dispatcher {
    const dispatcher = new Dispatcher(options);
    dispatcher.#updatePipelines();
    return dispatcher;
  }

  get isJob(): boolean {
    return this.#options.access.mode.job !== undefined;
  }

  get keys(): NodeKeys | undefined {
    return this.#options.keys;
  }

  get runners(): ReadonlyMap<string, PipelineRunner> {
    return this.#runners;
  }

  runner(pipelineId: string): PipelineRunner | undefined {
    return this.#runners.get(pipelineId);
  }

  /** Creates the steps of these pipelines, which otherwise wait for their first record. Returns them by pipeline and stage. */
  openPipelines(ids: readonly string[]): Map<string, ReadonlyMap<string, StepService>> {
    this.#startRunners(ids.filter((id) => !this.#runners.has(id)));
    return new Map(ids.map((id) => [id, this.#runners.get(id)?.listSteps() ?? new Map()]));
  }

  /** Lets the sinks with `exactlyOnce` compare their databases, if this node owns partitions for them. */
  async audit(): Promise<void> {
    const { records: { pipelines }, plane: { localState }, nodeId } = this.#options;
    const sourceIds = new Set(getOwnedPartitions(localState, nodeId).map((it) => it.sourceId));
    const all = [...sourceIds].flatMap((id) =>
      pipelines.allPipelinesOf(localState, publicSourceOf(id))
    );
    const ids = [...new Set(all)].filter((id) => pipelines.get(id)?.hasExactlyOnce);
    this.openPipelines(ids);
    // A job must not touch the databases of other jobs, whose pipelines are disabled.
    const enabled = ids.filter((id) => pipelines.get(id)?.spec.enabled);
    await Promise.all(enabled.map((id) => this.#runners.get(id)?.audit()));
  }

  /** Records that a registered service is processing for this node. */
  recordsInFlight(serviceId: string): number {
    return this.#options.inFlight.count(serviceId);
  }

  /**
   * Starts no more batches, and waits for those in progress; built-in sinks end after their open write. After
   * `graceMs` it cancels the calls, and much sooner if batches wait for a blocked stage. It stores the records
   * that are finished by then, and keeps the receipts of the others, unless `graceMs` is 0.
   */
  async stop(graceMs: Millis): Promise<void> {
    const { timers, limits, channels } = this.#options;
    this.isStopping = true;
    this.#cancelAudit?.();
    const stopped = new Promise<void>((resolve) => this.#onStopped = resolve);
    const cancelLong = timers.after(graceMs, this.#onStopped);
    const cancelShort = timers.after(Math.min(graceMs, limits.blockedGraceMs), () => {
      this.#waitsForBlocked = false;
      this.onIdle();
    });
    const runners = [...this.#runners.values()];
    const halt = () => runners.forEach((runner) => runner.calls.halt());
    // A record is finished only when all sinks have it.
    for (const runner of runners) if (runner.hasOneSink) runner.calls.halt();
    const cancelHalt = timers.after(limits.drainSinksMs, halt);
    // A later call could be cancelled after its write, and would then be repeated.
    const cancelLast = timers.after(graceMs * limits.callingShareOfGrace, () => {
      for (const runner of runners) runner.calls.refuse();
      this.onIdle();
    });
    this.onIdle();
    await stopped;
    this.held.close();
    for (
      const cancel of [
        cancelLong,
        cancelShort,
        cancelHalt,
        cancelLast,
        this.#unwatch,
        this.#cancelWake,
      ]
    ) {
      cancel?.();
    }
    if (graceMs > 0) {
      halt();
      this.#abort.abort();
      await this.#briefly(runners.map((runner) => runner.calls.whenEnded()));
      await this.#briefly(runners.map((runner) => runner.closeAndKeep()));
    }
    this.held.close();
    for (const runner of [...this.#runners.values(), ...this.#deleted]) runner.close();
    this.#abort.abort();
    this.taps.close();
    channels.close();
    await this.keys?.stop();
  }

  /** A stop does not wait for a step or a disk that hangs. */
  async #briefly(tasks: readonly Promise<void>[]): Promise<void> {
    const { timers, limits } = this.#options;
    await waitAtMost(timers, limits.stopStepMs, Promise.all(tasks));
  }

  onIdle(): void {
    if (!this.isStopping) return;
    // A call that is cancelled can have been written, and would be repeated.
    const isAwaited = (
      { driver: { isBusy, core }, calls, onlyWaitsForMemory }: PipelineRunner,
    ) =>
      isBusy && !calls.hasHalted && !onlyWaitsForMemory &&
      (this.#waitsForBlocked || !core.isBlocked || core.expectsAnswer);
    if (this.#runners.values().some(isAwaited)) return;
    this.held.flushAll();
    if (!this.held.isBusy) this.#onStopped();
  }

  /** The only end of a runner before the node stops. */
  onOver(runner: PipelineRunner): void {
    const { id } = runner.routes.spec;
    const isCurrent = this.#runners.get(id) === runner;
    if (this.isStopping || !runner.isOver || !(isCurrent || this.#deleted.has(runner))) return;
    runner.close();
    for (const set of [this.#deleted, this.#deferred, this.#waitingForCalls]) set.delete(runner);
    if (isCurrent) this.#runners.delete(id);
    this.#updatePipelines();
  }

  onDeferred(runner: PipelineRunner, { kind, until }: Deferral): void {
    this.#deferred.add(runner);
    const needsService = kind === "busy" || kind === "unreachable";
    if (needsService && until === Infinity) this.#waitingForCalls.add(runner);
  }

  onCallEnded(hasRecovered: boolean): void {
    wake(this.#waitingForCalls);
    if (hasRecovered) wake(this.#deferred);
  }

  /** Only a replicated pause can be resumed. */
  async replicatePause(command: PausePipeline): Promise<void> {
    const { plane, timers, limits, signal } = this.#options;
    while (!signal.aborted) {
      try {
        await plane.propose(command);
        return await plane.read(() => {}, { consistency: "linearizable" });
      } catch (error) {
        if (error instanceof ConveyorError && error.code === "not_found") return;
        await sleep(timers, limits.ownerRetryMs, signal).catch(() => {});
      }
    }
  }

  #add(partition: Partition, pipelineIds: Iterable<string>): void {
    const { records } = this.#options;
    this.held.check(partition);
    for (const id of pipelineIds) {
      const routes = records.pipelines.get(id);
      if (!this.#runners.has(id) && routes !== undefined) {
        const hasAll = partition.countWaiting(id) === records.buffer.backlog(id).waiting;
        this.#startRunners([id], hasAll ? [partition] : undefined);
      }
      this.#runners.get(id)?.add(partition);
      if (routes === undefined) void this.#discardDeleted(id);
    }
  }

  /** Without `ids`, for all. */
  #updatePipelines(ids?: readonly string[]): void {
    const { records: { buffer, pipelines } } = this.#options;
    const started: string[] = [];
    const backlogs = ids && Array.from(new Set(ids), (id) => buffer.peekBacklog(id));
    for (const { pipelineId: id, waiting } of backlogs ?? buffer.backlogs()) {
      const runner = this.#runners.get(id);
      this.held.flushIfDrained(id);
      if (pipelines.get(id) === undefined) {
        if (waiting > 0 || runner !== undefined) void this.#discardDeleted(id);
      } else if (runner !== undefined) runner.onPipelinesChanged();
      else if (waiting > 0) started.push(id);
    }
    this.#startRunners(started);
    if (!this.isJob) this.#openLocalDlqs(ids);
    this.#scheduleAudit();
  }

  /** The sink of a `dlq` restricts its files when it opens, which must not wait for a record. */
  #openLocalDlqs(ids: readonly string[] | undefined): void {
    const { pipelines } = this.#options.records.state;
    const changed = ids?.flatMap((id) => pipelines.get(id) ?? []) ?? [...pipelines.values()];
    const withFiles = changed.filter(({ spec }) => hasLocalDlq(spec));
    this.openPipelines([...new Set(withFiles.map(({ spec }) => spec.id))]);
  }

  #scheduleAudit(): void {
    const { records, timers } = this.#options;
    if (this.isStopping || !records.state.pipelines.hasExactlyOnce) return;
    this.#cancelAudit ??= timers.after(AUDIT_INTERVAL_MS, async () => {
      await this.audit();
      this.#cancelAudit = undefined;
      this.#scheduleAudit();
    });
  }

  /** Gives each the partitions that have records for it, of `partitions` or of all. */
  #startRunners(pipelineIds: readonly string[], partitions?: readonly Partition[]): void {
    const { records: { buffer, pipelines } } = this.#options;
    if (pipelineIds.length === 0 || this.isStopping) return;
    const started = new Map<string, PipelineRunner>();
    for (const id of pipelineIds) {
      const routes = pipelines.get(id);
      if (routes) started.set(id, new PipelineRunner(routes, this.#options));
    }
    for (const [id, runner] of started) this.#runners.set(id, runner);
    for (const partition of partitions ?? buffer.partitions()) {
      for (const id of partition.pipelineIds()) started.get(id)?.add(partition);
    }
  }

  /** Records of a deleted pipeline become dead letters, unless the pipeline comes back. */
  async #discardDeleted(pipelineId: string): Promise<void> {
    const { plane, records, timers, limits, logger, signal } = this.#options;
    if (this.#discarding.has(pipelineId) || this.isStopping) return;
    this.#discarding.add(pipelineId);
    try {
      // The offsets of built-in sources are deleted with their pipeline, so it cannot continue.
      const isFinal = this.#runners.get(pipelineId)?.routes.spec.stages
        .some(({ stageType, builtin }) => stageType === "source" && builtin !== "");
      const hasRecords = records.buffer.backlog(pipelineId).waiting > 0;
      if (hasRecords && !isFinal) await sleep(timers, limits.removedStageGraceMs, signal);
      // After a start this node can lag behind, so only a linearizable read proves the deletion.
      const exists = await plane.read(({ pipelines }) => pipelines.get(pipelineId) !== undefined, {
        consistency: "linearizable",
      });
      if (this.isStopping) return;
      if (!exists) {
        const runner = this.#runners.get(pipelineId);
        this.#runners.delete(pipelineId);
        if (runner !== undefined) this.#deleted.add(runner);
        runner?.onDeleted();
        await discardBacklog(pipelineId, records);
      }
    } catch (error) {
      if (signal.aborted) return;
      const fields = { pipeline: pipelineId, error: `${error}` };
      logger.warn("cannot discard the records of a deleted pipeline; retrying", fields);
      await sleep(timers, limits.ownerRetryMs, signal).catch(() => {});
    } finally {
      this.#discarding.delete(pipelineId);
    }
    // What is left waits for space, or goes to a new pipeline with the same id.
    this.#updatePipelines();
  }
}

function wake(runners: Set<PipelineRunner>): void {
  if (runners.size === 0) return;
  const all = [...runners];
  runners.clear();
  for (const { driver } of all) driver.send({ type: "wake" });
}
