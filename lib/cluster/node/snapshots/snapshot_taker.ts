import {
  type Clock,
  ConveyorError,
  type LogIndex,
  type Millis,
  type NodeLimits,
  type Timers,
} from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { Entry, LogPosition, RaftCore } from "../../raft/mod.ts";
import { encodeSnapshot, type EventHistory, type FrozenState } from "../../state/mod.ts";
import type { SnapshotStore, SnapshotWriter, StoredSnapshot } from "../../storage/mod.ts";
import type { Applier } from "../consensus/applier.ts";
import type { LogTail } from "./log_tail.ts";

/** A follower that is behind delays the compaction of the log by at most this many snapshots. */
const MAX_DELAYED_SNAPSHOTS = 4;

/** While a snapshot is sent to a follower, the log can grow by this many times `snapshotLogBytes`. */
const MAX_DELAYED_BYTES = 16;

/** Time until a snapshot is tried again for which there was no disk space. */
const RETRY_MS: Millis = 10_000;

/** The index of the stored snapshot, and the log bytes since. */
type LogGrowth = { readonly lastIndex: LogIndex; readonly logBytes: number };

type SnapshotContent = { readonly state: FrozenState; readonly history: EventHistory };

export type SnapshotTakerOptions = {
  readonly driver: {
    readonly core: Pick<RaftCore, "membershipAt" | "termAt" | "basePosition">;
    compact(base: LogPosition): void;
  };
  readonly applier: Pick<Applier, "state" | "position">;
  readonly store: Pick<SnapshotStore, "create">;
  readonly recentEvents: () => EventHistory;
  /** Applied entries between two snapshots. */
  readonly interval: number;
  /**
   * Offset in the interval, from 0 to 1. Members with different phases do not take their snapshots
   * together, so that a majority is never slow.
   */
  readonly phase: number;
  readonly timers: Timers;
  readonly limits: NodeLimits;
  /** Index of the stored snapshot; 0 if there is none. */
  readonly lastIndex: LogIndex;
  /** Has the applied entries that the log had at the start. */
  readonly tail: LogTail;
  /** True while the stored snapshot is being sent to a follower. */
  readonly isSending: () => boolean;
  /** All members have the log up to this index. Infinity if this node is not the leader. */
  readonly replicatedIndex: () => LogIndex;
  readonly clock: Pick<Clock, "monotonic">;
  readonly onTaken: (snapshot: StoredSnapshot, durationMs: Millis) => void;
  /** There is not enough disk space. It is tried again. */
  readonly onDelayed: (error: ConveyorError) => void;
  readonly onFailure: (error: unknown) => void;
};

/**
 * Takes a snapshot after every `interval` of applied entries, or after `snapshotLogBytes` of log, and
 * then compacts the log. The state is frozen in one step, which only copies references, and written in
 * slices with pauses, so that the node stays responsive.
 *
 * While a snapshot is sent to a follower, the next one waits, because it would replace it: under load,
 * the follower would never get one. Entries that a follower lacks are not compacted, because it would need
 * another snapshot. Both have a limit, so that a dead follower does not fill the disk.
 */
export class SnapshotTaker {
  #lastIndex: LogIndex;
  /** Log bytes since the last snapshot; after a start, those of the whole log. */
  #logBytes: number;
  /** Indexes of the last snapshots, oldest first. */
  #takenIndexes: LogIndex[] = [];
  #retryAt: Millis = 0;
  #running: Promise<void> | undefined;
  #isStopped = false;

  constructor(private readonly options: SnapshotTakerOptions) {
    this.#lastIndex = options.lastIndex;
    this.#logBytes = options.tail.totalBytes;
  }

