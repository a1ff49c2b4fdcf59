import type { Revision } from "../../base/mod.ts";
import { FlowControl } from "./flow_control.ts";
import { type KnownLoss, type Ledger, type LedgerChange, type LedgerTotals } from "./ledger.ts";
import { PipelineBacklog } from "./pipeline_backlog.ts";
import type { Partition } from "./partition.ts";
import type { RunPart, Slice } from "./record_log.ts";
import {
  type Audience,
  type Outcome,
  OUTCOMES,
  type RecordRun,
  type StateChange,
  STATUS,
  type Status,
  type StatusCounts,
  type StatusRange,
} from "./record_run.ts";
import type { KeyWindow } from "./key_window.ts";
import { SourceState } from "./source.ts";
import { ProvisionalRuns } from "./provisional_runs.ts";
import { Receipts } from "./receipts.ts";

export type BufferSettings = {
  /** Stored records of all pipelines. */
  readonly maxTotalRecords: number;
  /** Records that wait for one pipeline, unless it has a limit of its own. */
  readonly maxPerStage: number;
  /** Share of a limit at which backpressure starts. */
  readonly backpressureThreshold: number;
};

/** The unfinished records of a node, as references: payloads stay in the record store. */
export class RecordBuffer {
  readonly flow: FlowControl;
  readonly provisional = new ProvisionalRuns();
  readonly receipts = new Receipts();
  /** Called when written records are to be delivered again, since their partition has moved. */
  onRepeated: (pipelineId: string, count: number) => void = () => {};
  /** Called when a backlog or a source is created, which a late message can do after a deletion. */
  onAdded: () => void = () => {};
  /** Called when a source gets a key that has to expire. */
  onTransientKey: (window: KeyWindow) => void = () => {};
  /** Pipelines whose totals may differ from the replicated ones. Their reader removes those that do not. */
  readonly uncommittedTotals = new Set<string>();
  readonly #sources = new Map<string, SourceState>();
  readonly #backlogs = new Map<string, PipelineBacklog>();
  /** Ledgers that the next write has to store. */
  readonly #changedLedgers = new Set<Ledger>();
  readonly #settled = new WeakSet<Slice>();
  /** By slot: the records of a run that sinks hold. */
  readonly #held = new WeakMap<RecordRun, number[]>();

  constructor(private readonly settings: BufferSettings) {
    this.flow = new FlowControl(settings.maxTotalRecords, settings.backpressureThreshold);
  }

  sources(): Iterable<SourceState> {
    return this.#sources.values();
  }

  /** Creates the source if it is new. */
  source(id: string): SourceState {
    let source = this.#sources.get(id);
    if (source === undefined) {
      this.#sources.set(id, source = new SourceState(id, (keys) => this.onTransientKey(keys)));
      this.onAdded();
    }
    return source;
  }

  /** Returns whether the source had no partitions, and is removed with its idempotency keys. */
  removeSourceIfEmpty(id: string): boolean {
    return this.#sources.get(id)?.isEmpty === true && this.#sources.delete(id);
  }

  *partitions(): Generator<Partition> {
    for (const source of this.#sources.values()) yield* source.partitions();
  }

  findPartition(sourceId: string, number: number): Partition | undefined {
    return this.#sources.get(sourceId)?.find(number);
  }

  backlogs(): Iterable<PipelineBacklog> {
    return this.#backlogs.values();
  }

  /** Creates the backlog if it is new. */
  backlog(pipelineId: string): PipelineBacklog {
    let backlog = this.#backlogs.get(pipelineId);
    if (backlog === undefined) {
      this.#backlogs.set(pipelineId, backlog = this.peekBacklog(pipelineId));
      this.onAdded();
    }
    return backlog;
  }

  /** For reading. An unknown pipeline gets an empty backlog that is not kept. */
  peekBacklog(pipelineId: string): PipelineBacklog {
    const { maxPerStage, backpressureThreshold } = this.settings;
    return this.#backlogs.get(pipelineId) ??
      new PipelineBacklog(pipelineId, maxPerStage, backpressureThreshold);
  }

  /**
   * Call for each pipeline of the replicated state, before it gets records. `limit` 0: the node's setting. The
   * state of a node that has just started can have an earlier `createdRevision` than its store.
   */
  updatePipeline(pipelineId: string, createdRevision: Revision, limit: number): void {
    const backlog = this.backlog(pipelineId);
    backlog.setLimit(limit === 0 ? this.settings.maxPerStage : limit);
    this.uncommittedTotals.add(pipelineId);
    if (createdRevision <= backlog.ledger.createdRevision) return;
    this.#backlogs.set(pipelineId, backlog.succeed(createdRevision));
    // Otherwise a restart would take the next dead records for inherited ones.
    if (backlog.ledger.waiting > 0) this.#changedLedgers.add(backlog.ledger);
    if (backlog.ledger.counts.dead > 0) this.#noteInheritedDead(backlog.ledger);
  }

  /** O(runs). A provisional run has no dead letters. */
  #noteInheritedDead({ pipelineId, inheritedDead }: Ledger): void {
    for (const partition of this.partitions()) {
      for (const log of partition.logs()) {
        for (const { run, from, to } of log.parts()) {
          const slot = run.slotOf(pipelineId);
          if (slot < 0 || run.provisional || run.audience.isUncounted) continue;
          inheritedDead.add(partition.key, { run, from, to }, slot);
        }
      }
    }
  }

