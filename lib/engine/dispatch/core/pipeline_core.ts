import {
  assertInvariant,
  type DeliveryLimits,
  type Millis,
  type Rng,
  TransientMap,
} from "../../../base/mod.ts";
import type { Part, Receipt } from "../../buffer/mod.ts";
import { Admission } from "./admission.ts";
import { Batch } from "./batch.ts";
import { finishedRecords } from "./finished_records.ts";
import { Growth } from "./growth.ts";
import { Lane, type LaneContext } from "./lane.ts";
import { Lead } from "./lead.ts";
import { Overflow } from "./overflow.ts";
import {
  type BatchResult,
  type CallOutcome,
  DEAD_LETTER_STAGE,
  type DeadLetter,
  type Effect,
  type Input,
  type Instant,
  type Item,
  type LaneKey,
  type Plan,
} from "./protocol.ts";
import { type Call, Stage } from "./stage.ts";
import { StageHealth } from "./stage_health.ts";
import { findBottleneck, findStatus, type StageStatus } from "./stage_status.ts";
import { Written } from "./written.ts";

export type PipelineCoreOptions<R> = {
  readonly limits: DeliveryLimits;
  readonly rng: Rng;
  /** Returns the record that the dead-letter sink gets. */
  readonly describeFailure: (letter: DeadLetter<R>) => R;
  readonly describePart: (record: R) => Part;
  /** Returns the record for its place in a merged batch. */
  readonly withIndex: (record: R, index: number) => R;
};

type Placed<R extends Item> = { readonly lane: Lane<R>; batch: Batch<R> };

/** Takes the records of one pipeline through its stages. */
export class PipelineCore<R extends Item> {
  #stages = new Map<string, Stage<R>>();
  /** The stage whose calls run each stage in the tail of a pass. */
  #heads = new Map<string, Stage<R>>();
  /** Also of sources and tails. */
  readonly #healths = new Map<string, StageHealth>();
  readonly #lanes = new Map<LaneKey, Lane<R>>();
  readonly #batches = new TransientMap<number, Placed<R>>();
  readonly #calls = new TransientMap<
    number,
    { readonly stage: Stage<R>; readonly call: Call<R> }
  >();
  /** Batches whose dead letters the node cannot store. */
  readonly #lackingSpace = new Set<Placed<R>>();
  readonly #admission: Admission<R>;
  readonly #overflow: Overflow;
  readonly #lead = new Lead();
  readonly #growth = new Growth();
  #context: LaneContext<R>;
  #laneBatches = 0;
  #callCount = 0;
  #effects: Effect<R>[] = [];

  constructor(now: Instant, private plan: Plan, private readonly options: PipelineCoreOptions<R>) {
    this.#admission = new Admission(options.limits);
    this.#overflow = new Overflow(options.limits.overflowGraceMs);
    this.#context = this.#applyPlan(now, plan);
  }

