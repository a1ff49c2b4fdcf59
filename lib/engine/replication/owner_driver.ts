import { type Cancel, COPY_LIMITS, type Millis, type NodeId } from "../../base/mod.ts";
import { pollUntil, sleep } from "../../base/wait.ts";
import type { Partition, RecordRun } from "../buffer/mod.ts";
import {
  ALL,
  type LogEpoch,
  NEW_LETTERS,
  OwnerCore,
  type OwnerEffect,
  type OwnerInput,
  type Range,
} from "./core/mod.ts";
import {
  getOwnedPartitions,
  getOwnership,
  getUnsettledPartitions,
  type PartitionEpoch,
  type PartitionId,
} from "../../cluster/state/mod.ts";
import type { DeadLetterKey, NewDeadLetter } from "../../cluster/storage/mod.ts";
import type { Copier, CopyOrigin } from "../intake/push_writer.ts";
import type { Roles } from "../ownership/claims.ts";
import type { OwnerLease } from "../ownership/owner_lease.ts";
import { findLog, idOf, partitionKey, PartitionQueue } from "../ownership/partition_queue.ts";
import type { Epochs } from "./epochs.ts";
import type { LetterCopies } from "./letter_copies.ts";
import type { RecordCopies } from "./records/record_copies.ts";
import type { Tasks } from "./tasks.ts";
import { Waiters } from "./waiters.ts";
import type { CopyParts } from "../copy_parts.ts";

export type OwnerDriverOptions = CopyParts & {
  readonly lease: OwnerLease;
  readonly epochs: Epochs;
};

/** What carries out the effects. These parts use the driver themselves, so they are built after it. */
export type EffectHandlers = {
  readonly records: RecordCopies;
  readonly letters: LetterCopies;
  readonly tasks: Tasks;
  /** Scheduled whenever this node may depend on others, which then have to be watched. */
  readonly upkeep: { schedule(): void };
};

/** The only caller of `OwnerCore.step`. It carries out the effects, and feeds the results back. */
export class OwnerDriver implements Copier, Roles {
  /** How often `onLettersChanged` was called. */
  letterChangeCount = 0;
  readonly #core = new OwnerCore();
  readonly #waiters = new Waiters();
  /** Partitions whose view may have changed. */
  readonly #changed = new PartitionQueue(() => this.#observe());
  /** What the core knows of the cluster. */
  #known: Readonly<Record<string, unknown>> = {};
  #tick: { readonly at: Millis; readonly cancel: Cancel } | undefined;

  #hasRepairedLetters = false;

  #handlers!: EffectHandlers;

  constructor(private readonly options: OwnerDriverOptions) {}

  /** Must precede every other call. */
  connect(handlers: EffectHandlers): void {
    this.#handlers = handlers;
  }

  get core(): Omit<OwnerCore, "step"> {
    return this.#core;
  }

  isOwner(partition: Partition): boolean {
    return partition.epoch > 0 && this.options.lease.isValid && !this.#changed.has(partition);
  }

  sync(partitions: Iterable<PartitionId>): Promise<void> {
    return this.#changed.add(partitions);
  }

