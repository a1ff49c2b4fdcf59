import assert from "node:assert/strict";
import * as fc from "fast-check";
import { audienceOf, runOf, store } from "./fixtures_test.ts";
import { Partition } from "./partition.ts";
import type { Slice } from "./record_log.ts";
import {
  type Audience,
  type Outcome,
  RecordRun,
  type StateChange,
  STATUS,
  type Status,
} from "./record_run.ts";

/** More than the store keeps the status of. */
const PIPELINES = Array.from({ length: 17 }, (_, i) => `p${i}`);

type Step =
  /** `gaps`: distances between the numbers. */
  | { readonly type: "push"; readonly first: number; readonly gaps: readonly number[] }
  | { readonly type: "store" | "fail" | "commit" | "take_over" | "crash" }
  | { readonly type: "take"; readonly pipeline: number; readonly count: number }
  | { readonly type: "settle"; readonly slice: number; readonly outcomes: readonly Outcome[] };

const outcome = fc.constantFrom(STATUS.delivered, STATUS.filtered, STATUS.dead);
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant("push" as const),
      first: fc.integer({ min: 1, max: 60 }),
      gaps: fc.array(fc.integer({ min: 1, max: 4 }), { maxLength: 6 }),
    }),
  },
  { weight: 4, arbitrary: fc.constant<Step>({ type: "store" }) },
  {
    weight: 8,
    arbitrary: fc.record({
      type: fc.constant("take" as const),
      pipeline: fc.nat(2),
      count: fc.integer({ min: 1, max: 9 }),
    }),
  },
  {
    weight: 8,
    arbitrary: fc.record({
      type: fc.constant("settle" as const),
      slice: fc.nat(5),
      outcomes: fc.array(outcome, { minLength: 1, maxLength: 3 }),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.constantFrom<Step>(
      { type: "commit" },
      { type: "fail" },
      { type: "take_over" },
      { type: "crash" },
    ),
  },
);

type ModelRecord = { readonly statuses: Map<string, Status>; isStored: boolean };

/** Compares a partition with a plain map of records. */
class Model {
  partition = new Partition("s", 0);
  readonly records = new Map<number, ModelRecord>();
  committed = 0;
  /** Runs whose write is in progress. */
  #unstored: { run: RecordRun; numbers: number[] }[] = [];
  /** Changes of states whose write is in progress, and the numbers of settled records. */
  #writes: { changes: StateChange[]; numbers: number[]; slice: Slice | undefined }[] = [];
  #slices: { slice: Slice; numbers: number[]; isCurrent: boolean }[] = [];
  readonly #taken = new Map<string, Set<number>>();
  /** States by position in the store. */
  readonly #disk = new Map<number, { readonly number: number; state: number }>();
  readonly #audience: Audience;

  constructor(pipelineCount: number) {
    this.#audience = audienceOf(...PIPELINES.slice(0, pipelineCount));
    this.partition.beginEpoch(1, 0n);
  }

  run(step: Step): void {
    switch (step.type) {
      case "push":
        return this.#push(step.first, step.gaps);
      case "store":
        return this.#store();
      case "fail":
        for (const { run, numbers } of this.#unstored.splice(0)) {
          this.partition.withdraw(run);
          for (const number of numbers) this.records.delete(number);
        }
        return;
      case "take":
        return this.#take(PIPELINES[step.pipeline] ?? "", step.count);
      case "settle":
        return this.#settle(step.slice, step.outcomes);
      case "commit":
        return this.#commit();
      case "take_over":
        return this.#takeOver();
      case "crash":
        return this.#crash();
      default: {
        const rest: never = step;
        return rest;
      }
    }
  }

  /** Admits the numbers that are new, as `PushAdmitter` does. */
  #push(first: number, gaps: readonly number[]): void {
    const numbers = [first];
    for (const gap of gaps) numbers.push((numbers.at(-1) ?? 0) + gap);
    const fresh = numbers.filter((number) => {
      const { isKnown, count } = this.partition.look(BigInt(number), 7);
      assert.ok(count >= 1 && count <= 7);
      for (let i = 0; i < count; i++) {
        assert.equal(isKnown, this.#isKnown(number + i), `look at ${number}, ${number + i}`);
      }
      return !isKnown;
    });
    if (fresh.length === 0) return;
    const run = runOf(fresh, this.#audience);
    this.partition.add(run);
    this.#unstored.push({ run, numbers: fresh });
    for (const number of fresh) {
      const statuses = new Map(this.#audience.pipelineIds.map((id) => [id, STATUS.waiting]));
      this.records.set(number, { statuses, isStored: false });
    }
  }

  /** The next writes succeed. */
  #store(): void {
    for (const { changes, slice } of this.#writes.splice(0, 2)) {
      for (const { position, count, state } of changes) {
        for (let i = 0; i < count; i++) {
          const item = this.#disk.get(position + i);
          assert.ok(item);
          item.state = state;
        }
      }
      slice?.log.markWritten(slice);
    }
    const next = this.#unstored.shift();
    if (next === undefined) return;
    const { run, numbers } = next;
    store(run);
    numbers.forEach((number, i) => {
      this.#disk.set(run.positionOf(i), { number, state: run.storedState(i) });
      const record = this.records.get(number);
      if (record !== undefined) record.isStored = true;
    });
  }

  #take(pipelineId: string, count: number): void {
    const slice = this.partition.take(pipelineId, { records: count, bytes: 5 });
    const taken = this.#taken.get(pipelineId) ?? new Set();
    this.#taken.set(pipelineId, taken);
    const waiting: number[] = [];
    for (const [number, { statuses, isStored }] of this.#inOrder()) {
      if (!isStored) break;
      if (statuses.get(pipelineId) === STATUS.waiting && !taken.has(number)) waiting.push(number);
    }
    const numbers =
      slice?.parts.flatMap(({ run, from, to }) =>
        Array.from({ length: to - from }, (_, i) => Number(run.numberAt(from + i)))
      ) ?? [];
    // A later run can be stored before an earlier one, which then comes first.
    assert.deepEqual(numbers, waiting.slice(0, Math.min(count, 5)), `take for ${pipelineId}`);
    if (slice === undefined) return;
    assert.equal(slice.count, numbers.length);
    assert.equal(slice.bytes, numbers.length);
    for (const number of numbers) taken.add(number);
    this.#slices.push({ slice, numbers, isCurrent: true });
  }

  #settle(index: number, outcomes: readonly Outcome[]): void {
    const [taken] = this.#slices.splice(index % Math.max(1, this.#slices.length), 1);
    if (taken === undefined) return;
    const { slice, numbers, isCurrent } = taken;
    const log = this.partition.numbered;
    assert.equal(slice.log === log && log.isCurrent(slice), isCurrent);
    if (!isCurrent) return;
    const each = numbers.map((_, i) => outcomes[i % outcomes.length] ?? STATUS.delivered);
    const all = outcomes.length === 1 ? outcomes[0] ?? each : each;
    const changes = log.settle(slice, all);
    this.#writes.push({ changes, numbers, slice });
    numbers.forEach((number, i) => {
      this.records.get(number)?.statuses.set(slice.pipelineId, each[i] ?? STATUS.delivered);
    });
  }

  #commit(): void {
    const offset = Number(this.partition.finishedOffset());
    let expected = this.committed;
    for (const [number, { statuses, isStored }] of this.#inOrder()) {
      const isWritten = !this.#writes.some(({ numbers }) => numbers.includes(number));
      if (!isStored || !isWritten || [...statuses.values()].includes(STATUS.waiting)) break;
      expected = number;
    }
    assert.equal(offset, expected, "the last finished record");
    const removed: number[] = [];
    this.partition.applyCommittedOffset(BigInt(offset), ({ run, from, to }) => {
      for (let i = from; i < to; i++) {
        removed.push(Number(run.numberAt(i)));
        this.#disk.delete(run.positionOf(i));
      }
    });
    const finished = this.#inOrder().map(([number]) => number).filter((it) => it <= offset);
    assert.deepEqual(removed, finished);
    for (const number of finished) this.records.delete(number);
    this.committed = offset;
  }

  /** Another node was the owner for a while. */
  #takeOver(): void {
    if (this.#unstored.length > 0) return;
    this.partition.endEpoch();
    this.partition.beginEpoch(2, BigInt(this.committed));
    const changes = this.partition.numbered.restart(() => {});
    this.#writes.push({ changes, numbers: [], slice: undefined });
    for (const { statuses } of this.records.values()) {
      for (const [id, status] of statuses) {
        if (status !== STATUS.dead) statuses.set(id, STATUS.waiting);
      }
    }
    this.#forgetSlices();
  }

  /** The node restarts with what is on its disk. */
  #crash(): void {
    this.partition = new Partition("s", 0);
    const items = [...this.#disk].sort(([a], [b]) => a - b);
    for (const [position, { number, state }] of items) {
      const run = runOf([number], this.#audience);
      run.markStored([position], 0);
      run.restoreStates([state]);
      this.partition.add(run);
    }
    this.partition.beginEpoch(1, BigInt(this.committed));
    this.partition.applyCommittedOffset(BigInt(this.committed), () => {});
    [this.#unstored, this.#writes] = [[], []];
    const states = new Map(items.map(([, { number, state }]) => [number, state]));
    for (const [number, { statuses, isStored }] of this.records) {
      if (!isStored) this.records.delete(number);
      // One bit, then two for each of the first 15 pipelines.
      [...statuses.keys()].forEach((id, slot) => {
        const status = slot < 15
          ? (states.get(number) ?? 0) >>> (1 + 2 * slot) & 3
          : STATUS.waiting;
        statuses.set(id, status as Status);
      });
    }
    this.#forgetSlices();
  }

  #forgetSlices(): void {
    this.#taken.clear();
    this.#slices = this.#slices.map((taken) => ({ ...taken, isCurrent: false }));
  }

  #isKnown(number: number): boolean {
    return number <= this.committed || this.records.has(number);
  }

  #inOrder(): [number, ModelRecord][] {
    return [...this.records].sort(([a], [b]) => a - b);
  }
}

Deno.test("a partition accepts, delivers and commits records like a plain map of them", async () => {
  const property = fc.property(
    fc.constantFrom(1, 2, 3, 15, 17),
    fc.array(step, { minLength: 10, maxLength: 80 }),
    (pipelineCount, steps) => {
      const model = new Model(pipelineCount);
      for (const step of steps) model.run(step);
    },
  );
  await fc.assert(property, { numRuns: 1_000, seed: 7 });
});
