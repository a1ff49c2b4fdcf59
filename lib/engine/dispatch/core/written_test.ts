import assert from "node:assert/strict";
import { plan, Scenario, stage } from "../../../../tests/support/dispatch_scenario.ts";
import { DEAD_LETTER_STAGE } from "./protocol.ts";

const TWO = stage("two");
const SINKS = [stage("one"), TWO];

Deno.test("a sink gets no record again after any number of restarts", () => {
  const first = new Scenario(plan(SINKS));
  first.push("ab", "c");
  first.answer("one ab");
  first.answer("one c");
  const run = first.restart().restart();
  assert.deepEqual(run.calls, ["two ab"]);
  run.answer("two ab");
  run.answer("two c");
  assert.deepEqual([run.calls, run.settled], [[], ["a:delivered b:delivered", "c:delivered"]]);
});

Deno.test("a refused record does not follow later ones after a restart, but is a dead letter", () => {
  const first = new Scenario(plan(SINKS));
  first.push("abc");
  first.answer("one abc", { rejected: "b" });
  const run = first.restart();
  assert.deepEqual(run.calls, ["two abc"]);
  run.answer("two abc");
  assert.deepEqual(run.settled, ["a:delivered b:dead c:delivered"]);
  assert.deepEqual(run.deadLetters, ["b in one after 1: bad"]);
});

Deno.test("after an edit of its input, a sink gets only the refused record again, with a count", () => {
  const run = new Scenario(plan(SINKS));
  run.push("abc");
  run.answer("one abc", { rejected: "b" });
  run.edit(plan([stage("one", { input: "mended" }), TWO], { processing: "2" }));
  run.fail("two abc", "unreachable");
  run.answer("one b");
  run.answer("two abc");
  assert.deepEqual(run.settled, ["a:delivered b:delivered c:delivered"]);
  assert.equal(run.core.healthOf("one").repeats.get("rerouted"), 1);
});

Deno.test("a restart during a retry repeats the records behind it only at an ordered service", () => {
  for (
    const [changes, call, repeatedCount] of [
      [{}, "out bc", 1],
      [{ isOrdered: false }, "out b", 0],
      [{ isBuiltInSink: true }, "out b", 0],
    ] as const
  ) {
    const first = new Scenario(plan([stage("out", changes)]));
    first.push("abc");
    first.answer("out abc", { busy: "b" });
    const run = first.restart();
    assert.deepEqual([run.calls, run.core.healthOf("out").repeats.get("repeated") ?? 0], [
      [call],
      repeatedCount,
    ]);
  }
});

Deno.test("the dead-letter sink gets no dead letter again after a restart", () => {
  const dead = stage(DEAD_LETTER_STAGE, { upstreamIds: ["out"], batchRecords: 1 });
  const first = new Scenario(plan([stage("out"), dead], { keepsDeadLetters: true }));
  first.push("abc");
  first.answer("out abc", { rejected: "ac" });
  first.answer(`${DEAD_LETTER_STAGE} A`);
  const run = first.restart();
  run.answer(`${DEAD_LETTER_STAGE} C`);
  assert.deepEqual([run.calls, run.settled], [[], ["a:dead b:delivered c:dead"]]);
  assert.deepEqual(run.deadLetters, ["a in out after 1: bad", "c in out after 1: bad"]);
});
