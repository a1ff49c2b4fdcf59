import type { NodeId, Term } from "../../../lib/base/mod.ts";
import type { Effect, Message } from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/** Each term has at most one leader, and no node votes for two candidates (Raft paper 5.2). */
export class ElectionSafety implements Invariant {
  readonly name = "election safety";
  readonly #leaders = new Map<Term, NodeProcess>();
  /** Terms whose leader was ready or has sent messages. */
  readonly #served = new Set<Term>();
  readonly #votes = new Map<string, NodeId>();

  constructor(readonly world: SimulationView) {}

  leaderOf(term: Term): NodeProcess | undefined {
    return this.#leaders.get(term);
  }

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type !== "status_changed" || effect.status.role !== "leader") return;
    const { term, ready } = effect.status;
    this.#addLeader(process, term);
    if (ready) this.#served.add(term);
  }

  #addLeader(process: NodeProcess, term: Term): void {
    const leader = this.#leaders.get(term);
    if (leader === process) return;
    // A single voter leads before its term is on disk, so it can lead the same term after a crash.
    // It serves only when the term is on disk.
    const hasServed = leader?.nodeId !== process.nodeId || this.#served.has(term);
    if (leader !== undefined && hasServed) {
      this.world.fail(this.name, `${leader.name} and ${process.name} both lead term ${term}`);
    }
    this.#leaders.set(term, process);
    this.world.coverage.count("elections won");
  }

  onSend(process: NodeProcess, to: NodeId, message: Message): void {
    const { type, term } = message;
    if (type === "append" || type === "heartbeat") {
      this.#addLeader(process, term);
      this.#served.add(term);
    }
    if (type === "vote") this.#addVote(process, process.nodeId, term);
    if (type === "vote_reply" && message.granted) this.#addVote(process, to, term);
  }

  #addVote(process: NodeProcess, candidate: NodeId, term: Term): void {
    const key = `${process.nodeId}/${term}`;
    const previous = this.#votes.get(key);
    if (previous !== undefined && previous !== candidate) {
      this.world.fail(
        this.name,
        `node ${process.nodeId} votes for ${previous} and for ${candidate} in term ${term}`,
      );
    }
    this.#votes.set(key, candidate);
  }
}
