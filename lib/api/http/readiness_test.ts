import assert from "node:assert/strict";
import { ConveyorError, HTTP_LIMITS } from "../../base/mod.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { checkReadiness, type ReadinessProbes } from "./readiness.ts";

const NO_TIMERS = { after: () => () => {} };

const READY: ReadinessProbes = {
  hasLeader: () => true,
  readLinearizable: () => Promise.resolve(),
};

/** Returns the names of the checks, with the reason of the one that failed. */
async function results(
  probes: ReadinessProbes | undefined,
  isStopping = false,
): Promise<string[]> {
  const { ready, checks } = await checkReadiness(probes, isStopping, NO_TIMERS);
  assert.equal(ready, checks.every(({ ok }) => ok));
  return checks.map(({ name, ok, reason }) => ok ? name : `${name}: ${reason}`);
}

Deno.test("a running node with a leader and a successful linearizable read is ready", async () => {
  assert.deepEqual(await results(READY), ["running", "leader", "caught_up"]);
});

Deno.test("a node that is starting, stopping or without a leader is not ready", async () => {
  assert.match((await results(undefined))[0] ?? "", /running: the node is starting/);
  assert.deepEqual(await results(READY, true), ["running: the node is stopping"]);
  const probes = { ...READY, hasLeader: () => false };
  assert.deepEqual(await results(probes), ["running", "leader: the cluster has no leader"]);
});

Deno.test("a node whose linearizable read fails or times out is not ready", async () => {
  const readLinearizable = () => Promise.reject(new ConveyorError("unavailable", "no quorum"));
  assert.equal((await results({ ...READY, readLinearizable }))[2], "caught_up: no quorum");
  const time = new VirtualTime();
  const readForever = (signal: AbortSignal) =>
    new Promise((_resolve, reject) => {
      signal.onabort = () => reject(new ConveyorError("cancelled", "cancelled"));
    });
  const readiness = checkReadiness({ ...READY, readLinearizable: readForever }, false, time);
  time.advance(HTTP_LIMITS.readinessTimeoutMs);
  const { ready, checks } = await readiness;
  assert.equal(ready, false);
  assert.equal(checks[2]?.reason, "no linearizable read succeeded within 1000 ms");
});
