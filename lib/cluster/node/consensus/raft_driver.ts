import {
  type Cancel,
  FatalError,
  type LogIndex,
  messageOf,
  type NodeId,
  type NodeLimits,
  type Term,
  type Timing,
} from "../../../base/mod.ts";
import type {
  Effect,
  Entry,
  Input,
  Message,
  RaftCore,
  RaftStatus,
  SnapshotMeta,
} from "../../raft/mod.ts";
import type { LogStore } from "../../storage/mod.ts";
import type { Transport } from "../../transport/mod.ts";
import { LogWriter } from "./log_writer.ts";

/** Handles the core's decisions, in the order of its effects. Must not throw. */
export interface DriverHandlers {
  apply(entries: readonly Entry[]): void;
  readReady(ids: readonly number[], index: LogIndex): void;
  readFailed(ids: readonly number[]): void;
  statusChanged(status: RaftStatus): void;
  sendSnapshot(to: NodeId, term: Term): void;
  snapshotAcked(from: NodeId, ack: Extract<Effect, { type: "snapshot_acked" }>): void;
  dataLost(acknowledged: LogIndex): void;
  receiveSnapshot(from: NodeId, chunk: Extract<Message, { type: "snapshot_chunk" }>): void;
  /** The log on disk has reached a new term. */
  termPersisted(term: Term): void;
  writeFinished(): void;
  /** The log cannot be written, so the node has to stop. */
  writeFailed(error: unknown): void;
}

/** Called before each effect. The simulator crashes a node by throwing here. */
export type EffectProbe = (effect: Effect) => void;

export type DriverOptions = Timing & {
  readonly core: RaftCore;
  readonly log: LogStore;
  readonly transport: Pick<Transport, "send">;
  readonly handlers: DriverHandlers;
  readonly term: Term;
  readonly votedFor: NodeId | undefined;
  readonly limits: NodeLimits;
  readonly probe?: EffectProbe;
};

/** Position of a group of proposals in the log. */
export type Proposed = { readonly first: LogIndex; readonly term: Term };

/** The only caller of `RaftCore.step`: passes inputs to the core and executes its effects in order. */
export class RaftDriver {
  readonly #writer: LogWriter;
  #cancelTick: Cancel = () => {};
  #tickAt = Infinity;
  #persistedTerm: Term;
  #isStopped = false;

