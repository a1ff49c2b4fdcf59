import assert from "node:assert/strict";
import { ConveyorError } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { LeaseClock } from "./lease_clock.ts";

const INTERVAL_MS = 100;

/** A leader whose rounds take `roundTripMs`, or do not end while contact is lost. */
class Cluster {
  readonly time = new VirtualTime();
  roundTripMs = 0;
  fails = false;
  #contact = Promise.withResolvers<void>();
  rounds = 0;
  readonly clock = new LeaseClock({
    clock: this.time,
    timers: this.time,
    confirmLeadership: () => this.#confirm(),
    intervalMs: INTERVAL_MS,
  });

  constructor() {
    this.#contact.resolve();
    this.clock.start();
  }

  async #confirm(): Promise<void> {
    this.rounds++;
    if (this.fails) throw new ConveyorError("unavailable", "no majority");
    if (this.roundTripMs > 0) await sleep(this.time, this.roundTripMs);
    await this.#contact.promise;
  }

  loseContact(): void {
    this.#contact = Promise.withResolvers();
  }

  regainContact(): void {
    this.#contact.resolve();
  }
}

Deno.test("with a majority, lease time follows real time with a small delay", async () => {
  for (const roundTripMs of [0, 1, 60, 199]) {
    const cluster = new Cluster();
    cluster.roundTripMs = roundTripMs;
    await cluster.time.advance(10_000);
    const elapsed = cluster.clock.elapsed();
    const maxDelay = 2 * Math.max(INTERVAL_MS, roundTripMs);
    const message = `${elapsed} of 10000 with round trips of ${roundTripMs}`;
    assert.ok(elapsed >= 10_000 - maxDelay && elapsed <= 10_000, message);
    cluster.clock.stop();
  }
});

Deno.test("time without a majority does not count", async () => {
  for (const lostMs of [500, 5_000, 50_000]) {
    const cluster = new Cluster();
    await cluster.time.advance(1_000);
    cluster.loseContact();
    await cluster.time.advance(lostMs);
    assert.ok(cluster.clock.elapsed() <= 1_000, `${cluster.clock.elapsed()}`);
    cluster.regainContact();
    await cluster.time.advance(1_000);
    const elapsed = cluster.clock.elapsed();
    const message = `${elapsed} with ${lostMs} ms without contact`;
    assert.ok(elapsed >= 1_800 && elapsed <= 2_000 + 2 * INTERVAL_MS, message);
    cluster.clock.stop();
  }
});

Deno.test("a pause of the process does not count", async () => {
  const cluster = new Cluster();
  await cluster.time.advance(1_000);
  cluster.time.stall(60_000);
  await cluster.time.advance(1_000);
  const elapsed = cluster.clock.elapsed();
  assert.ok(elapsed >= 1_800 && elapsed <= 2_000 + 2 * INTERVAL_MS, `${elapsed}`);
  cluster.clock.stop();
});

Deno.test("failed rounds do not count and are repeated", async () => {
  const cluster = new Cluster();
  cluster.fails = true;
  await cluster.time.advance(1_000);
  assert.deepEqual([cluster.clock.elapsed(), cluster.rounds], [0, 10]);
  cluster.fails = false;
  await cluster.time.advance(1_000);
  assert.ok(cluster.clock.elapsed() >= 900);
  cluster.clock.stop();
});

Deno.test("a deadline calculated from maxElapsed never passes early", async () => {
  const cluster = new Cluster();
  cluster.roundTripMs = 30;
  const deadlines: { setAt: number; deadline: number }[] = [];
  for (let i = 0; i < 200; i++) {
    if (i % 30 === 20) cluster.loseContact();
    if (i % 30 === 27) cluster.regainContact();
    const deadline = cluster.clock.maxElapsed() + 1_000;
    deadlines.push({ setAt: cluster.time.monotonic(), deadline });
    await cluster.time.advance(37);
    assert.ok(cluster.clock.elapsed() <= cluster.clock.maxElapsed());
    for (const { setAt, deadline } of deadlines) {
      const hasPassed = cluster.clock.elapsed() >= deadline;
      assert.ok(!hasPassed || cluster.time.monotonic() >= setAt + 1_000);
    }
  }
  assert.ok(deadlines.filter(({ deadline }) => cluster.clock.elapsed() >= deadline).length > 100);
  cluster.clock.stop();
});

Deno.test("a deadline does not pass early if it is set during a slow round", async () => {
  for (let setAt = 0; setAt < 600; setAt += 7) {
    const cluster = new Cluster();
    cluster.roundTripMs = 199;
    await cluster.time.advance(setAt);
    const deadline = cluster.clock.maxElapsed() + 1_000;
    cluster.roundTripMs = 0;
    await cluster.time.advance(999);
    assert.ok(cluster.clock.elapsed() < deadline, `set at ${setAt}`);
    cluster.clock.stop();
  }
});

Deno.test("a stopped clock runs no rounds, and a restarted one starts at 0", async () => {
  const cluster = new Cluster();
  await cluster.time.advance(1_000);
  cluster.loseContact();
  await cluster.time.advance(150);
  cluster.clock.stop();
  const { rounds } = cluster;
  assert.equal(cluster.time.next, undefined);
  cluster.regainContact();
  await cluster.time.advance(5_000);
  assert.equal(cluster.rounds, rounds);
  cluster.clock.start();
  assert.equal(cluster.clock.elapsed(), 0);
  await cluster.time.advance(99);
  assert.deepEqual([cluster.clock.elapsed(), cluster.clock.maxElapsed()], [0, 99]);
  cluster.clock.stop();
});
