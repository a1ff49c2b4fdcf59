/** How the starts and stops of nodes change the owners of source partitions. */
import type { ApplyContext } from "../command.ts";
import { possibleHolders } from "./worker_ownership.ts";
import { hasHadWorkers, isWorker } from "./workers.ts";
import type { ReportPresence } from "./commands.ts";
import { changeCopies, endExcuse, type Ownership, reopenReleased, share } from "./ownership.ts";
import { findPresence, lastStart, type Presences, withEvent } from "./presence.ts";
import { claimPartitions, setOwnership, type SourceEffect, type SourceTables } from "./rules.ts";
import { findPartitions } from "./source_offset_table.ts";

/** O(partitions). */
export function reportPresence(
  tables: SourceTables,
  { nodeId, event, knownRevision, members }: ReportPresence,
  context: ApplyContext,
): SourceEffect<ReportPresence> & { readonly presences: Presences } {
  const { offsets, removedNodes, workerRules, presences: before } = tables;
  const newest = Math.max(findPresence(before, nodeId)?.since ?? 0, lastStart(before));
  if (removedNodes.has(nodeId) || (event === "leave" && newest > knownRevision)) {
    const outcome = { ok: true, result: { changed: false } } as const;
    return { outcome, ownershipChanges: [], presences: before };
  }
  const outcome = { ok: true, result: { changed: true } } as const;
  const presences = withEvent(before, nodeId, event, context.revision);
  if (event === "leave") {
    // Their gaps can close now.
    const ownershipChanges = findPartitions(offsets, ({ earlier }) => earlier.includes(nodeId));
    return { outcome, ownershipChanges, presences };
  }
  const { workers } = removedNodes;
  const voters = possibleHolders(removedNodes, members);
  const isOnlyVoter = hasHadWorkers(workers) && voters.length === 1 && voters[0] === nodeId;
  if (event === "empty_start" && !isWorker(workers, nodeId)) {
    removedNodes.workers = workerRules.withoutVoterDisk(workers, context.revision);
  }
  const hadOnlyDisk = (it: Ownership): boolean =>
    event === "empty_start" && (it.copies === undefined || isOnlyVoter) &&
    (it.owner === nodeId || it.earlier.includes(nodeId) ||
      workerRules.dependsOnHolders(removedNodes, it));
  for (const { sourceId, partition, offset } of findPartitions(offsets, hadOnlyDisk)) {
    removedNodes.removeLoss(sourceId, partition, nodeId);
    removedNodes.addLoss(sourceId, partition, { nodeId, afterOffset: offset });
  }
  const changeMark = (current: Ownership): Ownership => {
    if (event !== "empty_start") return endExcuse(current, nodeId);
    if (isWorker(workers, nodeId)) {
      return workerRules.withoutWorkerDisk(removedNodes, current, nodeId);
    }
    // The disk that is known to be empty may have been the second one of any partition.
    return changeCopies(current, "unmark", 0) ?? current;
  };
  const holders = event !== "return" && tables.reopensReleased ? voters : [];
  const change = share((current) => reopenReleased(changeMark(current), nodeId, holders));
  const isClaimed = ({ owner, copies }: Ownership) =>
    event !== "return" && owner === nodeId && copies !== undefined;
  const changed = findPartitions(offsets, (it) => isClaimed(it) || change(it) !== it);
  for (const entry of changed) setOwnership(tables, entry, change(entry.ownership));
  const partitions = changed.filter(({ ownership }) => isClaimed(ownership))
    .map(({ sourceId, partition, ownership: { epoch } }) => ({ sourceId, partition, epoch }));
  const copies = { isWanted: true, members };
  claimPartitions(tables, { type: "claim_partitions", nodeId, partitions, copies }, context);
  return { outcome, ownershipChanges: changed, presences };
}
