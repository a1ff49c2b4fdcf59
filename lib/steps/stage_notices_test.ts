import assert from "node:assert/strict";
import { Redactor } from "./options/redactor.ts";
import { StageNotices } from "./stage_notices.ts";

function setUp() {
  const time = { now: 0 };
  return { time, notices: new StageNotices({ wall: () => time.now, monotonic: () => time.now }) };
}

Deno.test("no amount of advice hides a loss", () => {
  const { notices } = setUp();
  for (let key = 0; key < 2_000; key++) {
    notices.report({ kind: "warning", code: "index_missing", key, text: `slow ${key}` });
  }
  const losses = Array.from({ length: 20 }, (_, i) => `lost ${i}`);
  for (const text of losses) {
    notices.report({ kind: "warning", code: "input_missed", key: text, text });
  }
  assert.equal(notices.problems.length, 1_001 + 20);
  assert.deepEqual(notices.warnings.slice(0, 20), losses);
  assert.deepEqual(notices.warnings.slice(29), ["slow 9", "and 991 more warnings"]);
});

Deno.test("a problem keeps its key and start, and an event has the time of its last occurrence", () => {
  const { time, notices } = setUp();
  const base = { code: "values_missing", key: "k", text: "rounded" } as const;
  for (time.now of [1, 2]) {
    notices.report({ ...base, kind: "warning" });
    notices.report({ ...base, kind: "count", count: 1, unit: "value" });
    notices.report({ ...base, kind: "skipped", count: 5 });
  }
  assert.deepEqual(notices.problems.map(({ key, since, lastAt }) => [key, since, lastAt]), [
    ["k", 1, undefined],
    ["count k", 1, 2],
    ["skipped count k", 1, 1],
  ]);
});

Deno.test("no field of a problem has a secret, and its key still withdraws it", () => {
  const { notices } = setUp();
  const redactor = new Redactor();
  const text = "hunter2hunter2";
  redactor.add(text);
  const status = redactor.wrapStatus(notices);
  const fields = { key: text, text, remedy: text, options: [["table", text]] } as const;
  status.report({ kind: "warning", code: "input_empty", ...fields });
  assert.equal(notices.problems.length, 1);
  assert.doesNotMatch(JSON.stringify(notices.problems), /hunter/);
  status.report({ kind: "warning", key: text, text: undefined });
  assert.deepEqual(notices.problems, []);
});
