import type { NodeId } from "../../../lib/base/mod.ts";
import type { Message } from "../../../lib/cluster/raft/mod.ts";
import * as format from "../format.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/** A node sends a term, vote or ack only after it is on disk. */
export class PersistBeforeSend implements Invariant {
  readonly name = "terms, votes and acks are on disk before they are sent";

  constructor(readonly world: SimulationView) {}

  onSend(process: NodeProcess, to: NodeId, message: Message): void {
    const problem = this.#findProblem(process, to, message);
    if (problem === undefined) return;
    this.world.fail(
      this.name,
      `${process.name} sends ${to} ${format.message(message)}: ${problem}`,
    );
  }

  #findProblem(process: NodeProcess, to: NodeId, message: Message): string | undefined {
    const { hardState, base, entries } = process.machine.log;
    // Pre-vote messages have a future term.
    if (message.type === "pre_vote" || message.type === "pre_vote_reply") return undefined;
    if (hardState.term < message.term) return `its disk has term ${hardState.term}`;
    if (hardState.term > message.term) return undefined;
    switch (message.type) {
      case "vote":
        return hardState.votedFor === process.nodeId ? undefined : "its own vote is not on disk";
      case "vote_reply":
        if (!message.granted || hardState.votedFor === to) return undefined;
        return `its disk has a vote for ${hardState.votedFor ?? "no node"}`;
      case "append_accepted": {
        const snapshot = process.machine.snapshots.published?.snapshot.position.index ?? 0;
        const last = Math.max(base.index + entries.length, snapshot);
        return last >= message.match ? undefined : `its disk ends at ${last}`;
      }
      default:
        return undefined;
    }
  }
}
