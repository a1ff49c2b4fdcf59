import assert from "node:assert/strict";
import { ConveyorError, type NodeId, nodeId, WAIT_LIMITS } from "../../../base/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { following, Outcome } from "../fixtures_test.ts";
import { LeaderClient } from "./leader_client.ts";
import { Leadership } from "../consensus/leadership.ts";

type SentRequest = PromiseWithResolvers<Uint8Array> & {
  readonly to: NodeId;
  readonly signal: AbortSignal | undefined;
};

function setup() {
  const time = new VirtualTime();
  const leadership = new Leadership(following(2), time);
  const sent: SentRequest[] = [];
  const transport = {
    request(to: NodeId, _body: Uint8Array, signal?: AbortSignal): Promise<Uint8Array> {
      const response = { ...Promise.withResolvers<Uint8Array>(), to, signal };
      sent.push(response);
      return response.promise;
    },
  };
  const client = new LeaderClient(transport, leadership, time);
  const request = (signal?: AbortSignal) =>
    new Outcome(client.request(nodeId(2), new Uint8Array([1]), signal));
  return { time, leadership, sent, request };
}

Deno.test("a request resolves with the leader's response", async () => {
  const { time, sent, request } = setup();
  const outcome = request();
  assert.equal(sent[0]?.to, 2);
  sent[0]?.resolve(new Uint8Array([7]));
  await settled();
  assert.deepEqual([outcome.value, time.next], [new Uint8Array([7]), undefined]);
});

Deno.test("a request rejects with the error of the leader or the transport", async () => {
  const { sent, request } = setup();
  const outcome = request();
  sent[0]?.reject(new ConveyorError("unavailable", "not connected"));
  await settled();
  assert.equal(outcome.code, "unavailable");
});

Deno.test("a request without a response in time has an unknown outcome", async () => {
  const { time, sent, request } = setup();
  const outcome = request();
  await time.advance(WAIT_LIMITS.requestMs - 1);
  assert.equal(outcome.state, "pending");
  await time.advance(1);
  assert.equal(outcome.code, "outcome_unknown");
  assert.ok(sent[0]?.signal?.aborted, "the request is cancelled");
  sent[0]?.reject(new Error("late"));
  await settled();
});

Deno.test("a request has an unknown outcome soon after the leader changes or is lost", async () => {
  for (const next of [following(3, 2), following(undefined, 2)]) {
    const { time, leadership, sent, request } = setup();
    const outcome = request();
    leadership.update(following(2, 2));
    await settled();
    assert.equal(outcome.state, "pending", "the same leader in a new term");
    leadership.update(next);
    await time.advance(499);
    assert.equal(outcome.state, "pending", "the former leader can still respond");
    await time.advance(1);
    assert.equal(outcome.code, "outcome_unknown");
    assert.ok(sent[0]?.signal?.aborted);
  }
});

Deno.test("a cancelled call cancels the request", async () => {
  const { time, sent, request } = setup();
  const controller = new AbortController();
  const outcome = request(controller.signal);
  controller.abort();
  await settled();
  assert.deepEqual([outcome.code, time.next], ["cancelled", undefined]);
  assert.ok(sent[0]?.signal?.aborted);
});

Deno.test("a call that is already cancelled sends no request", async () => {
  const { sent, request } = setup();
  const outcome = request(AbortSignal.abort());
  await settled();
  assert.deepEqual([outcome.code, sent.length], ["cancelled", 0]);
});
