import { ConveyorError, COPY_LIMITS } from "../../base/mod.ts";
import {
  getOwnedPartitions,
  getOwnership,
  inPartitionBatches,
  isOnTwoDisks,
} from "../../cluster/state/mod.ts";
import type { NodeParts } from "../node_parts.ts";
import type { Replicator } from "./replicator.ts";

export type LeaveOptions = NodeParts & {
  readonly copies: Replicator;
};

/**
 * For a node that has stopped delivering: gives up the pushed partitions that another node can go on with,
 * so that their sources need not wait for its timeout. If that fails, they do. A partition stays if the next
 * owner would repeat records: a restart within the timeout then repeats none.
 */
export async function leave(
  { nodeId, plane, buffer, copies, timers }: LeaveOptions,
): Promise<void> {
  const { placement } = copies;
  if (!placement.isPossible) return;
  const owned = getOwnedPartitions(plane.localState, nodeId)
    .filter(({ sourceId }) => placement.isPushed(sourceId))
    .map(({ sourceId, partition, epoch }) => ({ sourceId, partition, epoch }));
  const empty = new Set(
    owned.filter((id) => buffer.findPartition(id.sourceId, id.partition)?.isHandedOver ?? true),
  );
  const leaving = owned.filter((id) => {
    if (empty.has(id)) return true;
    return isOnTwoDisks(plane.localState, getOwnership(plane.localState, id)) &&
      !buffer.hasWritten(buffer.source(id.sourceId).partition(id.partition));
  });
  const timeout = new AbortController();
  const cancel = timers.after(COPY_LIMITS.leaveMs, () => timeout.abort());
  try {
    for (const partitions of inPartitionBatches(leaving)) {
      const { revision: epoch, result: { applied } } = await plane.propose(
        { type: "release_partitions", nodeId, partitions },
        timeout,
      );
      const settled = partitions.filter((id, i) =>
        applied[i] && empty.has(id) && !copies.copyStore.has(id)
      )
        .map((id) => ({ ...id, epoch }));
      if (settled.length === 0) continue;
      await plane.propose({ type: "settle_partitions", nodeId, partitions: settled }, timeout);
    }
  } catch (error) {
    if (!(error instanceof ConveyorError)) throw error;
  } finally {
    cancel();
  }
}
