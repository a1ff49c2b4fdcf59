import assert from "node:assert/strict";
import { WAIT_LIMITS } from "../../../base/mod.ts";
import type { Effect, Input } from "../../raft/mod.ts";
import { ReplicatedState } from "../../state/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { following, leading, Outcome } from "../fixtures_test.ts";
import { Applier } from "./applier.ts";
import { Leadership } from "./leadership.ts";
import { ReadBarrier } from "./read_barrier.ts";

const RETRY_MS = 600;

/** A follower that has applied index 10. */
class Reader {
  readonly time = new VirtualTime();
  readonly applier = new Applier(new ReplicatedState(), { index: 10, term: 1 });
  readonly leadership = new Leadership(following(2), this.time);
  /** The ids of all rounds. */
  readonly rounds: number[] = [];
  /** Called synchronously for each round. */
  onRound: (id: number) => void = () => {};
  readonly barrier = new ReadBarrier({
    driver: { step: (input) => this.step(input) },
    applier: this.applier,
    leadership: this.leadership,
    timers: this.time,
    retryAfterMs: RETRY_MS,
  });

  step(input: Input): Effect[] {
    assert.equal(input.type, "read");
    if (input.type !== "read") return [];
    this.rounds.push(input.id);
    this.onRound(input.id);
    return [];
  }

  read(signal?: AbortSignal): Outcome<void> {
    return new Outcome(this.barrier.wait(signal));
  }

  apply(index: number): void {
    this.applier.apply([{ index, term: 1, kind: "noop", data: new Uint8Array() }]);
  }
}

function states(outcomes: readonly Outcome<void>[]): string[] {
  return outcomes.map(({ state, code }) => code ?? state);
}

Deno.test("a read waits for its read index, and until it is applied", async () => {
  const reader = new Reader();
  const read = reader.read();
  assert.deepEqual(reader.rounds, [1]);
  await settled();
  assert.equal(read.state, "pending");
  reader.barrier.onReady([1], 11);
  await settled();
  assert.equal(read.state, "pending");
  reader.apply(11);
  await settled();
  assert.equal(read.state, "resolved");
  assert.equal(reader.time.next, undefined, "no timer is left");
});

Deno.test("a read resolves immediately if its read index is already applied", async () => {
  const reader = new Reader();
  const read = reader.read();
  reader.barrier.onReady([1], 10);
  await settled();
  assert.equal(read.state, "resolved");
});

Deno.test("reads that arrive during a round share the next one", async () => {
  const reader = new Reader();
  const first = reader.read();
  const later = [reader.read(), reader.read(), reader.read()];
  assert.deepEqual(reader.rounds, [1]);
  reader.barrier.onReady([1], 10);
  await settled();
  assert.deepEqual(states([first, ...later]), ["resolved", ...Array(3).fill("pending")]);
  assert.deepEqual(reader.rounds, [1, 2]);
  reader.barrier.onReady([2], 10);
  await settled();
  assert.deepEqual(states(later), Array(3).fill("resolved"));
  assert.deepEqual(reader.rounds, [1, 2]);
});

Deno.test("reads resolve when the core answers synchronously, as on a single node", async () => {
  const reader = new Reader();
  reader.onRound = (id) => reader.barrier.onReady([id], 10);
  const reads = [reader.read(), reader.read()];
  await settled();
  assert.deepEqual(states(reads), ["resolved", "resolved"]);
});

Deno.test("a failed round is retried with a new id once a leader is known", async () => {
  const reader = new Reader();
  reader.leadership.update(following(undefined, 2));
  reader.onRound = (id) => reader.barrier.onFailed([id]);
  const read = reader.read();
  await reader.time.advance(100);
  assert.deepEqual([reader.rounds, read.state], [[1], "pending"]);
  reader.onRound = () => {};
  reader.leadership.update(leading(2));
  await settled();
  assert.deepEqual(reader.rounds, [1, 2]);
  reader.barrier.onReady([2], 10);
  await settled();
  assert.equal(read.state, "resolved");
});

Deno.test("reads that wait for the next round join the retry of a failed one", async () => {
  const reader = new Reader();
  const reads = [reader.read(), reader.read()];
  reader.barrier.onFailed([1]);
  await settled();
  assert.deepEqual(reader.rounds, [1, 2]);
  reader.barrier.onReady([2], 10);
  await settled();
  assert.deepEqual(states(reads), ["resolved", "resolved"]);
});

Deno.test("all waiting reads fail if no leader is found in time", async () => {
  const reader = new Reader();
  const reads = [reader.read(), reader.read()];
  reader.leadership.update(following(undefined, 2));
  reader.barrier.onFailed([1]);
  await reader.time.advance(WAIT_LIMITS.leaderMs);
  assert.deepEqual(states(reads), ["unavailable", "unavailable"]);
  assert.equal(reader.time.next, undefined);
});

Deno.test("an unanswered round is retried, and its late answer is ignored", async () => {
  const reader = new Reader();
  const read = reader.read();
  await reader.time.advance(RETRY_MS);
  assert.deepEqual(reader.rounds, [1, 2]);
  reader.barrier.onReady([1], 10);
  reader.barrier.onFailed([1]);
  await settled();
  assert.equal(read.state, "pending");
  assert.deepEqual(reader.rounds, [1, 2]);
  reader.barrier.onReady([2], 10);
  await settled();
  assert.equal(read.state, "resolved");
});

Deno.test("a read times out without an answer, and its retries stop", async () => {
  const reader = new Reader();
  const read = reader.read();
  await reader.time.advance(WAIT_LIMITS.requestMs);
  assert.equal(read.code, "unavailable");
  await reader.time.advance(10 * RETRY_MS);
  assert.equal(reader.time.next, undefined, "no timer is left");
});

Deno.test("a cancelled read does not affect the others", async () => {
  const reader = new Reader();
  const controller = new AbortController();
  const reads = [reader.read(controller.signal), reader.read(), reader.read(controller.signal)];
  controller.abort();
  await settled();
  assert.deepEqual(states(reads), ["cancelled", "pending", "cancelled"]);
  reader.barrier.onReady([1], 10);
  reader.barrier.onReady([2], 10);
  await settled();
  assert.deepEqual(states(reads), ["cancelled", "resolved", "cancelled"]);
});

Deno.test("a read that is already cancelled starts no round", async () => {
  const reader = new Reader();
  const read = reader.read(AbortSignal.abort());
  await settled();
  assert.deepEqual([read.code, reader.rounds], ["cancelled", []]);
});

Deno.test("a snapshot beyond the read index resolves the read", async () => {
  const reader = new Reader();
  const read = reader.read();
  reader.barrier.onReady([1], 500);
  reader.applier.replace(new ReplicatedState(), { index: 600, term: 2 });
  await settled();
  assert.equal(read.state, "resolved");
});
