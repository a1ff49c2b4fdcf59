/** The periods for which `once` runs a job. */
import { ConveyorError, type Millis } from "../../../base/mod.ts";
import {
  findBackfill,
  firstPeriod,
  lastPeriod,
  type Period,
  type Schedule,
} from "../../../model/job/mod.ts";
import type { CompiledJob } from "../../../model/manifest/mod.ts";
import { usesPeriod } from "../../../engine/catalog/mod.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";

type Range = Pick<Invocation, "from" | "to">;

/** Throws UsageError unless `--from` and `--to` apply to one of the jobs. */
export function checkRange(jobs: readonly CompiledJob[], { from, to }: Range): void {
  if (from === undefined && to === undefined) return;
  if (from === undefined) throw new UsageError("--to: needs --from");
  if (to === undefined) throw new UsageError("--from: needs --to, which is not part of the range");
  if (jobs.some(({ spec }) => usesPeriod(spec))) return;
  throw new UsageError("--from: needs a `kind: Job` that uses its period, such as with :start");
}

/** Returns one entry for each run; undefined for a job without periods. Throws UsageError. */
export function listPeriods(
  { spec, settings: { schedule } }: CompiledJob,
  { from, to }: Range,
  now: Millis,
): (Period | undefined)[] {
  if (schedule === undefined || !usesPeriod(spec)) return [undefined];
  if (from === undefined || to === undefined) return [lastPeriod(schedule, now)];
  try {
    return [...splitRange(schedule, findBackfill(schedule, { from, to }, now))];
  } catch (error) {
    throw error instanceof ConveyorError ? new UsageError(error.message) : error;
  }
}

function* splitRange(schedule: Schedule, range: Period): Generator<Period> {
  for (let { start } = range; start < range.end;) {
    const period = firstPeriod(schedule, { start, end: range.end });
    yield period;
    start = period.end;
  }
}
