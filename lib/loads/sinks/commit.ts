/** The only place that commits the outputs of sinks, for a group of tables and at the end of a job. */
import { type Message, messageOf } from "../../base/mod.ts";
import type { WriteGate } from "../../engine/mod.ts";
import {
  findFailureKind,
  type JobOutput,
  PermanentError,
  StepUnavailableError,
} from "../../steps/mod.ts";

export type CommitState = "committed" | "rolled_back" | "unknown";

export type CommitResult<Key> = {
  /** What has become of each output. */
  readonly states: ReadonlyMap<Key, CommitState>;
  /** The first error. No later output is committed. */
  readonly failure?: Message & { readonly key: Key };
};

const UNKNOWN =
  "the commit got no answer, so it is unknown whether the target has the new rows; look at it, or run the job again";

/** Prepares all outputs, and then commits them. The caller closes them. */
export async function commitOutputs<Key>(
  outputs: ReadonlyMap<Key, JobOutput>,
  beforeWrite?: WriteGate,
): Promise<CommitResult<Key>> {
  const states = new Map<Key, CommitState>(outputs.keys().map((key) => [key, "rolled_back"]));
  for (const step of ["prepare", "commit"] as const) {
    for (const [key, output] of outputs) {
      try {
        await beforeWrite?.(false);
        await output[step]();
        if (step === "commit") states.set(key, "committed");
      } catch (error) {
        const state = step === "commit" ? stateAfter(output, error) : "rolled_back";
        const text = state === "unknown" ? `${messageOf(error)}; ${UNKNOWN}` : messageOf(error);
        return {
          states: states.set(key, state),
          failure: { key, text, failureKind: findFailureKind(error) },
        };
      }
    }
  }
  return { states };
}

function stateAfter({ hasCommitted }: JobOutput, error: unknown): CommitState {
  if (hasCommitted) return "committed";
  return error instanceof StepUnavailableError && !(error instanceof PermanentError)
    ? "unknown"
    : "rolled_back";
}
