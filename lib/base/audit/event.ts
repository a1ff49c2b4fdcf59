import type { Millis, Revision } from "../mod.ts";

/** A call that changed something, or was refused. The names are those in the file. */
export type AuditEvent = {
  readonly time: Millis;
  /** Name of the token or certificate; "" if the client had none. */
  readonly client: string;
  /** Address of the client, without its port. */
  readonly address: string;
  /** `package.Service/Method`, or the path of an HTTP request. */
  readonly method: string;
  /** What the call named: pipelines, services, sources. */
  readonly names: readonly string[];
  /** Revision of the change; 0 if nothing was changed. */
  readonly revision: Revision;
  /** Name of the gRPC status. */
  readonly status: string;
  /** Number of equal calls. */
  readonly count: number;
};

export interface AuditRecorder {
  /** Never throws. */
  record(event: Omit<AuditEvent, "time" | "count">): void;
}

/** Statuses of calls that were refused because of who made them. */
export function isRefusal({ status }: Pick<AuditEvent, "status">): boolean {
  return status === "UNAUTHENTICATED" || status === "PERMISSION_DENIED";
}
