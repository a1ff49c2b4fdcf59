import type { Millis, NodeId } from "../../../base/mod.ts";

/** A member as the leader sees it. */
export type MemberHealth = {
  readonly nodeId: NodeId;
  readonly healthy: boolean;
  /** On the clock of the leader. */
  readonly lastContact: Millis | undefined;
};

/** Two reports that are further apart say nothing about the time between them, unless they name a contact. */
const MAX_INTERVAL_MS: Millis = 30_000;
/** A new leader has old contacts with nodes that are about to answer. */
const MIN_OBSERVED_MS: Millis = 700;

/** Measures how long nodes have not answered the leader. */
export class Silences {
  #since = new Map<NodeId, Millis>();
  #observedAt = -Infinity;

  observe(now: Millis, members: readonly MemberHealth[]): ReadonlyMap<NodeId, Millis> {
    const isRecent = now - this.#observedAt <= MAX_INTERVAL_MS;
    this.#observedAt = now;
    const leaderNow = Math.max(...members.map(({ lastContact = 0 }) => lastContact));
    const [before, silences] = [this.#since, new Map<NodeId, Millis>()];
    this.#since = new Map();
    for (const { nodeId, lastContact } of members.filter(({ healthy }) => !healthy)) {
      const since = (isRecent || lastContact !== undefined ? before.get(nodeId) : undefined) ?? now;
      this.#since.set(nodeId, since);
      const observed = now - since;
      const reported = lastContact === undefined ? observed : leaderNow - lastContact;
      silences.set(nodeId, observed < MIN_OBSERVED_MS ? Math.min(observed, reported) : reported);
    }
    return silences;
  }
}
