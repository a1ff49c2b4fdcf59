import type { Effect } from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/** The log of a leader has all entries committed in earlier terms (Raft paper 5.4). */
export class LeaderCompleteness implements Invariant {
  readonly name = "leader completeness";

  constructor(readonly world: SimulationView) {}

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type !== "status_changed" || effect.status.role !== "leader") return;
    if (process.status.role === "leader") return;
    const { ledger } = this.world;
    const log = ledger.shadow(process);
    for (let index = ledger.index; index > log.base.index; index--) {
      const { entry, committedBy } = ledger.at(index)!;
      if (committedBy >= effect.status.term || log.termAt(index) === entry.term) continue;
      const found = log.termAt(index) ?? "none";
      this.world.fail(
        this.name,
        `${process.name} leads term ${effect.status.term}; the committed entry ${index} has term ` +
          `${entry.term}, that in its log ${found}`,
      );
    }
  }
}
