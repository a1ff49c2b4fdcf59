import type { FailureKind } from "../../base/mod.ts";
import { Code } from "./status_code.ts";

/** The service responded, but it can't serve any record. */
const MISCONFIGURED: ReadonlySet<Code> = new Set([
  Code.UNIMPLEMENTED,
  Code.PERMISSION_DENIED,
  Code.UNAUTHENTICATED,
]);

/** Services that crash, throw or are overloaded report these. Any other code is about the records. */
const RETRYABLE: ReadonlySet<Code> = new Set([
  Code.CANCELLED,
  Code.UNKNOWN,
  Code.DEADLINE_EXCEEDED,
  Code.RESOURCE_EXHAUSTED,
  Code.ABORTED,
  Code.INTERNAL,
  Code.UNAVAILABLE,
]);

/** gRPC reports UNAVAILABLE for a refused connection and for one that broke during the call. */
const BROKEN_CONNECTION =
  /connection dropped|ECONNRESET|EPIPE|socket hang up|RST_STREAM|GOAWAY|ended without/i;

/**
 * grpc-js can miss that a server has closed a connection which was just opened, and then never replaces
 * it.
 */
const DEAD_CONNECTION = /^Failed to start HTTP\/2 stream/;

/** A call to a service that ended without results. */
export class ServiceCallError extends Error {
  override readonly name = "ServiceCallError";

  constructor(readonly code: Code, message: string) {
    super(message);
  }

  /** For example `UNAVAILABLE: connection refused`. */
  get description(): string {
    return `${Code[this.code]}: ${this.message}`;
  }

  /** For example `service "mask": UNAVAILABLE: connection refused`. */
  describe(serviceName: string): string {
    return `service ${JSON.stringify(serviceName)}: ${this.description}`;
  }

  get failureKind(): FailureKind | undefined {
    if (MISCONFIGURED.has(this.code)) return "setup";
    if (this.code === Code.DEADLINE_EXCEEDED) return "no_answer";
    return this.isUnavailable ? "unreachable" : undefined;
  }

  /** Whether the same records can succeed later. Otherwise the service has refused one of them. */
  get isRetryable(): boolean {
    return RETRYABLE.has(this.code);
  }

  /** Whether later calls need a new connection. */
  get isDeadConnection(): boolean {
    return this.code === Code.INTERNAL && DEAD_CONNECTION.test(this.message);
  }

  /**
   * Whether the call could not be made, or the service can't serve at all. Otherwise it may have broken
   * on one of the records.
   */
  get isUnavailable(): boolean {
    if (this.code === Code.UNAVAILABLE) return !BROKEN_CONNECTION.test(this.message);
    return this.isDeadConnection || MISCONFIGURED.has(this.code);
  }
}
