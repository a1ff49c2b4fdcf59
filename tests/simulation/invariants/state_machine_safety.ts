import { equalBytes } from "../../../lib/base/mod.ts";
import type { Entry, LogPosition } from "../../../lib/cluster/raft/mod.ts";
import { fingerprint } from "../../../lib/cluster/state/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/**
 * All processes apply the same entries at the same indexes, each once and in order (Raft paper
 * 5.4.3), so they have the same state at the same revision.
 */
export class StateMachineSafety implements Invariant {
  readonly name = "state machine safety";
  readonly #comparedRevisions = new WeakMap<NodeProcess, number>();

  constructor(readonly world: SimulationView) {}

  onApply(process: NodeProcess, entry: Entry): void {
    const { ledger } = this.world;
    const { applied } = ledger.shadow(process);
    if (entry.index !== applied + 1) {
      this.world.fail(this.name, `${process.name} applies entry ${entry.index} after ${applied}`);
    }
    const committed = ledger.at(entry.index)?.entry;
    const isSame = committed === undefined ||
      (committed.term === entry.term && committed.kind === entry.kind &&
        equalBytes(committed.data, entry.data));
    if (!isSame) {
      this.world.fail(
        this.name,
        `${process.name} applies ${entry.index}/${entry.term}, but the committed entry is ` +
          `${committed.index}/${committed.term}`,
      );
    }
  }

  onReset(process: NodeProcess, base: LogPosition): void {
    const committedTerm = this.world.ledger.at(base.index)?.entry.term;
    if (committedTerm === base.term) return;
    this.world.fail(
      this.name,
      `${process.name} installs a snapshot at ${base.index}/${base.term}, but the committed entry ` +
        `has term ${committedTerm}`,
    );
  }

  onEventDone(): void {
    for (const process of this.world.servingProcesses) this.#compareState(process);
  }

  onEnd(): void {
    for (const process of this.world.servingProcesses) this.#compareState(process);
  }

  #compareState(process: NodeProcess): void {
    void process.node!.controlPlane.read((state, revision) => {
      if (this.#comparedRevisions.get(process) === revision) return;
      this.#comparedRevisions.set(process, revision);
      const expected = this.world.ledger.fingerprintAt(revision);
      if (expected === undefined || fingerprint(state) === expected) return;
      this.world.fail(this.name, `${process.name} has a different state at revision ${revision}`);
    }, { consistency: "stale" });
  }
}
