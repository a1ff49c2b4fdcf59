import type { Stage } from "../../model/pipeline/mod.ts";
import { findStep, openSource } from "../catalog/mod.ts";
import { fromStageConfig, StageNotices } from "../../steps/mod.ts";
import type { RunningSourceOptions } from "./running_source.ts";

type Options = Pick<RunningSourceOptions, "stepAccess" | "clock" | "timers" | "rng" | "logger">;

/**
 * Removes what the source of a deleted pipeline has created in another system. Returns a warning with
 * the remedy if something stays.
 */
export async function cleanUpSource(
  { stepAccess, clock, timers, rng, logger }: Options,
  pipelineId: string,
  stage: Stage,
): Promise<string | undefined> {
  const kind = findStep("source", stage.builtin);
  if (kind?.remoteState === undefined) return undefined;
  const options = fromStageConfig(stage.config);
  const source = openSource(kind, options, {
    ...stepAccess,
    ...{ pipelineId, stageId: stage.id, clock, timers, rng, logger },
    status: new StageNotices(clock),
  });
  try {
    return await source.use((it) => it.cleanUp(new AbortController().signal));
  } catch (error) {
    const sourceId = stage.selector.serviceName;
    const remedy = kind.remoteState.manualCleanUp(options as Record<string, unknown>, sourceId);
    return `cannot clean up after source ${sourceId} (${(error as Error).message}); ${remedy}`;
  }
}
