import { simulateEdits } from "../edits/run.ts";
import { sweepEdits } from "../edits/sweep.ts";
import { exactlyOnce } from "../exactly_once/table_check.ts";
import { simulateRecords } from "../record_path/run.ts";
import { drawScenario } from "../record_path/scenario.ts";
import type { RunResult } from "../simulation.ts";
import { simulateSources } from "../sources/run.ts";
import type { SweepResult } from "../sweep.ts";
import { makeOrderly } from "./scenario.ts";

/** Each record simulator with orderly events only, by its flag. */
export const ORDERLY_RUNS = {
  records: (seed: number, tailLines?: number): Promise<RunResult> =>
    simulateRecords(makeOrderly(drawScenario(seed)), tailLines),
  edits: (seed: number, tailLines?: number): Promise<RunResult> =>
    simulateEdits(seed, tailLines, undefined, makeOrderly),
  "exactly-once": (seed: number, tailLines?: number): Promise<RunResult> =>
    simulateEdits(seed, tailLines, exactlyOnce, makeOrderly),
  sources: (seed: number, tailLines?: number): Promise<RunResult> =>
    simulateSources(seed, tailLines, makeOrderly),
} as const;

const REQUIRED = ["orderly stops", "stops of all nodes", "writes checked for repeats"];

/** Runs the seeds `from` to `to`; stops after three failures. */
export function sweepOrderly(
  simulator: keyof typeof ORDERLY_RUNS,
  seeds: { readonly from: number; readonly to: number },
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  return sweepEdits(seeds, onRun, { simulate: ORDERLY_RUNS[simulator], required: REQUIRED });
}
