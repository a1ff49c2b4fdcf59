import { COPY_LIMITS, type Millis, type NodeId } from "../../../base/mod.ts";
import { Silences } from "../core/mod.ts";
import { findPresence, isAbsent } from "../../../cluster/state/mod.ts";
import type { NodeParts } from "../../node_parts.ts";
import type { NodeStart } from "./node_start.ts";

export type NodeHealthOptions = NodeParts & {
  readonly start: NodeStart;
  readonly ownerTimeoutMs: Millis;
};

/** Asks the leader which nodes are silent, and reports those that gaps need not wait for. */
export class NodeHealth {
  readonly #silences = new Silences();
  #last: ReadonlyMap<NodeId, Millis> = new Map();

  constructor(private readonly options: NodeHealthOptions) {}

  /** Whether a node may have to be reported: it has left before the last start, or a partition waits for it. */
  get hasUnconfirmedAbsence(): boolean {
    const { presences, offsets } = this.options.plane.localState;
    return presences.some(({ nodeId, isAway }) =>
      (isAway || offsets.unsettledCount(nodeId) > 0) && !isAbsent(presences, nodeId)
    );
  }

  /** Whether this node does without an answer of the other one, as of the last check. */
  isGone(id: NodeId): boolean {
    const isSilent = (this.#last.get(id) ?? 0) >= COPY_LIMITS.absenceMs;
    return isSilent || isAbsent(this.options.plane.localState.presences, id);
  }

  /** How long each other node has been silent. Undefined without an answer of the leader. */
  async check(): Promise<ReadonlyMap<NodeId, Millis> | undefined> {
    const { nodeId, plane, clock, start, ownerTimeoutMs } = this.options;
    const { revision } = plane.localState;
    const { members, leaderId } = await plane.status();
    // Only the leader knows the match indexes; a follower does not hear the other followers.
    if (!members.some((it) => it.nodeId === leaderId && it.matchIndex > 0)) return undefined;
    const started = members.filter(({ role }) => role !== "awaited");
    const silences = new Map(this.#silences.observe(clock.monotonic(), started));
    silences.delete(nodeId);
    this.#last = silences;
    for (const [id, silentMs] of silences) {
      const { presences, removedNodes } = plane.localState;
      const isKnown = isAbsent(presences, id) || removedNodes.has(id);
      // One that has left before the last start only gets the time to start too.
      const hasLeft = findPresence(presences, id)?.isAway === true;
      const limitMs = Math.min(ownerTimeoutMs, hasLeft ? COPY_LIMITS.absenceMs : Infinity);
      if (silentMs < limitMs || isKnown) continue;
      await start.reportAbsent(id, revision);
    }
    return silences;
  }
}
