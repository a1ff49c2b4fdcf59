/** The seeds of the release tier differ in each run. `SEED=N` repeats a run. */
import assert from "node:assert/strict";
import { randomInt } from "node:crypto";

/** Above the fixed seeds of the other tiers. */
const MIN_SEED = 100_000;
const MAX_SEED = 1_000_000_000;

/** The first seed of every sweep. A new one is printed, and passed on to child processes. */
export function freshSeed(): number {
  const given = Deno.env.get("SEED");
  if (given) {
    assert.match(given, /^\d{1,9}$/, `SEED=${given}: must be a number of up to 9 digits`);
    return Number(given);
  }
  const seed = randomInt(MIN_SEED, MAX_SEED);
  Deno.env.set("SEED", `${seed}`);
  console.log(`== new seeds; SEED=${seed} repeats them`);
  return seed;
}
