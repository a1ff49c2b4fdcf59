import type { Clock, Millis, NodeId } from "../../../base/mod.ts";
import type { RemovedIds } from "../../transport/mod.ts";

/** A healthy member sends something in this many election timeouts, whatever its role. */
const TIMEOUT_ELECTIONS = 3;

/** Tracks when each other member last sent a message. Works on every node, not only on the leader. */
export class PeerHealth {
  readonly #timeoutMs: Millis;
  readonly #startedAt: Millis;
  /** Monotonic time of the last message. */
  readonly #lastMessageAt = new Map<NodeId, Millis>();

  constructor(private readonly clock: Clock, electionTimeout: Millis) {
    this.#timeoutMs = TIMEOUT_ELECTIONS * electionTimeout;
    this.#startedAt = clock.monotonic();
  }

  onMessage(from: NodeId): void {
    this.#lastMessageAt.set(from, this.clock.monotonic());
  }

  forget(removed: RemovedIds): void {
    for (const id of this.#lastMessageAt.keys()) {
      if (removed.has(id)) this.#lastMessageAt.delete(id);
    }
  }

  /** Wall-clock time of the last message; undefined if there was none. */
  lastContact(id: NodeId): Millis | undefined {
    if (!this.#lastMessageAt.has(id)) return undefined;
    return this.clock.wall() - this.sinceLastContactMs(id);
  }

  /** Time since the last message, or since this node started if there was none. */
  sinceLastContactMs(id: NodeId): Millis {
    return this.clock.monotonic() - (this.#lastMessageAt.get(id) ?? this.#startedAt);
  }

  isHealthy(id: NodeId): boolean {
    return this.#lastMessageAt.has(id) && this.sinceLastContactMs(id) < this.#timeoutMs;
  }
}
