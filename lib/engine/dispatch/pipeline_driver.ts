import { type DeliveryLimits, Queue, type Rng, type Timing, TransientMap } from "../../base/mod.ts";
import {
  type BatchResult,
  type BatchSize,
  type CallKind,
  type CallOutcome,
  type Deferral,
  type Effect,
  type Input,
  type Instant,
  type LaneKey,
  PipelineCore,
  type Plan,
  type Refusal,
  type TakeRequest,
} from "./core/mod.ts";
import { type RecordList, StepRecord, type StepResult } from "../../model/record/mod.ts";
import { type Hold, holdOf } from "../../steps/mod.ts";
import type { Receipt } from "../buffer/mod.ts";
import type { BatchRouter, Entry } from "../routing/batch_router.ts";
import { bytesForDlq, concealOutcome } from "./conceal_failures.ts";
import { addFailureMetadata } from "../store/dead_letter_info.ts";
import { describePart } from "./describe_part.ts";

/** Records that a pipeline has taken from a partition. */
export interface TakenBatch {
  readonly lane: LaneKey;
  readonly size: BatchSize;
  readonly isReplay: boolean;
  /** What the stages answered in earlier attempts to deliver these records. */
  readonly receipts?: readonly Receipt[];
  /** `later` while its partition may have got another owner; `never` once it has one. */
  permission(): "now" | "later" | "never";
  /** Returns its records to their partition if that is paused, and says whether it has. */
  giveBackIfPaused?(): boolean;
  /** Undefined if the pipeline is not to deliver it any more. */
  load(router: BatchRouter): Promise<readonly Entry[] | undefined>;
  /** Returns a reason instead if the node cannot store its dead letters. */
  settle(result: BatchResult<StepRecord>, router: BatchRouter): Promise<void> | string;
  /** A sink holds some of its records. `settle` then takes effect when they are written. */
  addHold?(hold: Hold): void;
  /** Whether its records can come again although it is settled or ended now. */
  mayComeAgain?(): boolean;
  /** Keeps the receipts for that case. Only the first call counts. */
  keep?(receipts: readonly Receipt[]): void;
  /** Whether `append` can take `next`, the next batch of its lane. */
  precedes?(next: this): boolean;
  /** Takes over the records of `next`, which gets no further call. */
  append?(next: this): void;
  /** The last call. */
  end(): void;
}

/** Everything outside the core of one pipeline. */
export interface PipelinePorts {
  /** The input `plan`, if the pipeline has changed since the last call. */
  findChange(): PipelineVersion | undefined;
  take(lane: LaneKey, request: TakeRequest, recordsInProgress: number): TakenBatch | Refusal;
  call(
    stageId: string,
    kind: CallKind,
    records: RecordList,
  ): Promise<CallOutcome<StepRecord>> | Deferral;
  /** Why sources wait for the pipeline; undefined if they do not. */
  whyFull(): string | undefined;
  discard(lanes: readonly LaneKey[], error: string): Promise<boolean>;
  pause(stageId: string, reason: string, lane: LaneKey | undefined): void;
  warn(stageId: string, error: string): void;
  /** The core has no more inputs for now. */
  onIdle(): void;
}

export type PipelineVersion = { readonly plan: Plan; readonly router: BatchRouter };

export type PipelineDriverOptions = Timing & {
  readonly pipelineId: string;
  readonly rng: Rng;
  readonly limits: DeliveryLimits;
};

/** `router` is that of the version with which the batch was loaded. */
type OpenBatch = {
  readonly id: number;
  readonly taken: TakenBatch;
  readonly series: number;
  router: BatchRouter;
  isSentBack?: true;
};

/** The only caller of the core of a pipeline. It carries out the effects, and reports their results. */
export class PipelineDriver {
  readonly core: PipelineCore<StepRecord>;
  readonly #inputs = new Queue<Input<StepRecord>>();
  readonly #batches = new TransientMap<number, OpenBatch>();
  readonly #settling = new Set<Promise<void>>();
  #router: BatchRouter;
  #batchCount = 0;
  #isRunning = false;
  #isClosed = false;
  #timer = { at: Infinity, cancel: () => {} };

