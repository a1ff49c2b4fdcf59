import type { Clock, Millis, NodeId } from "../../../base/mod.ts";
import type { Message } from "../../raft/mod.ts";
import type { RemovedIds } from "../../transport/mod.ts";

type Measurement = {
  /** The heartbeat that is being measured. */
  pending: { readonly round: number; readonly sentAt: Millis } | undefined;
  lastMs: Millis | undefined;
};

/**
 * Measures the round-trip time of the leader's heartbeats, one at a time for each member. Replies
 * arrive in order, so the first one with the same or a later round ends the measurement.
 */
export class RoundTrips {
  readonly #measurements = new Map<NodeId, Measurement>();

  constructor(private readonly clock: Pick<Clock, "monotonic">) {}

  onSent(to: NodeId, message: Message): void {
    if (message.type !== "heartbeat") return;
    let measurement = this.#measurements.get(to);
    if (measurement === undefined) {
      this.#measurements.set(to, measurement = { pending: undefined, lastMs: undefined });
    }
    measurement.pending ??= { round: message.round, sentAt: this.clock.monotonic() };
  }

  onReceived(from: NodeId, message: Message): void {
    if (message.type !== "heartbeat_reply") return;
    const measurement = this.#measurements.get(from);
    if (measurement?.pending === undefined || message.round < measurement.pending.round) return;
    measurement.lastMs = this.clock.monotonic() - measurement.pending.sentAt;
    measurement.pending = undefined;
  }

  /** The last measured round trip. */
  lastMs(member: NodeId): Millis | undefined {
    return this.#measurements.get(member)?.lastMs;
  }

  forget(removed: RemovedIds): void {
    for (const id of this.#measurements.keys()) if (removed.has(id)) this.#measurements.delete(id);
  }

  /** Drops all measurements when this node stops being the leader. */
  clear(): void {
    this.#measurements.clear();
  }
}
