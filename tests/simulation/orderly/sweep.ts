import { simulateEdits } from "../edits/run.ts";
import { exactlyOnce } from "../exactly_once/table_check.ts";
import { simulateRecords } from "../record_path/run.ts";
import { drawScenario } from "../record_path/scenario.ts";
import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import type { RunResult } from "../simulation.ts";
import { LONE_STOPS } from "../sources/lone_stop.ts";
import { simulateSources } from "../sources/run.ts";
import { WRITES } from "./repeats.ts";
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

const REQUIRED = ["orderly stops", "stops of all nodes", WRITES.checked];
/** A sweep that excuses more of its writes proves too little. */
const MAX_EXCUSED_SHARE = 0.5;

export async function sweepOrderly(
  simulator: keyof typeof ORDERLY_RUNS,
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  const simulate = ORDERLY_RUNS[simulator];
  const required = simulator === "sources" ? [...REQUIRED, LONE_STOPS] : REQUIRED;
  const result = await sweepSeeds({ simulate, required }, seeds, onRun);
  const { coverage, missing } = result;
  const excused = coverage.of(WRITES.unlimited) + coverage.of(WRITES.behindRetry);
  const total = excused + coverage.of(WRITES.checked);
  if (excused <= MAX_EXCUSED_SHARE * total) return result;
  return { ...result, missing: [...missing, `checks of ${excused} of ${total} writes`] };
}
