// Mutation tests of the simulator: it must find each bug, and the same seed must pass without the bug.

import assert from "node:assert/strict";
import {
  drawSettings,
  explain,
  type Overrides,
  type RunResult,
  type RunSettings,
  simulate,
} from "../mod.ts";
import { findSeed } from "./find_seed.ts";
import { type Mutant, MUTANTS } from "./mod.ts";

/** Far more than any bug needs, since every change of the code gives other runs. */
const SEEDS = 150;
const STEPS = 8_000;

/** A restored cluster begins as one node, on which most bugs have no effect. */
function settingsOf(seed: number, overrides: Overrides | undefined): RunSettings {
  return drawSettings(seed, STEPS, { isRestored: false, ...overrides });
}

/** Whether the run violates an invariant because of the bug. */
async function showsBug({ apply, settings, foundBy }: Mutant, seed: number): Promise<boolean> {
  const undo = apply();
  const { violation } = await simulate(settingsOf(seed, settings)).finally(undo);
  // Insufficient coverage does not prove that the bug was found.
  if (violation === undefined || violation.invariant === "coverage is sufficient") return false;
  return foundBy === undefined || violation.invariant === foundBy;
}

/** Results by settings and seed: many bugs share them. */
const cleanRuns = new Map<Overrides | undefined, RunResult[]>();

async function runWithoutBug(seed: number, settings: Overrides | undefined): Promise<RunResult> {
  const results = cleanRuns.get(settings) ?? [];
  cleanRuns.set(settings, results);
  return results[seed] ??= await simulate(settingsOf(seed, settings));
}

for (const mutant of MUTANTS) {
  Deno.test(`the simulator finds the bug: ${mutant.name}`, async () => {
    const seed = await findSeed(mutant.name, SEEDS, (seed) => showsBug(mutant, seed));
    assert.ok(seed !== undefined, `not found with ${SEEDS} seeds of ${STEPS} steps`);
    const withoutBug = await runWithoutBug(seed, mutant.settings);
    assert.equal(withoutBug.violation, undefined, explain(withoutBug));
  });
}
