import assert from "node:assert/strict";
import { plan, Scenario, stage } from "../../../../tests/support/dispatch_scenario.ts";
import { STATUS } from "../../buffer/mod.ts";
import { DEAD_LETTER_STAGE } from "./protocol.ts";

const MAP = stage("map", { isSink: false });
const OUT = stage("out", { upstreamIds: ["map"] });
const LIMITS = { roundGrowthBytes: 100 };

Deno.test("a batch that grows passes in rounds, which no later batch overtakes", () => {
  const run = new Scenario(plan([MAP, OUT]), LIMITS);
  run.push("abc", "d");
  run.grow("map abc", 1);
  assert.deepEqual(run.calls, ["out a"]);
  run.answer("out a");
  assert.deepEqual([run.calls, run.settled], [["map bc"], []]);
  run.grow("map bc", 2);
  assert.deepEqual(run.calls, ["map d", "out bc"]);
  run.answer("out bc");
  assert.deepEqual(run.settled, ["a:delivered b:delivered c:delivered"]);
});

Deno.test("where branches meet, the records of the other branch wait for their round", () => {
  const stages = [
    MAP,
    stage("other", { isSink: false }),
    stage("out", { upstreamIds: ["map", "other"] }),
  ];
  const run = new Scenario(plan(stages), LIMITS);
  run.push("ab");
  run.answer("other ab");
  run.grow("map ab", 1);
  run.answer("out aa");
  run.grow("map b", 1);
  run.answer("out bb");
  assert.deepEqual(run.settled, ["a:delivered b:delivered"]);
});

Deno.test("a stop within a round keeps the later records waiting, and repeats no earlier one", () => {
  const run = new Scenario(plan([MAP, OUT]), LIMITS);
  run.push("abc");
  run.grow("map abc", 1);
  run.answer("out a");
  run.grow("map bc", 1);
  run.answer("out b", { busy: "b" });
  assert.deepEqual(run.core.finished(true)[0]?.[1].outcomes, [
    STATUS.delivered,
    STATUS.waiting,
    STATUS.waiting,
  ]);
  const next = run.restart();
  next.answer("map abc");
  assert.deepEqual(next.calls, ["out bc"]);
});

Deno.test("the parts of a record stay in one round, and those beyond its limit are dead letters", () => {
  const run = new Scenario(plan([MAP, OUT]), { ...LIMITS, recordGrowthBytes: 150 });
  run.pushParts("abcd", "e");
  run.grow("map abcde", 1);
  run.grow("map bcd", 2);
  run.answer("out abc");
  run.answer("map e");
  run.answer("out e");
  assert.equal(run.deadLetters.length, 1);
  assert.match(
    run.deadLetters.join(),
    /^d in map after 0: the outputs of the record need too much/,
  );
});

Deno.test("the dead-letter sink gets the dead letters of all rounds once, and their bytes are limited", () => {
  const stages = [MAP, OUT, stage(DEAD_LETTER_STAGE, { upstreamIds: ["map", "out"] })];
  const run = new Scenario(plan(stages, { keepsDeadLetters: true }), {
    ...LIMITS,
    batchLetterBytes: 1,
  });
  run.push("abc");
  run.grow("map abc", 1);
  run.answer("out a", { rejected: "a" });
  run.grow("map bc", 1);
  run.answer("out b", { rejected: "b" });
  run.answer(`${DEAD_LETTER_STAGE} ABC`);
  assert.match(
    run.deadLetters[2] ?? "",
    /^c in map after 0: earlier records .* replay this record$/,
  );
});

Deno.test("while outputs fill a pipeline, only its oldest batch is transformed", () => {
  const second = stage("second", { isSink: false, upstreamIds: ["map"] });
  const stages = [
    { ...MAP, isOrdered: false, maxCalls: 2 },
    second,
    stage("out", { upstreamIds: ["second"] }),
  ];
  const run = new Scenario(plan(stages), { pipelineGrowthBytes: 100 });
  run.push("a", "b", "c");
  run.grow("map b", 1);
  for (const call of ["map a", "second a", "out a", "second b", "out b", "map c"]) {
    assert.deepEqual(run.calls, [call]);
    run.answer(call);
  }
});
