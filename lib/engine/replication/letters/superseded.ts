import type { NodeId } from "../../../base/mod.ts";
import { getPartitionLosses, type ReplicatedState } from "../../../cluster/state/mod.ts";
import type { DeadLetterKey } from "../../../cluster/storage/mod.ts";
import type { DeadLetterInfo } from "../../store/dead_letter_info.ts";
import type { CopyPlacement } from "../nodes/placement.ts";

/**
 * Whether a dead letter of a node that was removed, or has lost it, would count twice. Either its replay is finished,
 * or the node has not committed an offset that passes it, so its record is delivered again. False if that is not certain.
 */
export function isSuperseded(
  state: ReplicatedState,
  placement: Pick<CopyPlacement, "isPushed">,
  origin: NodeId,
  { pipelineId, position }: DeadLetterKey,
  { sourceId, partition, sequence, failedAt, epoch = 0 }: DeadLetterInfo,
): boolean {
  if (state.tombstones.isReplayed(origin, position, failedAt)) return true;
  const { ownership, epochEnds, offset, resetRevision = Infinity } =
    state.offsets.get(sourceId)?.get(partition) ?? {};
  const end = epochEnds?.find(({ nodeId }) => nodeId === origin);
  // Without an end the node has settled, and its holder may still have copies of what it has handed over.
  const passed = end?.offset ?? offset;
  if (passed === undefined || BigInt(sequence) <= passed) return false;
  if (ownership?.copies === undefined) {
    // The offsets of a built-in source are deleted with its pipeline, and start again at 0.
    const pipeline = state.pipelines.get(pipelineId);
    const isOfPipeline = pipeline !== undefined &&
      (epoch >= pipeline.modifiedRevision || failedAt >= pipeline.createdAt);
    // An owner that has handed over leaves no end. Its numbers still count if no reset has followed its claim.
    const wasOwner = end !== undefined || ownership?.owner === origin || epoch >= resetRevision;
    return isOfPipeline && wasOwner && !placement.isPushed(sourceId);
  }
  const losses = getPartitionLosses(state, { sourceId, partition });
  // Before `since` the offset may have been higher.
  return epoch >= ownership.copies.since && losses.length === 0;
}
