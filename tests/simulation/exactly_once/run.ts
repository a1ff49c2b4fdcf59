import { simulateEdits } from "../edits/run.ts";
import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import type { RunResult } from "../simulation.ts";
import { exactlyOnce } from "./table_check.ts";

const REQUIRED = [
  "answers to commits lost",
  "command update_pipeline",
  "records owed to a sink",
  "replays answered",
];

export function simulateExactlyOnce(seed: number, tailLines = 60): Promise<RunResult> {
  return simulateEdits(seed, tailLines, exactlyOnce);
}

export function sweepExactlyOnce(
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  return sweepSeeds({ simulate: simulateExactlyOnce, required: REQUIRED }, seeds, onRun);
}
