import assert from "node:assert/strict";
import { plan, Scenario, stage } from "../../../../tests/support/dispatch_scenario.ts";
import { DEAD_LETTER_STAGE } from "./protocol.ts";

const OUT = stage("out");
const CHAIN = [stage("map", { isSink: false }), stage("out", { upstreamIds: ["map"] })];

Deno.test("an ordered stage gets the next batch while the one before is in the next stage", () => {
  const run = new Scenario(plan(CHAIN));
  run.push("ab", "c");
  assert.deepEqual(run.calls, ["map ab"]);
  run.answer("map ab");
  assert.deepEqual(run.calls.toSorted(), ["map c", "out ab"]);
  run.answer("map c");
  assert.deepEqual([run.calls, run.settled], [["out ab"], []]);
  run.answer("out ab");
  run.answer("out c");
  assert.deepEqual(run.settled, ["a:delivered b:delivered", "c:delivered"]);
  assert.equal(run.core.recordCount, 0);
});

Deno.test("without ordering, batches overtake each other, up to the limit of calls", () => {
  const run = new Scenario(plan([stage("out", { isOrdered: false, maxCalls: 2 })]));
  run.push("a", "b", "c");
  assert.deepEqual(run.calls, ["out a", "out b"]);
  run.answer("out b");
  assert.deepEqual([run.calls, run.settled], [["out a", "out c"], ["b:delivered"]]);
});

Deno.test("a batch is settled after all its sinks, and a dead letter in one counts most", () => {
  const run = new Scenario(plan([stage("one"), stage("two")]));
  run.push("ab");
  run.answer("one ab", { rejected: "b" });
  assert.deepEqual(run.settled, []);
  run.answer("two ab");
  assert.deepEqual(run.settled, ["a:delivered b:dead"]);
  assert.deepEqual(run.deadLetters, ["b in one after 1: bad"]);
});

Deno.test("a record is retried after the backoff, and those that overtook it come again", () => {
  const run = new Scenario(plan([OUT]));
  run.push("abc");
  run.answer("out abc", { busy: "b" });
  assert.deepEqual(run.calls, []);
  run.wait(2_000);
  run.answer("out b");
  run.answer("out c");
  assert.deepEqual(run.settled, ["a:delivered b:delivered c:delivered"]);
});

Deno.test("a record becomes a dead letter after its last retry", () => {
  const run = new Scenario(plan([OUT]));
  run.push("ab");
  run.answer("out ab", { busy: "a" });
  run.wait(2_000);
  run.answer("out a", { busy: "a" });
  assert.deepEqual(run.settled, ["a:dead b:delivered"]);
  assert.deepEqual(run.deadLetters, ["a in out after 2: busy"]);
});

Deno.test("an outage blocks the stage and does not count as a failed attempt", () => {
  const run = new Scenario(plan([OUT]));
  run.push("ab");
  for (let i = 0; i < 10; i++) run.fail("out ab", "unreachable");
  assert.equal(run.core.statusOf("out").blockage?.reason, "unreachable");
  run.answer("out ab");
  assert.deepEqual([run.settled, run.core.isBlocked], [["a:delivered b:delivered"], false]);
});

Deno.test("a blockage starts again with each call that has partial results", () => {
  for (const verdict of [{ kind: "done" }, { kind: "outputs", records: [] }] as const) {
    const run = new Scenario(plan(CHAIN));
    run.push("abc");
    run.fail("map abc", "unreachable");
    run.wait(1_000);
    run.fail("map abc", "unreachable", [verdict]);
    run.wait(1_000);
    run.fail("map bc", "unreachable");
    assert.equal(run.core.statusOf("map").blockage?.since, 1_000);
  }
});

Deno.test("a refused call is halved until the bad record is alone", () => {
  const run = new Scenario(plan([OUT]));
  run.push("abcd");
  run.fail("out abcd", "refused");
  run.answer("out ab");
  run.fail("out cd", "refused");
  run.fail("out c", "refused");
  run.answer("out d");
  assert.deepEqual(run.settled, ["a:delivered b:delivered c:dead d:delivered"]);
});

Deno.test("a branch continues while another one is paused", () => {
  const run = new Scenario(plan([stage("one", { pausedBecause: "maintenance" }), stage("two")]));
  run.push("a", "b");
  run.answer("two a");
  run.answer("two b");
  assert.deepEqual([run.calls, run.settled, run.core.bottleneck], [[], [], "one"]);
  run.edit(plan([stage("one"), stage("two")]));
  run.answer("one a");
  run.answer("one b");
  assert.deepEqual(run.settled, ["a:delivered", "b:delivered"]);
});

Deno.test("after an edit, an unfinished batch starts again once its calls have ended", () => {
  const run = new Scenario(plan(CHAIN));
  run.push("ab");
  run.edit(plan(CHAIN, { processing: "2" }));
  assert.deepEqual(run.calls, ["map ab"]);
  run.answer("map ab");
  run.answer("map ab");
  run.answer("out ab");
  assert.deepEqual(run.settled, ["a:delivered b:delivered"]);
});

Deno.test("after an edit, a sink does not get again what it has written", () => {
  const stages = [stage("one"), stage("two")];
  const run = new Scenario(plan(stages));
  run.push("ab");
  run.answer("one ab");
  run.edit(plan(stages, { processing: "2" }));
  run.fail("two ab", "unreachable");
  assert.deepEqual(run.calls, ["two ab"]);
  run.answer("two ab");
  assert.deepEqual(run.settled, ["a:delivered b:delivered"]);
});

Deno.test("the node stores only the dead letters that their sink rejects", () => {
  const run = new Scenario(plan([OUT, stage(DEAD_LETTER_STAGE, { upstreamIds: ["out"] })]));
  run.push("abc");
  run.answer("out abc", { rejected: "ac" });
  assert.deepEqual(run.settled, []);
  run.answer(`${DEAD_LETTER_STAGE} AC`, { rejected: "C" });
  assert.deepEqual(run.settled, ["a:dead b:delivered c:dead"]);
  assert.deepEqual(run.deadLetters, ["c in out after 1: bad; dead-letter service: bad"]);
});

Deno.test("too many dead letters in a row pause their lane", () => {
  const run = new Scenario(plan([OUT]), { deadLettersInARow: 3 });
  run.push("ab", "c", "d");
  run.answer("out ab", { rejected: "ab" });
  assert.deepEqual(run.pauses, []);
  run.answer("out c", { rejected: "c" });
  assert.deepEqual(run.pauses, ["out: 3 records in a row failed, the last one with: bad"]);
  assert.deepEqual(run.calls, []);
});

Deno.test("a rate limit delays the next call by the records of the last one", () => {
  const run = new Scenario(plan([stage("out", { maxRecordsPerSecond: 2 })]));
  run.push("abcd", "e");
  run.answer("out abcd");
  run.wait(1_999);
  assert.deepEqual(run.calls, []);
  run.wait(1);
  assert.deepEqual(run.calls, ["out e"]);
});
