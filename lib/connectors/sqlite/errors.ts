import { PermanentError, StepUnavailableError } from "../../steps/step.ts";
import { type ErrorCause, WriteError } from "../../steps/write_records.ts";

export const NEEDS_JOB: string = "only `once` can read SQLite; run the pipeline that way";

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

/** By text, since errors of opening a database have no code. */
const LASTING =
  /^(PermissionDenied|NotADirectory|AlreadyExists):|is not a database|readonly database|is malformed/;

export function isBusy(error: unknown): boolean {
  return codeOf(error) === BUSY;
}

/** A foreign key, a primary key or a unique index. */
export function isConflict(error: unknown): boolean {
  return codeOf(error) === CONSTRAINT && /^(UNIQUE|FOREIGN KEY) /.test((error as Error).message);
}

export function lacksValue(error: unknown): boolean {
  return codeOf(error) === CONSTRAINT && (error as Error).message.startsWith("NOT NULL ");
}

/** A constraint or trigger refuses a statement, or the statement does not fit its table. */
export function isRefusal(error: unknown): error is Error {
  return codeOf(error) === CONSTRAINT || codeOf(error) === ERROR;
}

export function isOfStatement(error: unknown): boolean {
  return (codeOf(error) ?? ERROR) === ERROR;
}

export function toWriteError(error: unknown): WriteError | StepUnavailableError {
  if (error instanceof WriteError) return error;
  const cause = CAUSES.get(codeOf(error));
  if (cause === undefined) return unavailable(error);
  return new WriteError(
    cause === "record" ? (error as Error).message : unavailable(error).data,
    cause,
  );
}

export function unavailable(error: unknown): StepUnavailableError {
  if (error instanceof StepUnavailableError) return error;
  const { name, message } = error as Error;
  const Kind = LASTING.test(`${name}: ${message}`) ? PermanentError : StepUnavailableError;
  return new Kind({
    text: `SQLite: ${message}`,
    failureKind: codeOf(error) === FULL ? "server" : undefined,
  });
}

/** The result code without its extension. In Deno, errors of `exec` have none. */
function codeOf(error: unknown): number | undefined {
  const isCode = error instanceof Error && "errcode" in error && typeof error.errcode === "number";
  return isCode ? (error as { errcode: number }).errcode & 0xff : undefined;
}
