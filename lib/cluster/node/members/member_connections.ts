import type { Cancel, Millis, Timers } from "../../../base/mod.ts";
import type { Member } from "../../raft/mod.ts";
import type { ClusterTransport, RemovedIds } from "../../transport/mod.ts";

/** Time for a removed node to receive the responses to its requests. */
const DISCONNECT_DELAY_MS: Millis = 500;

/** Connects new members at once, and disconnects removed ones a little later. */
export class MemberConnections {
  #cancelDisconnect: Cancel = () => {};

  /** `removedCount`: the nodes that the transport refuses already. */
  constructor(
    private readonly transport: Pick<ClusterTransport, "setMembers">,
    private readonly timers: Timers,
    private removedCount: number,
  ) {}

  update(members: readonly Member[], removed: RemovedIds): void {
    const hasRemoved = removed.size > this.removedCount;
    this.removedCount = removed.size;
    this.#cancelDisconnect();
    const update = () => this.transport.setMembers(members, removed);
    if (!hasRemoved) return update();
    this.#cancelDisconnect = this.timers.after(DISCONNECT_DELAY_MS, update);
  }

  stop(): void {
    this.#cancelDisconnect();
  }
}
