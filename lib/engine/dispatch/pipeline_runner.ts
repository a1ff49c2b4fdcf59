import type { Millis, NodeId } from "../../base/mod.ts";
import type { Partition, PipelineBacklog } from "../buffer/mod.ts";
import {
  type CallKind,
  type CallOutcome,
  DEAD_LETTER_STAGE,
  type Deferral,
  type LaneKey,
  type Refusal,
  type StageStatus,
  type TakeRequest,
} from "./core/mod.ts";
import type { RecordList, StepRecord } from "../../model/record/mod.ts";
import {
  isInternalSource,
  type PartitionPause,
  type PausePipeline,
} from "../../cluster/state/mod.ts";
import {
  type Backlog,
  NO_PROBLEMS,
  type StageNotices,
  type StageProblem,
} from "../../steps/mod.ts";
import { BatchRouter, type SentCounts } from "../routing/batch_router.ts";
import type { EvaluationBudget } from "../routing/evaluation_budget.ts";
import type { PipelineRoutes } from "../routing/pipeline_routes.ts";
import { entryStagesFor } from "../routing/source_route.ts";
import type { StepService } from "../services/step_service.ts";
import { ServicePool, type ServicePoolOptions } from "../services/service_pool.ts";
import { Deliveries } from "./deliveries.ts";
import { DeliveryMemory } from "./delivery_memory.ts";
import {
  PipelineDriver,
  type PipelinePorts,
  type PipelineVersion,
  type TakenBatch,
} from "./pipeline_driver.ts";
import type { NodeKeys } from "../keys/node_keys.ts";
import { OpenBatches } from "../keys/open_batches.ts";
import { PipelinePauses } from "./pipeline_pauses.ts";
import { PipelineWarnings } from "./pipeline_warnings.ts";
import { calledStages, planOf } from "./plan.ts";
import { passesOf, type TransformPass } from "./transform_pass.ts";
import { StoredBatch, type StoredBatchOptions } from "./stored_batch.ts";
import { findSourcePartition } from "./rewinds.ts";
import { OpenCalls, type OpenCallsOptions } from "./open_calls.ts";

export type PipelineRunnerOptions =
  & StoredBatchOptions
  & Omit<ServicePoolOptions, "pipelineId">
  & OpenCallsOptions
  & {
    readonly nodeId: NodeId;
    readonly budget: EvaluationBudget;
    readonly keys?: NodeKeys | undefined;
    /** Aborted when the node stops. */
    readonly signal: AbortSignal;
    readonly events: RunnerEvents;
  };

/** What runners tell their dispatcher, and ask it. */
export interface RunnerEvents {
  readonly isStopping: boolean;
  /** Resolves once this node has applied the pause. */
  replicatePause(command: PausePipeline): Promise<void>;
  onDeferred(runner: PipelineRunner, deferral: Deferral): void;
  /** `hasRecovered`: the service had failed before. */
  onCallEnded(hasRecovered: boolean): void;
  onIdle(): void;
  /** See `PipelineRunner.isOver`. */
  onOver(runner: PipelineRunner): void;
}

/** In case no event ends the wait. */
const LONGEST_WAIT_MS: Millis = 10_000;

/** Connects the driver of a pipeline to the records and services of a node. */
export class PipelineRunner implements PipelinePorts {
  readonly driver: PipelineDriver;
  readonly sentCounts: SentCounts = new Map();
  readonly warnings: PipelineWarnings;
  readonly pauses: PipelinePauses;
  readonly calls: OpenCalls;
  #pools = new Map<string, ServicePool>();
  readonly #deadLetterListeners = new WeakMap<ServicePool, (record: StepRecord) => void>();
  #passes: ReadonlyMap<string, TransformPass> = new Map();
  /** The stored pipeline that the plan was made of. */
  #planned: unknown;
  #isDeleted = false;
  /** Partitions whose records were left for the node of the pipeline, or for the end of a pause of their source. */
  readonly #skipped = new Set<Partition>();
  readonly #deliveries: Deliveries;
  readonly #openBatches = new OpenBatches();
  readonly #memory: DeliveryMemory;
  /** Blockages from before the pipeline gave its memory back. A stage without records has none of its own. */
  readonly #earlierBlockages = new Map<string, StageStatus["blockage"]>();
  readonly #firstBacklog: PipelineBacklog;

