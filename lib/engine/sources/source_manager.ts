import type { Cancel, Millis } from "../../base/mod.ts";
import { getOwnership, type PartitionId, publicSourceOf } from "../../cluster/state/mod.ts";
import { watchChanges } from "../routing/watch_changes.ts";
import { findPlanRole, type PlanRole } from "./plan_role.ts";
import { RunningSource, type RunningSourceOptions, type SourceListener } from "./running_source.ts";
import { isSameSource, type SourceStage, SourceStages } from "./source_stages.ts";

export type SourceManagerOptions = Omit<RunningSourceOptions, "listener"> & {
  /** The ids of the sources to run; by default all. */
  readonly only?: ReadonlySet<string>;
};

/** How soon a new leader, or another `node` of a pipeline, is noticed. */
const CHECK_MS: Millis = 500;

/** Runs the built-in sources of all enabled pipelines. A source is only visited when something has changed for it. */
export class SourceManager {
  readonly #sources = new Map<string, RunningSource>();
  readonly #stages = new SourceStages();
  /** Sources that start when none is stopping, by source id. */
  readonly #waiting = new Map<string, SourceStage>();
  readonly #stopping = new Map<RunningSource, Promise<void>>();
  readonly #subscriptions: readonly Cancel[];
  #listener: SourceListener | undefined;
  #role: PlanRole;
  #hasNewPipelines = false;
  #mayOwnPinned = true;
  /** For how long the lease has been expired. A pause of the process does not count. */
  #lapsedMs: Millis = 0;
  #isStopped = false;
  #cancelTimer = () => {};

