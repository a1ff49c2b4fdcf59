import type { NodeId } from "../../../base/mod.ts";
import type { RefusalReason } from "../frames/frame.ts";
import type { CloseReason } from "./connection.ts";
import type { BasicLogger, Fields } from "../../../base/telemetry/mod.ts";

/** Why an incoming connection was closed or refused. */
export type RejectReason =
  | RefusalReason
  | Extract<
    CloseReason,
    "ended" | "silent" | "crowded" | "oversized" | "checksum" | "garbage"
  >;

/** Metric callbacks. They must not throw. */
export interface TransportMetrics {
  /** An incoming connection was refused: invalid data, an unknown node, or another cluster. */
  onRejected?(reason: RejectReason): void;
  /** Messages to a peer were dropped: its queue was full, or the connection was lost. */
  onDropped?(to: NodeId, messages: number): void;
  /** The connection to a peer was established or lost. */
  onConnected?(to: NodeId, connected: boolean): void;
  /** A node is no peer any more. No other callback for it follows. */
  onRemoved?(id: NodeId): void;
}

/** Counts and logs a refused connection. */
export function reportRejected(
  { log, metrics }: { readonly log: BasicLogger; readonly metrics: TransportMetrics },
  reason: RejectReason,
  fields: Fields,
): void {
  metrics.onRejected?.(reason);
  const message = `connection refused: ${reason}`;
  // Port checks and members that start early are normal.
  if (reason === "ended" || reason === "not_ready") log.debug(message, fields);
  else log.warn(message, fields);
}
