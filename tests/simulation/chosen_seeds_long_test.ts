// Runs of the simulators with orderly stops, and seeds that have found a bug.

import assert from "node:assert/strict";
import {
  explain,
  sweepBalance,
  sweepOrderly,
  sweepRecords,
  sweepSources,
  sweepStops,
} from "./mod.ts";

Deno.test("a cluster evens out its work, without a repeat or a refused push", async () => {
  const { failures } = await sweepBalance({ from: 7, to: 7 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("a single node that becomes a cluster repeats no post", async () => {
  const { failures } = await sweepBalance({ from: 32, to: 32 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("a single node that becomes a cluster keeps the order of records without numbers", async () => {
  const { failures } = await sweepRecords({ from: 891050628, to: 891050628 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

for (const [seed, nodes] of [[6, "three"], [11, "five"]] as const) {
  Deno.test(`a stop beside a paused holder repeats no post, on ${nodes} nodes`, async () => {
    const { failures } = await sweepStops({ from: seed, to: seed });
    assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  });
}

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
