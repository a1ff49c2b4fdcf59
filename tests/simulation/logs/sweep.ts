import assert from "node:assert/strict";
import { withFolder } from "../../../lib/steps/fixtures_test.ts";
import { type LogResult, simulateLogs } from "./run.ts";
import { drawLogScenario, type Scenario } from "./scenario.ts";

export type LogSweep = {
  readonly failures: readonly LogResult[];
  readonly counts: ReadonlyMap<string, number>;
};

export type Place = "memory" | "disk";

export async function sweepLogs(from: number, to: number, place: Place): Promise<LogSweep> {
  const failures: LogResult[] = [];
  const counts = new Map<string, number>();
  const add = (result: LogResult): void => {
    if (result.violation !== undefined) failures.push(result);
    for (const [name, count] of result.counts) counts.set(name, (counts.get(name) ?? 0) + count);
  };
  for (let seed = from; seed <= to; seed++) {
    const scenario = drawLogScenario(seed);
    if (place === "memory") add(await simulateLogs(scenario));
    else await withFolder(async (folder) => add(await simulateLogs(forDisk(scenario), folder)));
  }
  return { failures, counts };
}

/** Without rotated files, only the times of files show what a pause has hidden. A virtual pause is not in real ones. */
function forDisk(scenario: Scenario): Scenario {
  if (scenario.style !== "removal") return scenario;
  return { ...scenario, faults: scenario.faults.filter((it) => it !== "pause") };
}

/** Returns what the runs have covered. */
export async function assertLogsPass(
  from: number,
  to: number,
  place: Place,
): Promise<LogSweep["counts"]> {
  const { failures, counts } = await sweepLogs(from, to, place);
  assert.deepEqual(failures.map((it) => explainLogs(it, 0)), []);
  return counts;
}

export function explainLogs({ scenario, violation, trace }: LogResult, traceLines: number): string {
  const { seed, style, path } = scenario;
  const title = `seed ${seed}, ${style}, ${path}: ${violation?.check}: ${violation?.detail}`;
  if (traceLines === 0) return title;
  return [title, JSON.stringify(scenario), ...trace.slice(-traceLines)].join("\n");
}
