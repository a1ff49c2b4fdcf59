/**
 * Reason for a failed request. The gRPC layer maps each code to a status.
 *
 * - `unavailable`: not applied and safe to retry, for example because there is no leader.
 * - `outcome_unknown`: may have been applied. The caller must check before it retries.
 */
export type ErrorCode =
  | "invalid_argument"
  | "unauthenticated"
  | "permission_denied"
  | "not_found"
  | "already_exists"
  | "aborted"
  | "failed_precondition"
  | "resource_exhausted"
  | "out_of_range"
  | "unavailable"
  | "outcome_unknown"
  | "deadline_exceeded"
  | "cancelled"
  | "data_loss"
  | "unimplemented"
  | "internal";

/** Validation error of one request field. `path` is for example `identity.service_id`. */
export type FieldError = { readonly path: string; readonly message: string };

/** Expected failure of a request. Clients see `message`. */
export class ConveyorError extends Error {
  override readonly name = "ConveyorError";
  constructor(
    readonly code: ErrorCode,
    message: string,
    /** Suggested retry delay. */
    readonly retryAfterMs?: number,
  ) {
    super(message);
  }
}

/** `invalid_argument` that lists all errors. */
export function invalidArgument(errors: readonly FieldError[]): ConveyorError {
  const message = errors.map(({ path, message }) => `${path}: ${message}`).join("; ");
  return new ConveyorError("invalid_argument", message);
}

/**
 * The node must stop, for example because its data is damaged. Only the main function catches this
 * error; it logs it and exits with code 1.
 */
export class FatalError extends Error {
  override readonly name = "FatalError";
}

/** Stored data is damaged or lost, or cannot be read. */
export class DamagedDataError extends FatalError {}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Throws the reason of a failed `fetch`, whose own message is only "fetch failed". */
export function throwFetchCause(error: unknown): never {
  const isWrapped = error instanceof TypeError && error.message === "fetch failed";
  throw isWrapped && error.cause ? new TypeError(messageOf(error.cause)) : error;
}

/** The error of a port that cannot be opened. `flag` sets its address. */
export function cannotListen(
  address: string,
  flag: string,
  error: Error,
  codeIfInUse: ErrorCode = "unavailable",
): ConveyorError {
  const isInUse = /EADDRINUSE|AddrInUse|address already in use/i.test(error.message);
  const reason = isInUse
    ? `the port is in use; stop the other process, or set another ${flag}`
    : error.message;
  const code = isInUse ? codeIfInUse : "unavailable";
  return new ConveyorError(code, `cannot listen on ${address}: ${reason}`);
}
