import type { NodeId } from "../../base/mod.ts";
import type { RejectReason, TransportMetrics } from "../../cluster/transport/mod.ts";
import type { MetricFamilies, Sample } from "./metric_families.ts";

/** Metrics of the connections between nodes. */
export class PeerMetrics implements TransportMetrics {
  readonly #rejected = new Map<RejectReason, number>();
  readonly #dropped = new Map<NodeId, number>();
  readonly #connected = new Map<NodeId, boolean>();

  constructor(families: MetricFamilies) {
    families.counter({
      name: "conveyor_transport_connections_refused_total",
      help:
        "Connections to the Raft port that were refused, for example from nodes of other clusters.",
      labels: ["reason"],
      read: () => Array.from(this.#rejected, ([reason, count]): Sample => [{ reason }, count]),
    });
    families.counter({
      name: "conveyor_transport_messages_dropped_total",
      help: "Messages to another member that were dropped because it was disconnected or too slow.",
      labels: ["peer"],
      read: () => Array.from(this.#dropped, ([id, count]): Sample => [{ peer: String(id) }, count]),
    });
    families.gauge({
      name: "conveyor_transport_connected",
      help: "1 if this node is connected to another member, otherwise 0.",
      labels: ["peer"],
      read: () =>
        Array.from(
          this.#connected,
          ([id, isConnected]): Sample => [{ peer: String(id) }, isConnected ? 1 : 0],
        ),
    });
  }

  onRejected(reason: RejectReason): void {
    this.#rejected.set(reason, (this.#rejected.get(reason) ?? 0) + 1);
  }

  onDropped(to: NodeId, messages: number): void {
    this.#dropped.set(to, (this.#dropped.get(to) ?? 0) + messages);
  }

  onConnected(to: NodeId, isConnected: boolean): void {
    this.#connected.set(to, isConnected);
  }

  onRemoved(id: NodeId): void {
    this.#dropped.delete(id);
    this.#connected.delete(id);
  }
}
