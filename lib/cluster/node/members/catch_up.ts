import type { LogIndex, Millis, NodeId } from "../../../base/mod.ts";

type Round = { readonly target: LogIndex; readonly startedAt: Millis };

/**
 * Tells when a learner can vote without delaying commits: once it has received, within an election
 * timeout, everything that was in the log when the round began (thesis 4.2.1).
 */
export class CatchUp {
  readonly #rounds = new Map<NodeId, Round>();

  constructor(private readonly electionTimeout: Millis) {}

  /** Call regularly with the learner's progress. */
  hasCaughtUp(id: NodeId, match: LogIndex, last: LogIndex, now: Millis): boolean {
    const round = this.#rounds.get(id);
    if (round !== undefined && match < round.target) return false;
    const isFast = round !== undefined && now - round.startedAt < this.electionTimeout;
    this.#rounds.set(id, { target: last, startedAt: now });
    return isFast;
  }

  clear(): void {
    this.#rounds.clear();
  }
}