  /** Ends the backlogs of deleted pipelines that have no stored records, and returns their ids. O(runs). */
  removeBacklogs(pipelineIds: readonly string[]): ReadonlySet<string> {
    const removed = new Set(pipelineIds.filter((id) => this.backlog(id).waiting === 0));
    if (removed.size === 0) return removed;
    for (const partition of this.partitions()) {
      for (const id of partition.pipelineIds()) removed.delete(id);
    }
    for (const partition of this.partitions()) {
      for (const log of partition.logs()) log.removeReaders(removed);
    }
    for (const id of removed) {
      const backlog = this.backlog(id);
      this.#changedLedgers.delete(backlog.ledger);
      this.flow.remove(backlog);
      this.#backlogs.delete(id);
      this.uncommittedTotals.delete(id);
    }
    return removed;
  }

  /** Records that all of these pipelines can take. */
  freeCapacity(pipelineIds: readonly string[]): number {
    return this.flow.freeCapacity(pipelineIds.map((id) => this.backlog(id)));
  }

  /** Counts records that are about to be stored. */
  accept(audience: Audience, count: number): void {
    this.#count(audience, count);
    for (const id of audience.pipelineIds) this.#changedLedger(id, audience).accept(count);
  }

  /** Adds a run that is only in memory, where it takes `bytes`. */
  addProvisional(partition: Partition, run: RecordRun, bytes: number): void {
    const { audience, count } = run;
    partition.add(run);
    this.provisional.add(partition, run, bytes);
    this.#count(audience, count);
    for (const id of audience.pipelineIds) this.#ledger(id, audience).acceptUnstored(count);
  }

  /** The next write stores `count` records of such a run, or removes them again if it is negative. */
  keep({ audience }: RecordRun, count: number): void {
    for (const id of audience.pipelineIds) this.#changedLedger(id, audience).keep(count);
  }

  /** Removes the provisional runs of ended epochs. Returns what has to change in the store. */
  dropProvisional(partition: Partition): StateChange[] {
    const outdated = partition.numbered.parts()
      .filter(({ run: { provisional } }) => provisional && provisional.epoch !== partition.epoch);
    return outdated.toArray().flatMap((part) => {
      partition.withdraw(part.run);
      this.onRemoved(part, part.run.audience.pipelineIds);
      return part.run.stateChanges(part.from, part.to, 0);
    });
  }

  /** Counts finished records that the store does not have, such as those of the last commit before a crash. */
  addFinished(pipelineId: string, outcome: Outcome, count: number): void {
    const { ledger } = this.backlog(pipelineId);
    ledger.accept(count);
    ledger.settle(outcome, count);
    ledger.remove(outcome, count);
    this.#markChanged(ledger);
  }

  /** Counts dead letters that are delivered again, as new records. */
  replay(audience: Audience, count: number): void {
    this.#count(audience, count);
    for (const id of audience.pipelineIds) {
      this.#changedLedger(id, audience).replay(count);
      this.backlog(id).addReplays(count);
    }
  }

  /** Removes records that could not be stored. */
  withdraw(partition: Partition, run: RecordRun): void {
    partition.withdraw(run);
    this.#count(run.audience, -run.count);
    for (const id of run.audience.pipelineIds) this.backlog(id).ledger.withdraw(run.count);
  }

