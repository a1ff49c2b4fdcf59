import assert from "node:assert/strict";
import type { Millis } from "../../lib/base/mod.ts";
import { simulateBalanceDelays } from "./balance/delays.ts";
import { PLACEMENT_DELAY_CASES, simulatePlacementDelays } from "./balance/placement_delays.ts";
import { assertDelaysPass, DELAY_CASES } from "./logs/delays.ts";
import { drawDelayScenario } from "./record_path/delays.ts";
import { simulateRecords } from "./record_path/run.ts";
import type { RunResult } from "./simulation.ts";

/** Registers the runs with delays around timers. `longestMs` limits those of the record path. */
export function testDelays(seed: number, longestMs: Millis): void {
  for (const [name, delayCase] of Object.entries(DELAY_CASES)) {
    Deno.test(`logs, before and after each timer: ${name}`, () =>
      assertDelaysPass(delayCase, seed));
  }

  Deno.test("records, before and after each timer: pauses and outages", async () => {
    const scenario = drawDelayScenario(seed, longestMs);
    const result = await simulateRecords(scenario);
    assertPassed(result);
    assert.equal(result.coverage.of("delays"), scenario.delays?.length);
  });

  Deno.test("balance, before and after each timer: slow calls and pauses", async () => {
    const result = await simulateBalanceDelays(seed);
    assertPassed(result);
    assert.ok(result.coverage.of("delays") > 0);
    assert.ok(result.coverage.of("moves of a topic") >= result.coverage.of("delays"));
  });
}

/** Registers the runs around the timers of load and placement, up to `longestMs`. */
export function testPlacementDelays(seed: number, longestMs: Millis): void {
  for (const [name, delayCase] of Object.entries(PLACEMENT_DELAY_CASES)) {
    Deno.test(`placement, before and after each timer: ${name}`, async () => {
      const results = await Array.fromAsync(simulatePlacementDelays(delayCase, seed, longestMs));
      assert.ok(results.length > 0);
      results.forEach(assertPassed);
    });
  }
}

function assertPassed({ violation, tail }: RunResult): void {
  assert.equal(violation, undefined, [JSON.stringify(violation), ...tail].join("\n"));
}
