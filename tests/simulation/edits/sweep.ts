import { Coverage } from "../coverage.ts";
import type { RunResult } from "../simulation.ts";
import type { SweepResult } from "../sweep.ts";
import { simulateEdits } from "./run.ts";

const REQUIRED = [
  "command pause_pipeline",
  "command update_pipeline",
  "records owed to a sink",
  "replays answered",
  "replays refused",
];

type Simulator = {
  readonly simulate: (seed: number) => Promise<RunResult>;
  readonly required: readonly string[];
};

/** Runs the seeds `from` to `to`; stops after three failures. */
export async function sweepEdits(
  seeds: { readonly from: number; readonly to: number },
  onRun: (result: RunResult) => void = () => {},
  { simulate, required }: Simulator = { simulate: simulateEdits, required: REQUIRED },
): Promise<SweepResult> {
  const results: RunResult[] = [];
  const failures = () => results.filter(({ violation }) => violation !== undefined);
  const coverage = new Coverage();
  for (let seed = seeds.from; seed <= seeds.to && failures().length < 3; seed++) {
    const result = await simulate(seed);
    results.push(result);
    coverage.add(result.coverage);
    onRun(result);
  }
  return {
    runs: results.length,
    events: results.reduce((sum, { events }) => sum + events, 0),
    coverage,
    failures: failures(),
    missing: required.filter((name) => coverage.of(name) === 0),
  };
}
