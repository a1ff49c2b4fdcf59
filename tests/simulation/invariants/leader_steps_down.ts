import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/** A leader without contact to a majority steps down after an election timeout (thesis 6.2). */
export class LeaderStepsDown implements Invariant {
  readonly name = "a leader without a quorum steps down";

  constructor(readonly world: SimulationView) {}

  /** `leader` receives no messages from now on. */
  onIsolated(leader: NodeProcess): void {
    const { world } = this;
    const { electionTimeout } = world.settings.cluster;
    const { changeCount } = world.network;
    const members = leader.node?.members();
    if (!world.network.isolation.isIsolated(leader.nodeId)) return;
    const since = world.now;
    world.time.after(electionTimeout * (1 + 2 * world.settings.drift) + 5, () => {
      const wasPaused = leader.pauses.some(({ until }) => until >= since);
      if (!leader.isAlive || wasPaused || world.network.changeCount !== changeCount) return;
      if (leader.node?.members() !== members) return;
      world.coverage.count("leaders isolated for an election timeout");
      if (leader.status.role !== "leader") return;
      world.fail(this.name, `${leader.name} was isolated at ${since.toFixed(0)} and still leads`);
    });
  }
}
