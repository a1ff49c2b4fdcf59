import { assertInvariant, type DeliveryLimits } from "../../../base/mod.ts";
import { type Outcome, STATUS } from "../../buffer/mod.ts";
import { countOutputs, RecordList } from "../../../model/record/mod.ts";
import type { Delivery } from "./delivery.ts";
import type { Growth } from "./growth.ts";
import {
  type BatchResult,
  type BatchSize,
  DEAD_LETTER_STAGE,
  type DeadLetter,
  type Item,
  type Routed,
  type StagePlan,
  type StageResult,
} from "./protocol.ts";
import type { Stage } from "./stage.ts";
import type { Blockage } from "./stage_health.ts";
import type { Sorted, Written } from "./written.ts";

/** The passage of a batch through one stage. */
export type Visit<R extends Item> = {
  readonly stage: Stage<R>;
  /** That of the stage when this attempt began. */
  readonly plan: StagePlan;
  readonly upstream: readonly Visit<R>[];
  /** What has arrived so far. */
  records: RecordList<R>;
  /** The first source record that is not part of this round; Infinity in the last round. */
  roundEnd: number;
  /** What has arrived for later rounds. */
  deferred: RecordList<R>;
  /** Source records with a dead letter in the stage or at its edges. */
  readonly failed: Set<number>;
  /** Source records for which the stage has returned several outputs. */
  readonly split: Set<number>;
  state:
    | { readonly kind: "waiting" | "routing" | "passed" }
    | { readonly kind: "delivering"; readonly delivery: Delivery<R> };
};

export type BatchState =
  | { readonly kind: "loading" | "running" | "complete" | "settling" }
  | Blockage & { readonly kind: "needs_space" };

/** One attempt to take consecutive records of a partition through all stages. */
export class Batch<R extends Item> {
  state: BatchState = { kind: "loading" };
  /** By stage id, in topological order. */
  readonly visits = new Map<string, Visit<R>>();
  isReplay = false;
  /** Dead letters that the dead-letter sink has not taken. */
  deadLetters: DeadLetter<R>[] = [];
  /** Dead letters that do not go to the dead-letter sink: unreadable records, and those that it has already. */
  #stored: readonly DeadLetter<R>[] = [];
  #outcomes: Outcome[];
  /** Dead letters of a source, which no stage has. */
  readonly #failedAtSource = new Set<number>();

  constructor(
    readonly id: number,
    public size: BatchSize,
    stages: Iterable<Stage<R>>,
    public written: Written<R>,
    /** Equal for the batches of a lane that can be merged. */
    readonly series: number,
    readonly growth: Growth,
  ) {
    this.#outcomes = new Array(size.count).fill(STATUS.filtered);
    for (const index of written.delivered) this.#outcomes[index] = STATUS.delivered;
    for (const stage of stages) {
      const { plan } = stage;
      const upstream = plan.upstreamIds.flatMap((id) => this.visits.get(id) ?? []);
      const records = RecordList.of<R>([]);
      this.visits.set(plan.id, {
        stage,
        plan,
        upstream,
        records,
        roundEnd: Infinity,
        deferred: records,
        failed: new Set(),
        split: new Set(),
        state: { kind: "waiting" },
      });
    }
  }

  get hasResult(): boolean {
    return this.state.kind !== "loading" && this.state.kind !== "running";
  }

