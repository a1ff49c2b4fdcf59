import type { NodeId } from "../../../base/mod.ts";
import type { RefusalReason } from "../frames/frame.ts";
import type { CloseReason } from "./connection.ts";

/** Why an incoming connection was closed or refused. */
export type RejectReason =
  | RefusalReason
  | Extract<
    CloseReason,
    "ended" | "silent" | "crowded" | "oversized" | "checksum" | "garbage"
  >;

type LogFields = Readonly<Record<string, string | number | boolean | undefined>>;

/** Clients can trigger any number of log messages, so the implementation must limit the rate. */
export interface TransportLog {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
}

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
  { log, metrics }: { readonly log: TransportLog; readonly metrics: TransportMetrics },
  reason: RejectReason,
  fields: LogFields,
): void {
  metrics.onRejected?.(reason);
  const message = `connection refused: ${reason}`;
  // Port checks and members that start early are normal.
  if (reason === "ended" || reason === "not_ready") log.debug(message, fields);
  else log.warn(message, fields);
}
