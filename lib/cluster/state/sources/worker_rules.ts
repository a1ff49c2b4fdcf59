/** How commands change the workers of a cluster. */
import { type NodeId, nodeId, WORKER_LIMITS } from "../../../base/mod.ts";
import type { Outcome } from "../command.ts";
import type { ConfirmWorker, EnrollWorker } from "./commands.ts";
import type { StateParts } from "../state_parts.ts";
import { findFreeBase, findWorker, hasHadWorkers, isRemovedWorker } from "./workers.ts";

type WorkerTables = Pick<StateParts, "removedNodes" | "finishedCounts" | "tombstones">;

export function enrollWorker(
  { removedNodes }: WorkerTables,
  { incarnation, members }: EnrollWorker,
): Outcome<EnrollWorker> {
  const { workers } = removedNodes;
  const changed = workers.current.length < WORKER_LIMITS.count &&
    !workers.current.some((it) => it.incarnation === incarnation);
  if (changed) {
    const baseId = hasHadWorkers(workers)
      ? workers.baseId
      : findFreeBase(workers.baseId, [...members, ...removedNodes.ids]);
    const lastId = Math.max(baseId, workers.lastId) + 1;
    const added = { nodeId: nodeId(lastId), incarnation, uncopiedSince: 0 };
    removedNodes.workers = { baseId, lastId, current: [...workers.current, added] };
  }
  return { ok: true, result: { changed } };
}

export function confirmWorker(
  { removedNodes }: WorkerTables,
  { nodeId, uncopiedSince }: ConfirmWorker,
): Outcome<ConfirmWorker> {
  const { workers } = removedNodes;
  const worker = findWorker(workers, nodeId);
  const changed = worker?.uncopiedSince === uncopiedSince;
  if (changed) {
    const current = workers.current.map((it) => it === worker ? { ...it, uncopiedSince: 0 } : it);
    removedNodes.workers = { ...workers, current };
  }
  return { ok: true, result: { changed } };
}

/**
 * Limits what the state keeps of removed workers. One that is among the `members` can still report its ledger,
 * which a status must be able to tell from the sum.
 */
export function compactRemovedWorkers(
  { removedNodes: { workers }, finishedCounts, tombstones }: WorkerTables,
  members: readonly NodeId[],
): void {
  const isGone = (id: NodeId): boolean => isRemovedWorker(workers, id) && !members.includes(id);
  finishedCounts.merge(isGone, nodeId(workers.baseId));
  tombstones.limitReplays(isGone, WORKER_LIMITS.rememberedLetterOrigins);
}
