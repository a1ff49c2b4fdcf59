// Ten seeds of each simulator of records. The sweeps of `task test:release` run more, and check their coverage.

import assert from "node:assert/strict";
import {
  explain,
  sweepBalance,
  sweepEdits,
  sweepExactlyOnce,
  sweepOrderly,
  sweepRecords,
  sweepRouting,
  sweepSources,
} from "./mod.ts";

const SEEDS = { from: 1, to: 10 };

Deno.test("ten runs of the record path agree with the oracle", async () => {
  // The quick tests run the first three seeds.
  const { failures } = await sweepRecords({ from: 4, to: 13 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("ten runs with edits of a manifest agree with the oracle", async () => {
  const { failures } = await sweepEdits(SEEDS);
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("ten runs with exactlyOnce have each row once", async () => {
  const { failures } = await sweepExactlyOnce(SEEDS);
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("ten runs with a changing input lose no accepted record", async () => {
  const { failures } = await sweepSources(SEEDS);
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("ten runs route by the latest changes, and only to the right service", async () => {
  const { failures } = await sweepRouting(SEEDS);
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("a cluster evens out its work, without a repeat or a refused push", async () => {
  const { failures } = await sweepBalance({ from: 7, to: 7 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("a single node that becomes a cluster repeats no post", async () => {
  const { failures } = await sweepBalance({ from: 32, to: 32 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

for (const simulator of ["records", "edits", "sources"] as const) {
  Deno.test(`orderly runs repeat no confirmed record: ${simulator}`, async () => {
    const { failures } = await sweepOrderly(simulator, { from: 1, to: 8 });
    assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  });
}

Deno.test("a node keeps running while a moved batch waits behind dead letters without space", async () => {
  const { failures } = await sweepOrderly("records", { from: 1003, to: 1003 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("the status says why the dead letters of a removed stage wait", async () => {
  const { failures } = await sweepOrderly("records", { from: 366252124, to: 366252124 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

for (
  const [seed, rule] of [
    [31102, "the dead letters of a worker are listed right after its removal"],
    [6102, "a source does not start during a hand-over"],
    [6590, "a node that has not applied its claim counts no restored record"],
    [20920, "a start commits the count of a replay that ended without a leader"],
    [20491, "a replay that ended just before a crash is no dead letter after the loss of its node"],
  ] as const
) {
  Deno.test(rule, async () => {
    const { failures } = await sweepSources({ from: seed, to: seed });
    assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  });
}
