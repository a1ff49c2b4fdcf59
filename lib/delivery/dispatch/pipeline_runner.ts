import { ConveyorError, type Millis, NO_BYTES, type NodeId, Queue } from "../../base/mod.ts";
import { type Partition, type PipelineBacklog, type Slice } from "../../buffer/mod.ts";
import type { ReplicatedState } from "../../state/mod.ts";
import type { EvaluationBudget } from "../routing/evaluation_budget.ts";
import type { PipelineRoutes } from "../routing/pipeline_routes.ts";
import { sourceStagesFor } from "../routing/source_route.ts";
import { positionsOf, type RecordWriter } from "../store/record_writer.ts";
import type { StageTaps } from "../taps/stage_taps.ts";
import { unlessAborted } from "../unless_aborted.ts";
import { PipelineRecord } from "./pipeline_record.ts";
import {
  type BatchPipeline,
  type BatchResult,
  BatchRun,
  type DeadLetter,
  type Entry,
  type PipelineStage,
  type SourceCounts,
} from "./batch_run.ts";
import { DeadLetterStage } from "./dead_letter_stage.ts";
import { deletedPipeline } from "./discard_backlog.ts";
import { Lane, type LaneBatch } from "./lane.ts";
import { Overflow } from "./overflow.ts";
import { retryPolicyOf } from "./retry_policy.ts";
import type { SendPermission } from "./stage_calls.ts";
import { type DeliveryContext, type StageError, StageRunner } from "./stage_runner.ts";
import { TurnQueue } from "./turn_queue.ts";

export type PipelineRunnerOptions = DeliveryContext & {
  readonly nodeId: NodeId;
  readonly writer: RecordWriter;
  readonly budget: EvaluationBudget;
  readonly taps: StageTaps;
  /** Size of the records in delivery, over all pipelines. */
  readonly inProgress: { bytes: number };
  /** Whether sources have to wait for the pipeline. */
  readonly isFull: (backlog: PipelineBacklog) => boolean;
  /** Whether this node owns the partition, and no other node can have taken it over. */
  readonly isOwner: (partition: Partition) => boolean;
  readonly isStopping: () => boolean;
  /** A stage has paused itself after a flood of dead letters. */
  readonly onFlood: (pipelineId: string, stageId: string, error: string) => void;
  /** Records have left the backlog, or the offset can move. */
  readonly onProgress: (partition: Partition) => void;
};

/** Delivers the records of one pipeline: batches of a partition follow each other through the stages. */
export class PipelineRunner {
  readonly stages = new Map<string, PipelineStage>();
  readonly sourceCounts: SourceCounts = new Map();
  /** Last error and number of errors of source stages, which have no runner. */
  readonly sourceErrors = new Map<string, StageError & { readonly count: number }>();
  readonly #deadLetters: DeadLetterStage;
  readonly #lanes = new Map<Partition, Lane>();
  /** Partitions that may have records, in the order of their turns. */
  readonly #ready = new Queue<Partition>();
  #routes: PipelineRoutes;
  /** Rises when a stage is removed. */
  #generation = 0;
  /** Records of batches in progress. */
  recordsInProgress = 0;
  #bytes = 0;
  #batches = 0;
  #state: ReplicatedState | undefined;
  /** Stages ask to let records gather for so long, until there are as many as their batches have. */
  #gathering = { time: 0, records: 0 };
  /** The largest batch of any stage. */
  #batchRecords: number;
  #gatheringSince: Millis | undefined;
  #cancelTimer = () => {};
  #isClosed = false;
  readonly #pendingPauses = new Set<string>();
  readonly #overflow: Overflow;
  /** What the last update has seen. */
  #seen: { readonly pipeline: unknown; readonly services: number } | undefined;