  constructor(
    { plan, router }: PipelineVersion,
    private readonly ports: PipelinePorts,
    private readonly options: PipelineDriverOptions,
  ) {
    this.#router = router;
    this.core = new PipelineCore<StepRecord>(this.#now(), plan, {
      ...options,
      describePart,
      withIndex: (record, index) => record.withIndex(index),
      describeFailure: (letter) => {
        const { record: { index }, stageId, error, attempts } = letter;
        const bytes = bytesForDlq(this.#router.routes.spec, letter);
        return new StepRecord(
          addFailureMetadata(bytes, options.pipelineId, stageId, error, attempts),
          index,
        );
      },
    });
  }

  get isBusy(): boolean {
    return this.#batches.size > 0;
  }

  /**
   * Sends the lane back if it has batches of an earlier epoch of its partition, and returns whether it has.
   * Once for each batch: going back leads to the next take, also while the batch waits behind another.
   */
  endStaleBatches(lane: LaneKey): boolean {
    const stale = this.core.batchesOf(lane).flatMap((id) => this.#batches.get(id) ?? [])
      .filter(({ taken }) => taken.permission() === "never");
    const isNew = stale.some(({ isSentBack }) => !isSentBack);
    for (const batch of stale) batch.isSentBack = true;
    if (isNew) this.send({ type: "go_back", lane });
    return stale.length > 0;
  }

  send(input: Input<StepRecord>): void {
    if (this.#isClosed) return;
    this.#inputs.push(input);
    if (this.#isRunning) return;
    this.#isRunning = true;
    // First, so that a stage that was paused or removed gets no further call.
    const version = this.ports.findChange();
    if (version !== undefined) {
      this.#router = version.router;
      this.#inputs.unshift({ type: "plan", plan: version.plan });
    }
    for (let next; (next = this.#inputs.shift()) !== undefined;) {
      for (const effect of this.core.step(this.#now(), next)) this.#execute(effect);
    }
    this.#isRunning = false;
    this.#setTimer();
    this.ports.onIdle();
  }

  /** Ignores all further inputs. */
  close(): void {
    this.#isClosed = true;
    this.#timer.cancel();
  }

  /** Closes the driver, and stores the records that need no further call. The others get receipts. */
  async closeAndKeep(byTarget: boolean): Promise<void> {
    this.close();
    for (const { id, taken } of this.#batches.values()) {
      taken.keep?.(this.core.receiptsOf(id, true));
    }
    for (const [batch, result] of this.core.finished(byTarget)) {
      // Without space for its dead letters, later batches would be finished before it.
      if (this.#settle(batch, result) !== undefined) break;
    }
    await Promise.all(this.#settling);
  }

  /** Returns a reason if the node cannot store its dead letters. */
  #settle(batch: number, result: BatchResult<StepRecord>): string | undefined {
    const { taken, router } = this.#open(batch);
    const settled = taken.settle(result, router);
    if (typeof settled === "string") return settled;
    // Hashing every part would slow down the sinks that hold records.
    if (taken.mayComeAgain?.()) taken.keep?.(this.core.receiptsOf(batch, false));
    const ended: Promise<void> = settled.then(() => {
      this.#settling.delete(ended);
      this.#end(batch);
    });
    this.#settling.add(ended);
    return undefined;
  }

  #execute(effect: Effect<StepRecord>): void {
    const { ports } = this;
    switch (effect.type) {
      case "take": {
        const taken = ports.take(effect.lane, effect.request, this.core.recordCount);
        if (typeof taken === "string") return this.send({ type: "not_taken", refusal: taken });
        const id = ++this.#batchCount;
        const last = this.#batches.get(this.core.batchesOf(effect.lane).at(-1) ?? id);
        const series = last?.taken.precedes?.(taken) ? last.series : id;
        this.#batches.set(id, { id, taken, series, router: this.#router });
        const { size, receipts } = taken;
        return this.send({ type: "taken", batch: id, size, receipts, series });
      }
      case "merge":
        this.#open(effect.into).taken.append?.(this.#open(effect.batch).taken);
        return void this.#batches.delete(effect.batch);
      case "load":
        return void this.#load(effect.batch);
      case "call":
        return this.#call(effect);
      case "route": {
        const { batch, stageId, records, results } = effect;
        const { taken, router } = this.#open(batch);
        return void router.route(taken, stageId, records, results)
          .then((routed) => this.send({ type: "routed", batch, stageId, routed }));
      }
      case "settle": {
        const { batch } = effect;
        const reason = this.#settle(batch, effect.result);
        return reason === undefined ? undefined : this.send({ type: "no_space", batch, reason });
      }
      case "check_full": {
        const error = ports.whyFull();
        return error === undefined ? undefined : this.send({ type: "still_full", error });
      }
      case "discard":
        return void ports.discard(effect.lanes, effect.error)
          .then((hasDiscarded) => hasDiscarded && this.send({ type: "discarded" }));
      case "pause":
        return ports.pause(effect.stageId, effect.reason, effect.lane);
      case "warn":
        return ports.warn(effect.stageId, effect.error);
      default: {
        const rest: never = effect;
        return rest;
      }
    }
  }

  async #load(batch: number): Promise<void> {
    const open = this.#open(batch);
    const { taken } = open;
    if (taken.giveBackIfPaused?.()) return this.#end(batch);
    const router = open.router = this.#router;
    const entries = await taken.load(router);
    if (entries === undefined) return this.#end(batch);
    const { isReplay } = taken;
    this.send({ type: "loaded", batch, isReplay, ...await router.enter(taken, entries) });
  }

  #call({ call, stageId, kind, records, batches }: Effect<StepRecord> & { type: "call" }): void {
    const { clock, limits } = this.options;
    let deferral: Deferral | undefined;
    for (const id of batches) {
      const { taken } = this.#open(id);
      const permission = taken.permission();
      if (permission === "now") continue;
      if (permission === "never") this.send({ type: "go_back", lane: taken.lane });
      const waitMs = permission === "never" ? 0 : limits.ownerRetryMs;
      deferral = { kind: "busy", until: clock.monotonic() + waitMs };
    }
    const started = deferral ?? this.ports.call(stageId, kind, records);
    if ("until" in started) return this.send({ type: "call_deferred", call, deferral: started });
    this.send({ type: "call_started", call });
    const { spec } = this.#router.routes;
    void started.then((given) => {
      const outcome = concealOutcome(spec, stageId, records, given);
      for (const hold of findHolds(outcome.verdicts)) {
        for (const id of batches) this.#batches.get(id)?.taken.addHold?.(hold);
      }
      this.send({ type: "call_ended", call, outcome });
    });
  }

  #end(batch: number): void {
    const { taken } = this.#open(batch);
    if (taken.mayComeAgain?.()) taken.keep?.(this.core.receiptsOf(batch, true));
    this.#batches.delete(batch);
    taken.end();
    this.send({ type: "ended", batch });
  }

  #open(batch: number): OpenBatch {
    return this.#batches.get(batch) as OpenBatch;
  }

  #setTimer(): void {
    const { clock, timers } = this.options;
    const at = this.core.deadline;
    if (at === this.#timer.at) return;
    this.#timer.cancel();
    const tick = () => {
      this.#timer = { at: Infinity, cancel: () => {} };
      this.send({ type: "tick" });
    };
    const delay = Math.max(1, Math.ceil(at - clock.monotonic()));
    this.#timer = { at, cancel: at === Infinity ? () => {} : timers.after(delay, tick) };
  }

  #now(): Instant {
    const { clock } = this.options;
    return { monotonic: clock.monotonic(), wall: clock.wall() };
  }
}

/** A sink returns the same verdict for consecutive records, so most need no look. */
function findHolds(verdicts: CallOutcome<StepRecord>["verdicts"]): ReadonlySet<Hold> {
  const holds = new Set<Hold>();
  let previous: StepResult | undefined;
  for (let i = 0; i < verdicts.length; i++) {
    const verdict = verdicts[i];
    if (verdict === previous || verdict?.kind !== "done") continue;
    previous = verdict;
    const hold = holdOf(verdict);
    if (hold !== undefined) holds.add(hold);
  }
  return holds;
}
