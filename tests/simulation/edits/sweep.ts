import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import type { RunResult } from "../simulation.ts";
import { simulateEdits } from "./run.ts";

const REQUIRED = [
  "command pause_pipeline",
  "command update_pipeline",
  "records owed to a sink",
  "replays answered",
  "replays refused",
];

export function sweepEdits(
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  return sweepSeeds({ simulate: simulateEdits, required: REQUIRED }, seeds, onRun);
}
