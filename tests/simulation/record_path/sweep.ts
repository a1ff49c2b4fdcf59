import { Coverage } from "../coverage.ts";
import type { RunResult } from "../simulation.ts";
import type { SweepResult } from "../sweep.ts";
import { simulateRecords } from "./run.ts";
import { drawScenario } from "./scenario.ts";

/** Events that a sweep of many seeds must cover. */
const REQUIRED = [
  "audits with an absent node",
  "calls broken by a record",
  "command pause_pipeline",
  "command update_pipeline",
  "commits with a journal",
  "credits refused",
  "dead letters and replays found on two disks",
  "dead letters corrected",
  "dead letters discarded",
  "dead letters replayed",
  "ledger counts known exactly",
  "limits of dead letters reached",
  "nodes destroyed in a cluster of 3",
  "nodes destroyed in a cluster of 5",
  "nodes removed",
  "nodes replaced before a loss",
  "offsets reset",
  "owning workers destroyed",
  "partitions moved",
  "pipelines deleted",
  "pipelines moved from a lost node",
  "pushes held back",
  "reasons shown",
  "record stores that are empty",
  "record stores that are flipped",
  "record stores that are older",
  "records duplicate",
  "records refused",
  "records restored",
  "service hangs",
  "service is unreachable",
  "tap events",
  "unstarted nodes removed after a loss",
  "workers that have left",
];

const RUNS_FOR_FULL_COVERAGE = 50;

/** Runs the seeds `from` to `to`; stops after three failures. */
export async function sweepRecords(
  seeds: {
    readonly from: number;
    readonly to: number;
    readonly includes?: (seed: number) => boolean;
  },
  onRun: (result: RunResult) => void = () => {},
): Promise<SweepResult> {
  const coverage = new Coverage();
  const failures: RunResult[] = [];
  let [runs, events] = [0, 0];
  for (let seed = seeds.from; seed <= seeds.to && failures.length < 3; seed++) {
    if (seeds.includes?.(seed) === false) continue;
    const result = await simulateRecords(drawScenario(seed));
    runs++;
    events += result.events;
    coverage.add(result.coverage);
    if (result.violation !== undefined) failures.push(result);
    onRun(result);
  }
  const missing = REQUIRED.filter((name) => coverage.of(name) === 0);
  return {
    runs,
    events,
    coverage,
    failures,
    missing: runs < RUNS_FOR_FULL_COVERAGE ? [] : missing,
  };
}
