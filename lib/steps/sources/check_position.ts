import { Buffer } from "node:buffer";
import { type ResumePoint, type StepContext, StepUnavailableError } from "../step.ts";

/**
 * Throws StepUnavailableError if the offset was committed with another position: the pipeline has read
 * something else before, and resuming would skip records.
 */
export function checkPosition(
  from: ResumePoint | undefined,
  expected: Uint8Array,
  { pipelineId, stageId }: StepContext,
): void {
  if (!from?.position.length || Buffer.compare(from.position, expected) === 0) return;
  throw new StepUnavailableError(
    "the committed offset belongs to what this source read before it was changed; start from the " +
      `beginning with "offsets delete ${pipelineId}/${stageId}"`,
  );
}
