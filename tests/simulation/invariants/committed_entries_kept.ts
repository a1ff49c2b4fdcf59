import type { Effect } from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/**
 * A log is truncated only at a conflict with the leader's log, and never below the commit index:
 * delayed and duplicated messages must not remove entries (Raft paper 5.3).
 */
export class CommittedEntriesKept implements Invariant {
  readonly name = "committed entries are never truncated";

  constructor(readonly world: SimulationView) {}

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type !== "persist") return;
    const { ledger } = this.world;
    const log = ledger.shadow(process);
    const first = effect.entries[0];
    if (first === undefined || first.index > log.lastIndex) return;
    this.world.coverage.count("logs truncated");
    if (log.termAt(first.index) === first.term) {
      this.world.fail(
        this.name,
        `${process.name} truncates its log at ${first.index} without a conflict`,
      );
    }
    const end = Math.min(log.lastIndex, ledger.index);
    for (let index = first.index; index <= end; index++) {
      const committedTerm = ledger.at(index)!.entry.term;
      const replacement = effect.entries[index - first.index];
      if (log.termAt(index) !== committedTerm || replacement?.term === committedTerm) continue;
      this.world.fail(this.name, `${process.name} truncates entry ${index}, which is committed`);
    }
  }
}