  constructor(
    public routes: PipelineRoutes,
    private readonly options: PipelineRunnerOptions,
  ) {
    const pipelineId = routes.spec.id;
    this.#firstBacklog = this.backlog;
    this.warnings = new PipelineWarnings(pipelineId, options);
    this.pauses = new PipelinePauses(pipelineId, options);
    this.#deliveries = new Deliveries(options.plane, options.clock.wall());
    this.#memory = new DeliveryMemory(options.records.memory, options.timers, {
      whenAdmitted: () => options.records.startGate?.whenAdmitted(pipelineId),
      isBlocked: () => this.driver.core.isBlocked && !options.events.isStopping,
      stepBack: () => this.#stepBack(),
      wake: () => this.driver.send({ type: "wake" }),
    });
    this.calls = new OpenCalls(options, this.#memory);
    this.driver = new PipelineDriver(this.#makeVersion(), this, { ...options, pipelineId });
  }

  private get backlog(): PipelineBacklog {
    return this.options.records.buffer.backlog(this.routes.spec.id);
  }

  /** Whether a new pipeline has its id. The runner then finishes its batches, and leaves the rest to a new one. */
  get isSucceeded(): boolean {
    return this.backlog !== this.#firstBacklog;
  }

  /** The status that the core has, with the pauses of partitions. */
  statusOf(stageId: string): StageStatus {
    const status = this.driver.core.statusOf(stageId);
    const blockage = status.blockage ?? this.#earlierBlockages.get(stageId);
    return { ...status, blockage: blockage ?? this.pauses.blockageOf(stageId) };
  }

  get isBlocked(): boolean {
    return this.driver.core.isBlocked || this.#earlierBlockages.size > 0;
  }

  /** A stop does not wait for the turn of such a pipeline. */
  get onlyWaitsForMemory(): boolean {
    return this.#memory.isWaiting && this.calls.count === this.#memory.passCount;
  }

  /** Returns the built-in transforms and sinks, also the `dlq`, by the ids of their stages. */
  listSteps(): Map<string, StepService> {
    return new Map(
      this.#pools.values().flatMap(({ stage, step }) => step ? [[stage.id, step] as const] : []),
    );
  }

  /** Undefined unless the stage has a built-in step. */
  noticesOf(stageId: string): StageNotices | undefined {
    return this.#pools.get(stageId)?.notices;
  }

  /** The time that its built-in transforms have computed since the last call. */
  takeTransformMs(): Millis {
    return this.calls.slices.takeTimedMs();
  }

  /** The partition may have records for the pipeline, or another owner. */
  add(lane: Partition): void {
    if (this.driver.endStaleBatches(lane)) this.#memory.endRest();
    this.driver.send({ type: "records", lane });
  }

  onPipelinesChanged(): void {
    this.driver.send({ type: "tick" });
    if (this.#skipped.size === 0 || this.#isElsewhere) return;
    const skipped = [...this.#skipped];
    this.#skipped.clear();
    for (const lane of skipped) this.add(lane);
  }

  /** Whether an operator has paused the source stage at which the records of the partition enter. */
  isSourcePaused({ sourceId }: Partition): boolean {
    const state = this.options.plane.localState;
    const pauses = state.pipelines.get(this.routes.spec.id)?.pauses;
    if (pauses === undefined || pauses.size === 0) return false;
    return entryStagesFor(this.routes, sourceId, state).some((id) => pauses.has(id));
  }

  /** Audits the sinks with `exactlyOnce`. A sink reports what it finds, and an outage shows with its next record. */
  async audit(): Promise<void> {
    const { signal, limits, timers } = this.options;
    if (this.#isElsewhere) return;
    const late = new AbortController();
    const cancel = timers.after(limits.callTimeoutMs, () => late.abort());
    const either = AbortSignal.any([signal, late.signal]);
    await Promise.allSettled(this.#pools.values().map(({ step }) => step?.audit(either)));
    cancel();
  }

  /** The batches in progress become dead letters, and no others start. */
  onDeleted(): void {
    this.#isDeleted = true;
    this.#memory.endRest();
    this.calls.sinks.keepOnly(new Set());
    this.driver.send({ type: "go_back" });
    this.#closePools();
  }

  close(): void {
    this.driver.close();
    this.#memory.close();
    this.#closePools();
  }

  /** Whether its pipeline is gone, and its last batch has ended. */
  get isOver(): boolean {
    return !this.driver.isBusy && (this.#isDeleted || this.isSucceeded);
  }

  get hasOneSink(): boolean {
    return this.routes.stages.filter(({ stageType }) => stageType === "sink").length === 1;
  }

  /** As `close`, but stores what the sinks have answered. */
  closeAndKeep(): Promise<void> {
    // Built-in steps keep nothing for which the order of records with different targets matters.
    const byTarget = this.hasOneSink && this.routes.stages.every(({ builtin }) => builtin !== "");
    this.#closePools();
    return this.driver.closeAndKeep(byTarget);
  }

  findChange(): PipelineVersion | undefined {
    const { plane, records } = this.options;
    const stored = plane.localState.pipelines.get(this.backlog.pipelineId);
    if (stored === undefined || stored === this.#planned || this.#isDeleted) return undefined;
    records.refresh();
    if (this.isOver) return undefined;
    this.#memory.endRest();
    const before = this.routes;
    this.routes = records.pipelines.get(this.backlog.pipelineId) ?? before;
    // The waiting records are sent again, along other edges.
    if (graphOf(before) !== graphOf(this.routes)) this.sentCounts.clear();
    if (before.spec !== this.routes.spec) this.warnings.conditions.clear();
    return this.#makeVersion();
  }

  take(lane: LaneKey, request: TakeRequest, recordsInProgress: number): TakenBatch | Refusal {
    const { backlog, options } = this;
    const { limits, records, events } = options;
    const partition = lane as Partition;
    const isSkipped = this.#isElsewhere || this.isSourcePaused(partition);
    if (isSkipped) this.#skipped.add(partition);
    if (events.isStopping || this.#isDeleted || this.isSucceeded) return "later";
    if (!this.#memory.mayTake(request.isFirst)) return "later";
    options.held.check(partition);
    // A stale batch must end first: the next batch has the same records, and needs its receipts.
    if (this.driver.endStaleBatches(lane)) return "empty";
    const available = backlog.waiting - recordsInProgress - backlog.capacity.exemptCount -
      options.held.countOf(backlog.pipelineId);
    const hasTooFew = available > 0 && available < request.minRecords &&
      partition.departure === undefined;
    if (hasTooFew && !partition.hasMoreBytes(backlog.pipelineId, limits.batchBytes)) {
      return "too_few";
    }
    // Without a copy of its key, a repeated post would get another number from the next owner.
    const needsCopy = this.routes.hasExactlyOnce && isInternalSource(partition.sourceId);
    const slice = partition.take(
      backlog.pipelineId,
      { records: request.records, bytes: limits.batchBytes, needsCopy },
      {
        isOwner: !isSkipped && !this.pauses.has(partition) && records.mayDeliver(partition),
        isOrdered: request.isOrdered,
      },
    );
    if (slice === undefined) return "empty";
    return new StoredBatch(
      partition,
      slice,
      () => this.#isDeleted,
      () => this.pauses.has(partition),
      this.#deliveries,
      options,
      this.#onDeadLetter,
      this.#openBatches.add(slice),
      this.#memory,
    );
  }

  #stepBack(): void {
    for (const id of [...this.routes.stages.map((it) => it.id), DEAD_LETTER_STAGE]) {
      const { blockage } = this.driver.core.statusOf(id);
      if (blockage !== undefined) this.#earlierBlockages.set(id, blockage);
    }
    this.driver.send({ type: "go_back" });
  }

  readonly #onDeadLetter = (record: StepRecord): void => {
    for (const pool of this.#pools.values()) this.#deadLetterListeners.get(pool)?.(record);
  };

  call(
    stageId: string,
    kind: CallKind,
    batch: RecordList,
  ): Promise<CallOutcome<StepRecord>> | Deferral {
    const { records, plane, clock, events, signal } = this.options;
    this.#earlierBlockages.delete(stageId);
    const pool = this.#pools.get(stageId);
    const now = clock.monotonic();
    pool?.update(plane.localState);
    const started = !records.mayCall
      ? { kind: "no_majority", until: Infinity } as const
      : pool === undefined || this.calls.isRefusing || signal.aborted
      ? { kind: "busy", until: Infinity } as const
      : this.calls.start(
        { pool, identity: this.routes.identities.get(stageId), pass: this.#passes.get(stageId) },
        kind,
        batch,
        AbortSignal.any([signal, records.callSignal]),
      );
    if ("until" in started) {
      events.onDeferred(this, started);
      return { ...started, until: Math.min(started.until, now + LONGEST_WAIT_MS) };
    }
    if (stageId === DEAD_LETTER_STAGE) { for (const it of batch) this.#onDeadLetter(it); }
    this.reportRepeats(stageId);
    const hadFailed = pool?.hasFailed === true;
    const callsOut = pool !== undefined && batch.length > 0 && !this.#passes.has(stageId);
    const findDoubt = callsOut ? this.warnings.watchCall(stageId, pool, batch.length) : undefined;
    const ended = started.then((outcome) => {
      const { failure, verdicts, unanswered } = outcome;
      const doubt = findDoubt?.(failure);
      // After the core has the outcome.
      queueMicrotask(() => events.onCallEnded(hadFailed && failure === undefined));
      const isHalted = this.calls.isHalting && failure?.kind === "unreachable" && batch.length > 0;
      if (isHalted) this.calls.refuse();
      // A call that the stop has ended is no error of the stage.
      return isHalted ? { verdicts, unanswered, doubt } : { ...outcome, doubt };
    });
    this.calls.track(ended, () => {
      this.reportRepeats(stageId);
      // The call can have blocked its stage after the source began to wait.
      if (this.#overflowsMemory) this.driver.send({ type: "full" });
      events.onIdle();
    });
    return ended;
  }

  whyFull(): string | undefined {
    const { backlog, options: { records: { buffer, deadLetters } } } = this;
    const isFull = this.routes.spec.whenFull === "dead_letter" && !deadLetters.isFull &&
      (buffer.flow.freeCapacity([backlog]) === 0 || this.#overflowsMemory);
    return isFull ? `the pipeline is full: ${backlog.capacity.used} records wait` : undefined;
  }

  /** A few large records use up the memory of a source, so a stage that is only slow does not overflow. */
  get #overflowsMemory(): boolean {
    const { id, whenFull } = this.routes.spec;
    return whenFull === "dead_letter" && this.driver.core.isBlocked &&
      this.options.records.reads.waitsForMemory(id);
  }

  async discard(lanes: readonly LaneKey[], error: string): Promise<boolean> {
    const { records, plane, limits: { batchRecords, batchBytes: bytes } } = this.options;
    const paused = this.#findPartitions(this.pauses.partitions)
      .concat([...this.#skipped].filter((it) => this.isSourcePaused(it)));
    for (const partition of [...paused, ...lanes as readonly Partition[]]) {
      const slice = partition.take(this.backlog.pipelineId, { records: batchRecords, bytes }, {
        isOwner: records.mayDeliver(partition),
      });
      if (slice === undefined) continue;
      const [stageId = ""] = entryStagesFor(this.routes, partition.sourceId, plane.localState);
      await records.writer.giveUp(partition, slice, { stageId, error });
      records.onProgress(partition);
      return true;
    }
    return false;
  }

  pause(stageId: string, reason: string, lane: LaneKey | undefined): void {
    this.#planned = undefined;
    void this.pauses.add(stageId, reason, lane as Partition | undefined).then(() => {
      // It may have been resumed meanwhile.
      this.#planned = undefined;
      this.driver.send({ type: "tick" });
    });
  }

  warn(stageId: string, error: string): void {
    const stage = stageId === DEAD_LETTER_STAGE ? this.#pools.get(stageId)?.stage.id : stageId;
    this.options.logger.warn("stage failed", { pipeline: this.backlog.pipelineId, stage, error });
  }

  onIdle(): void {
    const { events } = this.options;
    const { core } = this.driver;
    const [pause] = this.pauses.partitions;
    const bottleneck = pause === undefined || core.isBlocked ? core.bottleneck : pause.stageId;
    const [earlier] = this.#earlierBlockages.keys();
    if (!this.#isDeleted) this.backlog.bottleneck = earlier ?? bottleneck;
    this.#memory.setGrowth(core.growthBytes);
    if (!this.driver.isBusy) {
      this.#earlierBlockages.clear();
      this.#memory.onDrained();
    }
    if (this.isOver) queueMicrotask(() => events.onOver(this));
    events.onIdle();
  }

  /** See `PipelineWarnings.reportRepeats`. Empty unless the stage is a sink. */
  reportRepeats(stageId: string): readonly StageProblem[] {
    if (this.#pools.get(stageId)?.stage.stageType !== "sink") return NO_PROBLEMS;
    return this.warnings.reportRepeats(stageId, this.driver.core.healthOf(stageId));
  }

  /** Then its records wait for their hand-over. Replayed ones have none. */
  get #isElsewhere(): boolean {
    return ![0, this.options.nodeId].includes(this.routes.spec.nodeId);
  }

  #makeVersion(): PipelineVersion {
    const { routes, options, backlog: { pipelineId } } = this;
    const stored = this.#planned = options.plane.localState.pipelines.get(pipelineId);
    this.calls.sinks.keepOnly(new Set(routes.identities.values().map(({ key }) => key)));
    const previous = this.#pools;
    const isStopping = () => this.calls.isHalting;
    this.#pools = new Map(Array.from(calledStages(routes), ([id, stage]) => {
      const pool: ServicePool = previous.get(id) ??
        new ServicePool(stage, {
          ...options,
          pipelineId,
          spec: () => this.routes.spec,
          isStopping,
          takesDeadLetters: id === DEAD_LETTER_STAGE,
          backlog: this.#lendBacklog(id),
          watchDeadLetters: (listener) => this.#deadLetterListeners.set(pool, listener),
          findPartition: (id) => findSourcePartition(this.routes.spec, id, options),
        });
      pool.update(options.plane.localState, stage);
      return [id, pool];
    }));
    for (const [id, pool] of previous) if (!this.#pools.has(id)) pool.close();
    this.#passes = passesOf(routes, (id) => this.#pools.get(id)?.step, this.sentCounts);
    for (const resumed of this.#findPartitions(this.pauses.update(stored))) this.add(resumed);
    const plan = planOf(routes, options.limits, (id) => this.pauses.reasonOf(id));
    const routing = { ...options, warnings: this.warnings.conditions };
    return { plan, router: new BatchRouter(routes, this.sentCounts, routing) };
  }

  #findPartitions(pauses: Iterable<PartitionPause>): Partition[] {
    const { buffer } = this.options.records;
    return [...pauses].flatMap((it) => buffer.findPartition(it.sourceId, it.partition) ?? []);
  }

  #lendBacklog(stageId: string): Backlog | undefined {
    const { records: { buffer, lateWrites } } = this.options;
    if (lateWrites === undefined) return undefined;
    return {
      rewindCount: () => this.backlog.rewindCount,
      openKeys: (limits) =>
        this.options.keys?.open(this.routes.spec, stageId, limits, this.#openBatches),
      secure: (sourceId, number, untilMs) => {
        const own = buffer.findPartition(sourceId, number);
        return lateWrites.secureAll(({ partition, run }) =>
          partition === own && run.storedAt <= untilMs
        );
      },
    };
  }

  #closePools(): void {
    for (const pool of this.#pools.values()) pool.close();
    this.#pools.clear();
  }
}

function graphOf({ identities }: PipelineRoutes): string {
  return Array.from(identities, ([id, { key, input }]) => `${id} ${key} ${input}`).join();
}
