import assert from "node:assert/strict";
import * as fc from "fast-check";
import { runOf, store } from "./fixtures_test.ts";
import { Partition } from "./partition.ts";
import { STATUS } from "./record_run.ts";

/**
 * - `resume`: the source resumes behind the committed offset, and says so.
 * - `push`: it pushes its next record.
 * - `push_on`: a source that doesn't resume pushes the first record that was never accepted.
 * - `hand_over`: the earlier owner sends its first record.
 */
const STEPS = ["resume", "push", "push", "push_on", "hand_over", "deliver", "commit"] as const;

/** A partition whose first records only an earlier owner has. */
class TakenOver {
  readonly partition = new Partition("s", 0);
  readonly delivered: number[] = [];
  /** What the source's stream has pushed last; it began with the earlier owner. */
  #resumed: number;

  /** `all`: numbers of the source's records. The earlier owner has accepted those `elsewhere`. */
  constructor(readonly all: readonly number[], readonly elsewhere: number[]) {
    this.partition.beginEpoch(2, 0n);
    this.partition.hasEarlierOwners = true;
    this.#resumed = elsewhere.at(-1) ?? 0;
  }

  run(step: typeof STEPS[number]): void {
    switch (step) {
      case "resume":
        this.#resumed = Number(this.partition.committedOffset);
        return;
      case "push":
        return this.#push();
      case "push_on": {
        const accepted = [...this.elsewhere, Number(this.partition.numbered.lastNumber)];
        const last = Math.max(Number(this.partition.committedOffset), ...accepted);
        return this.#accept(this.all.find((number) => number > last));
      }
      case "hand_over":
        this.#accept(this.elsewhere.shift());
        this.partition.hasEarlierOwners = this.elsewhere.length > 0;
        return;
      case "deliver":
        return this.#deliver();
      case "commit":
        this.partition.applyCommittedOffset(this.partition.finishedOffset(), () => {});
        return;
      default: {
        const rest: never = step;
        return rest;
      }
    }
  }

  #push(): void {
    const number = this.all.find((number) => number > this.#resumed);
    if (number === undefined) return;
    this.#accept(number);
    this.partition.vouch(BigInt(this.#resumed), BigInt(number));
    this.#resumed = number;
  }

  #accept(number: number | undefined): void {
    if (number === undefined || this.partition.look(BigInt(number), 1).isKnown) return;
    this.partition.add(store(runOf([number])));
  }

  #deliver(): void {
    const slice = this.partition.take("p", { records: 2, bytes: 9 });
    if (slice === undefined) return;
    this.delivered.push(
      ...slice.parts.flatMap(({ run, from, to }) =>
        Array.from({ length: to - from }, (_, i) => Number(run.numberAt(from + i)))
      ),
    );
    slice.log.settle(slice, STATUS.delivered);
    slice.log.markWritten(slice);
  }
}

const numbers = fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 3, maxLength: 12 })
  .map((gaps) => gaps.map((_, i) => gaps.slice(0, i + 1).reduce((sum, gap) => sum + gap)));

Deno.test("no record passes one that an earlier owner may still have", async () => {
  const property = fc.property(
    numbers,
    fc.nat(8),
    fc.array(fc.constantFrom(...STEPS), { minLength: 10, maxLength: 60 }),
    (all, count, steps) => {
      const owner = new TakenOver(all, all.slice(0, count));
      for (const step of steps) {
        owner.run(step);
        const { delivered, partition, elsewhere } = owner;
        assert.deepEqual(delivered, all.slice(0, delivered.length), "in order, and none left out");
        const committed = Number(partition.committedOffset);
        assert.ok(all.filter((it) => it <= committed).every((it) => delivered.includes(it)));
        assert.ok(committed === 0 || all.includes(committed), `${committed} is no record`);
        assert.ok(elsewhere.every((it) => it > committed || delivered.includes(it)));
      }
    },
  );
  await fc.assert(property, { numRuns: 2_000, seed: 7 });
});

Deno.test("while an earlier owner is away, a source that resumes gets all records delivered", async () => {
  const property = fc.property(numbers, fc.nat(8), (all, count) => {
    const owner = new TakenOver(all, all.slice(0, count));
    const steps = ["resume", ...all.map(() => "push"), ...all.map(() => "deliver")] as const;
    for (const step of steps) owner.run(step as typeof STEPS[number]);
    owner.run("commit");
    assert.deepEqual(owner.delivered, all);
    assert.equal(Number(owner.partition.committedOffset), all.at(-1));
  });
  await fc.assert(property, { numRuns: 200, seed: 7 });
});

Deno.test("without that, records behind a possible gap wait until the earlier owner has settled", () => {
  const owner = new TakenOver([1, 2, 4, 5, 6], [1, 2, 4]);
  for (const step of ["push_on", "push_on", "deliver", "commit"] as const) owner.run(step);
  assert.deepEqual([owner.delivered, owner.partition.committedOffset], [[], 0n]);
  for (let i = 0; i < 2; i++) owner.run("hand_over");
  owner.run("deliver");
  assert.deepEqual(owner.delivered, [1, 2], "3 may be on the other disk");
  for (const step of ["hand_over", "deliver", "deliver", "commit"] as const) owner.run(step);
  assert.deepEqual([owner.delivered, owner.partition.committedOffset], [[1, 2, 4, 5, 6], 6n]);
});

Deno.test("a pipeline without order gets records behind a gap, and only the offset waits", () => {
  const partition = new Partition("s", 0);
  partition.beginEpoch(2, 0n);
  partition.hasEarlierOwners = true;
  const deliver = () => {
    const slice = partition.take("p", { records: 9, bytes: 99 }, { isOrdered: false });
    if (slice === undefined) return 0;
    slice.log.settle(slice, STATUS.delivered);
    slice.log.markWritten(slice);
    return slice.count;
  };
  partition.add(store(runOf([3, 4])));
  assert.deepEqual([deliver(), partition.finishedOffset()], [2, 0n]);
  partition.add(store(runOf([1, 2])));
  assert.deepEqual([deliver(), partition.finishedOffset()], [2, 4n]);
});