  /** Adds records that were in the store when the node started. */
  restore(partition: Partition, run: RecordRun): void {
    run.isRestored = true;
    partition.add(run);
    this.flow.capacity.add(run.count);
    run.audience.pipelineIds.forEach((id, slot) => {
      const backlog = this.backlog(id);
      this.#ledger(id, run.audience).restore(partition.key, run, slot);
      const waiting = run.countWaiting(slot, 0, run.count);
      this.flow.add(backlog, waiting);
      if (!isReplay(run)) return;
      backlog.addReplays(waiting);
      this.#ledger(id, run.audience).storedReplays += run.count;
    });
  }

  /**
   * Sets what became of the records of a slice. See `RecordLog.settle`. Those that stay `waiting` are taken
   * again only after a restart.
   */
  settle(slice: Slice, outcomes: Outcome | readonly Status[]): StateChange[] {
    const backlog = this.backlog(slice.pipelineId);
    this.#settled.add(slice);
    let count = slice.count;
    let deadCount = 0;
    let at = 0;
    for (const { run, from, to } of slice.parts) {
      const ledger = this.#ledger(slice.pipelineId, run.audience);
      const counts = countOutcomes(outcomes, at, at += to - from);
      for (const outcome of OUTCOMES) ledger.settle(outcome, counts[outcome]);
      count -= counts[STATUS.waiting];
      deadCount += counts[STATUS.dead];
    }
    this.flow.add(backlog, -count);
    if (slice.parts.some(({ run }) => isReplay(run))) backlog.addReplays(-count, deadCount);
    const changes = slice.log.settle(slice, outcomes);
    for (const { run } of slice.parts) this.provisional.onSettled(run);
    return changes;
  }

  isSettled(slice: Slice): boolean {
    return this.#settled.has(slice);
  }

  /** Takes records that a sink holds out of the limits. With -1 they count again. */
  hold({ pipelineId, parts, count }: Slice, sign: 1 | -1): void {
    this.flow.add(this.backlog(pipelineId), -sign * count);
    for (const { run, from, to } of parts) {
      const counts = this.#held.get(run) ?? run.audience.pipelineIds.map(() => 0);
      const [before, slot] = [Math.max(...counts), run.slotOf(pipelineId)];
      this.#held.set(run, counts);
      counts[slot]! += sign * (to - from);
      // The node counts a record once, however many pipelines it enters.
      this.flow.capacity.add(before - Math.max(...counts));
      const isIdle = sign > 0 && run.provisional !== undefined &&
        counts.every((held, i) => held === run.countWaiting(i, 0, run.count));
      if (isIdle) this.provisional.onHeld(run);
    }
  }

  /**
   * Counts records that have left the store. Another node counts those that it has taken over, for
   * `handedOverTo` pipelines, and those that wait here although the committed offset has passed them.
   */
  onRemoved({ run, from, to }: RunPart, handedOverTo: readonly string[] = []): void {
    this.flow.capacity.add(from - to);
    if (run.isOnlyInMemory) this.keep(run, to - from);
    if (to === run.count) this.provisional.end(run, handedOverTo.length === 0);
    run.audience.pipelineIds.forEach((id, slot) => {
      const backlog = this.backlog(id);
      const ledger = this.#changedLedger(id, run.audience);
      const isHandedOver = handedOverTo.includes(id);
      if (isReplay(run)) ledger.storedReplays -= to - from;
      if (isHandedOver) this.#forgetWritten(id, { run, from, to }, true);
      const counts = run.countStatuses(slot, from, to);
      const waiting = counts[STATUS.waiting];
      if (waiting > 0) {
        this.flow.add(backlog, -waiting);
        if (isReplay(run)) backlog.addReplays(-waiting);
        ledger.giveAway(STATUS.waiting, waiting);
      }
      const inherited = ledger.inheritedDead.take({ run, from, to });
      ledger.giveAway(STATUS.dead, inherited);
      counts[STATUS.dead] -= inherited;
      for (const outcome of OUTCOMES) {
        if (isHandedOver) ledger.giveAway(outcome, counts[outcome]);
        else ledger.remove(outcome, counts[outcome]);
      }
    });
  }

  /** Delivers the records of a partition again. Returns what has to change in the store. */
  restart(partition: Partition): StateChange[] {
    for (const part of [...partition.numbered.parts(), ...partition.unnumbered.parts()]) {
      for (const id of part.run.audience.pipelineIds) this.#forgetWritten(id, part, false);
    }
    const onRestarted = (pipelineId: string, { status, from, to }: StatusRange) => {
      const backlog = this.backlog(pipelineId);
      if (status !== STATUS.waiting) backlog.ledger.restart(status, to - from);
      this.flow.add(backlog, to - from);
    };
    return [
      ...partition.numbered.restart(onRestarted),
      ...partition.unnumbered.restart(onRestarted),
    ];
  }

