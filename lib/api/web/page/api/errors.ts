import type { ApiError } from "../../../http/api/contract.ts";

/** A response that is not a success. */
export class RequestError extends Error {
  readonly code: string;

  constructor(readonly status: number, { error }: ApiError) {
    super(error.message);
    this.code = error.code;
  }
}

/** What has become of a request that changes something. */
export type Failure = "changed" | "unknown" | "failed";

/** A proxy's own error has the code `unknown`: the node can have got the request. */
const UNKNOWN_OUTCOMES: readonly string[] = ["outcome_unknown", "deadline_exceeded", "unknown"];

export function failureOf(error: unknown): Failure {
  // `fetch` throws this when the connection fails.
  if (error instanceof TypeError) return "unknown";
  if (!(error instanceof RequestError)) return "failed";
  if (error.code === "aborted") return "changed";
  return UNKNOWN_OUTCOMES.includes(error.code) ? "unknown" : "failed";
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
