import assert from "node:assert/strict";
import type { KnownTarget } from "./increment_state.ts";
import { judgeTarget, type SeenTarget, type TargetRules } from "./target_rules.ts";

/** By default, a table without a key is as the last run has left it. */
function judge(
  seen: Partial<SeenTarget>,
  known: Partial<KnownTarget> = {},
  rules: Partial<TargetRules> = {},
) {
  const verdict = judgeTarget(
    { name: "t", hasData: true, size: 5, runCount: 4, ...seen },
    { name: "t", isFilled: true, size: 5, runs: { id: "a", count: 4, written: 2 }, ...known },
    {
      dataDir: "state",
      isDatabase: true,
      hasKey: false,
      hasAppend: false,
      isFromStart: false,
      ...rules,
    },
  );
  return verdict === undefined ? "none" : `${verdict.kind}: ${verdict.text}`;
}

Deno.test("a table can grow between runs, and one that shrinks gets a warning", () => {
  assert.equal(judge({}), "none");
  assert.equal(judge({ size: 6 }), "none");
  assert.equal(judge({ size: undefined }), "none");
  assert.match(judge({ size: 4 }), /^warning: table t has shrunk from 5 to 4 rows/);
});

Deno.test("later runs in a table are refused, unless a key or a crash explains them", () => {
  assert.match(judge({ runCount: 5 }), /^refusal: .* is an older copy/);
  assert.equal(judge({ runCount: 5 }, { isRunning: true }), "none");
  assert.equal(judge({ runCount: 5 }, {}, { hasKey: true }), "none");
});

Deno.test("a file that has grown gets a warning", () => {
  const file = { isDatabase: false };
  assert.match(judge({ size: 6 }, {}, file), /^warning: t has grown/);
  assert.match(judge({ size: 6 }, { isRunning: true }, file), /^warning: .* was killed/);
  assert.equal(judge({ size: 5 }, { isRunning: true }, file), "none");
});

Deno.test("a backup is refused only if it lacks a run that has written rows", () => {
  assert.equal(judge({ runCount: 2 }, {}, { hasKey: true }), "none");
  assert.match(judge({ runCount: 1 }, {}, { hasKey: true }), /^refusal: .* lacks the last run/);
});

Deno.test("without a key, a backup gets a warning, and one that has none of the runs is refused", () => {
  assert.match(judge({ runCount: 1 }), /^warning: .* only from files that are still there/);
  assert.match(judge({ runCount: 0 }), /^refusal: .* arrive twice/);
  assert.match(judge({ runCount: 0 }, {}, { hasAppend: true }), /^warning: .* arrive twice/);
});
