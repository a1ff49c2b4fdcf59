import type { Revision } from "../../base/mod.ts";
import { type InheritedCounts, InheritedDead } from "./inherited_dead.ts";
import { type Outcome, type RecordRun, STATUS, type Status } from "./record_run.ts";

export type LedgerCounts = {
  readonly accepted: number;
  /** Written by a sink. */
  readonly delivered: number;
  /** Finished without reaching a sink. */
  readonly filtered: number;
  /** Became a dead letter in at least one branch. */
  readonly dead: number;
  /** Not finished in every branch. */
  readonly waiting: number;
};

/**
 * What a disk has lost, although the sum of its totals may not show it. `replays` move records between the
 * totals. An `older copy` can count too many: records that it has since handed over.
 */
export type KnownLoss = "none" | "replays" | "older copy";

/** Totals that are written to disk together with the records that they count. */
export type LedgerTotals = {
  accepted: number;
  /** Records that have left the store, by outcome. */
  delivered: number;
  filtered: number;
  dead: number;
};

/** `createdRevision` and `inheritedDead`: see `Ledger`. */
export type StoredLedger = Readonly<LedgerTotals> & {
  readonly createdRevision: Revision;
  readonly inheritedDead?: InheritedCounts;
};

const OUTCOME_NAMES = { 1: "delivered", 2: "filtered", 3: "dead" } as const;

/**
 * Accounts for every record that a pipeline has accepted on this node:
 * accepted = delivered + filtered + dead + waiting.
 */
export class Ledger {
  /** Records in the store, by status. */
  readonly #stored = { waiting: 0, delivered: 0, filtered: 0, dead: 0 };
  readonly #totals = noTotals();
  /** Totals as of the last write. */
  readonly #written = noTotals();
  #unwritten = noTotals();
  /** Replayed dead letters in the store. */
  storedReplays = 0;
  #createdRevision: Revision = 0;
  #inheritedDead = new InheritedDead();

  constructor(readonly pipelineId: string) {}

  /** The `Pipeline.createdRevision` of the pipeline that this ledger counts; 0 if that has none. */
  get createdRevision(): Revision {
    return this.#createdRevision;
  }

  /** Stored records that `counts` leaves out. */
  get inheritedDead(): InheritedDead {
    return this.#inheritedDead;
  }

  get waiting(): number {
    return this.#stored.waiting;
  }

  /** Whether the store has records of it, finished or not. */
  get hasRecords(): boolean {
    const { waiting, delivered, filtered, dead } = this.#stored;
    return waiting + delivered + filtered + dead > 0;
  }

  get counts(): LedgerCounts {
    return {
      accepted: this.#totals.accepted - this.#inheritedDead.count,
      delivered: this.#totals.delivered + this.#stored.delivered,
      filtered: this.#totals.filtered + this.#stored.filtered,
      dead: this.#totals.dead + this.#stored.dead - this.#inheritedDead.count,
      waiting: this.#stored.waiting,
    };
  }

  /** Of the records that have left the store. */
  get totals(): Readonly<LedgerTotals> {
    return this.#totals;
  }

  /** Sets what the store had when the node started. */
  restoreTotals(totals: StoredLedger): void {
    this.#createdRevision = totals.createdRevision;
    this.#inheritedDead = new InheritedDead(totals.inheritedDead);
    addTotals(this.#totals, totals, 1);
    addTotals(this.#written, totals, 1);
  }

  /** Counts a new pipeline with the same id from now on. Forgets the records that have left the store. */
  startOver(createdRevision: Revision): void {
    this.#createdRevision = createdRevision;
    this.#inheritedDead = new InheritedDead();
    for (const name of Object.values(OUTCOME_NAMES)) {
      const count = this.#totals[name];
      this.#add(name, -count);
      this.#add("accepted", -count);
    }
  }

  /** Takes the replicated totals if the disk has lost writes. */
  catchUp(finished: Omit<LedgerTotals, "accepted">, loss: KnownLoss): boolean {
    const own = { ...this.#totals, dead: this.#totals.dead + this.storedReplays };
    const names = ["delivered", "filtered", "dead"] as const;
    const missing = names.reduce((sum, name) => sum + finished[name] - own[name], 0);
    const isBehind = missing > 0 || (missing === 0 && loss === "replays");
    if (!isBehind && loss !== "older copy") return false;
    for (const name of names) this.#add(name, finished[name] - own[name]);
    this.#add("accepted", missing);
    return true;
  }

  /** Counts records that the store already had. */
  restore(partitionKey: string, run: RecordRun, slot: number): void {
    for (let i = 0; i < run.count; i++) this.#stored[statusName(run.statusOf(i, slot))]++;
    this.#inheritedDead.restore(partitionKey, run, slot);
  }

  accept(count: number): void {
    this.#add("accepted", count);
    this.#stored.waiting += count;
  }

  /** The totals on disk count them only from `keep` on: a crash forgets the records. */
  acceptUnstored(count: number): void {
    this.#totals.accepted += count;
    this.#stored.waiting += count;
  }

  keep(count: number): void {
    this.#unwritten.accepted += count;
  }

  /** The write of accepted records has failed. */
  withdraw(count: number): void {
    this.#totals.accepted -= count;
    this.#stored.waiting -= count;
  }

  /** Another node has taken records over, and counts them from now on. */
  giveAway(status: Status, count: number): void {
    this.#add("accepted", -count);
    this.#stored[statusName(status)] -= count;
  }

  settle(outcome: Outcome, count: number): void {
    this.#stored.waiting -= count;
    this.#stored[statusName(outcome)] += count;
  }

  /** Records that wait again, after a change of ownership. */
  restart(outcome: Outcome, count: number): void {
    this.settle(outcome, -count);
  }

  /** Finished records have left the store. */
  remove(outcome: Outcome, count: number): void {
    const name = OUTCOME_NAMES[outcome];
    this.#stored[name] -= count;
    this.#add(name, count);
  }

  /** A dead letter is delivered again, as a new record in the store. */
  replay(count: number): void {
    this.#add("dead", -count);
    this.storedReplays += count;
    this.#stored.waiting += count;
  }

  /** What has changed since the last call, for the write that stores the same change of records. */
  takeChange(): LedgerChange {
    const change = this.#unwritten;
    const { createdRevision } = this;
    const inheritedDead = this.#inheritedDead.toStored();
    this.#unwritten = noTotals();
    return {
      pipelineId: this.pipelineId,
      apply: () => ({ ...addTotals(this.#written, change, 1), createdRevision, inheritedDead }),
      revert: () => void addTotals(this.#written, change, -1),
    };
  }

  #add(name: keyof LedgerTotals, count: number): void {
    this.#totals[name] += count;
    this.#unwritten[name] += count;
  }
}

/** A change that counts only if its write succeeds: others can succeed before it is repeated. */
export type LedgerChange = {
  readonly pipelineId: string;
  /** Returns the totals to write. */
  readonly apply: () => StoredLedger;
  /** The write has failed. */
  readonly revert: () => void;
};

function noTotals(): LedgerTotals {
  return { accepted: 0, delivered: 0, filtered: 0, dead: 0 };
}

function addTotals(target: LedgerTotals, change: LedgerTotals, sign: 1 | -1): LedgerTotals {
  target.accepted += sign * change.accepted;
  target.delivered += sign * change.delivered;
  target.filtered += sign * change.filtered;
  target.dead += sign * change.dead;
  return target;
}

function statusName(status: Status): "waiting" | typeof OUTCOME_NAMES[Outcome] {
  return status === STATUS.waiting ? "waiting" : OUTCOME_NAMES[status];
}
