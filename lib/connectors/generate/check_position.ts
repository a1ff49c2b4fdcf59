import { Buffer } from "node:buffer";
import { restartRemedy } from "../../steps/job.ts";
import { PermanentError, type ResumePoint, type StepContext } from "../../steps/step.ts";

/**
 * Throws PermanentError if the offset was committed with another position: the pipeline has read
 * something else before, and resuming would skip records.
 */
export function checkPosition(
  from: ResumePoint | undefined,
  expected: Uint8Array,
  context: StepContext,
): void {
  if (!from?.position.length || Buffer.compare(from.position, expected) === 0) return;
  throw new PermanentError(
    "the committed offset belongs to what this source read before it was changed; start from the " +
      `beginning with ${restartRemedy(context)}`,
  );
}
