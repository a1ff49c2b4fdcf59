/** Reports the repeats that a move of a partition causes. Only the earlier owner knows of them. */
import type { Logger } from "../../base/telemetry/mod.ts";

export function describeRepeats(count: number): string {
  return `up to ${count} records are delivered a second time: ` +
    "a sink had written them when their partition moved";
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
