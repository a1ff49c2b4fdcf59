import {
  type Admission,
  COPY_LIMITS,
  type FatalError,
  type Millis,
  type NodeId,
} from "../base/mod.ts";
import { type BufferSettings, type Partition, RecordBuffer, type Slice } from "./buffer/mod.ts";
import type { ControlPlane } from "../cluster/node/api.ts";
import { mergeReplays, type ReplicatedState } from "../cluster/state/mod.ts";
import type { RecordStore } from "../cluster/storage/mod.ts";
import type { LogEnv } from "../base/telemetry/mod.ts";
import { Replicator } from "./replication/replicator.ts";
import { DiskStamps } from "./replication/nodes/disk_stamps.ts";
import { transferKeys } from "./replication/records/key_transfer.ts";
import { NodeStart } from "./replication/nodes/node_start.ts";
import { DeadLetterManager } from "./dead_letters/dead_letter_manager.ts";
import { DeadLetterReader } from "./dead_letters/dead_letter_reader.ts";
import { Intake } from "./intake/intake.ts";
import type { RecordsListener } from "./records_listener.ts";
import { Departures } from "./ownership/departures.ts";
import { OwnerLease } from "./ownership/owner_lease.ts";
import { PartitionControl } from "./ownership/partition_control.ts";
import { PushRouter } from "./ownership/push_router.ts";
import type { PushTo } from "./ownership/remote_push.ts";
import { Renumbering } from "./ownership/renumbering.ts";
import { Leftovers } from "./leftovers.ts";
import type { NodeParts } from "./node_parts.ts";
import { prepareCall } from "./peer_requests.ts";
import { OffsetCommitter } from "./progress/offset_committer.ts";
import { RepeatReporter } from "./progress/repeat_reporter.ts";
import { SourcePositions } from "./progress/source_positions.ts";
import { WaitingAges } from "./waiting_ages.ts";
import { PipelineView } from "./routing/pipeline_view.ts";
import { watchChanges } from "./routing/watch_changes.ts";
import { Audiences } from "./store/audiences.ts";
import { DeadLetterIndex } from "./store/dead_letter_index.ts";
import { IdempotencyKeyLog } from "./store/idempotency_key_log.ts";
import type { StageNotices } from "../steps/mod.ts";
import { RecordWriter } from "./store/record_writer.ts";
import { type RecoveredRecords, recoverRecords } from "./store/recovery.ts";
import { StoreRepair } from "./store/store_repair.ts";
import { Unconfirmed } from "./store/unconfirmed.ts";
import { storeProgress } from "./store_progress.ts";
import {
  ENDLESS_MEMORY,
  MemoryBudget,
  type MemoryGauge,
  type StartGate,
} from "../base/memory/mod.ts";
import { LateWrites } from "./sources/late_writes.ts";
import { PausedReads } from "./sources/paused_reads.ts";
import { ReadIntake } from "./sources/read_intake.ts";
import type { PartitionEvents } from "./store_parts.ts";

export type RecordRouterOptions = LogEnv & {
  readonly settings: BufferSettings;
  readonly admission?: Admission | undefined;
  readonly gauge?: MemoryGauge | undefined;
  readonly startGate?: StartGate | undefined;
  /** False for `records.copies: 1`. */
  readonly makesCopies?: boolean;
  /** False if no later start reads the store: built-in sources then wait for their sinks. */
  readonly hasLateWrites?: boolean;
  /** Replaces the limit of that name in `RECORD_LIMITS`. */
  readonly unstoredSourceBytes?: number | undefined;
  /** Replaces the limit of that name in `DELIVERY_LIMITS` as the read-ahead of a source. */
  readonly batchBytes?: number | undefined;
  /** `records.owner_timeout_secs`. */
  readonly ownerTimeoutMs?: Millis;
  readonly nodeId: NodeId;
  readonly plane: ControlPlane;
  /** Not recovered yet. */
  readonly store: RecordStore;
  /** The store has lost acknowledged records: the node must stop. */
  readonly onFatal: (error: FatalError) => void;
};

/** The parts of a node that runs its `RecordRouter`. */
export type RouterParts = NodeParts & { readonly records: RecordRouter };