  /** Compares all partitions that can concern this node with the replicated state. */
  syncAll(): void {
    const { nodeId, buffer, placement, plane: { localState } } = this.options;
    for (const source of buffer.sources()) {
      void this.sync(
        Array.from(source.partitions(), (it) => ({ sourceId: it.sourceId, partition: it.number })),
      );
    }
    void this.sync(this.#core.roles.keys().map(idOf));
    // A node can be waited for in partitions of which it has never had a record.
    void this.sync(getUnsettledPartitions(localState, nodeId));
    const mayNeedMarks = placement.isPossible || localState.removedNodes.removalCount > 0;
    if (mayNeedMarks) void this.sync(getOwnedPartitions(localState, nodeId));
  }

  async whileFenced(ids: readonly PartitionEpoch[], propose: () => Promise<void>): Promise<void> {
    const partitions = ids.map((id) => ({ log: partitionKey(id), epoch: id.epoch }));
    this.#step({ type: "fenced", partitions });
    try {
      await propose();
    } finally {
      this.#step({ type: "unfenced", partitions });
      await this.sync(ids);
    }
  }

  add(partition: Partition, run: RecordRun, { keptBy, needsAck }: CopyOrigin): void {
    if (run.first === 0n) return;
    const log = partition.key;
    if (!this.#isCopying(partition)) {
      // A built-in source can have been replaced by one that pushes.
      if (this.options.placement.wantsCopies(partition.sourceId)) void this.sync([idOf(log)]);
      return;
    }
    const span = { first: run.first, last: run.last };
    this.#step({ type: "stored", lane: "records", log, span, keptBy });
    if (!needsAck) return;
    run.awaitsCopy = true;
    this.#waiters.add(log, { upTo: span.last, done: () => run.awaitsCopy = false });
  }

  whenCopied(partitions: Iterable<Partition>, onSlow: () => void): Promise<boolean> | true {
    const { plane, holders } = this.options;
    const waits: Promise<boolean>[] = [];
    for (const partition of partitions) {
      const log = partition.key;
      if (!this.#isCopying(partition)) {
        const needsCopies = holders.all.length > 0 &&
          getOwnership(plane.localState, idOf(log)).copies;
        if (needsCopies) waits.push(Promise.resolve(false));
      } else if (this.#core.records.stateOf(log)?.phase.name !== "copied") {
        const upTo = this.rangesOf(partition)?.at(-1)?.last ?? 0n;
        waits.push(new Promise((done) => this.#waiters.add(log, { upTo, done, onSlow })));
      }
    }
    return waits.length === 0 || Promise.all(waits).then((all) => !all.includes(false));
  }

  /** Where the copies of its records are. Undefined unless this node owns and copies it. */
  rangesOf(partition: Partition): readonly Range[] | undefined {
    if (!this.#isCopying(partition)) return undefined;
    const { ranges = [] } = this.#core.records.stateOf(partition.key) ?? {};
    return ranges.filter(({ last }) => last > partition.committedOffset);
  }

  /** Whether any record has a copy, or waits for one. */
  hasRecords(): boolean {
    for (const [log, { ranges }] of this.#core.records.logs()) {
      if (ranges.length > 0 && this.#pass(log)?.numbered.isEmpty === false) return true;
    }
    return false;
  }

  /** Resolves with true once the dead letters that `written` stores are on two disks, or need not be. */
  protect(added: readonly NewDeadLetter[], written: Promise<boolean>): Promise<boolean> {
    const { placement, start } = this.options;
    const { letters } = this.#handlers;
    return letters.whileNew(added, async (span) => {
      if (!await written) return false;
      if (!placement.isOn || start.isStopped) return !placement.isOn;
      this.#step({ type: "stored", lane: "letters", log: NEW_LETTERS, span });
      this.#handlers.upkeep.schedule();
      return await new Promise((done) => this.#waiters.add(NEW_LETTERS, { upTo: span.last, done }));
    });
  }

  onLettersRemoved(keys: readonly DeadLetterKey[]): void {
    const { placement } = this.options;
    const { letters } = this.#handlers;
    if (placement.isOn && letters.onRemoved(keys)) this.#step({ type: "letters_removed" });
  }

  /** This node has dead letters that `protect` has not seen. */
  onLettersChanged(): void {
    const { placement: { isOn }, start, epochs } = this.options;
    const { letters } = this.#handlers;
    this.letterChangeCount++;
    if (!start.isRunning) return;
    this.#step({ type: "letters_changed", last: isOn ? letters.last : 0n, wantsCopies: isOn });
    if (isOn) return;
    this.#step({ type: "passed", lane: "letters", log: NEW_LETTERS, upTo: ALL.last });
    epochs.releaseOffsets();
  }

  /** The dead letters that were on disk at the start need their records no more, once they have a copy. */
  onLettersRepaired(): void {
    this.#hasRepairedLetters = true;
    if (!this.options.start.isStopped) this.#releaseOffsetsIfSafe();
  }

  onSilences(silences: ReadonlyMap<NodeId, Millis>): void {
    this.#step({ type: "silences", silences });
  }

  /** Tells the core of changed members, and of starts and stops. It precedes every other input. */
  updateNodes(): void {
    const { plane: { localMembers, localState }, holders, start } = this.options;
    const { presences, removedNodes } = localState;
    const known = this.#known;
    const { removalCount, workers } = removedNodes;
    const isUnchanged = localMembers === known.localMembers && workers === known.workers;
    const members = isUnchanged ? known.members : this.#describeMembers();
    const isSameCluster = members === known.members &&
      removedNodes === known.removedNodes && removalCount === known.removalCount;
    if (!start.isRunning || (isUnchanged && isSameCluster && presences === known.presences)) return;
    this.#known = {
      localMembers,
      workers,
      members,
      removedNodes,
      removalCount,
      presences,
    };
    this.#step({ type: "peers", peers: holders.peers, copyCount: holders.copyCount });
    this.#handlers.upkeep.schedule();
    const startsAdoption = workers !== known.workers && this.#handlers.letters.isAdopting;
    if (!isSameCluster || startsAdoption) this.onLettersChanged();
    if (!isSameCluster) this.syncAll();
  }

  /** What a comparison of all copies depends on. Workers come and go often, and hold none. */
  #describeMembers(): string {
    const { plane: { localMembers }, placement } = this.options;
    return JSON.stringify([localMembers.filter(({ worker }) => !worker), placement.hasWorkers]);
  }

  /** Resolves when no record and no dead letter waits for its copy, or after `catchUpMs`. */
  finishCopies(): Promise<void> {
    const limit = { intervalMs: 10, timeoutMs: COPY_LIMITS.catchUpMs };
    return pollUntil(this.options.timers, () => this.#waiters.isEmpty, limit);
  }

  /** Call when `start` has stopped, and after the last commit: an offset could now pass records without a copy. */
  stop(): void {
    this.#tick?.cancel();
    this.#waiters.failAll();
  }

  #isCopying(partition: Partition): boolean {
    this.updateNodes();
    return !this.options.start.isStopped &&
      this.#core.records.stateOf(partition.key) !== undefined;
  }

  async #observe(): Promise<void> {
    const { start, epochs, timers } = this.options;
    // Before the node runs they stay in the queue, so it owns none of them.
    while (start.isRunning && !this.#changed.isEmpty) {
      this.updateNodes();
      this.#step({
        type: "observed",
        views: epochs.viewsOf(this.#changed.take(COPY_LIMITS.turnPartitions)),
      });
      this.#handlers.upkeep.schedule();
      if (this.#changed.isEmpty) epochs.onSynced();
      else await sleep(timers, 0);
    }
  }

  #step(input: OwnerInput): void {
    const { clock, start } = this.options;
    if (start.isStopped) return;
    this.updateNodes();
    for (const effect of this.#core.step(clock.monotonic(), input)) this.#carryOut(effect);
    this.#releaseOffsetsIfSafe();
    if (this.#tick?.at !== -Infinity) this.#scheduleTick(this.#core.deadline);
  }

  #releaseOffsetsIfSafe(): void {
    const { epochs } = this.options;
    if (!epochs.holdsOffsets || !this.#hasRepairedLetters) return;
    if (this.#core.letters.holders !== undefined) epochs.releaseOffsets();
  }

  /** Not within the step, so that the entries of one write share a request. */
  #scheduleTick(at: Millis): void {
    const { clock, timers } = this.options;
    if (at >= (this.#tick?.at ?? Infinity)) return;
    this.#tick?.cancel();
    const tick = () => {
      this.#tick = undefined;
      this.#step({ type: "tick" });
    };
    const delay = Math.ceil(at - clock.monotonic());
    if (delay > 0) return void (this.#tick = { at, cancel: timers.after(delay, tick) });
    this.#tick = { at: -Infinity, cancel: () => {} };
    queueMicrotask(tick);
  }

  #carryOut(effect: OwnerEffect): void {
    const { buffer, epochs, events } = this.options;
    const { records, letters } = this.#handlers;
    switch (effect.type) {
      case "own":
        return epochs.own(effect);
      case "disown":
        return epochs.disown(effect.log);
      case "run":
        return void this.#run(effect);
      case "send":
      case "compare":
        return void this.#replicate(effect);
      case "drop":
        return records.drop(effect.nodeId, effect.portions);
      case "tidy":
        return void letters.tidy(effect).then((input) => this.#step(input));
      case "copied":
      case "closed": {
        this.#waiters.release(effect.log, effect.type === "copied" ? effect.upTo : undefined);
        const partition = findLog(buffer, effect.log);
        if (partition === undefined) return;
        if (effect.type === "copied" && effect.upTo > partition.copiedUpTo) {
          partition.copiedUpTo = effect.upTo;
        }
        events.onCommittable(partition);
        return this.#handlers.upkeep.schedule();
      }
      default: {
        const rest: never = effect;
        return rest;
      }
    }
  }

  async #run(effect: Extract<OwnerEffect, { readonly type: "run" }>): Promise<void> {
    const finished = await this.#handlers.tasks.run(effect);
    await this.sync(effect.partitions.map(({ log }) => idOf(log)));
    this.#step({ type: "done", task: effect.task, finished });
  }

  async #replicate(
    effect: Extract<OwnerEffect, { readonly type: "send" | "compare" }>,
  ): Promise<void> {
    const { lane } = effect;
    const copies = this.#handlers[lane];
    await Promise.resolve();
    const isCurrent = ({ log, epoch }: LogEpoch) =>
      lane === "letters" || this.#pass(log)?.epoch === epoch;
    if (effect.type === "compare") {
      const found = await copies.compare(effect.nodeId, effect.logs.filter(isCurrent));
      return this.#step({ type: "compared", lane, nodeId: effect.nodeId, found });
    }
    const sent = await copies.send(effect.portions.filter(isCurrent), effect);
    if (sent.hasFailed && sent.holders.length < effect.count && lane === "records") {
      this.#waiters.reportSlow();
    }
    this.#step({ type: "sent", lane, ...sent });
  }

  /** Tells the core which records have left the partition. */
  #pass(log: string): Partition | undefined {
    const partition = findLog(this.options.buffer, log);
    const upTo = partition?.numbered.isEmpty === false ? partition.committedOffset : ALL.last;
    this.#step({ type: "passed", lane: "records", log, upTo });
    return partition;
  }
}
