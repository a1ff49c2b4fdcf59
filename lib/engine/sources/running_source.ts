import {
  type Backoff,
  backoffPause,
  BALANCE_LIMITS,
  type Cancel,
  equalItems,
  messageOf,
  type Millis,
  type NodeId,
  type Rng,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { findStep, openPosition, type OpenSource, readsQueue } from "../catalog/mod.ts";
import {
  endsWithInput,
  findFailureKind,
  type JobEnding,
  ONLY_PARTITION,
  type SourceKind,
  type StageNotices,
  type Storage,
} from "../../steps/mod.ts";
import { internalSourceOf, type SourcePosition } from "../../cluster/state/mod.ts";
import type { StepAccess, StepService } from "../services/step_service.ts";
import { isFinal, openStage } from "./open_stage.ts";
import { PartitionRetirement } from "./partition_retirement.ts";
import type { PartitionRunOptions } from "./partition_run.ts";
import { PartitionRuns } from "./partition_runs.ts";
import { findSourceDuty, type SourceDuty } from "./plan_role.ts";
import { type SourceStage } from "./source_stages.ts";

export interface SourceListener {
  /** A source has other partitions for the plan. */
  onListed(): void;
  /** A run has started or ended. */
  onRunsChanged(): void;
}

export type RunningSourceOptions =
  & Omit<
    PartitionRunOptions,
    | "source"
    | "pipelineId"
    | "sourceId"
    | "storedSourceId"
    | "createdRevision"
    | "status"
    | "storage"
    | "seal"
    | "unseal"
    | "flush"
    | "secureFinished"
    | "failsForGood"
    | "mayDrain"
    | "hasExactlyOnce"
    | "onStopped"
    | "onEnded"
  >
  & {
    readonly stepAccess: StepAccess;
    readonly rng: Rng;
    readonly listener: SourceListener;
    /** For sources that `forgetsPartitions`. Without it, they keep all. */
    readonly retention?: { readonly nodeId: NodeId; readonly retentionMs: Millis };
    /** The records that sinks hold for their objects. */
    readonly held?: { flushIfAllHeld(pipelineId: string): void };
    /** The built-in steps of a job, by pipeline and stage. */
    readonly steps?: ReadonlyMap<string, ReadonlyMap<string, StepService>>;
  };

/** How often a source of a job looks whether the dead letters are in their file. */
const LETTER_CHECK_MS: Millis = 10;
/** Key of the notice that the partitions cannot be listed. */
const LISTING = Symbol();
const INHERITED = Symbol();

const MEASURE_INTERVAL_MS: Millis = 10_000;
/** How soon a new file is found, and a listing that has failed is repeated. */
const LISTING_MS: Millis = 1_000;
/** How soon a new partition on a server is found. */
const REMOTE_LISTING_MS: Millis = 5_000;
/** Pauses while a partition waits for its claim or its hand-over. */
const RETRY: Backoff = { initial: 50, max: 1_000 };

/** The built-in source of a pipeline: this node reads the partitions that it owns. */
export class RunningSource {
  readonly runs: PartitionRuns;
  readonly ending: JobEnding;
  readonly #source: OpenSource;
  readonly #options: PartitionRunOptions & { readonly status: StageNotices };
  readonly #listener: SourceListener;
  readonly #abort = new AbortController();
  /** A source that drains can report a loss until its runs have ended. */
  readonly #ended = new AbortController();
  readonly #retirement: PartitionRetirement | undefined;
  #duty: SourceDuty | undefined;
  /** Whether owners, runs or the duty have changed since the start of the last round. */
  #hasChanged = false;
  /** Rounds in a row that have left something to do. */
  #retryCount = 0;
  #releasedAt: Millis = -Infinity;
  #round: Promise<void> | undefined;
  #cancelTimer: Cancel | undefined;
  #positionsLoaded: Promise<void> | undefined;
  #listingFailure: string | undefined;

  private constructor(
    readonly found: SourceStage,
    private readonly kind: SourceKind,
    options: RunningSourceOptions,
  ) {
    const { pipelineId, stage } = found;
    const { mode } = options.stepAccess;
    const isJob = mode.job !== undefined;
    this.#listener = options.listener;
    const sourceId = stage.selector.serviceName;
    const signals = {
      reading: this.#abort.signal,
      reporting: (this.drains ? this.#ended : this.#abort).signal,
    };
    const opened = openStage(found, kind, options, signals, {
      positions: () => this.#findPositions(),
      sequenceOf: (partition) => this.#findPosition(partition)?.sequence,
    });
    const { source, input, hasExactlyOnce } = opened;
    this.#source = source;
    this.ending = opened.ending;
    const storage = (isRebased: boolean): Storage => {
      // The broker keeps the messages of a job until they are finished.
      if (mode.kind === "whole_job" || readsQueue(stage)) return "never";
      const isRenumbered = isRebased || input === "rereadable";
      return input === "transient" || (isRenumbered && hasExactlyOnce()) ? "first" : "late";
    };
    this.#options = {
      ...options,
      ...opened,
      pipelineId,
      sourceId,
      storedSourceId: readsQueue(stage) && !isJob ? internalSourceOf(sourceId) : sourceId,
      createdRevision: found.createdRevision,
      storage,
      flush: () => options.held?.flushIfAllHeld(pipelineId),
      secureFinished: () => this.#secureFinished(options),
      failsForGood: (error) => endsWithInput(mode) && isFinal(kind, error),
      mayDrain: () => {
        // A new pipeline with the same name must not get the records.
        const { createdRevision = 0 } = options.plane.localState.pipelines.get(pipelineId) ?? {};
        return this.drains && createdRevision === found.createdRevision;
      },
      onStopped: () => this.update(),
      onEnded: () => options.listener.onRunsChanged(),
    };
    this.runs = new PartitionRuns(this.#options);
    const { retention } = options;
    this.#retirement = kind.forgetsPartitions && retention !== undefined
      ? new PartitionRetirement({
        ...this.#options,
        ...retention,
        findGone: (positions) => source.use((it) => it.findGone(positions)),
        isJob,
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

  /** Starts the partitions that this node has got, and stops those that it has lost. */
  update(): void {
    this.#hasChanged = true;
    this.#retryCount = 0;
    this.#startRound();
  }

  /** Call when the leader, or the node of a pipeline, may have changed. */
  checkDuty(): void {
    if (this.#duty !== this.#findDuty()) this.update();
  }

  onOwnerChanged(owner: NodeId | undefined): void {
    const { clock, records: { nodeId }, status } = this.#options;
    if (owner === undefined) this.#releasedAt = clock.monotonic();
    if (owner === nodeId || status.partitions.length > 0) this.update();
  }

  /** Undefined unless this node plans their owners. */
  get plannedPartitions(): readonly number[] | undefined {
    const isPlanned = this.#duty === "list" && this.found.isEnabled && !this.kind.push;
    return isPlanned ? this.#options.status.partitions : undefined;
  }

  /** Whether all partitions were read to their end, or have failed for good. */
  get hasEnded(): boolean {
    return (this.#listingFailure !== undefined || this.runs.isComplete) && this.runs.haveEnded;
  }

  get drains(): boolean {
    return this.kind.push?.drains === true || readsQueue(this.found.stage);
  }

  /** See `PartitionRunOptions`. */
  get storedSourceId(): string {
    return this.#options.storedSourceId;
  }

  get failures(): string[] {
    return [this.#listingFailure, ...this.runs.failures].filter((it) => it !== undefined);
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    this.#cancelTimer?.();
    const stopped = this.runs.stop();
    const { records, sourceId } = this.#options;
    void records.lateWrites?.secureAll(({ partition }) => partition.sourceId === sourceId);
    await this.#round;
    await stopped;
    this.#ended.abort();
    records.sourceNotices.delete(sourceId);
  }

  /** The job moves the dead letters from the store to their file. */
  async #secureFinished({ records, timers, steps }: RunningSourceOptions): Promise<boolean> {
    const { pipelineId } = this.found;
    while (records.hasDeadLetters(pipelineId)) {
      if (this.#abort.signal.aborted) return false;
      await sleep(timers, LETTER_CHECK_MS);
    }
    return !steps?.get(pipelineId)?.values().some(({ sink }) => sink?.unwrittenTargets.length);
  }

  #startRound(): void {
    if (this.#abort.signal.aborted || this.#round !== undefined) return;
    this.#cancelTimer?.();
    // Not at once, since the caller can be applying a log entry.
    this.#round = Promise.resolve().then(() => this.#runRound())
      .catch((error: unknown) => this.#reportFailure(error))
      .then((pauseMs) => {
        this.#round = undefined;
        if (this.#hasChanged) return this.#startRound();
        if (pauseMs === Infinity || this.#abort.signal.aborted) return;
        this.#cancelTimer = this.#options.timers.after(pauseMs, () => this.#startRound());
      });
  }

  #reportFailure(error: unknown): Millis {
    if (this.#abort.signal.aborted) return Infinity;
    const { sourceId: source, logger, status, failsForGood } = this.#options;
    const message = messageOf(error);
    status.report({
      kind: "wait",
      key: LISTING,
      text: message,
      failureKind: findFailureKind(error),
    });
    if (failsForGood(error)) this.#listingFailure = message;
    logger.warn("cannot find the partitions of the source; retrying", { source, error: message });
    this.#retryCount++;
    return LISTING_MS;
  }

  /** Returns the pause before the next round; Infinity if only a change needs one. */
  async #runRound(): Promise<Millis> {
    const { status } = this.#options;
    const isDue = this.#hasChanged || this.#retryCount > 0;
    this.#hasChanged = false;
    const duty = this.#findDuty();
    const isNewDuty = duty !== this.#duty;
    this.#duty = duty;
    if (!this.found.isEnabled) return await this.#measure();
    if (isNewDuty) this.#listener.onListed();
    const before = status.partitions;
    const numbers = await this.#list(duty);
    const isNewList = before !== numbers && !equalItems(before, numbers ?? []);
    if (isNewList) this.#listener.onListed();
    if (isDue || isNewList) {
      const isDone = await this.#follow(duty, numbers);
      this.#retryCount = isDone ? 0 : this.#retryCount + 1;
    }
    if (this.#retryCount > 0) return backoffPause(RETRY, this.#retryCount);
    if (numbers === undefined || numbers === ONLY_PARTITION) return Infinity;
    return this.kind.files?.isLocal ? LISTING_MS : REMOTE_LISTING_MS;
  }

  #findDuty(): SourceDuty {
    const { plane, records: { nodeId, pipelines }, sourceId } = this.#options;
    const pinnedTo = pipelines.nodeFor(plane.localState, sourceId);
    return findSourceDuty(plane, nodeId, { pinnedTo, isLocal: this.found.isLocal });
  }

  /** Undefined if this node has nothing to do with the source, and so does not open it. */
  async #list(duty: SourceDuty): Promise<readonly number[] | undefined> {
    const { status } = this.#options;
    const isIdle = duty === "elsewhere" || (duty === "none" && this.runs.findOwned().length === 0);
    let numbers: readonly number[] | undefined;
    if (!isIdle || this.kind.push) {
      await (this.#positionsLoaded ??= this.#loadPositions());
      // Before the listing, which fails while no input is left.
      await this.#retire();
      numbers = await this.#source.partitions(this.#abort.signal);
    }
    status.report({ kind: "wait", key: LISTING, text: undefined });
    status.partitions = numbers ?? [];
    this.#listingFailure = undefined;
    return numbers;
  }

  /** Returns false if a partition has to be claimed or started later. */
  async #follow(duty: SourceDuty, numbers: readonly number[] | undefined): Promise<boolean> {
    this.#warnOfInheritedOffsets(numbers !== undefined);
    if (this.kind.push) {
      this.runs.startPushed(numbers ?? []);
      return true;
    }
    await this.#retirement?.onListed(numbers ?? []);
    const hasClaimed = await this.#claim(duty, numbers ?? []);
    const hasStarted = await this.runs.follow(numbers);
    this.#listener.onRunsChanged();
    return hasClaimed && hasStarted;
  }

  /** Returns whether this node has all partitions that it takes without the plan. */
  async #claim(duty: SourceDuty, numbers: readonly number[]): Promise<boolean> {
    if (duty !== "claim_all" && duty !== "claim_unowned") return true;
    const { plane, records, storedSourceId: sourceId, clock } = this.#options;
    const isWanted = (number: number): boolean => {
      const { owner } = plane.localState.offsets.ownership(sourceId, number);
      return duty === "claim_all" ? owner !== records.nodeId : owner === undefined;
    };
    const wanted = numbers.filter(isWanted);
    if (wanted.length > 0 && clock.monotonic() - this.#releasedAt >= BALANCE_LIMITS.releasedMs) {
      await records.partitions.claim(wanted.map((partition) => ({ sourceId, partition })));
    }
    return !wanted.some(isWanted);
  }

  /** A deletion leaves the offsets while a node that may have records is absent. */
  #warnOfInheritedOffsets(isListed: boolean): void {
    const { plane, sourceId, status, createdRevision } = this.#options;
    const isInherited = isListed && plane.localState.offsets.get(sourceId)?.values()
      .some(({ position, resetRevision = Infinity }) =>
        position !== undefined && resetRevision < createdRevision
      );
    const warning = "continues at the offsets of a deleted pipeline with this name; to start " +
      `from the beginning, disable the pipeline, and run offsets delete ${sourceId}`;
    status.report({
      kind: "warning",
      code: "earlier_state",
      key: INHERITED,
      text: isInherited ? warning : undefined,
    });
  }

  /** A failure does not hold up the reading. */
  async #retire(): Promise<void> {
    const { logger, sourceId } = this.#options;
    await this.#retirement?.sweep(this.runs).catch((error: unknown) => {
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
    const { plane, sourceId } = this.#options;
    const found = new Map<number, Uint8Array>();
    for (const number of plane.localState.offsets.get(sourceId)?.keys() ?? []) {
      const position = this.#findPosition(number);
      if (position !== undefined) found.set(number, openPosition(position.bytes).state);
    }
    return found;
  }

  #findPosition(number: number): SourcePosition | undefined {
    const { plane, records: { buffer, positions }, sourceId } = this.#options;
    const partition = buffer.findPartition(sourceId, number);
    if (partition !== undefined) return positions.latest(partition);
    return plane.localState.offsets.get(sourceId)?.get(number)?.position;
  }

  /** A system that cannot be reached does not block a disabled pipeline. */
  async #measure(): Promise<Millis> {
    await this.#source.use((it) => it.measure(this.#abort.signal)).catch(() => {
      this.#options.status.setRetainedBytes(undefined);
    });
    return MEASURE_INTERVAL_MS;
  }
}
