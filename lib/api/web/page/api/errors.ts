import type { ApiError } from "../../../http/api/contract.ts";

/** A response that is not a success. */
export class RequestError extends Error {
  constructor(readonly status: number, { error }: ApiError) {
    super(error.message);
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
