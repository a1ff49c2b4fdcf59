import { type Seeds, type Simulator, type SweepResult, sweepSeeds } from "../seeds.ts";
import type { RunResult } from "../simulation.ts";
import { simulateRecords } from "./run.ts";
import { drawScenario, type Feature } from "./scenario.ts";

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
  "owning workers destroyed with a voter",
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

/** The features that the rare events need. */
const NEEDS: Readonly<Record<string, readonly Feature[]>> = {
  "audits with an absent node": ["lost nodes"],
  "nodes destroyed in a cluster of 3": ["lost nodes"],
  "nodes destroyed in a cluster of 5": ["lost nodes"],
  "nodes replaced before a loss": ["lost nodes", "members"],
  "owning workers destroyed": ["workers"],
  "owning workers destroyed with a voter": ["workers", "lost nodes"],
  "pipelines moved from a lost node": ["lost nodes", "fixed nodes", "changes"],
  "record stores that are empty": ["bad disks"],
  "record stores that are flipped": ["bad disks"],
  "record stores that are older": ["bad disks"],
  "records restored": ["restores"],
  "unstarted nodes removed after a loss": ["lost nodes", "members"],
};

const SIMULATOR: Simulator = {
  simulate: (seed) => simulateRecords(drawScenario(seed)),
  required: REQUIRED,
  runsForCoverage: 50,
};

export function sweepRecords(
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  return sweepSeeds(SIMULATOR, { ...seeds, mayCover }, onRun);
}

function mayCover(seed: number, missing: readonly string[]): boolean {
  const { features } = drawScenario(seed);
  return missing.some((name) => (NEEDS[name] ?? []).every((it) => features.has(it)));
}
