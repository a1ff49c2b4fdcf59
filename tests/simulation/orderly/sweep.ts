import { simulateEdits } from "../edits/run.ts";
import { sweepEdits } from "../edits/sweep.ts";
import { exactlyOnce } from "../exactly_once/table_check.ts";
import { simulateRecords } from "../record_path/run.ts";
import { drawScenario } from "../record_path/scenario.ts";
import type { RunResult } from "../simulation.ts";
import { simulateSources } from "../sources/run.ts";
import type { SweepResult } from "../sweep.ts";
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

/** Runs the seeds `from` to `to`; stops after three failures. */
export async function sweepOrderly(
  simulator: keyof typeof ORDERLY_RUNS,
  seeds: { readonly from: number; readonly to: number },
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  const simulate = ORDERLY_RUNS[simulator];
  const result = await sweepEdits(seeds, onRun, { simulate, required: REQUIRED });
  const { coverage, missing } = result;
  const excused = coverage.of(WRITES.unlimited) + coverage.of(WRITES.behindRetry);
  const total = excused + coverage.of(WRITES.checked);
  if (excused <= MAX_EXCUSED_SHARE * total) return result;
  return { ...result, missing: [...missing, `checks of ${excused} of ${total} writes`] };
}
