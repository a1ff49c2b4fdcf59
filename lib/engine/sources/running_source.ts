import {
  type Clock,
  ConveyorError,
  messageOf,
  type Millis,
  type NodeId,
  type Rng,
} from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import {
  findStep,
  openPosition,
  type OpenSource,
  openSource,
  sealPosition,
  stateFor,
} from "../catalog/mod.ts";
import {
  endsWithInput,
  fromStageConfig,
  PermanentError,
  restartRemedy,
  type SourceKind,
  StageNotices,
  writtenOptions,
} from "../../steps/mod.ts";
import { rateLimited } from "../../base/telemetry/mod.ts";
import type { StepAccess } from "../services/step_service.ts";
import { PartitionRetirement } from "./partition_retirement.ts";
import { PartitionRun, type PartitionRunOptions } from "./partition_run.ts";
import { type NoticeOrigin, storeNotice } from "./store_notice.ts";

export type RunningSourceOptions =
  & Omit<
    PartitionRunOptions,
    | "source"
    | "sourceId"
    | "createdRevision"
    | "status"
    | "storesFirst"
    | "seal"
    | "unseal"
    | "flush"
    | "failsForGood"
  >
  & {
    readonly stepAccess: StepAccess;
    readonly rng: Rng;
    /** For sources that `forgetsPartitions`. Without it, they keep all. */
    readonly retention?: { readonly nodeId: NodeId; readonly retentionMs: Millis };
    /** The records that sinks hold for their objects. */
    readonly held?: { flushIfAllHeld(pipelineId: string): void };
  };

const LOG_INTERVAL_MS = 10_000;
/** Key of the notice that the partitions cannot be listed. */
const LISTING = Symbol();
const INHERITED = Symbol();

/** A stage with a built-in source. */
export type SourceStage = {
  readonly pipelineId: string;
  /** See `Pipeline.createdRevision`; 0 if the pipeline has none. */
  readonly createdRevision: number;
  readonly stage: Stage;
  /** The pipeline has steps that belong to one machine. */
  readonly isLocal: boolean;
  /** Otherwise the source only reports what the other system retains for it. */
  readonly isEnabled: boolean;
};

/** For how long a partition exceeds this node's share before it moves: members come and go. */
const SURPLUS_MS: Millis = 10_000;
const MANY_PARTITIONS = 100;
const MEASURE_INTERVAL_MS: Millis = 10_000;

/** The built-in source of a pipeline: this node reads the partitions that it owns. */
export class RunningSource {
  readonly #source: OpenSource;
  readonly #options: PartitionRunOptions & { readonly status: StageNotices };
  readonly #runs = new Map<number, PartitionRun>();
  readonly #abort = new AbortController();
  readonly #clock: Clock;
  readonly #retirement: PartitionRetirement | undefined;
  #surplusSince: ReadonlyMap<number, Millis> = new Map();
  #claimed: { readonly numbers: readonly number[]; readonly at: Millis } | undefined;
  #update: Promise<void> | undefined;
  #positionsLoaded: Promise<void> | undefined;
  #listingFailure: string | undefined;
  #measuredAt: Millis = -Infinity;

