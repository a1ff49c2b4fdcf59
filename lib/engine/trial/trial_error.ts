/** A transform can't be run. */
export class TrialError extends Error {
  override readonly name = "TrialError";
}
