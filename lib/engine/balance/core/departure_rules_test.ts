import assert from "node:assert/strict";
import { BALANCE_LIMITS } from "../../../base/mod.ts";
import { type DepartureFacts, nextDepartureStep } from "./departure_rules.ts";

const { drainMs, stallMs, blockedMs, evictionMs } = BALANCE_LIMITS;
const FLOWING: DepartureFacts = {
  elapsedMs: drainMs,
  stalledMs: 0,
  delivery: "busy",
  isPushed: false,
  backlog: "begun",
  hasLocalPosition: false,
};
const AT_REST = { delivery: "idle", backlog: "untouched" } as const;

const CASES: [name: string, facts: Partial<DepartureFacts>, balance: string, eviction: string][] = [
  ["without records", { backlog: "none" }, "leave", "leave"],
  ["that has just begun to drain", { elapsedMs: drainMs - 1, isPushed: true }, "drain", "drain"],
  ["with a long backlog", {}, "halt", "halt"],
  ["with a long backlog of pushes", { isPushed: true }, "stay", "halt"],
  ["whose backlog is at rest", AT_REST, "leave", "leave"],
  ["with an uncommitted position", { ...AT_REST, hasLocalPosition: true }, "drain", "leave"],
  ["with an open call", { backlog: "untouched", elapsedMs: evictionMs - 1 }, "halt", "halt"],
  ["with a call that does not end", { elapsedMs: evictionMs }, "halt", "force"],
  ["that is just blocked", { delivery: "blocked", stalledMs: blockedMs - 1 }, "stay", "halt"],
  ["that stays blocked", { delivery: "blocked", stalledMs: blockedMs }, "stay", "force"],
  ["that waits for its commit", { delivery: "idle", stalledMs: stallMs - 1 }, "halt", "halt"],
  ["that gets no commit", { delivery: "idle", stalledMs: stallMs }, "stay", "force"],
];

for (const [name, facts, balance, eviction] of CASES) {
  Deno.test(`the next step of a partition ${name}`, () => {
    assert.equal(nextDepartureStep("balance", { ...FLOWING, ...facts }), balance);
    assert.equal(nextDepartureStep("eviction", { ...FLOWING, ...facts }), eviction);
  });
}

Deno.test("a node that stops keeps only a backlog that a sink has begun", () => {
  const backlogs = ["none", "untouched", "begun"] as const;
  const steps = backlogs.map((backlog) => nextDepartureStep("stop", { ...FLOWING, backlog }));
  assert.deepEqual(steps, ["leave", "leave", "stay"]);
});

Deno.test("a blocked partition is rescued only with a backlog that no sink has", () => {
  const next = (facts: Partial<DepartureFacts>) =>
    nextDepartureStep("rescue", { ...FLOWING, delivery: "blocked", ...facts });
  assert.equal(next({ backlog: "untouched", isPushed: true }), "leave");
  assert.equal(next({ backlog: "untouched", hasLocalPosition: true }), "stay");
  assert.equal(next({ elapsedMs: BALANCE_LIMITS.rescueMs - 1 }), "halt");
  assert.equal(next({ elapsedMs: BALANCE_LIMITS.rescueMs }), "stay");
});
