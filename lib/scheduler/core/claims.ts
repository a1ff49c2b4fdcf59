/** Decides when a node asks for a waiting run. The first claim wins, so a node that is down is never chosen. */
import type { Millis, NodeId } from "../../base/mod.ts";
import type { Job } from "../../cluster/state/mod.ts";

export type Placement = {
  readonly nodeId: NodeId;
  /** The members that respond. */
  readonly members: readonly { readonly id: NodeId; readonly isWorker: boolean }[];
  /** The attempts that are running, by node. */
  readonly runningCounts: ReadonlyMap<NodeId, number>;
  readonly isRemoved: (nodeId: NodeId) => boolean;
};

/** Longer than a claim takes, so that usually only one is made. */
const TURN_MS: Millis = 200;
const TURNS = 4;

/** Returns how long the node waits after it has seen that the run is due. Infinity if it must not take the run. */
export function findClaimDelay(job: Job, placement: Placement): Millis {
  const { nodeId, members, runningCounts, isRemoved } = placement;
  const { onlyOn, directoryId, lastNodeId } = job.memory;
  const holder = onlyOn === undefined || isRemoved(onlyOn) ? undefined : onlyOn;
  const pinned = job.spec.pipeline.nodeId || holder;
  if (pinned !== undefined) return pinned === nodeId ? 0 : Infinity;
  const workers = members.filter(({ isWorker }) => isWorker);
  const candidates = (workers.length > 0 ? workers : members).map(({ id }) => id);
  // The node of an attempt that was cut short can have a newer data directory than the cluster.
  const hasDirectory = (id: NodeId): boolean => directoryId !== "" && id === lastNodeId;
  const loadOf = (id: NodeId): number => hasDirectory(id) ? -1 : runningCounts.get(id) ?? 0;
  // Jobs with the same slot start at different nodes.
  const turnOf = (id: NodeId): number =>
    (candidates.indexOf(id) + job.createdRevision) % candidates.length;
  const rank = candidates.toSorted((a, b) => loadOf(a) - loadOf(b) || turnOf(a) - turnOf(b))
    .indexOf(nodeId);
  return rank < 0 ? Infinity : Math.min(rank, TURNS) * TURN_MS;
}
