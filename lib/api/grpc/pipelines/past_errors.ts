import type { Millis } from "../../../base/mod.ts";
import { hasDeadLetterSink, type PipelineSpec } from "../../../model/pipeline/mod.ts";

/** What is known of a stage or pipeline that had an error. Times are on the wall clock. */
export type ErrorEffects = {
  readonly errorAt: Millis;
  readonly isBlocked: boolean;
  readonly storedDeadLetters: number;
  /** Of the pipeline's ledger. */
  readonly deadRecords: number;
  /** Since when the oldest record waits; undefined if none does. */
  readonly waitingSince: Millis | undefined;
};

/** An error is past when no record can still wait because of it, and none that it made is dead. */
export function isErrorPast(
  spec: Pick<PipelineSpec, "deadLetter">,
  effects: ErrorEffects,
): boolean {
  const { errorAt, isBlocked, storedDeadLetters, deadRecords, waitingSince = Infinity } = effects;
  // Dead letters that went to a sink are in no store, although the error may go on.
  const hasDeadLetters = storedDeadLetters > 0 || (hasDeadLetterSink(spec) && deadRecords > 0);
  return !isBlocked && !hasDeadLetters && waitingSince > errorAt;
}
