/** Exit codes: 2 is an invalid command line or configuration; only jobs use 3 and 4. */
export const EXIT = { ok: 0, failure: 1, usage: 2, deadLetters: 3, problems: 4 } as const;

export const TLS_HINT = "if it uses TLS, set --tls-ca";

/** The command line is invalid. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** The command failed. Users see only `message`. */
export class CommandError extends Error {
  override readonly name = "CommandError";
}

/** From the best to the worst. Any other code is that of a signal. */
const ENDINGS: readonly number[] = [EXIT.ok, EXIT.deadLetters, EXIT.problems, EXIT.failure];

/** Returns the worse of two exit codes of jobs. */
export function worseOf(a: number, b: number): number {
  return ENDINGS.indexOf(a) > ENDINGS.indexOf(b) ? a : b;
}

export function isInterrupted(exitCode: number): boolean {
  return !ENDINGS.includes(exitCode);
}
