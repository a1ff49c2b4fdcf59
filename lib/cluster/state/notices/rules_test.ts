import assert from "node:assert/strict";
import { NOTICE_LIMITS } from "../../../base/mod.ts";
import { FULL_PIPELINE, Replica, restore } from "../fixtures_test.ts";
import { restoredState } from "../snapshot/restored_state.ts";
import { getNotices } from "./notices.ts";

const pipelineId = FULL_PIPELINE.id;

function add(replica: Replica, number: number): boolean {
  const key = String(number);
  return replica.apply({ type: "add_notice", pipelineId, stageId: "in", key, message: key }).outcome
    .ok;
}

function withNotices(count: number): Replica {
  const replica = new Replica();
  replica.apply({ type: "create_pipeline", spec: FULL_PIPELINE });
  for (let number = 1; number <= count; number++) add(replica, number);
  return replica;
}

Deno.test("a dismissal spares newer notices, and a repeated report adds none", () => {
  const replica = withNotices(3);
  for (const upTo of [2, 1]) replica.apply({ type: "dismiss_notices", pipelineId, upTo });
  for (const number of [1, 3]) add(replica, number);
  const { count, listed } = getNotices(replica.state, pipelineId);
  assert.equal(count, 1);
  assert.deepEqual(listed.map(({ message }) => message), ["3"]);
});

Deno.test("notices above the limit are counted, also in snapshots and backups", () => {
  const { state } = withNotices(NOTICE_LIMITS.keys + 1);
  const notices = getNotices(state, pipelineId);
  assert.equal(notices.count, NOTICE_LIMITS.keys + 1);
  assert.equal(notices.listed.length, NOTICE_LIMITS.listed);
  assert.equal(notices.keys.length, NOTICE_LIMITS.keys);
  assert.deepEqual(restoredState(restore(state).freeze(), 9_999).notices, [notices]);
});

Deno.test("notices are deleted with their pipeline", () => {
  const replica = withNotices(1);
  replica.apply({ type: "delete_pipeline", pipelineId, force: true, expectedVersion: 0n });
  assert.equal(add(replica, 2), false);
  assert.equal(replica.state.notices.size, 0);
});
