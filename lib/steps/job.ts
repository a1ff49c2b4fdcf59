/** What differs for the steps of `once`. */
import type { StepContext } from "./step.ts";

/** Size of a key of `dedupe`. Part of a stored format. */
export const KEY_BYTES = 40;

/** What makes a source read from its beginning. A job has no node that `offsets delete` could call. */
export function restartRemedy(
  { pipelineId, stageId, mode }: Pick<StepContext, "pipelineId" | "stageId" | "mode">,
): string {
  return mode.job === undefined
    ? `"offsets delete ${pipelineId}/${stageId}"`
    : `"once --from-start"`;
}