  /** When the core needs the input `tick`, on the monotonic clock. */
  get deadline(): Millis {
    let deadline = Math.min(this.#admission.deadline, this.#overflow.deadline);
    for (const stage of this.#stages.values()) deadline = Math.min(deadline, stage.deadline);
    return deadline;
  }

  /** Records of the batches in progress. */
  get recordCount(): number {
    return this.#admission.recordCount;
  }

  /** The bytes that transforms have added to the batches in progress. */
  get growthBytes(): number {
    return this.#growth.bytes;
  }

  get isBlocked(): boolean {
    return this.#lackingSpace.size > 0 || this.#stages.values().some((it) => it.blockage);
  }

  /** Whether a call with records is open. */
  get expectsAnswer(): boolean {
    return this.#stages.values().some((it) => it.recordsInFlight > 0);
  }

  get bottleneck(): string {
    return findBottleneck(this.#stages);
  }

  /** The lanes with batches in delivery. */
  get openLanes(): LaneKey[] {
    return [...this.#lanes.values()].filter((it) => it.batches.length > 0).map(({ key }) => key);
  }

  batchesOf(lane: LaneKey): readonly number[] {
    return this.#lanes.get(lane)?.batches.map(({ id }) => id) ?? [];
  }

  /** What the stages have answered for a batch. For `hashesParts`, see `makeReceipts`. */
  receiptsOf(batch: number, hashesParts: boolean): readonly Receipt[] {
    return this.#batches.get(batch)?.batch.written.receipts(hashesParts) ?? [];
  }

  /** For a stop. `byTarget`: only the order within each target of the one sink matters. */
  finished(byTarget: boolean): (readonly [batch: number, result: BatchResult<R>])[] {
    const order = !this.#context.isOrdered ? "any" : byTarget ? "by_target" : "none";
    return [...this.#lanes.values()].flatMap((lane) => [...finishedRecords(lane, order)]);
  }

  healthOf(stageId: string): StageStatus["health"] {
    return this.#healths.get(stageId) ?? new StageHealth();
  }

  statusOf(stageId: string): StageStatus {
    return findStatus(stageId, this.#healths.get(stageId) ?? new StageHealth(), {
      stages: this.#stages,
      heads: this.#heads,
      batches: this.#batches.values(),
      lackingSpace: this.#lackingSpace,
    });
  }

  step(now: Instant, input: Input<R>): Effect<R>[] {
    const effects: Effect<R>[] = this.#effects = [];
    this.#handle(now, input);
    if (this.#overflow.takeCheck(now.monotonic)) effects.push({ type: "check_full" });
    for (const stage of this.#stages.values()) this.#startCall(stage, now);
    this.#lead.update(this.#stages.values());
    this.#take(now.monotonic);
    return effects;
  }

  #handle(now: Instant, input: Input<R>): void {
    switch (input.type) {
      case "plan":
        this.#context = this.#applyPlan(now, input.plan);
        this.#wake();
        for (const lane of this.#lanes.values()) this.#advance(lane);
        return;
      case "records": {
        const lane = this.#lanes.get(input.lane) ?? new Lane(input.lane);
        this.#lanes.set(lane.key, lane);
        return this.#admission.add(lane);
      }
      case "taken": {
        const lane = this.#admission.onTaken(input.size);
        const written = new Written(input.receipts ?? [], this.options.describePart);
        const { series = input.batch } = input;
        const batch = new Batch(
          input.batch,
          input.size,
          this.#stages.values(),
          written,
          series,
          new Growth(this.#growth),
        );
        this.#lead.onTaken(batch.id);
        this.#batches.set(batch.id, { lane, batch });
        lane.batches.push(batch);
        return lane.load(batch, this.#context);
      }
      case "not_taken": {
        const lane = this.#admission.onRefused(input.refusal, now.monotonic, this.plan);
        if (lane.batches.length === 0 && !lane.isQueued) this.#lanes.delete(lane.key);
        return;
      }
      case "loaded": {
        const { lane, batch } = this.#find(input.batch);
        batch.onLoaded(input.entered, input.unreadable, input.isReplay);
        this.#onRoutingErrors(input.entered.dead, now);
        return this.#endWork(lane);
      }
      case "call_deferred": {
        const { stage, call } = this.#takeCall(input.call);
        stage.onDeferred(call, input.deferral, now);
        return this.#endCallWork(call);
      }
      case "call_started": {
        const open = this.#calls.get(input.call);
        return open?.stage.onStarted(open.call);
      }
      case "call_ended":
        return this.#onCallEnded(input.call, input.outcome, now);
      case "routed": {
        const { lane, batch } = this.#find(input.batch);
        const visit = batch.visits.get(input.stageId);
        assertInvariant(visit !== undefined, "a batch is routed in its own stages");
        batch.onRouted(visit, input.routed);
        this.#onRoutingErrors(input.routed.dead, now);
        return this.#endWork(lane);
      }
      case "ended":
        this.#overflow.onProgress(now.monotonic);
        return this.#onEnded(this.#find(input.batch));
      case "no_space": {
        const placed = this.#find(input.batch);
        placed.batch.state = { kind: "needs_space", reason: input.reason, since: now.wall };
        return void this.#lackingSpace.add(placed);
      }
      case "go_back":
        for (const lane of input.lane ? [this.#lanes.get(input.lane)] : this.#lanes.values()) {
          lane?.goBack();
          if (lane !== undefined) this.#advance(lane);
        }
        return this.#wake();
      case "full":
        return this.#overflow.onFull(now.monotonic);
      case "still_full":
        this.#overflow.onGaveUp(now.monotonic);
        return this.#giveUpOldest(input.error);
      case "discarded":
        return this.#overflow.onProgress(now.monotonic);
      case "wake":
        return this.#wake();
      case "tick":
        return;
      default: {
        const rest: never = input;
        return rest;
      }
    }
  }

  #applyPlan(now: Instant, plan: Plan): LaneContext<R> {
    const { limits, rng, describeFailure } = this.options;
    const [previous, previousTail] = [this.#stages, [...this.#heads.keys()]];
    // A record passes the pipeline wholly by one version.
    if (plan.processing !== this.plan.processing) {
      for (const lane of this.#lanes.values()) lane.goBack();
    }
    this.plan = plan;
    const setPause = (id: string, reason: string | undefined) => {
      if (reason === undefined) this.#healthOf(id).resume("paused");
      else this.#healthOf(id).block("paused", reason, now.wall);
    };
    this.#heads = new Map();
    this.#stages = new Map(plan.stages.map((stagePlan) => {
      const { id, tail, pausedBecause } = stagePlan;
      const stage = previous.get(id) ??
        new Stage<R>(stagePlan, plan.retry, this.#healthOf(id), limits, rng);
      [stage.plan, stage.retry] = [stagePlan, plan.retry];
      for (const member of tail) {
        this.#heads.set(member.id, stage);
        setPause(member.id, member.pausedBecause);
      }
      setPause(id, pausedBecause ?? tail.find((it) => it.pausedBecause)?.pausedBecause);
      return [id, stage];
    }));
    for (const id of [...previous.keys(), ...previousTail]) {
      if (!this.#stages.has(id) && !this.#heads.has(id)) this.#healths.delete(id);
    }
    return {
      isOrdered: plan.stages.some(({ isOrdered }) => isOrdered),
      keepsDeadLetters: plan.keepsDeadLetters,
      describeFailure,
      emit: (effect) => void this.#effects.push(effect),
      restart: (batch) => {
        const placed = this.#find(batch.id);
        this.#lackingSpace.delete(placed);
        return placed.batch = batch.restart(this.#stages.values());
      },
    };
  }

  #wake(): void {
    this.#admission.wake();
    for (const stage of this.#stages.values()) stage.wake();
    const lacking = [...this.#lackingSpace];
    this.#lackingSpace.clear();
    for (const { batch } of lacking) batch.state = { kind: "complete" };
    for (const { lane } of lacking) this.#advance(lane);
  }

  #take(now: Millis): void {
    const laneBatches = this.#findLaneLimit();
    if (laneBatches > this.#laneBatches) {
      for (const lane of this.#lanes.values()) this.#admission.add(lane);
    }
    this.#laneBatches = laneBatches;
    const next = this.#admission.next(now, this.plan, laneBatches, this.#lead.isActive);
    if (next) this.#effects.push({ type: "take", lane: next.lane.key, request: next.request });
  }

  #findLaneLimit(): number {
    if (this.#lead.isActive) return Infinity;
    if (!this.isBlocked) {
      // The limit allows a batch for each call of a stage, one being loaded, and one being settled.
      return this.plan.stages.reduce((sum, it) => sum + (it.isOrdered ? 1 : it.maxCalls), 1);
    }
    // A stage that looks ahead gets one more for each call, with all that has arrived since the last.
    const { batchesBehindBlocked } = this.options.limits;
    return this.#stages.values().reduce((sum, it) => sum + it.lookAheadCount, batchesBehindBlocked);
  }

  #startCall(stage: Stage<R>, now: Instant): void {
    if (!stage.plan.isSink) {
      // The oldest batch waits for no other, so it ends and frees memory.
      const isFull = this.#growth.bytes >= this.options.limits.pipelineGrowthBytes;
      const [oldest] = isFull ? this.#batches.values() : [];
      stage.restrictTo(oldest?.batch.id);
    }
    const call = stage.nextCall(now);
    if (call === undefined) return;
    const { kind, records, jobs } = call;
    const batches = jobs.map(({ batch }) => batch);
    for (const id of batches) this.#find(id).lane.openWork++;
    this.#calls.set(++this.#callCount, { stage, call });
    const stageId = stage.plan.id;
    this.#effects.push({ type: "call", call: this.#callCount, stageId, kind, records, batches });
  }

  #onCallEnded(id: number, outcome: CallOutcome<R>, now: Instant): void {
    const { stage, call } = this.#takeCall(id);
    const { health, plan } = stage;
    const { lastError, processedCount } = health;
    const before = call.jobs.map(({ delivery }) => delivery.growthBytes);
    this.#countTail(stage, call, outcome);
    stage.onEnded(call, outcome, now);
    call.jobs.forEach(({ batch, delivery }, i) =>
      this.#find(batch).batch.growth.add(delivery.growthBytes - (before[i] ?? 0))
    );
    const stageId = (stage.culprit = outcome.failure?.stageId) ?? plan.id;
    if (health.lastError !== lastError) {
      const error = health.lastError;
      health.lastError = lastError;
      this.#healthOf(stageId).lastError = error;
      this.#effects.push({ type: "warn", stageId, error: error?.message ?? "" });
    }
    const [own] = outcome.counts ?? [];
    // Replayed records can have entered behind it.
    if (own !== undefined) health.processedCount = processedCount + own.processed;
    for (const { batch } of call.jobs) {
      for (const { id } of [plan, ...plan.tail]) this.#pauseIfFailing(stage, id, batch, now);
    }
    this.#endCallWork(call);
  }

  /** Call it before the deliveries get their verdicts, while they still know their records in the call. */
  #countTail({ plan }: Stage<R>, { jobs }: Call<R>, { verdicts, counts }: CallOutcome<R>): void {
    plan.tail.forEach(({ id }, i) => {
      const health = this.#healthOf(id);
      const processed = counts?.[i + 1]?.processed ?? 0;
      health.processedCount += processed;
      let at = 0;
      for (const { batch, delivery: { state, isReplay } } of jobs) {
        const own = verdicts.slice(at, at += state.kind === "sending" ? state.indexes.length : 0);
        if (!isReplay) {
          health.streaks.of(this.#find(batch).lane.key).addPass(id, own, processed > 0);
        }
      }
    });
  }

  #pauseIfFailing(stage: Stage<R>, stageId: string, batch: number, now: Instant): void {
    const { limits } = this.options;
    const { lane } = this.#find(batch);
    const streak = this.#healthOf(stageId).streaks.of(lane.key);
    const scope = streak.takePause(limits);
    if (scope === undefined) return;
    const reason =
      `${limits.deadLettersInARow} records in a row failed, the last one with: ${streak.lastError}`;
    if (scope === "lane") {
      // Failures in a tail leave no receipts. Unless their batch finishes, each resume would stop at the same record.
      lane.haltAt(stage, stageId === stage.plan.id ? undefined : batch);
    } else {
      stage.culprit = stageId;
      stage.health.block("paused", `paused: ${reason}`, now.wall);
    }
    this.#effects.push({
      type: "pause",
      stageId,
      reason,
      lane: scope === "lane" ? lane.key : undefined,
    });
  }

  #healthOf(stageId: string): StageHealth {
    return this.#healths.getOrInsertComputed(stageId, () => new StageHealth());
  }

  #endCallWork({ jobs }: Call<R>): void {
    for (const { batch } of jobs) this.#endWork(this.#find(batch).lane);
  }

  #endWork(lane: Lane<R>): void {
    lane.openWork--;
    this.#advance(lane);
  }

  #advance(lane: Lane<R>): void {
    const { isGoingBack } = lane;
    lane.advance(this.#context);
    if (isGoingBack && !lane.isGoingBack) this.#admission.add(lane);
    if (this.#lead.isActive && !lane.isGoingBack) this.#mergeWaiting(lane);
  }

  /** Small batches would cost memory during an outage, and a call each after it. */
  #mergeWaiting({ batches }: Lane<R>): void {
    const { limits, withIndex } = this.options;
    for (let i = 1; i < batches.length; i++) {
      const into = batches[i - 1] as Batch<R>;
      const batch = batches[i] as Batch<R>;
      if (!into.canAppend(batch, limits)) continue;
      into.append(batch, withIndex);
      batches.splice(i--, 1);
      this.#batches.delete(batch.id);
      this.#admission.onMerged();
      this.#lead.onMerged(batch.id, into.id);
      this.#effects.push({ type: "merge", batch: batch.id, into: into.id });
    }
  }

  #onEnded({ lane, batch }: Placed<R>): void {
    const { kind } = batch.state;
    assertInvariant(kind === "loading" || kind === "settling", "a batch in a stage does not end");
    if (kind === "loading") lane.openWork--;
    this.#batches.delete(batch.id);
    lane.batches.splice(lane.batches.indexOf(batch), 1);
    batch.growth.clear();
    this.#lead.onEnded(batch.id);
    this.#admission.onEnded(lane, batch.size);
    this.#advance(lane);
  }

  /** Records that cannot leave their stage, although no service has refused them. */
  #onRoutingErrors(dead: readonly DeadLetter<R>[], now: Instant): void {
    for (const { stageId, error } of dead) {
      const health = this.#healthOf(stageId);
      health.onError(error, now.wall);
      health.deadLetterCount++;
    }
    const last = dead.at(-1);
    if (last) this.#effects.push({ type: "warn", stageId: last.stageId, error: last.error });
  }

  /**
   * Gives up a batch that waits for a stage, else records that no stage has got yet. Sinks that run ahead
   * lose no record.
   */
  #giveUpOldest(error: string): void {
    const hasLead = this.#lead.isActive;
    for (const [id, stage] of this.#stages) {
      if (id === DEAD_LETTER_STAGE) continue;
      const reason = stage.blockage?.reason;
      if (hasLead && reason === undefined && id !== this.bottleneck) continue;
      const job = stage.giveUpFirst(reason === undefined ? error : `${error}; ${reason}`, hasLead);
      if (job !== undefined) return this.#advance(this.#find(job.batch).lane);
    }
    if (!hasLead) this.#effects.push({ type: "discard", lanes: [...this.#lanes.keys()], error });
  }

  #find(batch: number): Placed<R> {
    const placed = this.#batches.get(batch);
    assertInvariant(placed !== undefined, "a batch has no work after its end");
    return placed;
  }

  #takeCall(id: number): { readonly stage: Stage<R>; readonly call: Call<R> } {
    const open = this.#calls.get(id);
    assertInvariant(open !== undefined, "a call ends once");
    this.#calls.delete(id);
    return open;
  }
}