  constructor(
    routes: PipelineRoutes,
    private readonly backlog: PipelineBacklog,
    private readonly options: PipelineRunnerOptions,
  ) {
    this.#routes = routes;
    this.#batchRecords = options.limits.batchRecords;
    this.#deadLetters = new DeadLetterStage(backlog.pipelineId, options);
    const { limits, deadLetterBytes } = options;
    backlog.lacksDeadLetterSpace = () => deadLetterBytes() >= limits.storedDeadLetterBytes;
    this.#overflow = new Overflow({
      ...{ ...options, backlog, graceMs: limits.overflowGraceMs },
      isFull: () => options.isFull(backlog) && !backlog.lacksDeadLetterSpace(),
      giveUp: () => this.#giveUpOldest(),
    });
    backlog.findBottleneck = () => this.#findBottleneck();
  }

  get isBusy(): boolean {
    return this.#batches > 0;
  }

  /** Whether a stage is blocked. */
  get isBlocked(): boolean {
    return this.stages.values().some(({ runner }) => runner.blockage !== undefined);
  }

  get routes(): PipelineRoutes {
    return this.#routes;
  }

  /** Applies the current specification, and finds the services of all stages. */
  update(state: ReplicatedState, routes: PipelineRoutes): void {
    const pipeline = state.pipelines.get(routes.spec.id);
    const { changeCount: services } = state.services;
    if (this.#seen?.pipeline === pipeline && this.#seen?.services === services) return;
    this.#seen = { pipeline, services };
    this.#state = state;
    this.#routes = routes;
    const policy = retryPolicyOf(routes.spec.deadLetter, this.options.limits);
    const ids = new Set(routes.stages.map(({ id }) => id));
    for (const [id, { runner }] of this.stages) {
      if (ids.has(id)) continue;
      runner.close(new ConveyorError("aborted", `stage ${JSON.stringify(id)} was removed`));
      this.stages.delete(id);
      this.#generation++;
    }
    const waiting = routes.stages.filter(({ batch }) => batch.maxWaitMs > 0);
    const { batchRecords } = this.options.limits;
    this.#batchRecords = Math.max(
      batchRecords,
      ...routes.stages.map(({ batch }) => batch.maxRecords),
    );
    this.#gathering = {
      time: Math.max(0, ...waiting.map(({ batch }) => batch.maxWaitMs)),
      records: Math.max(0, ...waiting.map(({ batch }) => batch.maxRecords || batchRecords)),
    };
    const previous = new Map(this.stages);
    this.stages.clear();
    for (const stage of routes.stages) {
      const runner = previous.get(stage.id)?.runner ?? this.#createStage(stage.id);
      runner.isOrdered = stage.ordering === "partition";
      runner.update(state, stage, policy);
      const upstreamIds = routes.stages.flatMap(({ id }) =>
        routes.targets(id).includes(stage.id) ? [id] : []
      );
      this.stages.set(stage.id, {
        runner,
        turns: previous.get(stage.id)?.turns ?? new TurnQueue(),
        isSink: stage.stageType === "sink",
        upstreamIds,
      });
    }
    this.#deadLetters.update(state, routes.spec.deadLetter, policy);
    for (const [id, { runner }] of this.stages) {
      if (this.#pendingPauses.has(id)) continue;
      const pause = pipeline?.pauses.get("") ?? pipeline?.pauses.get(id);
      const reason = pause?.reason === "" ? "paused" : `paused: ${pause?.reason}`;
      runner.calls.setPaused(pause && reason);
    }
  }

  /** Pauses a stage before the replicated state says so. */
  pause(stageId: string, reason: string, applied: Promise<unknown>): void {
    this.#pendingPauses.add(stageId);
    this.stages.get(stageId)?.runner.calls.setPaused(`paused: ${reason}`);
    applied.catch(() => {}).finally(() => {
      this.#pendingPauses.delete(stageId);
      // Updates have skipped the stage meanwhile.
      this.#seen = undefined;
    });
  }

  /** Sources have to wait, perhaps for this pipeline. */
  onFull(): void {
    if (this.#routes.spec.whenFull === "dead_letter") this.#overflow.start();
  }

  /** Gives up a batch that waits for a stage, else records that no stage has got yet. */
  async #giveUpOldest(): Promise<boolean> {
    const { backlog, options: { writer, limits } } = this;
    const full = `the pipeline is full: ${backlog.capacity.used} records wait`;
    for (const { runner } of this.stages.values()) {
      const error = runner.blockage === undefined ? full : `${full}; ${runner.blockage.reason}`;
      if (runner.calls.giveUpFirst(error) > 0) return true;
    }
    const { batchRecords: records, batchBytes: bytes } = limits;
    for (const partition of this.#lanes.keys()) {
      const isOwner = this.#mayTake(partition);
      const slice = partition.take(backlog.pipelineId, { records, bytes }, { isOwner });
      if (slice === undefined) continue;
      const [stageId = ""] = this.#sourceStages(partition.sourceId);
      await writer.giveUp(partition, slice, { stageId, error: full });
      this.options.onProgress(partition);
      return true;
    }
    return false;
  }

  /**
   * Goes on after this node could not deliver for a while, or with more batches after a stage has been
   * blocked.
   */
  resume(): void {
    for (const partition of this.#lanes.keys()) this.add(partition);
    for (const { runner } of this.stages.values()) runner.calls.resume();
  }

  /** Ends all batches in progress: the pipeline was deleted. */
  close(): void {
    this.#cancelTimer();
    const error = new ConveyorError("cancelled", "the pipeline was deleted");
    for (const { runner } of this.stages.values()) runner.close(error);
    this.#deadLetters.close(error);
    this.#isClosed = true;
  }

  /** The partition may have records for the pipeline. */
  add(partition: Partition): void {
    let lane = this.#lanes.get(partition);
    if (lane === undefined) this.#lanes.set(partition, lane = new Lane());
    if (lane.isQueued) return;
    lane.isQueued = true;
    this.#ready.push(partition);
  }

  /** Starts batches, as many as may be in progress. */
  start(): void {
    const { signal } = this.options;
    const { nodeId } = this.#routes.spec;
    // Otherwise the records wait for their hand-over.
    const isHere = nodeId === 0 || nodeId === this.options.nodeId;
    if (this.#ready.size === 0 || !isHere || this.#isGathering()) return;
    // Partitions that cannot start are not visited: this runs after every batch.
    for (let turns = this.#ready.size; turns > 0 && this.#nextBatchRecords() > 0; turns--) {
      const partition = this.#ready.shift() as Partition;
      const lane = this.#lanes.get(partition);
      if (lane === undefined) continue;
      lane.isQueued = false;
      while (
        !signal.aborted && lane.mayStart(this.#generation) && lane.batches < this.#maxBatches()
      ) {
        const records = this.#nextBatchRecords();
        if (records === 0) {
          this.add(partition);
          break;
        }
        const { batchBytes } = this.options.limits;
        const slice = partition.take(this.backlog.pipelineId, { records, bytes: batchBytes }, {
          isOwner: this.#mayTake(partition),
          isOrdered: this.#isOrdered(),
        });
        if (slice === undefined) break;
        void this.#runBatch(partition, lane, slice);
      }
      if (lane.batches === 0 && !lane.isQueued) this.#lanes.delete(partition);
    }
  }

  /** Whether new records still wait for others. */
  #isGathering(): boolean {
    const { clock, timers } = this.options;
    const now = clock.monotonic();
    this.#gatheringSince ??= now;
    const remaining = this.#gatheringSince + this.#gathering.time - now;
    const available = this.backlog.waiting - this.recordsInProgress;
    this.#cancelTimer();
    if (remaining <= 0 || available === 0 || available >= this.#gathering.records) {
      this.#gatheringSince = undefined;
      return false;
    }
    this.#cancelTimer = timers.after(Math.ceil(remaining), () => this.start());
    return true;
  }

  /** Whether any stage needs the records in order. */
  #isOrdered(): boolean {
    return this.#routes.stages.some(({ ordering }) => ordering === "partition");
  }

  /**
   * Batches of one partition that may be in progress: one in every stage, and one that is loaded. While
   * a stage is blocked there can be more, so that branches without it go on.
   */
  #maxBatches(): number {
    let batches = 1;
    if (this.isBlocked) return this.options.limits.batchesBehindBlocked;
    for (const { runner } of this.stages.values()) {
      batches += runner.isOrdered ? 1 : runner.calls.maxCalls;
    }
    return batches;
  }

  /** Records that the next batch may have; 0 if it has to wait for others. */
  #nextBatchRecords(): number {
    const { limits, inProgress } = this.options;
    if (this.#batches === 0) return this.#batchRecords;
    if (this.#bytes >= limits.pipelineBytes || inProgress.bytes >= limits.bytesInFlight) return 0;
    return this.#batches >= limits.batchesInProgress ? 0 : this.#batchRecords;
  }

  async #runBatch(partition: Partition, lane: Lane, slice: Slice): Promise<void> {
    const batch = lane.start(this.#generation);
    this.#batches++;
    this.#bytes += slice.bytes;
    this.recordsInProgress += slice.count;
    this.options.inProgress.bytes += slice.bytes;
    try {
      // The disk may not be writable, and the node stops nevertheless.
      await unlessAborted(this.#deliver(partition, slice, batch), this.options.signal);
    } catch (error) {
      if (!this.options.signal.aborted && !this.#isClosed) {
        const { options: { logger }, backlog: { pipelineId: pipeline } } = this;
        logger.error("delivery failed unexpectedly", { pipeline, error: `${error}` });
      }
    }
    this.options.inProgress.bytes -= slice.bytes;
    this.#bytes -= slice.bytes;
    this.recordsInProgress -= slice.count;
    this.#batches--;
    batch.end();
    this.add(partition);
    this.options.onProgress(partition);
  }

  async #deliver(partition: Partition, slice: Slice, batch: LaneBatch): Promise<void> {
    const { writer, clock, signal } = this.options;
    // Otherwise another node delivers the records.
    while (slice.log.isCurrent(slice)) {
      const generation = this.#generation;
      const run = new BatchRun(this.#batchPipeline(), partition, slice);
      let result: BatchResult | undefined;
      try {
        result = await run.run(await this.#load(partition, slice));
      } catch (error) {
        if (this.#isClosed && !this.options.signal.aborted) {
          return await writer.giveUp(partition, slice, deletedPipeline(slice.pipelineId));
        }
        if (!(error instanceof ConveyorError && error.code === "aborted")) throw error;
      }
      // If it were finished before an earlier batch, a restart would repeat that one without it.
      if (this.#isOrdered() || generation !== this.#generation) await batch.previous;
      signal.throwIfAborted();
      if (generation !== this.#generation && batch.mustRepeat(result === undefined)) continue;
      if (result === undefined) continue;
      await writer.settle(partition, slice, result);
      this.backlog.throughput.add(clock.monotonic(), slice.count);
      return;
    }
  }

  #mayTake(partition: Partition): boolean {
    return !this.options.isStopping() && this.options.isOwner(partition);
  }

  #getPermission(partition: Partition, slice: Slice): SendPermission {
    if (!slice.log.isCurrent(slice)) return "never";
    // Dead letters are replayed by the node that has them.
    const isAllowed = slice.log === partition.replayed || this.options.isOwner(partition);
    return isAllowed ? "now" : "later";
  }

  #batchPipeline(): BatchPipeline {
    const generation = this.#generation;
    return {
      routes: this.#routes,
      stages: new Map(this.stages),
      sourceCounts: this.sourceCounts,
      budget: this.options.budget,
      taps: this.options.taps,
      getPermission: (partition, slice) =>
        generation === this.#generation ? this.#getPermission(partition, slice) : "never",
      onRoutingError: (stageId, error) => this.#onRoutingError(stageId, error),
      sendDeadLetters: (letters) => this.#sendDeadLetters(letters),
    };
  }

  #onRoutingError(stageId: string, message: string): void {
    const runner = this.stages.get(stageId)?.runner;
    if (runner !== undefined) return runner.onError(message);
    const { options: { clock, logger }, backlog: { pipelineId: pipeline } } = this;
    const count = (this.sourceErrors.get(stageId)?.count ?? 0) + 1;
    this.sourceErrors.set(stageId, { message, at: clock.wall(), count });
    logger.warn("stage failed", { pipeline, stage: stageId, error: message });
  }

  /** The dead letters are of one stage. */
  async #sendDeadLetters(letters: readonly DeadLetter[]): Promise<readonly DeadLetter[]> {
    const [first] = this.stages.values();
    // Source stages have no runner.
    const runner = (this.stages.get(letters[0]?.stageId ?? "") ?? first)?.runner;
    const sending = this.#deadLetters.send(letters);
    const stored = await (runner?.waitFor(sending, () => this.#deadLetters.blockage) ?? sending);
    if (stored.length > 0) await runner?.waitForDeadLetterSpace();
    return stored;
  }

  /** Reads the records, and finds out where they enter the pipeline. */
  async #load(partition: Partition, slice: Slice): Promise<Entry[]> {
    const positions = positionsOf(slice.parts);
    const payloads = await this.options.writer.read(positions);
    const entries: Entry[] = [];
    let index = 0;
    const damaged: PipelineRecord[] = [];
    for (const { run, from, to } of slice.parts) {
      const records: PipelineRecord[] = [];
      for (let i = from; i < to; i++, index++) {
        const bytes = payloads[index];
        if (bytes !== undefined) records.push(new PipelineRecord(bytes, index));
        else damaged.push(new PipelineRecord(NO_BYTES, index));
      }
      const { stageId } = run.audience;
      if (stageId !== undefined) entries.push(this.#replayInto(stageId, records));
      else {
        for (const id of this.#sourceStages(partition.sourceId)) {
          entries.push({ kind: "behind", stageId: id, records });
        }
      }
    }
    const error = "DATA_LOSS: the record is damaged on this node's disk";
    if (damaged.length > 0) entries.push({ kind: "dead", stageId: "", records: damaged, error });
    return entries;
  }

  #replayInto(stageId: string, records: readonly PipelineRecord[]): Entry {
    if (this.stages.has(stageId)) return { kind: "into", stageId, records };
    const isSource = this.#routes.spec.stages.some(({ id }) => id === stageId);
    if (isSource) return { kind: "behind", stageId, records };
    return { kind: "dead", stageId, records, error: "the stage was removed from the pipeline" };
  }

  /** If no source stage selects the source any more, its last records enter at the first one. */
  #sourceStages(sourceId: string): string[] {
    const identity = this.#state?.services.get(sourceId);
    const selected = sourceStagesFor(this.#routes, sourceId, identity);
    if (selected.length > 0) return selected;
    const first = this.#routes.spec.stages.find(({ stageType }) => stageType === "source");
    return first === undefined ? [] : [first.id];
  }

  /** A blocked stage, or the one with the most records. */
  #findBottleneck(): string {
    let bottleneck = "";
    let most = -1;
    for (const [id, { runner: { blockage, recordCount } }] of this.stages) {
      if (blockage !== undefined) return id;
      if (recordCount <= most) continue;
      [bottleneck, most] = [id, recordCount];
    }
    return bottleneck;
  }

  #createStage(stageId: string): StageRunner {
    const { pipelineId } = this.backlog;
    const onFlood = (id: string, error: string) => this.options.onFlood(pipelineId, id, error);
    return new StageRunner(pipelineId, stageId, this.options, onFlood);
  }
}
