import type { LogIndex, NodeId, Term } from "../../../lib/base/mod.ts";
import {
  decodeMembership,
  type Effect,
  isQuorum,
  type Membership,
  type Message,
} from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";
import type { NodeProcess } from "../machine.ts";

/**
 * Committed entries are on the disks of a majority, and a leader commits by counting replicas only
 * for entries of its own term (Raft paper 5.4.2): any commit index beyond those known at its election
 * has its term.
 */
export class CommitRule implements Invariant {
  readonly name = "commit rule";
  /** Highest commit index known to any node at the start of each leader's term. */
  readonly #inherited = new Map<Term, LogIndex>();
  /** Memberships that leaders have appended. */
  readonly #proposed: Membership[] = [];
  #highestCommit: LogIndex = 0;

  constructor(readonly world: SimulationView) {}

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type === "persist" && process.status.role === "leader") {
      const changes = effect.entries.filter(({ kind }) => kind === "membership");
      this.#proposed.push(...changes.map(decodeMembership));
    }
    if (effect.type !== "status_changed" || effect.status.role !== "leader") return;
    const { term } = effect.status;
    if (this.#inherited.has(term)) return;
    this.#inherited.set(term, Math.max(this.#highestCommit, this.world.ledger.index));
  }

  onSend(process: NodeProcess, _to: NodeId, message: Message): void {
    if (message.type !== "append") return;
    const { commit, term } = message;
    const inherited = this.#inherited.get(term) ?? Infinity;
    const commitTerm = this.world.ledger.shadow(process).termAt(commit);
    if (commit > inherited && commitTerm !== undefined && commitTerm !== term) {
      this.world.fail(
        this.name,
        `${process.name}, leader of term ${term}, commits entry ${commit} of term ${commitTerm}`,
      );
    }
    this.#highestCommit = Math.max(this.#highestCommit, commit);
  }

  onCommit({ entry: { index, term } }: CommittedEntry, process: NodeProcess): void {
    // The first entry is not replicated by a leader; see `ClusterFormation`.
    if (index === 1) return;
    const holders = this.world.machines.filter((machine) => machine.hasEntry(index, term));
    const isHolder = (id: NodeId) => holders.some(({ nodeId }) => nodeId === id);
    const { ledger } = this.world;
    // A leader counts by the newest members in its log, even if they are not committed yet.
    const memberships = [
      ...[ledger.membershipAt(index) ?? []].flat(),
      ...this.#proposed.filter((membership) => membership.index > index),
    ];
    if (memberships.some((membership) => isQuorum(membership, isHolder))) return;
    const names = holders.map(({ nodeId }) => `n${nodeId}`).join() || "no node";
    this.world.fail(
      this.name,
      `${process.name} applies ${index}/${term}, which is only on the disks of ${names}`,
    );
  }
}