  onApplied(entry: Entry): void {
    this.options.tail.add(entry);
    this.#logBytes += entry.data.length;
    if (this.#running !== undefined || this.#isStopped || !this.#isDue(entry.index)) return;
    if (this.#mustKeepStored(this.#logBytes)) return;
    const before = { lastIndex: this.#lastIndex, logBytes: this.#logBytes };
    this.#lastIndex = entry.index;
    this.#logBytes = 0;
    // Later, because the other entries of this event-loop turn are not applied yet.
    this.#running = Promise.resolve().then(() => this.#take(before))
      .catch((error) => this.#onError(error, before))
      .finally(() => this.#running = undefined);
  }

  #mustKeepStored(logBytes: number): boolean {
    const { isSending, limits } = this.options;
    return logBytes < MAX_DELAYED_BYTES * limits.snapshotLogBytes && isSending();
  }

  /** The snapshot was not taken, so it is still due. */
  #postpone(before: LogGrowth): void {
    this.#lastIndex = before.lastIndex;
    this.#logBytes += before.logBytes;
  }

  #isDue(index: LogIndex): boolean {
    const { limits, clock } = this.options;
    return (this.#intervalsAt(index) > this.#intervalsAt(this.#lastIndex) ||
      this.#logBytes >= limits.snapshotLogBytes) && clock.monotonic() >= this.#retryAt;
  }

  #onError(error: unknown, before: LogGrowth): void {
    const { onDelayed, onFailure, clock } = this.options;
    if (!(error instanceof ConveyorError) || error.code !== "resource_exhausted") {
      return onFailure(error);
    }
    this.#postpone(before);
    this.#retryAt = clock.monotonic() + RETRY_MS;
    onDelayed(error);
  }

  #intervalsAt(index: LogIndex): number {
    const { interval, phase } = this.options;
    return Math.floor(index / interval + phase);
  }

  /** Call when a snapshot from the leader has replaced the state. */
  onRestored(index: LogIndex): void {
    this.#lastIndex = index;
    this.#logBytes = 0;
    this.#takenIndexes = [];
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #take(before: LogGrowth): Promise<void> {
    const { driver, applier, store, clock, recentEvents, onTaken, tail } = this.options;
    const { position, state } = applier;
    const startedAt = clock.monotonic();
    const membership = driver.core.membershipAt(position.index);
    if (membership === undefined) return;
    this.#lastIndex = position.index;
    const tailBase = tail.baseIndex;
    const content = { state: state.freeze(), history: recentEvents() };
    const writer = await store.create({ position, membership });
    let canPublish = false;
    try {
      // A transfer can start while the snapshot is written.
      canPublish = await this.#write(content, writer) && !this.#mustKeepStored(before.logBytes);
    } finally {
      if (!canPublish) await writer.discard();
    }
    if (!canPublish) return this.#postpone(before);
    onTaken(await writer.publish(), clock.monotonic() - startedAt);
    this.#takenIndexes.push(position.index);
    this.#compactLog(tailBase);
  }

  /** Returns false if it was stopped. */
  async #write({ state, history }: SnapshotContent, writer: SnapshotWriter): Promise<boolean> {
    const { timers, limits } = this.options;
    let sliceBytes = 0;
    for (const chunk of encodeSnapshot(state, limits.snapshotChunkBytes, history)) {
      await writer.write(chunk);
      sliceBytes += chunk.length;
      if (sliceBytes >= limits.snapshotSliceBytes) {
        sliceBytes = 0;
        await sleep(timers, limits.snapshotPauseMs);
      }
      if (this.#isStopped) return false;
    }
    return true;
  }

  /** Keeps a tail of the log, for followers that are slightly behind. */
  #compactLog(tailBase: LogIndex): void {
    const { driver, replicatedIndex } = this.options;
    const taken = this.#takenIndexes;
    const oldest = taken.length > MAX_DELAYED_SNAPSHOTS ? taken.shift()! : 0;
    const index = Math.min(tailBase, Math.max(oldest, replicatedIndex()));
    const term = driver.core.termAt(index);
    if (index > driver.core.basePosition.index && term !== undefined) {
      driver.compact({ index, term });
    }
  }
}
