import type { Reading } from "../history/mod.ts";
import type { PipelineStats } from "../dispatch/pipeline_stats.ts";
import { findBlocks, summarize } from "./pipeline_summary.ts";

/** What the history samples of the pipelines on this node. */
export function takeReadings(pipelines: readonly PipelineStats[]): ReadonlyMap<string, Reading> {
  return new Map(
    pipelines.map((pipeline) => {
      const { ledger, oldestWaiting: lagMs, dead: deadLetters } = summarize(pipeline);
      return [pipeline.pipelineId, {
        ...ledger,
        backlog: ledger.waiting,
        lagMs,
        deadLetters,
        blocks: findBlocks(pipeline),
      }];
    }),
  );
}
