import assert from "node:assert/strict";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { following, leading, Outcome } from "../fixtures_test.ts";
import { Leadership } from "./leadership.ts";

function setup(leader?: number) {
  const time = new VirtualTime();
  return { time, leadership: new Leadership(following(leader), time) };
}

Deno.test("a known leader is returned immediately", async () => {
  const { leadership, time } = setup(2);
  assert.equal(await leadership.waitForLeader(100), 2);
  assert.equal(time.next, undefined);
});

Deno.test("all waiting callers get the leader once it is known", async () => {
  const { leadership, time } = setup();
  const outcomes = [100, 200].map((timeoutMs) => new Outcome(leadership.waitForLeader(timeoutMs)));
  leadership.update(following(undefined, 2));
  await time.advance(50);
  assert.deepEqual(outcomes.map(({ state }) => state), ["pending", "pending"]);
  leadership.update(following(3, 2));
  await settled();
  assert.deepEqual(outcomes.map(({ value }) => value), [3, 3]);
  assert.equal(time.next, undefined);
});

Deno.test("waiting for a leader times out with a retry hint", async () => {
  const { leadership, time } = setup();
  const outcome = new Outcome(leadership.waitForLeader(100));
  await time.advance(100);
  assert.equal(outcome.code, "unavailable");
  assert.match(`${outcome.error}`, /no leader for 100 ms/);
  assert.ok((outcome.error as { retryAfterMs?: number }).retryAfterMs! > 0);
});

Deno.test("waiting for a leader ends when the call is cancelled", async () => {
  const { leadership, time } = setup();
  const controller = new AbortController();
  const outcome = new Outcome(leadership.waitForLeader(100, controller.signal));
  controller.abort();
  await settled();
  assert.deepEqual([outcome.code, time.next], ["cancelled", undefined]);
});

Deno.test("listeners run in order with the new and the previous status, before waiting callers", async () => {
  const { leadership } = setup();
  const order: string[] = [];
  leadership.waitForLeader(100).then((leader) => order.push(`caller ${leader}`));
  leadership.onChange((status, previous) => order.push(`one ${previous.role}-${status.role}`));
  leadership.onChange((status) => order.push(`two ${status.term}`));
  leadership.update(leading(7));
  await settled();
  assert.deepEqual(order, ["one follower-leader", "two 7", "caller 1"]);
  assert.deepEqual(leadership.status, leading(7));
});

Deno.test("a leader change is counted when a different leader becomes known", () => {
  const { leadership } = setup();
  const counts = [undefined, 2, 2, undefined, 2, 3].map((leader, term) => {
    leadership.update(following(leader, term));
    return leadership.changeCount;
  });
  assert.deepEqual(counts, [0, 1, 1, 1, 1, 2]);
});
