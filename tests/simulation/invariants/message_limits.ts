import type { NodeId } from "../../../lib/base/mod.ts";
import type { Message } from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/** No message exceeds its limits, except one with a single large entry. */
export class MessageLimits implements Invariant {
  readonly name = "messages respect their limits";

  constructor(readonly world: SimulationView) {}

  onSend(process: NodeProcess, to: NodeId, message: Message): void {
    const { messageEntries, messageBytes, snapshotChunkBytes } = this.world.settings.limits;
    switch (message.type) {
      case "append": {
        const { entries } = message;
        const bytes = entries.reduce((sum, { data }) => sum + data.length, 0);
        const isValid = entries.length <= messageEntries &&
          (bytes <= messageBytes || entries.length === 1);
        if (isValid) return;
        return this.#fail(process, to, `${entries.length} entries of ${bytes} bytes`);
      }
      case "snapshot_chunk":
        // A restored state is stored with the default limits.
        if (message.snapshot.position.index === this.world.ledger.firstIndex) return;
        if (message.data.length <= snapshotChunkBytes) return;
        return this.#fail(process, to, `a chunk of ${message.data.length} bytes`);
      default:
        return;
    }
  }

  #fail(process: NodeProcess, to: NodeId, content: string): void {
    this.world.fail(this.name, `${process.name} sends ${to} ${content}`);
  }
}
