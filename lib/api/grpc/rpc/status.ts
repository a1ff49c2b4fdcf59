/** Converts errors to gRPC statuses. */
import { Metadata, status as Code } from "@grpc/grpc-js";
import { ConveyorError, type ErrorCode, FatalError, GRPC_LIMITS } from "../../../base/mod.ts";

const CODES: Readonly<Record<ErrorCode, Code>> = {
  invalid_argument: Code.INVALID_ARGUMENT,
  unauthenticated: Code.UNAUTHENTICATED,
  permission_denied: Code.PERMISSION_DENIED,
  not_found: Code.NOT_FOUND,
  already_exists: Code.ALREADY_EXISTS,
  aborted: Code.ABORTED,
  failed_precondition: Code.FAILED_PRECONDITION,
  resource_exhausted: Code.RESOURCE_EXHAUSTED,
  out_of_range: Code.OUT_OF_RANGE,
  unavailable: Code.UNAVAILABLE,
  outcome_unknown: Code.UNAVAILABLE,
  deadline_exceeded: Code.DEADLINE_EXCEEDED,
  cancelled: Code.CANCELLED,
  data_loss: Code.DATA_LOSS,
  unimplemented: Code.UNIMPLEMENTED,
  internal: Code.INTERNAL,
};

/** Names of trailers with details that a status has no field for. */
export const TRAILERS = {
  /** `unknown`: the write may have been applied; check before retrying. */
  outcome: "x-conveyor-outcome",
  /** Delay before a retry makes sense. */
  retryAfter: "retry-after-ms",
  /** The `start_revision` that resumes a watch without a gap. */
  resumeRevision: "x-conveyor-resume-revision",
} as const;

/** Ends a watch that the client can resume. */
export class ResumableError extends ConveyorError {
  constructor(code: ErrorCode, message: string, readonly resumeRevision: number) {
    super(code, message);
  }
}

/** The end of a call, as grpc-js expects it. */
export type Status = {
  readonly code: Code;
  readonly details: string;
  /** The trailers. */
  readonly metadata: Metadata;
};

/** Clients see no details of internal errors. */
export function statusOf(error: unknown): Status {
  if (error instanceof ConveyorError) {
    return {
      code: CODES[error.code],
      details: truncateDetails(error.message),
      metadata: trailersOf(error),
    };
  }
  if (error instanceof FatalError) {
    return statusOf(
      new ConveyorError("outcome_unknown", "the node is stopping after a fatal error"),
    );
  }
  return { code: Code.INTERNAL, details: "internal error", metadata: new Metadata() };
}

/** True for bugs, which have to be logged. */
export function isInternal(error: unknown): boolean {
  return !(error instanceof ConveyorError) || error.code === "internal";
}

export function codeName(code: Code): string {
  return Code[code] ?? String(code);
}

function trailersOf(error: ConveyorError): Metadata {
  const trailers = new Metadata();
  if (error.code === "outcome_unknown") trailers.set(TRAILERS.outcome, "unknown");
  if (error.retryAfterMs !== undefined) {
    trailers.set(TRAILERS.retryAfter, String(Math.ceil(error.retryAfterMs)));
  }
  if (error instanceof ResumableError) {
    trailers.set(TRAILERS.resumeRevision, String(error.resumeRevision));
  }
  return trailers;
}

/**
 * Truncates a message to what fits a header: the status message is sent percent-encoded, and
 * clients reject large headers. Lone surrogates are replaced because they cannot be encoded.
 */
function truncateDetails(message: string): string {
  const details = message.toWellFormed();
  // A UTF-16 unit takes at most 9 characters when percent-encoded.
  if (details.length * 9 <= GRPC_LIMITS.statusBytes) return details;
  let [end, encodedLength] = [0, 0];
  for (const character of details) {
    encodedLength += encodeURI(character).length;
    if (encodedLength > GRPC_LIMITS.statusBytes) return `${details.slice(0, end)} …`;
    end += character.length;
  }
  return details;
}
