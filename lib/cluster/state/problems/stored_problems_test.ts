import assert from "node:assert/strict";
import { createProblem, nodeId } from "../../../base/mod.ts";
import { withLosses } from "./stored_problems.ts";

const STANDING = createProblem("cursor_misses_rows", {
  nodeId: nodeId(1),
  since: 1,
  text: "cache",
});
const COUNTED = createProblem("records_dropped", { since: 1, lastAt: 5, text: "2 dropped" });
const DISMISSED = [STANDING, COUNTED].map((problem) => ({ problem, isDismissed: true }));

Deno.test("a dismissed loss stays dismissed while its step reports it", () => {
  assert.equal(withLosses(DISMISSED, [STANDING, COUNTED]), DISMISSED);
});

Deno.test("a cause that is found again is a new loss, and is listed once", () => {
  const found = [8, 9].map((since) => ({ ...STANDING, nodeId: nodeId(2), since }));
  const kept = withLosses(DISMISSED, found);
  assert.deepEqual(kept, [{ problem: found[1], isDismissed: false }, DISMISSED[1]]);
  assert.equal(withLosses(kept, found), kept);
});

Deno.test("a further loss counts again, and that of a new run replaces no other", () => {
  const more = { ...COUNTED, lastAt: 6, text: "3 dropped" };
  const ofNextRun = { ...COUNTED, since: 9, lastAt: 9 };
  const open = withLosses(DISMISSED, [more, ofNextRun]).filter((it) => !it.isDismissed);
  assert.deepEqual(open.map((it) => it.problem), [more, ofNextRun]);
});

Deno.test("at the limit, a new loss displaces only a dismissed one", () => {
  const found = ["a", "b", "c"].map((key) => ({ ...STANDING, key, text: key }));
  const full = withLosses(DISMISSED, found, 2);
  assert.deepEqual(full.map((it) => it.problem.text), ["a", "b"]);
  assert.equal(withLosses(full, found, 2), full);
});
