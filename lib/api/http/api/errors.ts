import { ConveyorError, type ErrorCode } from "../../../base/mod.ts";
import type { ApiError } from "./contract.ts";

const STATUSES: Readonly<Record<ErrorCode, number>> = {
  invalid_argument: 400,
  out_of_range: 400,
  unauthenticated: 401,
  permission_denied: 403,
  not_found: 404,
  already_exists: 409,
  aborted: 409,
  failed_precondition: 409,
  resource_exhausted: 429,
  // The client has closed the connection.
  cancelled: 499,
  internal: 500,
  data_loss: 500,
  unimplemented: 501,
  unavailable: 503,
  outcome_unknown: 503,
  deadline_exceeded: 504,
};

export type ErrorResponse = {
  readonly status: number;
  readonly body: ApiError;
  readonly headers: Readonly<Record<string, string>>;
};

/** Clients see no details of unexpected errors. */
export function toErrorResponse(error: unknown): ErrorResponse {
  const { code, message, retryAfterMs } = error instanceof ConveyorError
    ? error
    : new ConveyorError("internal", "internal error");
  return {
    status: STATUSES[code],
    body: { error: { code, message } },
    headers: retryAfterMs === undefined
      ? {}
      : { "retry-after": String(Math.ceil(retryAfterMs / 1_000)) },
  };
}
