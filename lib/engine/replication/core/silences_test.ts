import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import { Silences } from "./silences.ts";

/** The leader, at its time `now`, has last heard node 2 at `lastContact`. */
function observe(silences: Silences, now: number, lastContact?: number): number | undefined {
  return silences.observe(now, [
    { nodeId: nodeId(1), healthy: true, lastContact: now },
    { nodeId: nodeId(2), healthy: false, lastContact },
  ]).get(nodeId(2));
}

Deno.test("the leader's last contact counts once the silence has been observed for a moment", () => {
  const silences = new Silences();
  const observed = [60_000, 60_500, 61_000, 200_000].map((now) => observe(silences, now, 1_000));
  assert.deepEqual(observed, [0, 500, 60_000, 199_000]);
  assert.equal(observe(silences, 201_000, 200_500), 500, "it has answered in between");
});

Deno.test("without a last contact, only the observed time counts", () => {
  const silences = new Silences();
  assert.deepEqual([5_000, 9_000, 100_000].map((now) => observe(silences, now)), [0, 4_000, 0]);
});