  constructor(private readonly options: DriverOptions) {
    const { core, log, term, votedFor, limits, handlers } = options;
    this.#persistedTerm = term;
    this.#writer = new LogWriter({
      log,
      timers: options.timers,
      writeTimeoutMs: limits.writeMs,
      maxBatchEntries: limits.groupEntries,
      persisted: { last: core.lastPosition, hardState: { term, votedFor } },
      commitIndex: () => core.commitIndex,
      onPersisted: ({ last, hardState }) => {
        this.#onPersisted(hardState.term);
        this.step({ type: "persisted", last, hardState });
        handlers.writeFinished();
      },
      onFailure: (error) => handlers.writeFailed(error),
    });
  }

  start(): void {
    this.options.handlers.statusChanged(this.options.core.status);
    this.step({ type: "tick" });
  }

  get core(): RaftCore {
    return this.options.core;
  }

  /** True during a write to the log. Proposals should wait, so that the next write takes them all. */
  get isWriting(): boolean {
    return this.#writer.isBusy;
  }

  step(input: Input): Effect[] {
    if (this.#isStopped) return [];
    const effects = this.core.step(this.options.clock.monotonic(), input);
    for (const effect of effects) {
      // If an effect fails, the ones after it must not happen.
      if (this.#isStopped) return effects;
      this.#execute(effect);
    }
    this.#writer.flush();
    this.#scheduleTick();
    return effects;
  }

  /** Appends `commands` to the log. Returns undefined if this node is not the leader. */
  propose(commands: readonly Uint8Array[]): Proposed | undefined {
    const entries = commands.map((data) => ({ kind: "command" as const, data }));
    const effects = this.step({ type: "propose", entries });
    return effects.find((effect) => effect.type === "proposed");
  }

  /**
   * Removes entries up to `base`, which a published snapshot covers. Runs in steps, so that writes
   * are not delayed.
   */
  compact(base: { index: LogIndex; term: Term }): void {
    let index = this.core.basePosition.index;
    while (index < base.index) {
      index = Math.min(base.index, index + this.options.limits.compactionStep);
      const step = { index, term: this.core.termAt(index)! };
      this.#writer.runBetweenWrites(async () => {
        await this.options.log.compact(step);
        this.step({ type: "compacted", base: step });
        return undefined;
      });
    }
  }

  /**
   * Replaces the log with a published snapshot. `install` replaces the state in the same event-loop
   * turn as the core's log. Does nothing if the log already contains the snapshot's position.
   */
  restore(snapshot: SnapshotMeta, install: () => void): void {
    this.#writer.runBetweenWrites(async () => {
      const { position } = snapshot;
      const isInLog = position.index <= this.core.commitIndex ||
        this.core.termAt(position.index) === position.term;
      if (isInLog) return undefined;
      // Queued entries are older than the snapshot or contradict it.
      this.#writer.discardQueuedEntries();
      install();
      this.step({ type: "restored", snapshot });
      await this.options.log.reset(position);
      return position;
    });
  }

  /** Stops immediately, without waiting for the current write. */
  halt(): void {
    this.#isStopped = true;
    this.#cancelTick();
    this.#writer.halt();
  }

  async stop(): Promise<void> {
    this.halt();
    await this.#writer.stop();
  }

  #execute(effect: Effect): void {
    const { handlers, transport, probe } = this.options;
    probe?.(effect);
    switch (effect.type) {
      case "persist":
        return this.#writer.enqueue(effect.hardState, effect.entries);
      case "send":
        if (!effect.afterPersist) return transport.send(effect.to, effect.message);
        return this.#writer.afterPersisted(() => transport.send(effect.to, effect.message));
      case "apply":
        return handlers.apply(effect.entries);
      case "load":
        return this.#load(effect);
      case "read_ready":
        return handlers.readReady(effect.ids, effect.index);
      case "read_failed":
        return handlers.readFailed(effect.ids);
      case "send_snapshot":
        return handlers.sendSnapshot(effect.to, effect.term);
      case "snapshot_acked":
        return handlers.snapshotAcked(effect.from, effect);
      case "receive_snapshot":
        return handlers.receiveSnapshot(effect.from, effect.chunk);
      case "data_lost":
        return handlers.dataLost(effect.acknowledged);
      case "status_changed":
        return handlers.statusChanged(effect.status);
      case "proposed":
      case "proposal_rejected":
        return; // `propose` reads them from the result of `step`.
      default: {
        const rest: never = effect;
        return rest;
      }
    }
  }

  #load({ peer, term, from, to }: Extract<Effect, { type: "load" }>): void {
    const { log, limits } = this.options;
    // Between writes, so that the entries are not removed or overwritten while they are read.
    this.#writer.runBetweenWrites(async () => {
      const entries = await log.read(from, to, limits.messageBytes);
      this.#verifyLoaded(from, term, entries);
      this.step({ type: "loaded", peer, term, entries });
      return undefined;
    });
  }

  /** Fails for entries that the core relies on but the disk has lost. Retrying would never end. */
  #verifyLoaded(from: LogIndex, term: Term, entries: readonly Entry[]): void {
    if (entries[0]?.index === from || term !== this.core.status.term) return;
    const { basePosition, persistedIndex } = this.core;
    if (from <= basePosition.index || from > persistedIndex) return;
    throw new FatalError(
      `entry ${from} was written to the log but is missing on disk: the disk has lost data`,
    );
  }

  #onPersisted(term: Term): void {
    if (term === this.#persistedTerm) return;
    this.#persistedTerm = term;
    this.options.handlers.termPersisted(term);
  }

  #scheduleTick(): void {
    const deadline = this.core.tickDeadline();
    // An earlier timer is good enough: its tick has no effect and schedules the next one.
    if (deadline >= this.#tickAt && this.#tickAt !== Infinity) return;
    this.#cancelTick();
    if (deadline === Infinity || this.#isStopped) return;
    this.#tickAt = deadline;
    const delay = Math.max(0, deadline - this.options.clock.monotonic());
    this.#cancelTick = this.options.timers.after(delay, () => {
      this.#tickAt = Infinity;
      this.step({ type: "tick" });
    });
  }
}

/** Wraps any error in a FatalError, which stops the node. */
export function toFatalError(problem: string, error: unknown): FatalError {
  if (error instanceof FatalError) return error;
  return new FatalError(`${problem}: ${messageOf(error)}`, { cause: error });
}
