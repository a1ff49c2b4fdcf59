import { ConveyorError } from "../../../base/mod.ts";
import type { ClusterOffsets } from "../../../engine/mod.ts";
import type { Stage } from "../../../model/pipeline/mod.ts";
import type { DeletePipeline } from "../../../cluster/state/mod.ts";
import type { DeletePipelineResponse } from "../../../../proto/gen/conveyor_etl/router/DeletePipelineResponse.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import { findReturn } from "../rpc/manifest_files.ts";
import { retryUntilReleased } from "../rpc/retry_until_released.ts";

export type OffsetDeletion = Pick<ClusterOffsets, "deleteOffsets">;

/**
 * Deletes a pipeline, and the offsets of its built-in sources. If the pipeline is in use, existing
 * clients expect the error in the response, not as status.
 */
export async function deletePipeline(
  context: HandlerContext,
  offsets: OffsetDeletion,
  command: DeletePipeline,
  expectedPending: number,
  call: Call,
): Promise<DeletePipelineResponse> {
  const { plane, progress } = context;
  const { pipelineId, force } = command;
  const name = `pipeline ${JSON.stringify(pipelineId)}`;
  const comeback = await findReturn(context, pipelineId, call, force ? 0 : undefined);
  if (comeback !== undefined && !force) {
    return { success: false, error: `pipeline ${comeback}; remove it from that file first` };
  }
  const { records: pending, heldBy: [absent] = [] } = await progress.pending(pipelineId);
  if (pending > expectedPending) {
    const message = `${name} has ${pending} pending records by now, not ${expectedPending}`;
    throw new ConveyorError("aborted", `${message}; check it first`);
  }
  if (pending > 0 && !force) {
    const error =
      `${name} has ${pending} pending records; disable it with drain first, or use force`;
    return { success: false, error };
  }
  if (absent !== undefined && !force) {
    const error = `${name} may have pending records on node ${absent}; ` +
      "wait until that node is back or another has taken over, set the pipeline's node to one that " +
      "responds, or use force";
    return { success: false, error };
  }
  const stages = await plane.read(
    ({ pipelines }) => pipelines.get(pipelineId)?.spec.stages ?? [],
    { consistency: "linearizable", signal: call.signal },
  );
  try {
    await plane.propose(command, call);
  } catch (error) {
    if (!(error instanceof ConveyorError) || error.code !== "failed_precondition") throw error;
    return { success: false, error: error.message };
  }
  const warnings = await Promise.all(
    stages.filter(({ stageType, builtin }) => stageType === "source" && builtin !== "")
      .map(async (stage) => [
        ...await deleteOffsets(context, offsets, pipelineId, stage.selector.serviceName),
        ...await cleanUp(context, pipelineId, stage),
      ]),
  );
  if (comeback !== undefined) warnings.push([`pipeline ${comeback}`]);
  return { success: true, error: warnings.flat().join("; "), pending_records: pending };
}

/** Returns a warning if something stays in the system that the source has read. */
async function cleanUp(
  { plane, cleanUpSource, logger }: HandlerContext,
  pipelineId: string,
  stage: Stage,
): Promise<string[]> {
  const isCreatedAgain = await plane.read(
    ({ pipelines }) => pipelines.get(pipelineId) !== undefined,
    { consistency: "linearizable" },
  ).catch(() => false);
  const warning = isCreatedAgain ? undefined : await cleanUpSource?.(pipelineId, stage);
  if (warning === undefined) return [];
  logger.warn(warning);
  return [warning];
}

/** Returns a warning if the offsets remain. Continues if the client cancels its call. */
async function deleteOffsets(
  context: HandlerContext,
  offsets: OffsetDeletion,
  pipelineId: string,
  sourceId: string,
): Promise<string[]> {
  try {
    await retryUntilReleased(context, async () => {
      const isCreatedAgain = await context.plane.read(
        ({ pipelines }) => pipelines.get(pipelineId) !== undefined,
        { consistency: "linearizable" },
      );
      if (!isCreatedAgain) await offsets.deleteOffsets(sourceId, undefined, {});
    });
    return [];
  } catch (error) {
    if (!(error instanceof ConveyorError)) throw error;
    const warning =
      `the offsets of source ${JSON.stringify(sourceId)} remain (${error.message}); ` +
      "the cluster deletes them when it can, but a pipeline that reuses the name before then keeps them";
    context.logger.warn(warning);
    return [warning];
  }
}
