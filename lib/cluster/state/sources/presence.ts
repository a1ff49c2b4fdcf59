import type { NodeId, Revision } from "../../../base/mod.ts";

/**
 * `start`: the node has started, and its disk may have less than before. `empty_start`: it is known to have
 * lost records, since its store is new or an older copy. `return`: it runs on after an absence.
 * `leave`: it stops, or has been silent for the owner's timeout.
 */
export const PRESENCE_EVENTS = ["start", "empty_start", "return", "leave"] as const;
export type PresenceEvent = typeof PRESENCE_EVENTS[number];

export type Presence = {
  readonly nodeId: NodeId;
  /** Revision of its last start; 0 if none was reported. */
  readonly startedAt: Revision;
  /** Revision of its last event. */
  readonly since: Revision;
  readonly isAway: boolean;
};

/** The last event of each node, ascending by id. Immutable: each event replaces it. */
export type Presences = readonly Presence[];

export function findPresence(presences: Presences, id: NodeId): Presence | undefined {
  return presences.find(({ nodeId }) => nodeId === id);
}

export function lastStart(presences: Presences): Revision {
  return Math.max(0, ...presences.map(({ startedAt }) => startedAt));
}

/**
 * Whether a gap may close without the node. A start of any node needs a new report: after a restart of the
 * whole cluster, a node that has announced its stop is about to come back.
 */
export function isAbsent(presences: Presences, id: NodeId): boolean {
  const presence = findPresence(presences, id);
  return presence?.isAway === true && presence.since > lastStart(presences);
}

export function withEvent(
  presences: Presences,
  nodeId: NodeId,
  event: PresenceEvent,
  revision: Revision,
): Presences {
  const isStart = event === "start" || event === "empty_start";
  const startedAt = isStart ? revision : findPresence(presences, nodeId)?.startedAt ?? 0;
  const presence = { nodeId, startedAt, since: revision, isAway: event === "leave" };
  return [...presences.filter((it) => it.nodeId !== nodeId), presence]
    .sort((a, b) => a.nodeId - b.nodeId);
}
