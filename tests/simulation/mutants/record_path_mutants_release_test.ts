// The oracle of the record path must find each bug, and the same seed must pass without the bug.

import assert from "node:assert/strict";
import { drawScenario, explain, simulateRecords } from "../mod.ts";
import { COPY_MUTANTS } from "./copy_mutants.ts";
import { DISPATCH_MUTANTS } from "./dispatch_mutants.ts";
import { findSeed } from "./find_seed.ts";
import { STORE_MUTANTS } from "./record_path_mutants.ts";
import { WORKER_MUTANTS } from "./worker_mutants.ts";

/** Far more than any bug needs, since every change of the code gives other runs. */
const SEEDS = 200;

const MUTANTS = [...STORE_MUTANTS, ...DISPATCH_MUTANTS, ...COPY_MUTANTS, ...WORKER_MUTANTS];

for (const { name, apply, scenario, foundBy } of MUTANTS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const run = (seed: number) => simulateRecords(drawScenario(seed, scenario));
    const seed = await findSeed(name, SEEDS, async (seed) => {
      const undo = apply();
      const { violation } = await run(seed).finally(undo);
      return foundBy.includes(violation?.invariant ?? "");
    });
    assert.ok(seed !== undefined, `not found with ${SEEDS} seeds`);
    const withoutBug = await run(seed);
    assert.equal(withoutBug.violation, undefined, explain(withoutBug));
  });
}
