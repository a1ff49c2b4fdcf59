/** Raft's safety properties, checked after every step (Raft paper, figure 3). */
import type { LogIndex, NodeId, Term } from "../../lib/base/mod.ts";
import type { Entry, Message } from "../../lib/cluster/raft/mod.ts";
import * as show from "./format.ts";
import type { Node } from "./node.ts";

export class Invariants {
  readonly #leaders = new Map<Term, NodeId>();
  readonly #applied = new Map<LogIndex, string>();

  /** Election safety and leader completeness. */
  onStatus({ id, running }: Node): void {
    const { role, term } = running.status;
    if (role !== "leader") return;
    const other = this.#leaders.get(term) ?? id;
    require(other === id, `nodes ${other} and ${id} both lead term ${term}`);
    this.#leaders.set(term, id);
    const highest = Math.max(0, ...this.#applied.keys());
    const complete = running.lastPosition.index >= highest || this.#hasNewerLeader(term);
    require(
      complete,
      `the log of leader ${id} ends at entry ${running.lastPosition.index}, before applied entry ${highest}`,
    );
  }

  #hasNewerLeader(term: Term): boolean {
    return [...this.#leaders.keys()].some((newer) => newer > term);
  }

  /** State machine safety. */
  onApply({ id }: Node, entries: readonly Entry[]): void {
    for (const entry of entries) {
      const applied = show.entry(entry);
      const expected = this.#applied.get(entry.index) ?? applied;
      require(applied === expected, `node ${id} applies ${applied}, another applied ${expected}`);
      this.#applied.set(entry.index, applied);
    }
  }

  /** A node must not acknowledge entries, or send votes or vote requests, before they are on its disk. */
  onSend({ disk }: Node, to: NodeId, message: Message): void {
    const violation = `${show.message(message)} is sent to ${to}, but the disk contains ${disk}`;
    const isStale = message.term < disk.hardState.term;
    switch (message.type) {
      case "append_accepted":
        return require(isStale || disk.last.index >= message.match, violation);
      case "vote_reply":
        return require(
          isStale || !message.granted ||
            (disk.hardState.term === message.term && disk.hardState.votedFor === to),
          violation,
        );
      case "vote":
        return require(disk.hardState.term >= message.term, violation);
      default:
        return;
    }
  }
}

function require(condition: boolean, violation: string): void {
  if (!condition) throw new Error(`invariant violated: ${violation}`);
}
