import type { LogIndex, NodeId } from "../../../lib/base/mod.ts";
import { type Effect, isAwaited, isQuorum, type Member } from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";
import type { NodeProcess } from "../machine.ts";

/**
 * Members change one at a time (thesis 4.1). A new node votes only after it has caught up, a node stops
 * only after its removal is committed, and a removed id never returns.
 */
export class MembershipChanges implements Invariant {
  readonly name = "members change safely";
  readonly #removed = new Set<NodeId>();
  /** Index of the entry that made a node a learner. */
  readonly #learnerSince = new Map<NodeId, LogIndex>();

  constructor(readonly world: SimulationView) {}

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type !== "persist" || process.status.role !== "leader") return;
    const change = effect.entries.find(({ kind }) => kind === "membership");
    if (change?.term !== process.status.term) return;
    const { ledger } = this.world;
    const log = ledger.shadow(process);
    for (const previous of log.membershipsAfter(log.applied)) {
      const { index } = previous;
      if (index <= ledger.index) continue;
      if (
        isQuorum(previous, (id) => this.world.machineOf(id)!.hasEntry(index, log.termAt(index)!))
      ) {
        continue;
      }
      this.#fail(`${process.name} appends change ${change.index} before ${index} is committed`);
    }
  }

  onCommit({ entry: { kind, index } }: CommittedEntry): void {
    const { ledger, coverage } = this.world;
    const before = ledger.membershipAt(index - 1)?.members;
    if (kind !== "membership" || before === undefined) return;
    for (const { id } of before) {
      if (ledger.members.some((member) => member.id === id)) continue;
      this.#removed.add(id);
      coverage.count("nodes removed");
    }
    for (const member of ledger.members) {
      if (this.#removed.has(member.id)) this.#fail(`n${member.id} returns at ${index}`);
      if (!before.some(({ id, voter }) => id === member.id && voter)) this.#checkNew(member, index);
    }
  }

  #checkNew(member: Member, index: LogIndex): void {
    if (isAwaited(member)) return;
    const { ledger, coverage } = this.world;
    const since = this.#learnerSince.get(member.id) ?? index;
    this.#learnerSince.set(member.id, since);
    if (!member.voter) return;
    if (this.world.machineOf(member.id)?.isWorker) this.#fail(`worker ${member.id} votes`);
    coverage.count("learners promoted");
    if (this.world.machineOf(member.id)!.hasEntry(since, ledger.at(since)!.entry.term)) return;
    this.#fail(`n${member.id} votes from ${index} on, but lacks entry ${since}`);
  }

  /** The process stops because another node has reported its removal. */
  onRemoved({ nodeId, name }: NodeProcess): void {
    this.world.coverage.count("removed nodes stopped");
    if (!this.#removed.has(nodeId)) this.#fail(`${name} stops before its removal is committed`);
  }

  #fail(problem: string): void {
    this.world.fail(this.name, problem);
  }
}