type RecoveredParts = Omit<RecoveredRecords, "count"> & {
  readonly buffer: RecordBuffer;
  readonly audiences: Audiences;
  readonly keys: IdempotencyKeyLog;
  readonly deadLetterIndex: DeadLetterIndex;
};

/** Composes what accepts, stores, copies and hands over the records of one node. */
export class RecordRouter {
  readonly buffer: RecordBuffer;
  readonly memory: MemoryBudget;
  readonly startGate: StartGate | undefined;
  readonly writer: RecordWriter;
  readonly intake: Intake;
  /** Accepts records for partitions of any node. */
  readonly pushes: PushRouter;
  readonly deadLetters: DeadLetterManager;
  readonly repeats: RepeatReporter;
  readonly ages: WaitingAges;
  readonly copies: Replicator;
  readonly nodeStart: NodeStart;
  readonly partitions: PartitionControl;
  readonly departures: Departures;
  readonly ownerTimeoutMs: Millis;
  readonly pipelines: PipelineView = new PipelineView((ids) => this.#onPipelineChange(ids));
  /** These three serve built-in sources. */
  readonly reads: ReadIntake;
  readonly lateWrites: LateWrites | undefined;
  readonly positions: SourcePositions;
  /** What the built-in sources that run on this node report, by source id. */
  readonly sourceNotices = new Map<string, StageNotices>();
  /** Set if the stop could not store the progress. */
  progressError: string | undefined;
  /** Set while the load of the node is measured. */
  onBatchEnded: ((partition: Partition, slice: Slice) => void) | undefined;
  /** Each is called when records have an outcome. */
  readonly progressListeners = new Set<() => void>();
  readonly #repair: StoreRepair;
  readonly #committer: OffsetCommitter;
  readonly #lease: OwnerLease;
  readonly #pausedReads: PausedReads;
  readonly #leftovers: Leftovers;
  readonly #unwatchState: () => void;
  readonly #unwatchOwnership: () => void;
  #listener: RecordsListener | undefined;
  #isReleasing = false;
  #hasResumed = false;
  #calls = new AbortController();

  private constructor(private readonly options: RecordRouterOptions, recovered: RecoveredParts) {
    const { buffer } = recovered;
    this.buffer = buffer;
    const pausedReads = this.#pausedReads = new PausedReads(buffer);
    const repair = this.#repair = new StoreRepair(options);
    const unconfirmed = new Unconfirmed(buffer, recovered.unconfirmedNotes);
    const { plane, nodeId, store, clock, timers, logger, hasLateWrites = true } = options;
    const node: NodeParts = { nodeId, plane, buffer, store, clock, timers, logger };
    const { gauge = ENDLESS_MEMORY } = options;
    const memory = this.memory = new MemoryBudget(gauge, timers, () => buffer.provisional.bytes);
    this.startGate = options.startGate;
    this.repeats = new RepeatReporter(node);
    this.ages = new WaitingAges(node, this.pipelines);
    const writer = this.writer = new RecordWriter({
      ...options,
      ...recovered,
      repair,
      unconfirmed,
      secure: (run) => buffer.provisional.canStore(run) ? this.lateWrites?.secure(run) : undefined,
      whenStarted: () => this.nodeStart.whenRunning(),
      repairRecords: (positions) => this.copies.recordRepair.repair(positions),
      protect: (letters, written) => this.copies.driver.protect(letters, written),
      onDataWritten: () => stamps.onWrite(),
      onDeadLettersRemoved: (keys) => {
        this.copies.driver.onLettersRemoved(keys);
        this.#listener?.onDeadLetterSpace();
        // A pipeline can make dead letters of its overflow again.
        this.#onCapacityReleased();
      },
    });
    const stamps: DiskStamps = new DiskStamps({ ...node, writer, stamp: recovered.stamp });
    // A crash can have preceded the stamp of the last writes.
    const hasData = buffer.flow.capacity.used + recovered.storedCopies.length > 0;
    if (hasData || store.deadLetterCounts().length > 0) stamps.onWrite();
    const positions = this.positions = new SourcePositions({
      plane,
      writer,
      acceptedPositions: recovered.acceptedPositions,
      mayHavePositions: (sourceId) => this.copies.placement.mayBeRead(sourceId),
    });
    const onRemoved = (): void => {
      this.lateWrites?.check();
      this.#onCapacityReleased();
    };
    this.#committer = new OffsetCommitter({ ...node, writer, positions, onRemoved });
    const start = this.nodeStart = new NodeStart({ ...node, ...recovered, writer, stamps });
    const events: PartitionEvents = {
      onRecords: (partition, pipelineIds) => {
        pausedReads.recount(partition);
        this.#listener?.onRecords(partition, pipelineIds);
      },
      onFull: (pipelineIds) => this.#listener?.onFull(pipelineIds),
      onDeliverable: (partition) => this.#resumePartition(partition),
      onCommittable: (partition) => this.#committer.add(partition),
      onHandedOver: (partition) => this.onProgress(partition),
    };
    const { pipelines } = this;
    const common = { ...options, ...recovered, repair, writer, start, pipelines, events };
    const pushTo: PushTo = (owner, push) =>
      owner === nodeId
        ? this.pushes.acceptForwarded(push)
        : prepareCall(plane, "push", push)(owner);
    const ownerTimeoutMs = this.ownerTimeoutMs = options.ownerTimeoutMs ?? COPY_LIMITS.absenceMs;
    const lease = this.#lease = new OwnerLease({
      ...node,
      ownerTimeoutMs,
      whenStarted: () => start.whenRunning(),
      isNeeded: () => buffer.flow.capacity.used > 0,
      onRenewed: () => this.#resume(),
      onExpired: () => this.#cancelCalls("this node has no contact with a majority"),
    });
    const copies = this.copies = new Replicator({
      ...common,
      stamps,
      lease,
      recovered,
      pushTo,
      makesCopies: options.makesCopies ?? true,
      ownerTimeoutMs,
      mayRenumber: (partition): boolean => renumbering.mayStart(partition),
    });
    const { placement, claims, losses } = copies;
    const intake = this.intake = new Intake({
      ...common,
      placement,
      copier: copies.driver,
      lacksHolder: () => copies.holders.problem !== undefined,
    });
    const lateWrites = this.lateWrites = !hasLateWrites ? undefined : new LateWrites({
      ...common,
      unconfirmed,
      memory,
      copier: copies.driver,
      onAccepted: (count) => {
        intake.addCount("accepted", count);
        if (this.reads.isWaiting) this.#onCapacityReleased();
      },
      onChange: (partition, pipelineIds) => {
        events.onRecords(partition, pipelineIds);
        this.onProgress(partition);
      },
    });
    this.reads = new ReadIntake({
      ...common,
      ...events,
      intake,
      lateWrites,
      memory,
      pausedReads,
      positions,
      lease,
    });
    this.pushes = new PushRouter({ ...options, intake, claims, losses, lease, placement, pushTo });
    const departures = this.departures = new Departures({
      ...node,
      start,
      placement,
      positions,
      transferKeys: (partitions, heirs) => transferKeys(node, partitions, heirs),
      deliveryOf: (partition) => this.#listener?.deliveryOf(partition) ?? "idle",
      wake: (partition) => {
        events.onRecords(partition, partition.pipelineIds());
        if (partition.departure !== undefined) this.#listener?.onDeparting(partition);
      },
    });
    const renumbering = new Renumbering(departures, copies.driver, timers);
    this.partitions = new PartitionControl({
      ...common,
      departures,
      copyStore: copies.copyStore,
      placement,
      holders: copies.holders,
      claims,
      lease,
      roles: copies.driver,
      storeRead: async () => await lateWrites?.flush(),
      abortCalls: () => this.#cancelCalls("a partition moves to another node"),
    });
    this.deadLetters = new DeadLetterManager({
      ...common,
      countRecoveries: () => copies.driver.letterChangeCount,
      keepReplayed: (letter) => copies.keepReplayed(letter),
      onDiscarded: (letters) => {
        if (!copies.hasTombstones) return;
        writer.finishedReplays.push(...mergeReplays(letters));
        // During a start, the commit would replace the replicated counts by those of an older disk.
        if (!start.isStarting) this.#committer.schedule();
      },
    });
    const leftovers = this.#leftovers = new Leftovers({
      ...common,
      whenStarted: () => start.whenRunning(),
      isDelivering: (id) => this.#listener?.hasRunner(id) === true,
    });
    buffer.onAdded = () => leftovers.check();
    this.#unwatchOwnership = plane.watchOwnership({
      changed: (ids) => {
        const { offsets } = plane.localState;
        if (ids.some((id) => !offsets.get(id.sourceId)?.has(id.partition))) leftovers.check();
      },
      replaced: () => leftovers.check(),
    });
    this.#unwatchState = watchChanges(plane, ({ hasNewPipelines, hasNewServices }) => {
      if (hasNewPipelines) this.refresh();
      if (hasNewPipelines) this.#listener?.onPipelinesChanged();
      if (hasNewServices) this.#listener?.onServicesChanged();
    });
  }

  /** Restores the unfinished records from the store. Throws FatalError if the store is damaged. */
  static async start(options: RecordRouterOptions): Promise<RecordRouter> {
    const { settings, store, logger, clock } = options;
    const buffer = new RecordBuffer(settings);
    const parts = {
      buffer,
      audiences: new Audiences(),
      keys: new IdempotencyKeyLog(),
      deadLetterIndex: new DeadLetterIndex(),
    };
    const { count, ...recovered } = await recoverRecords(
      { ...parts, store },
      clock.monotonic(),
    );
    if (count > 0) logger.info("restored unfinished records", { records: count });
    const router = new RecordRouter(options, { ...parts, ...recovered });
    // Until it succeeds, this write precedes all others.
    const notes = recovered.receiptKeys.map((key) => ({ key, value: undefined }));
    if (notes.length > 0) void router.writer.write({ notes });
    await router.copies.replayed.link();
    router.refresh();
    router.#leftovers.check();
    router.copies.start();
    // Waits for a leader, and while the disk is full; the node starts nevertheless.
    void router.nodeStart.run({
      onReporting: () => router.copies.epochs.noteOwned(),
      onOlderCopy: () => router.copies.letterStore.forgetCompleteness(),
      recover: (isOlderCopy) => router.#recover(isOlderCopy),
      onRunning: () => router.copies.onStarted(),
    });
    return router;
  }

  /** Gets back what a disk with less than before lacks, other than records. */
  async #recover(isOlderCopy: boolean): Promise<void> {
    await this.copies.epochs.removeOutdated();
    await this.copies.letterRecovery.takeBack();
    const replayed = await this.copies.letterRecovery.findReplayed();
    await this.#committer.restoreCounts(replayed, isOlderCopy);
  }

  get nodeId(): NodeId {
    return this.options.nodeId;
  }

  get state(): ReplicatedState {
    return this.options.plane.localState;
  }

  /** Reads the copies that this node has of the dead letters of another. */
  deadLettersOf(origin: NodeId): DeadLetterReader {
    return new DeadLetterReader(this.copies.letterStore.viewOf(origin));
  }

  /** There is one listener at a time. Returns a function that removes it. */
  watch(listener: RecordsListener): () => void {
    this.#listener = listener;
    return () => this.#listener = undefined;
  }

  hasDeadLetters(pipelineId: string): boolean {
    return this.options.store.deadLetterCounts().some((it) => it.pipelineId === pipelineId);
  }

  /** Records of the partition have an outcome. */
  onProgress(partition: Partition): void {
    // Before, its ledgers may have less than the replicated state.
    if (!this.nodeStart.isStarting) this.#committer.add(partition);
    this.#pausedReads.recount(partition);
    this.#onCapacityReleased();
    for (const listener of this.progressListeners) listener();
  }

  /** See `OffsetCommitter.precede`. */
  precedeCommit(key: string, write: () => Promise<void>): void {
    this.#committer.precede(key, write);
    // During a start, a commit would replace the replicated counts by those of an older disk.
    if (!this.nodeStart.isStarting) this.#committer.schedule();
  }

  /** Aborted when this node must not deliver records any more. */
  get callSignal(): AbortSignal {
    if (this.#calls.signal.aborted) this.#calls = new AbortController();
    return this.#calls.signal;
  }

  /** Why this node can neither accept nor finish records: its own disk, or those of all others. */
  get diskProblem(): StoreRepair["problem"] {
    return this.#repair.problem ?? this.copies.holders.problem;
  }

  /** Why this node accepts no records. */
  get intakeProblem(): string | undefined {
    return this.diskProblem?.reason ?? this.options.admission?.overloadReason();
  }

  /** Whether this node may call services with its records. */
  get mayCall(): boolean {
    return this.#lease.allowsCall;
  }

  /** Renews the lease in the background. Returns whether it is valid. */
  keepLease(): boolean {
    return this.#lease.isValid;
  }

  /** See `OwnerLease`. */
  get suspensionCount(): number {
    return this.#lease.suspensionCount;
  }

  /** Whether this node owns the partition, and no other node can have taken it over. */
  mayDeliver(partition: Partition): boolean {
    return this.copies.driver.isOwner(partition);
  }

  /** Reads the pipelines from this node's replicated state. */
  refresh(): void {
    this.pipelines.update(this.state);
    if (this.#pausedReads.update(this.state)) this.#onCapacityReleased();
  }

  /** Accepts no more records. Resolves when the progress so far is on disk. */
  async stop(): Promise<void> {
    if (this.buffer.provisional.bytes > 0) await this.lateWrites?.flush();
    this.lateWrites?.stop();
    this.#unwatchState();
    this.#unwatchOwnership();
    this.#leftovers.stop();
    this.deadLetters.stop();
    this.intake.stop();
    this.#repair.stop();
    this.copies.claims.stop();
    // The offset passes a record only with a copy, which has its idempotency key.
    await this.copies.driver.finishCopies();
    this.pushes.stop();
    await this.#committer.stop();
    // Until its start is complete, the node does not know what its disk lacks.
    if (this.nodeStart.isRunning) await this.partitions.leaveAtStop();
    this.copies.stop();
    this.#lease.stop();
    const { buffer, lateWrites, writer } = this;
    this.progressError = await storeProgress({ ...this.options, buffer, lateWrites, writer });
    await this.repeats.stop();
    await this.nodeStart.reportStop();
  }

  #cancelCalls(cause: string): void {
    const message = `the call was cancelled because ${cause}; its records can arrive twice`;
    this.#calls.abort(new DOMException(message, "AbortError"));
  }

  #onPipelineChange(ids: readonly string[]): void {
    for (const id of ids) {
      const { spec, createdRevision = 0 } = this.state.pipelines.get(id) ?? {};
      if (spec) this.buffer.updatePipeline(id, createdRevision, spec.maxBufferedRecords);
      this.buffer.flow.setActive(id, spec?.enabled === true);
    }
    this.#leftovers.check();
    // A pipeline that pushes wait for can have a larger limit now, or take no more records.
    this.#onCapacityReleased();
  }

  /** This node may deliver records again. */
  #resume(): void {
    const isFirst = !this.#hasResumed;
    this.#hasResumed = true;
    this.#listener?.onResumed();
    for (const source of this.buffer.sources()) {
      for (const partition of source.partitions()) {
        // The lease of a quiet node expires between any two records.
        if (!isFirst && partition.isHandedOver && partition.replayed.isEmpty) continue;
        void this.copies.epochs.applyOwnCommits(partition);
        // Records of other owners wait for their hand-over.
        if (partition.epoch > 0 || !partition.replayed.isEmpty) this.#resumePartition(partition);
      }
    }
  }

  #resumePartition(partition: Partition): void {
    this.#pausedReads.recount(partition);
    this.#committer.add(partition);
    this.#listener?.onRecords(partition, partition.pipelineIds());
  }

  /** Resumes pushes in a later event-loop turn: once for many changes. */
  #onCapacityReleased(): void {
    if (this.#isReleasing) return;
    this.#isReleasing = true;
    this.options.timers.after(0, () => {
      this.#isReleasing = false;
      this.intake.onCapacityReleased();
    });
  }
}
