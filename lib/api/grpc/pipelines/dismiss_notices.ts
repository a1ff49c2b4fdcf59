import { ConveyorError } from "../../../base/mod.ts";
import {
  getLostRecords,
  getNotices,
  inPartitionBatches,
  internalSourceOf,
  type PartitionLoss,
  type Pipeline,
  type ReplicatedState,
} from "../../../cluster/state/mod.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { requireId } from "../rpc/validation.ts";

/** RouterAdmin.DismissNotices. */
export function addDismissNotices(
  methods: MethodRegistrar,
  { DismissNotices }: RouterAdminDefinition,
  { plane }: HandlerContext,
): void {
  methods.unary(DismissNotices, async (request, call) => {
    const pipelineId = requireId("pipeline_id", request.pipeline_id);
    const found = await plane.read((state) => {
      const pipeline = state.pipelines.get(pipelineId);
      return pipeline &&
        { notices: getNotices(state, pipelineId), lost: findLost(state, pipeline) };
    }, { consistency: "linearizable", signal: call.signal });
    if (found === undefined) {
      throw new ConveyorError("not_found", `pipeline ${JSON.stringify(pipelineId)} not found`);
    }
    const { notices: { lastNumber, count, repeats }, lost } = found;
    const upTo = Math.min(lastNumber, Number(request.up_to ?? Infinity));
    // A client that names a notice may not have seen the repeats.
    const hasRepeats = request.up_to === undefined && repeats !== undefined &&
      repeats.total > repeats.dismissed;
    const dismissedCount = Math.max(0, count - (lastNumber - upTo)) + Number(hasRepeats);
    if (dismissedCount > 0) {
      const seen = hasRepeats && { repeats: repeats.total };
      await plane.propose({ type: "dismiss_notices", pipelineId, upTo, ...seen }, call);
    }
    for (const losses of inPartitionBatches(lost)) {
      await plane.propose({ type: "clear_lost", losses }, call);
    }
    const partitions = new Set(lost.map(({ sourceId, partition }) => `${partition} ${sourceId}`));
    return { notices: dismissedCount, lost_partitions: partitions.size };
  });
}

/** Only of built-in sources: other pipelines can share a service, which can also push its records again. */
function findLost(state: ReplicatedState, { spec }: Pipeline): PartitionLoss[] {
  return spec.stages
    .filter(({ stageType, builtin }) => stageType === "source" && builtin !== "")
    .flatMap(({ selector: { serviceName } }) => [serviceName, internalSourceOf(serviceName)])
    .flatMap((sourceId) => getLostRecords(state, sourceId))
    .map(({ sourceId, partition, nodeId }) => ({ sourceId, partition, nodeId }));
}
