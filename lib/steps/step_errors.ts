/** The errors with which a step fails as a whole. */
import { type FailureKind, type Message, MessageError } from "../base/mod.ts";
import type { StepResult, UnansweredRequest } from "../model/record/mod.ts";

/**
 * The system behind a step cannot be reached, or refuses to serve. No record is at fault: the stage
 * blocks and is probed.
 */
export class StepUnavailableError extends MessageError {
  override readonly name = "StepUnavailableError";
  /** The requests of the call that the system may have applied. */
  unanswered: readonly UnansweredRequest[] = [];

  /**
   * `results` has the results so far, by the index in the call; these records are not sent again. `address` names a
   * server that accepts no connection. All stages that wait for that server share one probe.
   */
  constructor(
    message?: string | Message,
    readonly results: readonly (StepResult | undefined)[] = [],
    readonly address: string | undefined = undefined,
  ) {
    super(message);
  }
}

/** No retry can help: the options or the other system have to change. It ends a job at once. */
export class PermanentError extends StepUnavailableError {}

/** The step refuses to run until its options state a choice, which the message names. `doctor` lists these errors. */
export class DecisionError extends PermanentError {}

/** Returns the first kind that an error or one of its causes states. */
export function findFailureKind(error: unknown): FailureKind | undefined {
  for (let it = error; it instanceof Error; it = it.cause) {
    if (it instanceof MessageError && it.data.failureKind !== undefined) return it.data.failureKind;
    if (it instanceof StepUnavailableError && it.address !== undefined) return "unreachable";
  }
  return error instanceof PermanentError ? "setup" : undefined;
}