  private constructor(private readonly options: SourceManagerOptions) {
    const { plane, records } = options;
    this.#role = findPlanRole(plane, records.nodeId);
    this.#subscriptions = [
      // The router has watched for longer, so it has the new pipelines.
      watchChanges(plane, ({ hasNewPipelines, hasNewServices }) => {
        if (hasNewPipelines) this.#followPipelines();
        // Pipelines select a pushing service by the name in its registration.
        this.#mayOwnPinned ||= hasNewPipelines || hasNewServices;
      }),
      plane.watchOwnership({
        changed: (ids) => this.#onOwnersChanged(ids),
        replaced: () => this.#updateAll(),
      }),
    ];
  }

  static start(options: SourceManagerOptions): SourceManager {
    const manager = new SourceManager(options);
    manager.#followPipelines();
    manager.#check();
    return manager;
  }

  /** Resolves when no source reads any more. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const cancel of this.#subscriptions) cancel();
    this.#cancelTimer();
    for (const key of this.#sources.keys()) this.#stopSource(key);
    await Promise.all(this.#stopping.values());
  }

  /** Since when the oldest unfinished record has been in its source, by pipeline. */
  findOldestUnfinished(): ReadonlyMap<string, Millis> {
    const oldest = new Map<string, Millis>();
    for (
      const { found: { pipelineId }, runs: { oldestUnfinishedAt: at } } of this.#sources.values()
    ) {
      if (at < (oldest.get(pipelineId) ?? Infinity)) oldest.set(pipelineId, at);
    }
    return oldest;
  }

  /** The sources that run, by source id. */
  get running(): ReadonlyMap<
    string,
    Pick<RunningSource, "found" | "hasEnded" | "failures" | "ending">
  > {
    return this.#sources;
  }

  /** There is one listener at a time. Returns a function that removes it. */
  watch(listener: SourceListener): Cancel {
    this.#listener = listener;
    return () => this.#listener = undefined;
  }

  /** The partitions whose owners the plan chooses, by source id. Only the leader knows all. */
  listPartitions(): Map<string, readonly number[]> {
    const listed = new Map<string, readonly number[]>();
    for (const { storedSourceId, plannedPartitions } of this.#sources.values()) {
      if (plannedPartitions !== undefined) listed.set(storedSourceId, plannedPartitions);
    }
    return listed;
  }

  /** The partitions of this node that have nothing more to read, by source id. */
  findEnded(): [sourceId: string, partitions: number[]][] {
    return [...this.#sources.values()]
      .map((it): [string, number[]] => [it.storedSourceId, it.runs.findEnded()])
      .filter(([, partitions]) => partitions.length > 0);
  }

  /** See `Progress.stayWhile`. */
  mustKeepReading({ sourceId, partition }: PartitionId): boolean {
    const run = this.#sources.get(sourceId)?.runs.get(partition);
    const isFailing = this.options.records.sourceNotices.get(sourceId)?.wait !== undefined;
    // A source that has failed from its start has nothing to repeat.
    return run?.mustStay === true && (run.hasRead || !isFailing);
  }

  #followPipelines(): void {
    this.#hasNewPipelines = true;
    for (const [sourceId, next] of this.#stages.takeChanges(this.options.plane.localState)) {
      if (this.options.only?.has(sourceId) === false) continue;
      const current = this.#sources.get(sourceId)?.found;
      if (current && next && isSameSource(current, next)) continue;
      this.#stopSource(sourceId);
      if (next === undefined) this.#waiting.delete(sourceId);
      else this.#waiting.set(sourceId, next);
    }
    this.#startWaiting();
  }

  #startWaiting(): void {
    // A source that was replaced must have stopped reading before the next one starts.
    const stopping = [...this.#stopping.keys()];
    if (stopping.some((it) => !it.drains) || this.#isStopped) return;
    const listener: SourceListener = {
      onListed: () => this.#listener?.onListed(),
      onRunsChanged: () => this.#listener?.onRunsChanged(),
    };
    for (const [sourceId, found] of this.#waiting) {
      // Draining takes seconds, so it holds up no other source.
      if (stopping.some((it) => it.found.stage.selector.serviceName === sourceId)) continue;
      this.#waiting.delete(sourceId);
      const source = RunningSource.open(found, { ...this.options, listener });
      if (source === undefined) continue;
      this.#sources.set(sourceId, source);
      source.update();
    }
  }

  #onOwnersChanged(ids: readonly PartitionId[]): void {
    this.#mayOwnPinned = true;
    for (const id of ids) {
      const source = this.#sources.get(publicSourceOf(id.sourceId));
      source?.onOwnerChanged(getOwnership(this.options.plane.localState, id).owner);
    }
  }

  #updateAll(): void {
    for (const source of this.#sources.values()) source.update();
  }

  #check(): void {
    const { plane, records, timers } = this.options;
    const role = findPlanRole(plane, records.nodeId);
    if (role !== this.#role || this.#hasNewPipelines) {
      for (const source of this.#sources.values()) source.checkDuty();
    }
    this.#role = role;
    this.#hasNewPipelines = false;
    if (this.#mayOwnPinned) void this.#leavePinned();
    this.#keepLease();
    this.#cancelTimer = timers.after(CHECK_MS, () => this.#check());
  }

  /** A node that is cut off stops reading, since the next owner may need its connection, as to a replication slot. */
  #keepLease(): void {
    const { plane: { localState }, records } = this.options;
    const mayRead = this.#sources.size > 0 && localState.offsets.ownedCount(records.nodeId) > 0;
    if (!mayRead || records.keepLease()) this.#lapsedMs = 0;
    else if ((this.#lapsedMs += CHECK_MS) >= records.ownerTimeoutMs / 2) {
      this.#lapsedMs = 0;
      for (const source of this.#sources.values()) source.runs.interrupt();
    }
  }

  async #leavePinned(): Promise<void> {
    const { records, logger } = this.options;
    this.#mayOwnPinned = false;
    try {
      if (!await records.partitions.leaveFixed()) return;
    } catch (error) {
      logger.warn("cannot hand partitions over to their node; retrying", { error: `${error}` });
    }
    this.#mayOwnPinned = true;
  }

  #stopSource(key: string): void {
    const source = this.#sources.get(key);
    if (source === undefined) return;
    this.#sources.delete(key);
    const stopped: Promise<void> = source.stop().finally(() => {
      this.#stopping.delete(source);
      this.#listener?.onRunsChanged();
      this.#startWaiting();
    });
    this.#stopping.set(source, stopped);
  }
}