  /** Whether another owner would send a sink records that it has from this node. */
  hasWritten(partition: Partition): boolean {
    return [...partition.numbered.parts(), ...partition.unnumbered.parts()].some((part) =>
      part.run.audience.pipelineIds.some((id) => this.receipts.countWritten(id, part, true) > 0)
    );
  }

  addRepeats(pipelineId: string, count: number): void {
    if (count === 0) return;
    const backlog = this.backlog(pipelineId);
    backlog.repeatedCount += count;
    backlog.unreportedRepeats += count;
    this.onRepeated(pipelineId, count);
  }

  #forgetWritten(pipelineId: string, part: RunPart, repeatsDead: boolean): void {
    this.addRepeats(pipelineId, this.receipts.countWritten(pipelineId, part, repeatsDead));
    this.receipts.take({ pipelineId, parts: [part] });
  }

  /** The totals of `uncommittedTotals` once these offsets are committed, by pipeline. */
  totalsAfter(offsets: Iterable<readonly [Partition, bigint]>): ReadonlyMap<string, LedgerTotals> {
    const passed: RunPart[] = [];
    for (const [partition, offset] of offsets) {
      for (const { run, from, to } of partition.numbered.parts()) {
        const end = Math.min(to, run.countUpTo(offset));
        if (end <= from) break;
        passed.push({ run, from, to: end });
        for (const id of run.audience.pipelineIds) this.uncommittedTotals.add(id);
      }
    }
    const totals = new Map<string, LedgerTotals>();
    for (const id of this.uncommittedTotals) {
      const { ledger } = this.peekBacklog(id);
      // If this node is lost, its unfinished replays are dead letters again.
      totals.set(id, { ...ledger.totals, dead: ledger.totals.dead + ledger.storedReplays });
    }
    for (const part of passed) this.#addOutcomes(totals, part);
    return totals;
  }

  #addOutcomes(totals: ReadonlyMap<string, LedgerTotals>, { run, from, to }: RunPart): void {
    run.audience.pipelineIds.forEach((id, slot) => {
      const sum = totals.get(id);
      if (sum === undefined) return;
      const [, delivered, filtered, dead] = run.countStatuses(slot, from, to);
      sum.delivered += delivered;
      sum.filtered += filtered;
      sum.dead += dead - this.backlog(id).ledger.inheritedDead.countIn({ run, from, to });
    });
  }

  /** See `Ledger.catchUp`. */
  catchUp(
    pipelineId: string,
    finished: Omit<LedgerTotals, "accepted">,
    loss: KnownLoss,
  ): void {
    const { ledger } = this.backlog(pipelineId);
    if (ledger.catchUp(finished, loss)) this.#markChanged(ledger);
  }

  /** Changes of ledgers that must be written together with what they count. */
  takeLedgerChanges(): LedgerChange[] {
    const changes = Array.from(this.#changedLedgers, (ledger) => ledger.takeChange());
    this.#changedLedgers.clear();
    return changes;
  }

  #ledger(pipelineId: string, { isUncounted }: Audience): Ledger {
    const { ledger, uncounted } = this.backlog(pipelineId);
    return isUncounted ? uncounted : ledger;
  }

  #markChanged(ledger: Ledger): void {
    this.#changedLedgers.add(ledger);
    this.uncommittedTotals.add(ledger.pipelineId);
  }

  #changedLedger(pipelineId: string, audience: Audience): Ledger {
    const ledger = this.#ledger(pipelineId, audience);
    if (!audience.isUncounted) this.#markChanged(ledger);
    return ledger;
  }

  #count({ pipelineIds }: Audience, count: number): void {
    this.flow.capacity.add(count);
    for (const id of pipelineIds) this.flow.add(this.backlog(id), count);
  }
}

function isReplay({ audience }: RecordRun): boolean {
  return audience.stageId !== undefined;
}

function countOutcomes(
  outcomes: Outcome | readonly Status[],
  from: number,
  to: number,
): StatusCounts {
  const counts: StatusCounts = [0, 0, 0, 0];
  if (typeof outcomes === "number") counts[outcomes] = to - from;
  else for (let i = from; i < to; i++) counts[outcomes[i] as Status]++;
  return counts;
}
