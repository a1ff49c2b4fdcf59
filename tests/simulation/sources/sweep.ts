import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import type { RunResult } from "../simulation.ts";
import { simulateSources } from "./run.ts";

const REQUIRED = [
  "command set_pipeline_enabled",
  "command update_pipeline",
  "dead letters discarded",
  "dead letters replayed",
  "duplicates filtered",
  "fault crash",
  "fault of an owner at commit",
  "fault of an owner at copying",
  "fault of an owner at writing",
  "fault partition",
  "fault restart",
  "holds lost",
  "holds written",
  "ledger counts known exactly",
  "nodes destroyed in a cluster of 3",
  "nodes destroyed in a cluster of 5",
  "owners destroyed",
  "records of a file counted before their commit",
  "records of a log counted before their commit",
  "records of a table counted before their commit",
  "records that vanished before they were accepted",
  "shapes replayed",
];

export function sweepSources(
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  return sweepSeeds({ simulate: simulateSources, required: REQUIRED }, seeds, onRun);
}
