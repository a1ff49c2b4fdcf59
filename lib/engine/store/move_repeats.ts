/** Reports the repeats that a move of a partition causes. Only the earlier owner knows of them. */
import type { Logger } from "../../base/telemetry/mod.ts";

export function describeRepeats(count: number): string {
  const records = count === 1 ? "1 record is" : `up to ${count} records are`;
  return `${records} delivered a second time: a partition has moved before all its records were finished`;
}

/** A move reports each run of records, and the log gets their sum. */
export function logRepeats(logger: Logger): (pipelineId: string, count: number) => void {
  const sums = new Map<string, number>();
  const flush = (): void => {
    for (const [pipeline, repeated] of sums) {
      logger.warn(describeRepeats(repeated), { pipeline, repeated });
    }
    sums.clear();
  };
  return (pipelineId, count) => {
    if (sums.size === 0) queueMicrotask(flush);
    sums.set(pipelineId, (sums.get(pipelineId) ?? 0) + count);
  };
}
