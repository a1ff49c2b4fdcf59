import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import type { Heartbeat, HeartbeatResult } from "../../../cluster/node/api.ts";
import { HeartbeatBatcher } from "./heartbeat_batcher.ts";

class Plane {
  readonly batches: string[][] = [];
  gate: Promise<void> = Promise.resolve();

  async heartbeat(heartbeats: readonly Heartbeat[]): Promise<HeartbeatResult[]> {
    this.batches.push(toIds(heartbeats));
    await this.gate;
    return heartbeats.map(({ serviceId }) => ({
      serviceId,
      acknowledged: true,
      remainingTtlMs: 1,
    }));
  }
}

function heartbeat(serviceId: string): Heartbeat {
  return { serviceId, registrationId: "r" };
}

function toIds(items: readonly { readonly serviceId: string }[]): string[] {
  return items.map(({ serviceId }) => serviceId);
}

Deno.test("streams share one call, and each gets its own results", async () => {
  const plane = new Plane();
  const batcher = new HeartbeatBatcher(plane);
  const streams = [["a"], ["b", "c"], ["d"]];
  const results = await Promise.all(streams.map((ids) => batcher.submit(ids.map(heartbeat))));
  assert.deepEqual(results.map(toIds), streams);
  assert.deepEqual(plane.batches, [["a", "b", "c", "d"]]);
});

Deno.test("a later heartbeat does not join a running call, wait for it or fail with it", async () => {
  const plane = new Plane();
  const batcher = new HeartbeatBatcher(plane);
  const gate = Promise.withResolvers<void>();
  plane.gate = gate.promise;
  const failures = ["a", "b"].map((id) =>
    assert.rejects(batcher.submit([heartbeat(id)]), /no leader/)
  );
  await setImmediate();
  plane.gate = Promise.resolve();
  assert.deepEqual(toIds(await batcher.submit([heartbeat("c")])), ["c"]);
  gate.reject(new Error("no leader"));
  await Promise.all(failures);
  assert.deepEqual(plane.batches, [["a", "b"], ["c"]]);
});

Deno.test("a stream with large reports gets a call of its own", async () => {
  const plane = new Plane();
  const batcher = new HeartbeatBatcher(plane);
  const groups = new Map(
    Array.from({ length: GRPC_LIMITS.pendingHeartbeats }, (_, i) => [`${i}`, 1]),
  );
  const heartbeats = [
    heartbeat("a"),
    { ...heartbeat("b"), groups },
    heartbeat("c"),
    heartbeat("d"),
  ];
  await Promise.all(heartbeats.map((one) => batcher.submit([one])));
  assert.deepEqual(plane.batches, [["a"], ["b"], ["c", "d"]]);
});
