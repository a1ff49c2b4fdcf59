import { NODE_LIMITS } from "../../../lib/base/mod.ts";
import type { Effect, LogPosition } from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/** A transfer can time out, or start while the next snapshot is being published. */
const MAX_TRANSFERS = 5;

/** A leader keeps the snapshot that it sends, so a follower does not have to start over and over. */
export class SnapshotTransfers implements Invariant {
  readonly name = "snapshot transfers finish under load";
  /** For each transfer since the last complete one: the index of the snapshot and the leader's term. */
  readonly #started = new WeakMap<NodeProcess, LogPosition[]>();

  constructor(readonly world: SimulationView) {}

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type !== "receive_snapshot" || effect.chunk.sequence > 0) return;
    // With a small limit, the growth of the log forces new snapshots.
    if (this.world.settings.limits.snapshotLogBytes < NODE_LIMITS.snapshotLogBytes) return;
    const { term, snapshot: { position: { index } } } = effect.chunk;
    const earlier = (this.#started.get(process) ?? [])
      .filter((other) => other.term === term && other.index !== index);
    this.#started.set(process, [...earlier, { index, term }]);
    if (earlier.length < MAX_TRANSFERS) return;
    const indexes = earlier.map(({ index }) => index);
    this.world.fail(this.name, `${process.name} got only parts of the snapshots at ${indexes}`);
  }

  onReset(process: NodeProcess): void {
    this.#started.delete(process);
  }
}
