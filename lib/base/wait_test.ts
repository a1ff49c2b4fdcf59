import assert from "node:assert/strict";
import { ConveyorError } from "./mod.ts";
import { settled, VirtualTime } from "../../tests/support/virtual_time.ts";
import { fails, Outcome } from "../cluster/node/fixtures_test.ts";
import { pollUntil, sleep, type Waiter, waitFor } from "./wait.ts";

const onTimeout = () => new ConveyorError("unavailable", "timed out");

function setup(signal?: AbortSignal) {
  const time = new VirtualTime();
  let waiter: Waiter<string> | undefined;
  let cleanUps = 0;
  const options = { timers: time, timeoutMs: 100, onTimeout, signal };
  const promise = waitFor<string>(options, (given) => waiter = given, () => cleanUps++);
  return { time, waiter: () => waiter!, outcome: new Outcome(promise), cleanUps: () => cleanUps };
}

Deno.test("only the first call settles the promise", async () => {
  const { time, waiter, outcome, cleanUps } = setup();
  assert.equal(waiter().isSettled, false);
  waiter().resolve("first");
  waiter().resolve("second");
  waiter().reject(new Error("third"));
  await time.advance(200);
  assert.deepEqual([outcome.value, cleanUps(), waiter().isSettled], ["first", 1, true]);
  assert.equal(time.next, undefined, "no timer is left");
});

Deno.test("a promise that nothing settles rejects after the timeout", async () => {
  const { time, outcome, cleanUps } = setup();
  await time.advance(99);
  assert.equal(outcome.state, "pending");
  await time.advance(1);
  assert.deepEqual([outcome.code, cleanUps()], ["unavailable", 1]);
});

Deno.test("an aborted signal cancels the wait", async () => {
  const controller = new AbortController();
  const { time, outcome, cleanUps } = setup(controller.signal);
  controller.abort();
  await settled();
  assert.deepEqual([outcome.code, cleanUps(), time.next], ["cancelled", 1, undefined]);
});

Deno.test("nothing starts if the signal is already aborted", async () => {
  const { outcome, cleanUps, waiter } = setup(AbortSignal.abort());
  await settled();
  assert.deepEqual([outcome.code, cleanUps(), waiter()], ["cancelled", 0, undefined]);
});

Deno.test("a promise that is settled during start leaves no timer", async () => {
  const time = new VirtualTime();
  const options = { timers: time, timeoutMs: 5, onTimeout };
  assert.equal(await waitFor<number>(options, ({ resolve }) => resolve(7)), 7);
  assert.equal(time.next, undefined);
});

Deno.test("sleep resolves after its time, or rejects when its signal is aborted", async () => {
  const time = new VirtualTime();
  const sleeping = new Outcome(sleep(time, 50));
  await time.advance(49);
  assert.equal(sleeping.state, "pending");
  await time.advance(1);
  assert.equal(sleeping.state, "resolved");
  const controller = new AbortController();
  const aborted = new Outcome(sleep(time, 50, controller.signal));
  controller.abort();
  await settled();
  assert.deepEqual([aborted.code, time.next], ["cancelled", undefined]);
  await assert.rejects(sleep(time, 50, controller.signal), fails("cancelled"));
});

Deno.test("a poll ends with its condition, its timeout or its signal", async () => {
  const time = new VirtualTime();
  const ended: string[] = [];
  void pollUntil(time, () => false, { timeoutMs: 200 }).then(() => ended.push("timeout"));
  void pollUntil(time, () => ended.length > 0).then(() => ended.push("condition"));
  await time.advance(199);
  assert.equal(ended.length, 0);
  await time.advance(51);
  assert.deepEqual(ended, ["timeout", "condition"]);
  await assert.rejects(pollUntil(time, () => false, { signal: AbortSignal.abort() }), /cancelled/);
});