  get result(): BatchResult<R> {
    const [first = STATUS.filtered] = this.#outcomes;
    const isUniform = this.#outcomes.every((outcome) => outcome === first);
    return {
      outcomes: isUniform ? first : this.#outcomes,
      deadLetters: [...this.#stored, ...this.deadLetters],
    };
  }

  onLoaded(entered: Routed<R>, unreadable: readonly DeadLetter<R>[], isReplay: boolean): void {
    assertInvariant(this.state.kind === "loading", "a batch is loaded once");
    [this.state, this.isReplay, this.#stored] = [{ kind: "running" }, isReplay, unreadable];
    for (const { record } of unreadable) this.#outcomes[record.index] = STATUS.dead;
    this.#distribute(entered, this.#failedAtSource);
  }

  /**
   * Leaves out the records that the stage has answered in an earlier attempt. `keepsDeadLetters`: see `Plan`.
   */
  skipAnswered(visit: Visit<R>, keepsDeadLetters: boolean): Sorted<R> {
    const { plan, records, stage } = visit;
    const before = findUpstream(visit);
    const incomplete = unite([this.#failedAtSource, ...before.map(({ failed }) => failed)]);
    const split = unite(before.map(({ split }) => split));
    const sorted = this.written.sort({ plan, records, incomplete, split });
    const { receipts, missing } = sorted;
    if (receipts === undefined || missing === undefined) return sorted;
    stage.count(records, -1);
    stage.count(visit.records = records.pick(missing), 1);
    if (plan.id === DEAD_LETTER_STAGE) {
      const sent = this.deadLetters.filter((_, i) => keepsDeadLetters && receipts[i]);
      this.#stored = [...this.#stored, ...sent];
      this.deadLetters = this.deadLetters.filter((_, i) => !receipts[i]);
      return sorted;
    }
    const refused = receipts.flatMap((it, i) =>
      it?.refusal ? [toLetter(plan, records.at(i), it.refusal)] : []
    );
    this.#addDeadLetters(refused, visit.failed);
    return sorted;
  }

  /** Keeps the records of the visit from its `roundEnd` on for the next round. */
  defer(visit: Visit<R>): void {
    const { records, roundEnd } = visit;
    if (roundEnd === Infinity) return;
    visit.deferred = RecordList.concat([
      records.filter((index) => index >= roundEnd),
      visit.deferred,
    ]);
    visit.records = records.filter((index) => index < roundEnd);
  }

  get hasNextRound(): boolean {
    for (const { roundEnd } of this.visits.values()) if (roundEnd < Infinity) return true;
    return false;
  }

  /** Frees the outputs of the round that has passed all stages. Its dead letters stay until the batch is settled. */
  startNextRound(): void {
    this.written = this.written.withoutRecords();
    const letterBytes = this.deadLetters.reduce((sum, { record }) => sum + record.size, 0);
    this.growth.clear();
    this.growth.add(letterBytes);
    for (const visit of this.visits.values()) {
      if (visit.roundEnd === Infinity) continue;
      visit.records = visit.deferred;
      visit.deferred = RecordList.of<R>([]);
      visit.roundEnd = Infinity;
      visit.state = { kind: "waiting" };
      if (letterBytes > visit.stage.limits.batchLetterBytes) this.#refuseRest(visit);
    }
  }

  #refuseRest(visit: Visit<R>): void {
    const { stage, plan, records, failed } = visit;
    const error =
      `earlier records of its batch have made more than ${stage.limits.batchLetterBytes} ` +
      "bytes of dead letters, which is the limit; correct their cause, and replay this record";
    this.#addDeadLetters(
      Array.from(records, (it) => toLetter(plan, it, { error, attempts: 0 })),
      failed,
    );
    stage.health.deadLetterCount += records.length;
    stage.count(records, -1);
    visit.records = RecordList.of<R>([]);
  }

  startDelivery(visit: Visit<R>, sorted: Sorted<R>, delivery: Delivery<R>): void {
    visit.state = { kind: "delivering", delivery };
    this.written.add(sorted, delivery);
  }

  /** Every record of the visit has a result. */
  onDelivered(visit: Visit<R>, results: readonly StageResult<R>[]): void {
    const { records, plan: { isSink } } = visit;
    const dead: DeadLetter<R>[] = [];
    const { indexes } = records;
    const outcomes = this.#outcomes;
    for (let i = 0; i < indexes.length; i++) {
      const index = indexes[i] as number;
      const result = results[i];
      assertInvariant(result !== undefined, "a delivery has a result for each record");
      if (result.kind === "dead") dead.push(toLetter(visit.plan, records.at(i), result));
      else if (result.kind === "outputs" && (result.isSplit || countOutputs(result) > 1)) {
        visit.split.add(index);
      } // Dead in any branch counts more than delivered, and delivered more than filtered.
      else if (isSink && result.kind !== "outputs" && outcomes[index] !== STATUS.dead) {
        outcomes[index] = STATUS.delivered;
      }
    }
    this.#addDeadLetters(dead, visit.failed);
    const { state } = visit;
    if (!isSink && dead.length === 0 && state.kind === "delivering") {
      this.written.forget(state.delivery);
    }
    visit.state = { kind: "routing" };
  }

  onRouted(visit: Visit<R>, routed: Routed<R>): void {
    assertInvariant(visit.state.kind === "routing", "a visit is routed once");
    this.#distribute(routed, visit.failed);
    this.pass(visit);
  }

  pass(visit: Visit<R>): void {
    visit.stage.count(visit.records, -1);
    [visit.records, visit.state] = [RecordList.of<R>([]), { kind: "passed" }];
  }

  /** Takes the records out of all stages, and returns the next attempt. */
  restart(stages: Iterable<Stage<R>>): Batch<R> {
    for (const visit of this.visits.values()) {
      visit.stage.count(visit.deferred, -1);
      this.pass(visit);
    }
    this.growth.clear();
    return new Batch(this.id, this.size, stages, this.written.next(), this.series, this.growth);
  }

  /** Whether both wait before the same stages, are in none, and fit into one batch. */
  canAppend(next: Batch<R>, { batchRecords, batchBytes }: DeliveryLimits): boolean {
    if (this.series !== next.series) return false;
    if (this.state.kind !== "running" || next.state.kind !== "running") return false;
    if (this.size.count + next.size.count > batchRecords) return false;
    if (this.size.bytes + next.size.bytes > batchBytes) return false;
    if (this.hasNextRound || next.hasNextRound) return false;
    return this.visits.entries().every(([id, { state: { kind } }]) =>
      (kind === "waiting" || kind === "passed") && next.visits.get(id)?.state.kind === kind
    );
  }

  /** Takes over the records of `next`, with all that the stages have made of them. */
  append(next: Batch<R>, withIndex: (record: R, index: number) => R): void {
    const offset = this.size.count;
    const move = (record: R): R => withIndex(record, record.index + offset);
    const moveLetter = (it: DeadLetter<R>): DeadLetter<R> => ({ ...it, record: move(it.record) });
    for (const [id, visit] of this.visits) {
      const other = next.visits.get(id) as Visit<R>;
      const moved = RecordList.of(Array.from(other.records, move));
      next.pass(other);
      if (moved.length > 0) this.addTo(visit, moved);
      for (const index of other.failed) visit.failed.add(index + offset);
      for (const index of other.split) visit.split.add(index + offset);
    }
    for (const index of next.#failedAtSource) this.#failedAtSource.add(index + offset);
    this.deadLetters = this.deadLetters.concat(next.deadLetters.map(moveLetter));
    this.#stored = this.#stored.concat(next.#stored.map(moveLetter));
    this.#outcomes = this.#outcomes.concat(next.#outcomes);
    this.growth.add(next.growth.bytes);
    next.growth.clear();
    this.written = this.written.concat(next.written, offset);
    this.size = { count: offset + next.size.count, bytes: this.size.bytes + next.size.bytes };
  }

  addTo(visit: Visit<R>, records: RecordList<R>): void {
    assertInvariant(visit.state.kind === "waiting", "records arrive before their stage starts");
    visit.stage.count(records, 1);
    // Where branches meet, their records are interleaved again.
    visit.records = RecordList.interleave([visit.records, records]);
  }

  #distribute({ next, dead }: Routed<R>, failed: Set<number>): void {
    for (const [stageId, records] of next) {
      const visit = this.visits.get(stageId);
      assertInvariant(visit !== undefined && stageId !== DEAD_LETTER_STAGE, "routes fit the plan");
      this.addTo(visit, records);
    }
    this.#addDeadLetters(dead, failed);
  }

  #addDeadLetters(dead: readonly DeadLetter<R>[], failed: Set<number>): void {
    if (dead.length === 0) return;
    for (const { record: { index } } of dead) {
      this.#outcomes[index] = STATUS.dead;
      failed.add(index);
    }
    this.deadLetters = this.deadLetters.concat(dead)
      .sort((a, b) => a.record.index - b.record.index);
  }
}

function toLetter<R extends Item>(
  plan: StagePlan,
  record: R,
  { error, attempts }: { readonly error: string; readonly attempts: number },
): DeadLetter<R> {
  const { id: stageId } = plan.tail.find(({ id }) => id === record.entry) ?? plan;
  return { record, stageId, error, attempts };
}

/** Also the indirect ones. */
function findUpstream<R extends Item>({ upstream }: Visit<R>): Visit<R>[] {
  const found = new Set(upstream);
  for (const visit of found) for (const it of visit.upstream) found.add(it);
  return [...found];
}

function unite(sets: readonly ReadonlySet<number>[]): ReadonlySet<number> {
  const [first = new Set<number>(), ...others] = sets.filter(({ size }) => size > 0);
  return others.reduce((all, some) => all.union(some), first);
}
