/** Runs in which one event takes about as long as a time of `LOG_LIMITS`. */
import assert from "node:assert/strict";
import { LOG_LIMITS } from "../../../lib/connectors/file/follow/core/mod.ts";
import { drawDelays, listTimes } from "../delays.ts";
import { Random } from "../random.ts";
import { simulateLogs } from "./run.ts";
import { type DelayedEvent, drawLogScenario, type Scenario } from "./scenario.ts";
import { explainLogs } from "./sweep.ts";

type DelayCase = { readonly event: DelayedEvent; readonly traits: Partial<Scenario> };

const RENAMED: Partial<Scenario> = { style: "logrotate", keptCount: 30, compresses: false };

export const DELAY_CASES: Readonly<Record<string, DelayCase>> = {
  "a late line in one of the newest files": { event: "late line", traits: RENAMED },
  "a late line in an older file": {
    event: "late line",
    traits: { ...RENAMED, rotationCount: LOG_LIMITS.watchedFiles + 2 },
  },
  "the rest of a line": { event: "rest of a line", traits: { style: "python" } },
  "the new file after a rename": { event: "new file", traits: { style: "python" } },
  "the truncation after a copy": { event: "truncation", traits: { style: "copytruncate" } },
  "the end of a pause": { event: "recovery", traits: { style: "removal", faults: ["pause"] } },
  "the start after a stop or crash": { event: "recovery", traits: { faults: ["stop", "crash"] } },
  "the answer of a sink": { event: "recovery", traits: { faults: ["slow sink"] } },
};

export async function assertDelaysPass({ event, traits }: DelayCase, seed: number): Promise<void> {
  const delays = drawDelays(new Random(seed, event), listTimes(LOG_LIMITS));
  for (const [index, ms] of delays.entries()) {
    const result = await simulateLogs({
      ...drawLogScenario(seed + index),
      logNames: ["app"],
      format: "raw",
      lineBytes: 10,
      linesPerFile: 4,
      rotationCount: 3,
      rotationMs: event === "truncation" ? Math.max(500, ms / 4) : 500,
      hasLateWriter: false,
      // A race would end a delay early.
      raceChance: 0,
      faults: [],
      delay: { event, ms },
      ...traits,
    });
    assert.equal(result.violation, undefined, explainLogs(result, 40));
    assert.ok(result.counts.has("delays"), `no ${event} was delayed by ${ms} ms`);
  }
}
