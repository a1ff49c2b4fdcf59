import { freshSeed } from "../support/fresh_seeds.ts";
import { Coverage } from "./coverage.ts";
import type { RunResult } from "./simulation.ts";

export type Seeds = {
  readonly from: number;
  readonly to: number;
  /** While a required event is missing, the sweep continues after `to`, up to so many runs in all. */
  readonly maxRuns?: number;
  /** Skips the seeds that cannot have one of the missing events, after `to`. */
  readonly mayCover?: (seed: number, missing: readonly string[]) => boolean;
};

export type SweepResult = {
  readonly runs: number;
  readonly events: number;
  readonly coverage: Coverage;
  /** Failed runs by seed. */
  readonly failures: readonly RunResult[];
  /** Required events that occurred in none of the runs. */
  readonly missing: readonly string[];
};

export type Simulator = {
  readonly simulate: (seed: number) => Promise<RunResult>;
  readonly required: readonly string[];
  /** A fixed range of fewer seeds need not cover the required events. */
  readonly runsForCoverage?: number;
};

const MAX_FAILURES = 3;
/** So many more runs do not all miss an event by chance. */
const EXTRA_RUNS = 200;

/** `count` seeds that differ in each run, and as many more as the required events need. */
export function freshSeeds(count: number): Seeds {
  const from = freshSeed();
  const to = from + count - 1;
  return { from, to, maxRuns: count + EXTRA_RUNS };
}

export async function sweepSeeds(
  { simulate, required, runsForCoverage = 0 }: Simulator,
  { from, to, maxRuns = 0, mayCover }: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  const coverage = new Coverage();
  const failures: RunResult[] = [];
  let missing = required;
  let runs = 0;
  let events = 0;
  for (let seed = from; failures.length < MAX_FAILURES; seed++) {
    if (seed > to && (missing.length === 0 || runs >= maxRuns)) break;
    if (seed > to && mayCover?.(seed, missing) === false) continue;
    const result = await simulate(seed);
    runs++;
    events += result.events;
    coverage.add(result.coverage);
    missing = missing.filter((name) => coverage.of(name) === 0);
    if (result.violation !== undefined) failures.push(result);
    onRun?.(result);
  }
  const isShort = maxRuns === 0 && runs < runsForCoverage;
  return { runs, events, coverage, failures, missing: isShort ? [] : missing };
}
