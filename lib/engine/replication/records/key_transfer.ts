import { COPY_LIMITS, type NodeId } from "../../../base/mod.ts";
import { forEachAtOnce } from "../../../base/concurrency.ts";
import { type PartitionId, publicSourceOf } from "../../../cluster/state/mod.ts";
import type { NodeParts } from "../../node_parts.ts";
import { ignoreConveyorError } from "../nodes/holders.ts";
import { sendFinishedKeys } from "./send_keys.ts";

const SOURCES_AT_ONCE = 16;

/**
 * Sends the idempotency keys of these partitions to the nodes that can own them next. Returns whether any of them
 * has all keys. One is enough, since a new owner asks every voter; the others get `answerMs` more.
 */
export async function transferKeys(
  node: Pick<NodeParts, "plane" | "buffer" | "timers">,
  partitions: readonly PartitionId[],
  heirs: readonly NodeId[],
): Promise<boolean> {
  const { buffer, timers } = node;
  const sourceIds = [...new Set(partitions.map(({ sourceId }) => publicSourceOf(sourceId)))]
    .filter((sourceId) => buffer.source(sourceId).keys.size > 0);
  if (sourceIds.length === 0) return true;
  const late = new AbortController();
  let cancelTimer = timers.after(COPY_LIMITS.keyWaitMs, () => late.abort());
  let hasHeir = false;
  const sendTo = async (heir: NodeId): Promise<void> => {
    await forEachAtOnce(sourceIds, SOURCES_AT_ONCE, (id) => sendFinishedKeys(node, heir, id, late));
    if (hasHeir) return;
    hasHeir = true;
    cancelTimer();
    cancelTimer = timers.after(COPY_LIMITS.answerMs, () => late.abort());
  };
  try {
    await Promise.all(heirs.map((heir) => sendTo(heir).catch(ignoreConveyorError)));
  } finally {
    cancelTimer();
  }
  return hasHeir;
}
