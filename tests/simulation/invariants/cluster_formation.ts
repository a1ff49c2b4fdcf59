import type { NodeId } from "../../../lib/base/mod.ts";
import { decodeMembership, type Message } from "../../../lib/cluster/raft/mod.ts";
import type { Identity } from "../../../lib/cluster/storage/mod.ts";
import * as format from "../format.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/**
 * At most one cluster is formed. All members have agreed to it and to no other, and only members send
 * Raft messages. A machine with a replaced disk is not a member.
 */
export class ClusterFormation implements Invariant {
  readonly name = "one cluster is formed, by members that agreed";
  /** The cluster that each data directory agreed to, by incarnation. */
  readonly #agreements = new Map<string, string>();
  /** The data directory of each node that has sent messages or formed the cluster. */
  readonly #incarnations = new Map<NodeId, string>();

  constructor(readonly world: SimulationView) {}

  onIdentity(process: NodeProcess, { agreed }: Identity): void {
    if (agreed === undefined) return;
    const previous = this.#agreements.get(process.incarnation) ?? agreed;
    if (previous !== agreed) {
      this.world.fail(this.name, `${process.name} agrees to ${agreed} after ${previous}`);
    }
    this.#agreements.set(process.incarnation, agreed);
  }

  /** `data` is the first log entry, which has the membership. */
  onFormed(process: NodeProcess, data: Uint8Array): void {
    const { clusterId, members } = decodeMembership({ index: 1, data });
    for (const { id, incarnation } of members) {
      if (!this.#incarnations.has(id)) this.#incarnations.set(id, incarnation);
      const agreed = this.#agreements.get(incarnation);
      if (agreed === clusterId) continue;
      this.world.fail(this.name, `${process.name} forms ${clusterId}; n${id} agreed to ${agreed}`);
    }
  }

  onSend(process: NodeProcess, to: NodeId, message: Message): void {
    const { nodeId, incarnation } = process;
    if (!this.#incarnations.has(nodeId)) this.#incarnations.set(nodeId, incarnation);
    if (this.#incarnations.get(nodeId) === incarnation) return;
    this.world.fail(
      this.name,
      `${process.name} is not a member, but sends ${to} ${format.message(message)}`,
    );
  }
}
