import { assertInvariant } from "../../../base/mod.ts";
import { type Outcome, STATUS } from "../../buffer/mod.ts";
import { countOutputs, RecordList } from "../../../model/record/mod.ts";
import type { Delivery } from "./delivery.ts";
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
import { Written } from "./written.ts";

/** The passage of a batch through one stage. */
export type Visit<R extends Item> = {
  readonly stage: Stage<R>;
  /** That of the stage when this attempt began. */
  readonly plan: StagePlan;
  readonly upstream: readonly Visit<R>[];
  /** What has arrived so far. */
  records: RecordList<R>;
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
  #unreadable: readonly DeadLetter<R>[] = [];
  #outcomes: Outcome[];
  /** What sinks have answered. It is read only if the batch starts again. */
  readonly #answered: { readonly plan: StagePlan; readonly delivery: Delivery<R> }[] = [];
  /** Source records with a dead letter before a sink, which may have got only a part of them. */
  readonly #incomplete: number[] = [];

  /** `written`: by earlier attempts. */
  constructor(
    readonly id: number,
    readonly size: BatchSize,
    stages: Iterable<Stage<R>>,
    readonly written: Written = new Written(),
  ) {
    this.#outcomes = new Array(size.count).fill(STATUS.filtered);
    for (const stage of stages) {
      const { plan } = stage;
      const upstream = plan.upstreamIds.flatMap((id) => this.visits.get(id) ?? []);
      const records = RecordList.of<R>([]);
      this.visits.set(plan.id, { stage, plan, upstream, records, state: { kind: "waiting" } });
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
      deadLetters: [...this.#unreadable, ...this.deadLetters],
    };
  }

  onLoaded(entered: Routed<R>, unreadable: readonly DeadLetter<R>[], isReplay: boolean): void {
    assertInvariant(this.state.kind === "loading", "a batch is loaded once");
    [this.state, this.isReplay, this.#unreadable] = [{ kind: "running" }, isReplay, unreadable];
    for (const { record } of unreadable) this.#outcomes[record.index] = STATUS.dead;
    this.#distribute(entered);
  }

  /** Leaves out what the stage has written in an earlier attempt. */
  skipWritten(visit: Visit<R>): void {
    const missing = this.written.missing(visit.plan, visit.records);
    if (missing === visit.records) return;
    visit.stage.count(visit.records, -1);
    visit.stage.count(visit.records = missing, 1);
  }

  startDelivery(visit: Visit<R>, delivery: Delivery<R>): void {
    const { plan } = visit;
    visit.state = { kind: "delivering", delivery };
    if (plan.isSink && plan.id !== DEAD_LETTER_STAGE) this.#answered.push({ plan, delivery });
  }

  /** Every record of the visit has a result. */
  onDelivered(visit: Visit<R>, results: readonly StageResult<R>[]): void {
    const { records, plan: { tail, isSink } } = visit;
    const dead: DeadLetter<R>[] = [];
    records.indexes.forEach((index, i) => {
      const result = results[i];
      assertInvariant(result !== undefined, "a delivery has a result for each record");
      if (result.kind === "dead") {
        const record = records.at(i);
        const { id } = tail.find(({ id }) => id === record.entry) ?? visit.plan;
        dead.push({ record, stageId: id, error: result.error, attempts: result.attempts });
      } else if (result.kind === "outputs" && (result.isSplit || countOutputs(result) > 1)) {
        this.written.split.add(index);
      } // Dead in any branch counts more than delivered, and delivered more than filtered.
      else if (isSink && this.#outcomes[index] !== STATUS.dead) {
        this.#outcomes[index] = STATUS.delivered;
      }
    });
    this.#addDeadLetters(dead);
    visit.state = { kind: "routing" };
  }

  onRouted(visit: Visit<R>, routed: Routed<R>): void {
    assertInvariant(visit.state.kind === "routing", "a visit is routed once");
    this.#distribute(routed);
    this.pass(visit);
  }

  pass(visit: Visit<R>): void {
    visit.stage.count(visit.records, -1);
    [visit.records, visit.state] = [RecordList.of<R>([]), { kind: "passed" }];
  }

  /** Takes the records out of all stages, and returns the next attempt. */
  restart(stages: Iterable<Stage<R>>): Batch<R> {
    const { written } = this;
    for (const visit of this.visits.values()) this.pass(visit);
    this.#outcomes = this.#outcomes.map((it) => it === STATUS.dead ? STATUS.filtered : it);
    for (const { plan, delivery: { records, doneCount } } of this.#answered) {
      written.add(plan, records.indexes, doneCount);
    }
    for (const index of written.indexes()) this.#outcomes[index] = STATUS.delivered;
    for (const index of this.#incomplete) written.delete(index);
    const next = new Batch(this.id, this.size, stages, written);
    next.#outcomes = this.#outcomes;
    return next;
  }

  addTo(visit: Visit<R>, records: RecordList<R>): void {
    assertInvariant(visit.state.kind === "waiting", "records arrive before their stage starts");
    visit.stage.count(records, 1);
    // Where branches meet, their records are interleaved again.
    visit.records = RecordList.interleave([visit.records, records]);
  }

  #distribute({ next, dead }: Routed<R>): void {
    for (const [stageId, records] of next) {
      const visit = this.visits.get(stageId);
      assertInvariant(visit !== undefined && stageId !== DEAD_LETTER_STAGE, "routes fit the plan");
      this.addTo(visit, records);
    }
    this.#addDeadLetters(dead);
  }

  #addDeadLetters(dead: readonly DeadLetter<R>[]): void {
    if (dead.length === 0) return;
    for (const { record: { index }, stageId } of dead) {
      this.#outcomes[index] = STATUS.dead;
      if (!this.visits.get(stageId)?.plan.isSink) this.#incomplete.push(index);
    }
    this.deadLetters = this.deadLetters.concat(dead)
      .sort((a, b) => a.record.index - b.record.index);
  }
}
