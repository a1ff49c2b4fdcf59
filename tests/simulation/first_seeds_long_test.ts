// Ten seeds of each simulator of records. The sweeps of `task test:release` run more, and check their coverage.

import assert from "node:assert/strict";
import {
  explain,
  sweepEdits,
  sweepExactlyOnce,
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
