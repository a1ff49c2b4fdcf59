import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { seededRng } from "../../base/mod.ts";
import type { LoadBalance } from "../../model/pipeline/mod.ts";
import { type BalancingTarget, LoadBalancer } from "./load_balancer.ts";

const NO_KEY = new Uint8Array();

function targetsOf(...weights: number[]): BalancingTarget[] {
  return weights.map((weight, i) => ({ name: `s${i}`, weight, openCalls: 0 }));
}

function choose(
  strategy: LoadBalance,
  targets: readonly BalancingTarget[],
  count: number,
): string[] {
  const balancer = new LoadBalancer(seededRng(1));
  return Array.from(
    { length: count },
    (_, i) => balancer.choose(strategy, targets, Buffer.from(`key ${i}`))?.name ?? "none",
  );
}

function shareOf(name: string, choices: readonly string[]): number {
  return choices.filter((choice) => choice === name).length / choices.length;
}

Deno.test("round robin ignores weights", () => {
  assert.deepEqual(choose("round_robin", targetsOf(1, 9, 1), 4), ["s0", "s1", "s2", "s0"]);
});

Deno.test("least connections alternates between equally idle services", () => {
  const targets = [
    { name: "busy", weight: 1, openCalls: 3 },
    { name: "a", weight: 1, openCalls: 1 },
    { name: "b", weight: 1, openCalls: 1 },
  ];
  assert.deepEqual(choose("least_connections", targets, 4), ["a", "b", "a", "b"]);
});

Deno.test("weighted random chooses in proportion to the weights", () => {
  const share = shareOf("s1", choose("weighted_random", targetsOf(1, 3), 4_000));
  assert.ok(share > 0.7 && share < 0.8, `s1 got ${share}`);
});

Deno.test("consistent hashing respects weights, and moves only the keys of a removed service", () => {
  const targets = targetsOf(1, 1, 2, 1);
  const before = choose("consistent_hash", targets, 5_000);
  assert.deepEqual(choose("consistent_hash", [...targets].reverse(), 5_000), before);
  const share = shareOf("s2", before);
  assert.ok(share > 0.35 && share < 0.45, `s2 got ${share}`);
  const after = choose("consistent_hash", targets.filter(({ name }) => name !== "s1"), 5_000);
  const moved = before.filter((name, i) => name !== after[i]);
  assert.deepEqual(new Set(moved), new Set(["s1"]));
});

Deno.test("no strategy chooses anything without targets", () => {
  const balancer = new LoadBalancer(seededRng(1));
  const strategies: LoadBalance[] = [
    "round_robin",
    "least_connections",
    "weighted_random",
    "consistent_hash",
  ];
  for (const strategy of strategies) {
    assert.equal(balancer.choose(strategy, [], NO_KEY), undefined);
  }
});
