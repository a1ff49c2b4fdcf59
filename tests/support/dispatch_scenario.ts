import assert from "node:assert/strict";
import { DELIVERY_LIMITS, type DeliveryLimits, type Millis } from "../../lib/base/mod.ts";
import {
  type BatchResult,
  type CallOutcome,
  DEAD_LETTER_STAGE,
  type Effect,
  type Input,
  type Item,
  PipelineCore,
  type Plan,
  type StagePlan,
} from "../../lib/engine/dispatch/core/mod.ts";
import { type Receipt, STATUS } from "../../lib/engine/buffer/mod.ts";
import { RecordList, type Result } from "../../lib/model/record/mod.ts";

/** Records are letters. */
type Letter = Item & { readonly name: string };
type Call = Extract<Effect<Letter>, { readonly type: "call" }>;

export function stage(id: string, changes: Partial<StagePlan> = {}): StagePlan {
  return {
    ...{ id, key: id, input: "", serviceName: id, isSink: true, isOrdered: true, upstreamIds: [] },
    ...{ maxCalls: 4, batchRecords: 100, maxRecordsPerSecond: 0, pausedBecause: undefined },
    tail: [],
    partsVersion: "",
    ...changes,
  };
}

/** One retry, within a second. */
export function plan(stages: readonly StagePlan[], changes: Partial<Plan> = {}): Plan {
  const retry = { maxRetries: 1, backoff: { initial: 1_000, max: 1_000 } };
  const gathering = { timeMs: 0, records: 0 };
  return { processing: "1", stages, retry, keepsDeadLetters: false, gathering, ...changes };
}

/**
 * Drives a `PipelineCore` with one partition. Takes, loads, routes and settles at once; calls stay open until
 * the test answers them. Transforms pass their records on unchanged.
 */
export class Scenario {
  readonly core: PipelineCore<Letter>;
  /** Each as `a:delivered b:dead`, in the order of settling. */
  readonly settled: string[] = [];
  /** The dead letters that the node has to store. */
  readonly deadLetters: string[] = [];
  readonly pauses: string[] = [];
  readonly #lane = {};
  readonly #batches: Letter[][] = [];
  readonly #receipts: (readonly Receipt[])[] = [];
  #takenCount = 0;
  readonly #calls: Call[] = [];
  #now: Millis = 0;

  constructor(private plan: Plan, limits: Partial<DeliveryLimits> = {}) {
    this.core = new PipelineCore({ monotonic: 0, wall: 0 }, plan, {
      limits: { ...DELIVERY_LIMITS, ...limits },
      describePart: ({ name }) => ({ id: "", digest: name }),
      withIndex: (record, index) => ({ ...record, index }),
      rng: { next: () => 0.5 },
      describeFailure: ({ record }) => ({ ...record, name: record.name.toUpperCase() }),
    });
  }

