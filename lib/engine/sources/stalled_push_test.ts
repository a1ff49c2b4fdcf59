import assert from "node:assert/strict";
import { ConveyorError, RECORD_LIMITS } from "../../base/mod.ts";
import type { Backpressure } from "../buffer/mod.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";
import type { PushClient } from "../intake/push.ts";
import { pushUnlessStalled } from "./stalled_push.ts";

const OUTAGE: Backpressure = {
  level: "critical",
  pause: true,
  batchSize: 1,
  resumeAfter: 1_000,
  stage: undefined,
};
const SLOW_DOWN: Backpressure = { ...OUTAGE, level: "high", pause: false };

/** Returns the error of a post that gets these signals, and no answer. */
async function stallAfter(signals: readonly Backpressure[]): Promise<string> {
  const cluster = await TestCluster.start(3);
  await cluster.allowCopies();
  const { router: records, member: plane } = cluster.node(1);
  const push = (client: PushClient): Promise<never> =>
    new Promise((_, reject) => {
      for (const signal of signals) client.onBackpressure(signal);
      client.signal.onabort = () => reject(new ConveyorError("cancelled", "dropped"));
    });
  const id = { sourceId: "src", partition: 0 };
  const options = { records, plane, clock: cluster.time, timers: cluster.time };
  const failure = pushUnlessStalled(options, id, push, { signals: [] })
    .then(() => "", String);
  await cluster.time.advance(2 * RECORD_LIMITS.postWaitMs);
  return await failure;
}

Deno.test("a post that has only waited for room was not accepted", async () => {
  assert.match(await stallAfter([SLOW_DOWN]), /no room.*nothing was accepted/);
});

Deno.test("a post whose owner has failed has an unknown outcome, whatever the next one says", async () => {
  assert.match(await stallAfter([OUTAGE, SLOW_DOWN]), /no node stores.*outcome unknown/);
});
