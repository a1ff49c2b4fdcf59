import { DELIVERY_LIMITS } from "../../base/mod.ts";
import type { RecordRouter } from "../record_router.ts";

/** Turns records that wait for a deleted pipeline into dead letters, while there is space. */
export async function discardBacklog(
  pipelineId: string,
  records: RecordRouter,
): Promise<void> {
  const { buffer, writer, deadLetters, pipelines } = records;
  if (buffer.backlog(pipelineId).waiting === 0) return;
  const { batchRecords, batchBytes } = DELIVERY_LIMITS;
  for (const partition of buffer.partitions()) {
    if (!partition.pipelineIds().has(pipelineId)) continue;
    while (!deadLetters.isFull && pipelines.get(pipelineId) === undefined) {
      const limits = { records: batchRecords, bytes: batchBytes };
      const slice = partition.take(pipelineId, limits);
      if (slice === undefined) break;
      await writer.giveUp(partition, slice, deletedPipeline(pipelineId));
    }
    records.onProgress(partition);
  }
}

/** Stage and reason of such dead letters. */
export function deletedPipeline(id: string): { readonly stageId: string; readonly error: string } {
  return { stageId: "", error: `pipeline ${JSON.stringify(id)} was deleted` };
}
