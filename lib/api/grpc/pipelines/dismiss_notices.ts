import { ConveyorError } from "../../../base/mod.ts";
import {
  getLostRecords,
  getNotices,
  inPartitionBatches,
  internalSourceOf,
  type PartitionLoss,
  type Pipeline,
  type ReplicatedState,
  withLosses,
} from "../../../cluster/state/mod.ts";
import type { CallOptions } from "../../../cluster/node/api.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { requireId } from "../rpc/validation.ts";

/** RouterAdmin.DismissNotices. For a job, `up_to` is the number of a run. */
export function addDismissNotices(
  methods: MethodRegistrar,
  { DismissNotices }: RouterAdminDefinition,
  context: HandlerContext,
): void {
  const { plane } = context;
  methods.unary(DismissNotices, async (request, call) => {
    const pipelineId = requireId("pipeline_id", request.pipeline_id);
    const found = await plane.read((state) => {
      const pipeline = state.pipelines.get(pipelineId);
      if (pipeline === undefined) return state.jobs.get(pipelineId);
      return { pipeline, notices: getNotices(state, pipelineId), lost: findLost(state, pipeline) };
    }, { consistency: "linearizable", signal: call.signal });
    if (found === undefined) {
      throw new ConveyorError("not_found", `pipeline ${JSON.stringify(pipelineId)} not found`);
    }
    if ("spec" in found) {
      const lastNumber = Math.max(found.result?.number ?? 0, found.loss?.number ?? 0);
      const upTo = Math.min(lastNumber, Number(request.up_to ?? Infinity));
      const { result } = await plane.propose(
        { type: "dismiss_job_loss", jobId: pipelineId, upTo },
        call,
      );
      return { notices: Number(result.changed) };
    }
    if (request.expected_losses !== undefined) {
      await checkLosses(context, found.pipeline, request.expected_losses);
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
    const ofSteps = await dismissLosses(context, pipelineId, call);
    return { notices: dismissedCount + ofSteps, lost_partitions: partitions.size };
  });
}

/** Throws `aborted` if the pipeline has a loss that the client has not seen. */
async function checkLosses(
  { progress, problems }: HandlerContext,
  pipeline: Pipeline,
  expected: number,
): Promise<void> {
  const { id } = pipeline.spec;
  const report = await progress.summaries?.({ pipelineId: id });
  const all = (report && problems?.ofPipeline(pipeline, report)) ?? [];
  const count = all.filter(({ effect }) => effect === "loss").length;
  if (count <= expected) return;
  const message = `pipeline ${JSON.stringify(id)} has ${count} losses by now, not ${expected}`;
  throw new ConveyorError("aborted", `${message}; check them first`);
}

/** Returns their number. A node stores a loss some seconds after it is listed, so the listed ones are stored first. */
async function dismissLosses(
  { plane, progress }: HandlerContext,
  pipelineId: string,
  options: CallOptions,
): Promise<number> {
  const summary = (await progress.summaries?.({ pipelineId }))?.summaries.get(pipelineId);
  const problems = summary?.problems?.filter(({ effect }) => effect === "loss") ?? [];
  const kept = withLosses(plane.localState.losses.get(pipelineId)?.kept ?? [], problems);
  const count = kept.filter(({ isDismissed }) => !isDismissed).length;
  if (count === 0) return 0;
  await plane.propose({ type: "keep_losses", pipelineId, problems }, options);
  await plane.propose({ type: "dismiss_losses", pipelineId }, options);
  return count;
}

/** Only of built-in sources: other pipelines can share a service, which can also push its records again. */
function findLost(state: ReplicatedState, { spec }: Pipeline): PartitionLoss[] {
  return spec.stages
    .filter(({ stageType, builtin }) => stageType === "source" && builtin !== "")
    .flatMap(({ selector: { serviceName } }) => [serviceName, internalSourceOf(serviceName)])
    .flatMap((sourceId) => getLostRecords(state, sourceId))
    .map(({ sourceId, partition, nodeId }) => ({ sourceId, partition, nodeId }));
}
