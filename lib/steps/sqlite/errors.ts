import { StepUnavailableError } from "../step.ts";
import { type ErrorCause, WriteError } from "../write_records.ts";

/** Result codes of SQLite. */
const [ERROR, BUSY, NO_MEMORY, FULL, TOO_BIG, CONSTRAINT, MISMATCH] = [1, 5, 7, 13, 18, 19, 20];

/** Other codes are about the file. */
const CAUSES = new Map<number | undefined, ErrorCause>([
  [ERROR, "unknown"],
  [NO_MEMORY, "load"],
  [FULL, "load"],
  [TOO_BIG, "record"],
  [CONSTRAINT, "record"],
  [MISMATCH, "record"],
]);

export function isBusy(error: unknown): boolean {
  return codeOf(error) === BUSY;
}

export function toWriteError(error: unknown): WriteError | StepUnavailableError {
  if (error instanceof WriteError) return error;
  const cause = CAUSES.get(codeOf(error));
  if (cause === undefined) return unavailable(error);
  return new WriteError((cause === "record" ? error as Error : unavailable(error)).message, cause);
}

export function unavailable(error: unknown): StepUnavailableError {
  if (error instanceof StepUnavailableError) return error;
  return new StepUnavailableError(`SQLite: ${(error as Error).message}`);
}

/** The result code without its extension. In Deno, errors of `exec` have none. */
function codeOf(error: unknown): number | undefined {
  const isCode = error instanceof Error && "errcode" in error && typeof error.errcode === "number";
  return isCode ? (error as { errcode: number }).errcode & 0xff : undefined;
}
