import assert from "node:assert/strict";
import { createProblem, nodeId, type ProblemCode } from "../../base/mod.ts";
import { isEndUnproven } from "./unproven_ends.ts";

const SEEN_AT = 1_000_000;

function isUnproven(code: ProblemCode, { owner = 1, lastRecordAt = 0, goneMs = 60_000 }): boolean {
  const stages = [{ stageType: "source", selector: { serviceName: "s" } }];
  const state = {
    pipelines: new Map([["p", { updatedAt: 0, spec: { stages, alerts: { lagMs: 600_000 } } }]]),
    lastRecordTimes: new Map([["p", lastRecordAt]]),
    offsets: new Map([["s", new Map([[0, { ownership: { owner } }]])]]),
  };
  const problem = createProblem(code, { pipelineId: "p", nodeId: nodeId(1), since: 5, text: "" });
  return isEndUnproven(state as never, problem, SEEN_AT, SEEN_AT + goneMs);
}

Deno.test("after a move, a blockage ends with a record, or once the new node would have found it", () => {
  assert.ok(isUnproven("stage_blocked", { owner: 2 }));
  assert.ok(!isUnproven("stage_blocked", { owner: 2, lastRecordAt: SEEN_AT + 1 }));
  assert.ok(!isUnproven("stage_blocked", { owner: 2, goneMs: 180_000 }));
  assert.ok(!isUnproven("stage_blocked", {}));
});

Deno.test("a lag that has vanished without a record gets the time to return", () => {
  assert.ok(isUnproven("pipeline_behind", { goneMs: 610_000 }));
  assert.ok(!isUnproven("pipeline_behind", { lastRecordAt: SEEN_AT + 1 }));
});

Deno.test("refused posts end with a record or after an hour, not with a restart", () => {
  assert.ok(isUnproven("posts_refused", {}));
  assert.ok(!isUnproven("posts_refused", { lastRecordAt: 6 }));
  assert.ok(!isUnproven("posts_refused", { goneMs: 3_600_000 }));
});