  /** The open calls, each as `STAGE RECORDS`. */
  get calls(): string[] {
    return this.#calls.map(({ stageId, records }) =>
      `${stageId} ${Array.from(records, ({ name }) => name).join("")}`
    );
  }

  /** A node that starts with the unfinished batches of this one, and their receipts. */
  restart(plan = this.plan): Scenario {
    const next = new Scenario(plan);
    for (const id of this.core.batchesOf(this.#lane)) {
      next.#receipts[next.#batches.length] = this.core.receiptsOf(id, true);
      next.#batches.push(this.#batches[id]!);
    }
    next.push();
    return next;
  }

  /** Each argument is a batch. */
  push(...batches: string[]): void {
    for (const names of batches) {
      this.#batches.push([...names].map((name, index) => ({ name, index, size: 1 })));
    }
    this.#step({ type: "records", lane: this.#lane });
  }

  /** Adds a batch with the parts of one source record for each argument. */
  pushParts(...records: string[]): void {
    this.#batches.push(
      records.flatMap((names, index) => [...names].map((name) => ({ name, index, size: 1 }))),
    );
    this.push();
  }

  edit(plan: Plan): void {
    this.#step({ type: "plan", plan: this.plan = plan });
  }

  wait(ms: Millis): void {
    this.#now += ms;
    if (this.core.deadline <= this.#now) this.#step({ type: "tick" });
  }

  /** The records in `rejected` fail for good, those in `busy` can be retried. */
  answer(call: string, { rejected = "", busy = "" } = {}): void {
    this.#end(call, (records) => ({
      verdicts: records.map(({ name }): Result<Letter> => {
        if (rejected.includes(name)) return { kind: "failed", error: "bad", isRetryable: false };
        if (busy.includes(name)) return { kind: "failed", error: "busy", isRetryable: true };
        return { kind: "done" };
      }),
    }));
  }

  /** Each of the first `count` records grows by 100 bytes. The others get no answer, as from a pass that is full. */
  grow(call: string, count: number): void {
    this.#end(call, (records) => ({
      verdicts: records.slice(0, count).map((it) => ({
        kind: "outputs",
        records: [{ ...it, size: it.size + 100 }],
      })),
    }));
  }

  /** Ends the call with a failure. Only its first records have `verdicts`. */
  fail(call: string, kind: "unreachable" | "refused", verdicts: Result<Letter>[] = []): void {
    const failure = { kind, error: kind, reason: kind, isTooLarge: false, isTimeout: false };
    this.#end(call, () => ({ verdicts, failure }));
  }

  #end(call: string, outcomeOf: (records: readonly Letter[]) => CallOutcome<Letter>): void {
    const at = this.calls.indexOf(call);
    assert.ok(at >= 0, `${call} is not one of the open calls: ${this.calls.join(", ")}`);
    const { call: id, records } = this.#calls.splice(at, 1)[0]!;
    this.#step({ type: "call_ended", call: id, outcome: outcomeOf([...records]) });
  }

  #step(first: Input<Letter>): void {
    const inputs = [first];
    for (const input of inputs) {
      for (const effect of this.core.step({ monotonic: this.#now, wall: this.#now }, input)) {
        inputs.push(...this.#execute(effect));
      }
    }
  }

  #execute(effect: Effect<Letter>): Input<Letter>[] {
    switch (effect.type) {
      case "take": {
        const count = this.#batches[this.#takenCount]?.length;
        if (count === undefined || this.pauses.length > 0) {
          return [{ type: "not_taken", refusal: "empty" }];
        }
        const batch = this.#takenCount++;
        const size = { count, bytes: count };
        return [{ type: "taken", batch, size, receipts: this.#receipts[batch] }];
      }
      case "load": {
        const { batch } = effect;
        if (this.pauses.length > 0) return [{ type: "ended", batch }];
        const entered = this.#route(undefined, this.#batches[batch]!);
        return [{ type: "loaded", batch, entered, unreadable: [], isReplay: false }];
      }
      case "call":
        this.#calls.push(effect);
        return [{ type: "call_started", call: effect.call }];
      case "route": {
        const { batch, stageId, records, results } = effect;
        const passed = [...records].filter((_, i) => results[i]?.kind !== "dead");
        return [{ type: "routed", batch, stageId, routed: this.#route(stageId, passed) }];
      }
      case "settle":
        this.#settle(effect.batch, effect.result);
        return [{ type: "ended", batch: effect.batch }];
      case "pause":
        this.pauses.push(`${effect.stageId}: ${effect.reason}`);
        return [];
      default:
        return [];
    }
  }

  #route(from: string | undefined, records: readonly Letter[]) {
    const targets = this.plan.stages.filter(({ id, upstreamIds }) =>
      id !== DEAD_LETTER_STAGE &&
      (from === undefined ? upstreamIds.length === 0 : upstreamIds.includes(from))
    );
    return { next: new Map(targets.map(({ id }) => [id, RecordList.of(records)])), dead: [] };
  }

  #settle(batch: number, { outcomes, deadLetters }: BatchResult<Letter>): void {
    const texts = this.#batches[batch]!.map(({ name, index }) => {
      const outcome = typeof outcomes === "number" ? outcomes : outcomes[index];
      return `${name}:${Object.entries(STATUS).find(([, it]) => it === outcome)?.[0]}`;
    });
    this.settled.push(texts.join(" "));
    for (const { record, stageId, error, attempts } of deadLetters) {
      this.deadLetters.push(`${record.name} in ${stageId} after ${attempts}: ${error}`);
    }
  }
}
