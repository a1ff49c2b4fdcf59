import { assertInvariant } from "../../../base/mod.ts";
import { RecordList } from "../../../model/record/mod.ts";
import type { Batch, Visit } from "./batch.ts";
import { Delivery } from "./delivery.ts";
import {
  DEAD_LETTER_STAGE,
  type DeadLetter,
  type Effect,
  type Item,
  type LaneKey,
  type StageResult,
} from "./protocol.ts";
import type { Job, Stage } from "./stage.ts";

/** What a lane needs of its pipeline. */
export type LaneContext<R extends Item> = {
  /** Whether any stage needs the records in order. */
  readonly isOrdered: boolean;
  readonly keepsDeadLetters: boolean;
  /** The record that the dead-letter sink gets. */
  readonly describeFailure: (letter: DeadLetter<R>) => R;
  /** A new attempt at the same records. */
  readonly restart: (batch: Batch<R>) => Batch<R>;
  readonly emit: (effect: Effect<R>) => void;
};

/**
 * The batches of one partition that are in progress. Two rules keep their order:
 *
 * - **Forward:** a batch enters an ordered stage, and is settled, only after all earlier ones. While a
 *   stage looks ahead, the batch enters early, and is sent only in the same call as the earlier ones.
 * - **Back:** the lane starts no more calls and waits for its open work. Then it loads its first batch
 *   without a result again, and all behind it. A sink gets only the records that it lacks.
 */
export class Lane<R extends Item> {
  readonly batches: Batch<R>[] = [];
  /** Whether it waits for its turn to take records. */
  isQueued = false;
  /** Loads, calls and routings whose end has not been reported. */
  openWork = 0;
  #isGoingBack = false;
  /** See `haltAt`. */
  #halt: { readonly stage: Stage<R>; readonly spared: number | undefined } | undefined;
  /** In the order in which they have entered their stages. */
  readonly #early = new Map<Visit<R>, Job<R>>();

  constructor(readonly key: LaneKey) {}

  get isGoingBack(): boolean {
    return this.#isGoingBack;
  }

  goBack(): void {
    this.#isGoingBack ||= this.batches.some(({ hasResult }) => !hasResult);
  }

  /**
   * The stage gets no more calls, apart from those of the batch `spared`. The first batches finish if they have passed
   * it. Then the lane goes back.
   */
  haltAt(stage: Stage<R>, spared: number | undefined): void {
    // A second halt cannot replace the first, whose jobs are cancelled.
    this.#halt ??= { stage, spared };
  }

  load(batch: Batch<R>, { emit }: LaneContext<R>): void {
    this.openWork++;
    emit({ type: "load", batch: batch.id });
  }

  /** Moves every batch as far as the rules allow. */
  advance(context: LaneContext<R>): void {
    assertInvariant(this.openWork >= 0, "work ends once");
    const occupied = new Map<Stage<R>, "entered" | "pending">();
    for (const [i, batch] of this.batches.entries()) {
      if (!batch.hasResult) this.#advanceBatch(batch, i, occupied, context);
      if (isBetweenRounds(batch)) {
        batch.startNextRound();
        return this.advance(context);
      }
      // If it were finished before an earlier batch, a restart would repeat that one without it.
      if (batch.state.kind !== "complete" || (i > 0 && context.isOrdered)) continue;
      batch.state = { kind: "settling" };
      context.emit({ type: "settle", batch: batch.id, result: batch.result });
    }
    if (this.#halt !== undefined) this.#goBackIfHalted(this.#halt.stage);
    if (this.#isGoingBack && this.openWork === 0) this.#restart(context);
  }

  #goBackIfHalted(stage: Stage<R>): void {
    const first = this.batches.find(({ hasResult }) => !hasResult);
    if (first === undefined) return void (this.#halt = undefined);
    const kind = first.visits.get(stage.plan.id)?.state.kind;
    if (this.#isHalted(first, stage) && kind !== "routing" && kind !== "passed") this.goBack();
  }

  #isHalted({ id }: Batch<R>, stage: Stage<R>): boolean {
    return this.#halt?.stage === stage && this.#halt.spared !== id;
  }

  #restart(context: LaneContext<R>): void {
    this.#isGoingBack = false;
    this.#halt = undefined;
    this.#early.clear();
    let isBehind = false;
    this.batches.forEach((batch, i) => {
      isBehind ||= !batch.hasResult;
      if (!isBehind || batch.state.kind === "settling") return;
      this.load(this.batches[i] = context.restart(batch), context);
    });
  }

  /** `occupied`: stages that an earlier batch has not passed; `pending` if one has not even entered. */
  #advanceBatch(
    batch: Batch<R>,
    position: number,
    occupied: Map<Stage<R>, "entered" | "pending">,
    context: LaneContext<R>,
  ): void {
    let isComplete = batch.state.kind === "running";
    for (const visit of batch.visits.values()) {
      const { stage, upstream, state } = visit;
      if (state.kind === "delivering" && state.delivery.state.kind === "done") {
        this.#onDelivered(batch, visit, state.delivery.results, context);
      }
      for (const { roundEnd } of upstream) visit.roundEnd = Math.min(visit.roundEnd, roundEnd);
      const before = stage.isOrdered ? occupied.get(stage) : undefined;
      if (before === undefined || visit.state.kind !== "delivering") this.#release(visit);
      const isNext = state.kind === "waiting" && batch.state.kind === "running" &&
        (before === undefined || (before === "entered" && stage.lookAheadCount > 0)) &&
        (position < stage.laneBatches || !occupied.has(stage)) && upstream.every(hasPassed);
      if (isNext) this.#enter(batch, visit, before !== undefined, context);
      const comesAgain = visit.roundEnd < Infinity;
      if (hasPassed(visit) && !comesAgain) continue;
      occupied.set(
        stage,
        before === "pending" || comesAgain || visit.state.kind === "waiting"
          ? "pending"
          : "entered",
      );
      isComplete = false;
    }
    if (isComplete) batch.state = { kind: "complete" };
  }

