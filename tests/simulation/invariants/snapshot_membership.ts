import type { Member, Membership } from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { Machine } from "../machine.ts";

/** Every snapshot has the members of its position in the log. */
export class SnapshotMembership implements Invariant {
  readonly name = "snapshots contain the membership";

  constructor(readonly world: SimulationView) {}

  onSnapshot({ nodeId, snapshots }: Machine): void {
    if (snapshots.published === undefined) return;
    const { position, membership } = snapshots.published.snapshot;
    const expected = this.world.ledger.membershipAt(position.index);
    const [found, wanted] = [describe(membership), expected && describe(expected)];
    if (found === wanted) return;
    this.world.fail(
      this.name,
      `the snapshot of n${nodeId} at ${position.index} has members ${found}, expected ${wanted}`,
    );
  }
}

function describe({ clusterId, members }: Membership): string {
  const describeMember = ({ id, incarnation, voter }: Member) => `${id}:${incarnation}:${voter}`;
  return `${clusterId} ${members.map(describeMember).join()}`;
}