  private constructor(
    readonly found: SourceStage,
    private readonly kind: SourceKind,
    options: RunningSourceOptions,
  ) {
    const { pipelineId, stage } = found;
    const { stepAccess, clock, timers, rng } = options;
    this.#clock = clock;
    const logger = rateLimited(options.logger, { clock, intervalMs: LOG_INTERVAL_MS });
    const sourceId = stage.selector.serviceName;
    const origin: NoticeOrigin = {
      plane: options.plane,
      logger: options.logger,
      pipelineId,
      stageId: stage.id,
      isJob: stepAccess.mode.job !== undefined,
      signal: this.#abort.signal,
    };
    const status = new StageNotices(clock, {
      onWarning: (text) => options.logger.warn(text, { source: sourceId }),
      onNotice: (notice) => {
        if (stepAccess.mode.job !== undefined) {
          stepAccess.mode.job.onNotice?.(pipelineId, stage.id, notice);
        } else if (notice.kind === "note") logger.info(notice.text);
      },
      store: (key, text) => storeNotice(origin, key, text),
    });
    options.records.sourceNotices.set(sourceId, status);
    const context = {
      ...stepAccess,
      pipelineId,
      stageId: stage.id,
      clock,
      timers,
      rng,
      logger,
      status,
      featureVersion: () => options.plane.localState.featureVersion,
      hasExactlyOnce: () => options.records.pipelines.get(pipelineId)?.hasExactlyOnce === true,
      positions: () => this.#findPositions(),
      forgottenUpToMs: () => options.plane.localState.retention.forgotten.get(sourceId)?.goneAt,
    };
    const source = this.#source = openSource(kind, fromStageConfig(stage.config), context);
    const input = kind.input(writtenOptions(kind, stage.config));
    const storesFirst = (isRebased: boolean): boolean => {
      if (stepAccess.mode.kind === "whole_job") return false;
      return input === "transient" ||
        (context.hasExactlyOnce() && (isRebased || input === "rereadable"));
    };
    const isLocal = kind.files?.isLocal === true;
    // A job does not wait for a file as it does for a server.
    const failsForGood = (error: unknown) =>
      endsWithInput(stepAccess.mode) &&
      (error instanceof PermanentError || (isLocal && !(error instanceof ConveyorError)));
    this.#options = {
      ...options,
      logger,
      source,
      sourceId,
      createdRevision: found.createdRevision,
      status,
      storesFirst,
      seal: (state) => sealPosition(stage, state, context.featureVersion()),
      unseal: (bytes) => stateFor(kind, input === "stable", bytes, restartRemedy(context)),
      flush: () => options.held?.flushIfAllHeld(pipelineId),
      failsForGood,
    };
    const { retention } = options;
    this.#retirement = kind.forgetsPartitions && retention !== undefined
      ? new PartitionRetirement({
        ...this.#options,
        ...retention,
        findGone: (positions) => source.use((it) => it.findGone(positions)),
        isJob: origin.isJob,
        hasExactlyOnce: context.hasExactlyOnce,
      })
      : undefined;
  }

  /** Undefined if this version does not know the source. */
  static open(
    found: SourceStage,
    options: RunningSourceOptions,
  ): RunningSource | undefined {
    const kind = findStep("source", found.stage.builtin);
    return kind && new RunningSource(found, kind, options);
  }

  /** Starts partitions that are new or have lost their owner, and stops those that this node has lost. */
  update(): void {
    this.#update ??= this.#updateRuns().catch((error: unknown) => {
      if (this.#abort.signal.aborted) return;
      const { sourceId, logger, status, failsForGood } = this.#options;
      const message = messageOf(error);
      status.report({ kind: "wait", key: LISTING, text: message });
      if (failsForGood(error)) this.#listingFailure = message;
      logger.warn("cannot find the partitions of the source; retrying", {
        source: sourceId,
        error: message,
      });
    }).finally(() => {
      this.#update = undefined;
    });
  }

  /** Whether all partitions were read to their end, or have failed for good. */
  get hasEnded(): boolean {
    const isListed = this.#listingFailure !== undefined ||
      this.#claimed?.numbers.every((number) => this.#runs.has(number)) === true;
    return isListed &&
      this.#runs.values().every(({ hasEnded, isOutdated }) => hasEnded && !isOutdated);
  }

  get failures(): string[] {
    const failures = [this.#listingFailure, ...this.#runs.values().map(({ failure }) => failure)];
    return failures.filter((failure) => failure !== undefined);
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    for (const run of this.#runs.values()) run.stop();
    const { records, sourceId } = this.#options;
    void records.lateWrites?.secureAll(({ partition }) => partition.sourceId === sourceId);
    await this.#update;
    await Promise.all([...this.#runs.values()].map(({ ended }) => ended));
    records.sourceNotices.delete(sourceId);
  }

  async #updateRuns(): Promise<void> {
    const { records, sourceId, status } = this.#options;
    if (!this.found.isEnabled) return await this.#measure();
    await (this.#positionsLoaded ??= this.#loadPositions());
    // Before the listing, which fails while no input is left.
    await this.#retire();
    const numbers = this.#isElsewhere() ? [] : await this.#source.partitions(this.#abort.signal);
    this.#warnOfInheritedOffsets();
    status.report({ kind: "wait", key: LISTING, text: undefined });
    [status.partitions, this.#listingFailure] = [numbers, undefined];
    if (this.kind.push) return this.#start(new Map(numbers.map((it) => [it, undefined])));
    if (this.#isUpToDate(numbers)) return;
    await this.#retirement?.onListed(numbers);
    const { owned, surplus } = await records.partitions.claim(
      sourceId,
      numbers,
      this.found.isLocal,
    );
    const leaving = this.#leaving(surplus);
    const partitions = new Map(owned.map((partition) => [partition.number, partition]));
    for (const [number, run] of this.#runs) {
      const stays = partitions.has(number) ||
        (surplus.includes(number) && !leaving.includes(number));
      if (stays && !run.isOutdated) continue;
      run.stop();
      await run.ended;
      this.#runs.delete(number);
    }
    this.#start(partitions);
    this.#claimed = { numbers, at: this.#clock.monotonic() };
    for (const partition of leaving) {
      // Its last records may not be finished yet.
      await records.partitions.release([{ sourceId, partition }], {}).catch(() => {});
    }
  }

  /** Whether the input is on the disk of another node, so that this one cannot list it. */
  #isElsewhere(): boolean {
    const { records: { pipelines, nodeId }, plane, sourceId } = this.#options;
    return this.kind.files?.isLocal === true &&
      (pipelines.nodeFor(plane.localState, sourceId) ?? nodeId) !== nodeId;
  }

  /** A deletion leaves the offsets while a node that may have records is absent. */
  #warnOfInheritedOffsets(): void {
    const { plane, sourceId, status, createdRevision } = this.#options;
    const isInherited = plane.localState.offsets.get(sourceId)?.values()
      .some(({ position, resetRevision = Infinity }) =>
        position !== undefined && resetRevision < createdRevision
      );
    const warning = "continues at the offsets of a deleted pipeline with this name; to start " +
      `from the beginning, disable the pipeline, and run offsets delete ${sourceId}`;
    status.report({ kind: "warning", key: INHERITED, text: isInherited ? warning : undefined });
  }

  /** A failure does not hold up the reading. */
  async #retire(): Promise<void> {
    const { logger, sourceId } = this.#options;
    await this.#retirement?.sweep(this.#runs).catch((error: unknown) => {
      const fields = { source: sourceId, error: messageOf(error) };
      logger.warn("cannot forget the partitions of removed input; retrying", fields);
    });
  }

  async #loadPositions(): Promise<void> {
    const { records: { buffer, positions }, sourceId } = this.#options;
    for (const partition of [...buffer.source(sourceId).partitions()]) {
      await positions.load(partition);
    }
  }

  #findPositions(): ReadonlyMap<number, Uint8Array> {
    const { plane, records: { buffer, positions }, sourceId } = this.#options;
    const found = new Map<number, Uint8Array>();
    for (const [number, committed] of plane.localState.offsets.get(sourceId) ?? []) {
      const partition = buffer.findPartition(sourceId, number);
      const position = partition ? positions.latest(partition) : committed.position;
      if (position !== undefined) found.set(number, openPosition(position.bytes).state);
    }
    return found;
  }

  /** A system that cannot be reached does not block a disabled pipeline. */
  async #measure(): Promise<void> {
    if (this.#clock.monotonic() - this.#measuredAt < MEASURE_INTERVAL_MS) return;
    this.#measuredAt = this.#clock.monotonic();
    await this.#source.use((it) => it.measure(this.#abort.signal)).catch(() => {
      this.#options.status.setRetainedBytes(undefined);
    });
  }

  /** Thousands of files are not claimed every second: their pipeline does not move by itself. */
  #isUpToDate(numbers: readonly number[]): boolean {
    const claimed = this.#claimed;
    return this.found.isLocal && claimed?.numbers === numbers && numbers.length > MANY_PARTITIONS &&
      numbers.length === this.#runs.size && this.#clock.monotonic() - claimed.at < SURPLUS_MS &&
      !this.#runs.values().some(({ isOutdated }) => isOutdated);
  }

  /** Partitions that have exceeded this node's share for long enough. */
  #leaving(surplus: readonly number[]): number[] {
    const now = this.#clock.monotonic();
    const previous = this.#surplusSince;
    this.#surplusSince = new Map(surplus.map((number) => [number, previous.get(number) ?? now]));
    return surplus.filter((number) => now - (this.#surplusSince.get(number) ?? now) >= SURPLUS_MS);
  }

  #start(partitions: ReadonlyMap<number, ConstructorParameters<typeof PartitionRun>[2]>): void {
    for (const [number, partition] of partitions) {
      if (this.#abort.signal.aborted || this.#runs.has(number)) continue;
      if (partition !== undefined && !this.#options.records.reads.mayRead(partition)) continue;
      this.#runs.set(number, new PartitionRun(this.#options, number, partition));
    }
  }
}