  /** An early job takes its own turn. */
  #release(visit: Visit<R>): void {
    const job = this.#early.get(visit);
    if (job === undefined) return;
    this.#early.delete(visit);
    job.isEarly = false;
    visit.stage.add(job);
  }

  #enter(
    batch: Batch<R>,
    visit: Visit<R>,
    isEarly: boolean,
    { describeFailure, keepsDeadLetters }: LaneContext<R>,
  ): void {
    const { stage } = visit;
    batch.defer(visit);
    // The dead-letter sink gets the dead letters of all rounds in the last one.
    if (stage.plan.id === DEAD_LETTER_STAGE) {
      if (visit.roundEnd < Infinity) return batch.pass(visit);
      batch.addTo(visit, RecordList.of(batch.deadLetters.map(describeFailure)));
    }
    const sorted = batch.skipAnswered(visit, keepsDeadLetters);
    if (visit.records.length === 0) return batch.pass(visit);
    // A batch that is going back makes no call.
    if (stage.plan.isSink && !this.#isGoingBack) {
      stage.health.countRepeats("reshaped", batch.written.countUnmatched(sorted));
      if (stage.isOrdered) this.#countDisorder(batch, visit);
    }
    const resumed = batch.written.takeRequests(sorted);
    for (const { reason, count } of resumed?.repeats ?? []) {
      stage.health.countRepeats(reason, count);
    }
    const mayPause = !batch.isReplay && stage.plan.id !== DEAD_LETTER_STAGE;
    const streak = mayPause ? stage.health.streaks.of(this.key) : undefined;
    const delivery = new Delivery(stage, visit.records, batch.isReplay, resumed?.requests, streak);
    batch.startDelivery(visit, sorted, delivery);
    const isCancelled = () => this.#isGoingBack || hasPassed(visit) || this.#isHalted(batch, stage);
    const followers = () =>
      this.#early.entries().flatMap(([it, job]) => it.stage === stage ? [job] : []);
    const job = { batch: batch.id, delivery, isCancelled, isEarly, followers };
    if (isEarly) this.#early.set(visit, job);
    else stage.add(job);
  }

  /** An edit can lead a record to a sink that has written later ones. */
  #countDisorder(batch: Batch<R>, { plan, records, stage: { health } }: Visit<R>): void {
    const later = this.batches.slice(this.batches.indexOf(batch) + 1);
    const isOvertaken = later.some(({ written }) => written.lastBeforeEdit(plan) >= 0);
    const last = isOvertaken ? Infinity : batch.written.lastBeforeEdit(plan);
    if (last > 0) {
      health.countRepeats(
        "rerouted",
        records.indexes.filter((index) => index < last).length,
      );
    }
    health.countRepeats("repeated", batch.written.countEarly(plan, records));
  }

  #onDelivered(
    batch: Batch<R>,
    visit: Visit<R>,
    results: readonly StageResult<R>[],
    { keepsDeadLetters, emit }: LaneContext<R>,
  ): void {
    visit.roundEnd = visit.records.indexes[results.length] ?? visit.roundEnd;
    batch.defer(visit);
    const { records, stage: { plan: { id: stageId } } } = visit;
    if (stageId !== DEAD_LETTER_STAGE) {
      batch.onDelivered(visit, results);
      this.openWork++;
      return emit({ type: "route", batch: batch.id, stageId, records, results });
    }
    batch.deadLetters = batch.deadLetters.flatMap((letter, i) => {
      const result = results[i];
      if (result?.kind !== "dead") return keepsDeadLetters ? [letter] : [];
      const error = `${letter.error.slice(0, SHOWN_CHARS)}; dead-letter service: ${result.error}`;
      return [{ ...letter, error }];
    });
    batch.pass(visit);
  }
}

/** Of the first error, so that the stored text has room for the second. */
const SHOWN_CHARS = 1_000;

function hasPassed({ state }: Visit<Item>): boolean {
  return state.kind === "passed";
}

function isBetweenRounds<R extends Item>(batch: Batch<R>): boolean {
  return batch.hasNextRound && batch.visits.values().every(hasPassed);
}
