import assert from "node:assert/strict";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import type { Registration } from "../../../cluster/node/api.ts";
import { lastHeartbeats } from "./last_heartbeats.ts";

const MANY = Array.from(
  { length: 2 * GRPC_LIMITS.sliceFilterChecks + 1 },
  (_, i) => ({ serviceId: `${i}`, registrationId: "r" }),
);

/** Queries the heartbeat times of `MANY`; the control plane responds with `answer`. */
async function query(
  answer: (requested: readonly Registration[], endCall: () => void) => number[],
) {
  const time = new VirtualTime();
  const slices: number[] = [];
  const call = { hasEnded: false, readOptions: () => ({ consistency: "linearizable" as const }) };
  const reply = (requested: readonly Registration[]) => {
    slices.push(requested.length);
    return Promise.resolve(answer(requested, () => call.hasEnded = true));
  };
  const result = lastHeartbeats({ lastHeartbeats: reply }, MANY, time, call);
  for (let i = 0; i < 3; i++) {
    await settled();
    await time.advance(1);
  }
  return { times: await result, slices };
}

/** Each service's id doubles as its time. */
const timesOf = (requested: readonly Registration[]) =>
  requested.map(({ serviceId }) => Number(serviceId));

Deno.test("heartbeat times of many services are read in slices", async () => {
  const { times, slices } = await query(timesOf);
  assert.deepEqual(times, MANY.map((_, i) => i));
  assert.deepEqual(slices, [GRPC_LIMITS.sliceFilterChecks, GRPC_LIMITS.sliceFilterChecks, 1]);
});

Deno.test("an incomplete answer ends the query, and earlier results are kept", async () => {
  let answers = 0;
  const { times, slices } = await query((requested) => answers++ === 0 ? timesOf(requested) : []);
  assert.equal(times.length, GRPC_LIMITS.sliceFilterChecks);
  assert.equal(slices.length, 2);
});

Deno.test("the query stops once the call has ended", async () => {
  const { slices } = await query((requested, endCall) => {
    endCall();
    return timesOf(requested);
  });
  assert.equal(slices.length, 1);
});
