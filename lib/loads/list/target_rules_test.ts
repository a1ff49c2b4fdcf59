import assert from "node:assert/strict";
import { adviceOf, type TargetLoad } from "../../steps/mod.ts";
import { judgeTarget, type SeenTarget, type TargetRules } from "./target_rules.ts";

/** By default, a table without a key is as the last run has left it. */
function judge(
  seen: Partial<SeenTarget>,
  known: Partial<TargetLoad> = {},
  rules: Partial<TargetRules> = {},
) {
  const verdict = judgeTarget(
    { name: "t", hasData: true, size: 5, ...seen },
    { name: "t", isFilled: true, size: 5, kind: "target", id: "t", rows: 0, ...known },
    {
      dataDir: "state",
      advice: adviceOf({}),
      hasUnlistedRows: false,
      isDatabase: true,
      hasKey: false,
      readsAgain: false,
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

Deno.test("a file that has grown gets a warning", () => {
  const file = { isDatabase: false };
  assert.match(judge({ size: 6 }, {}, file), /^warning: t has grown/);
  assert.match(judge({ size: 6 }, { isRunning: true }, file), /^warning: .* was killed/);
  assert.equal(judge({ size: 5 }, { isRunning: true }, file), "none");
});

Deno.test("an emptied table is refused, unless its source has all rows", () => {
  assert.match(judge({ hasData: false, size: 0 }), /^refusal: table t is missing or empty/);
  assert.equal(judge({ hasData: false, size: 0 }, {}, { readsAgain: true }), "none");
});
