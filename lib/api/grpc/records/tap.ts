import { Buffer } from "node:buffer";
import { ConveyorError, TAP_LIMITS } from "../../../base/mod.ts";
import type { ClusterRecords, TapFilter } from "../../../engine/mod.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { TapPipelineRequest__Output } from "../../../../proto/gen/conveyor_etl/router/TapPipelineRequest.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import type { ResponseStream } from "../rpc/streams.ts";
import { checkId, checkName, RequestErrors } from "../rpc/validation.ts";

/** Samples the records of all nodes. */
export type TapAccess = Pick<ClusterRecords, "tapPipeline">;

/** RouterAdmin.TapPipeline. */
export function addTap(
  methods: MethodRegistrar,
  { TapPipeline }: RouterAdminDefinition,
  context: HandlerContext,
  taps: TapAccess,
): void {
  methods.serverStream(TapPipeline, (request, stream) => {
    const filter = parseFilter(request);
    sendEvents(filter, stream, context, taps).then(
      () => stream.end(),
      (error) => stream.end(error),
    );
  });
}

async function sendEvents(
  filter: TapFilter,
  stream: ResponseStream,
  context: HandlerContext,
  taps: TapAccess,
): Promise<void> {
  await checkStage(filter, stream, context);
  const abort = new AbortController();
  stream.onEnd(() => abort.abort());
  let sentBytes = 0;
  for await (const event of taps.tapPipeline(filter, abort.signal)) {
    if (stream.hasEnded || sentBytes >= TAP_LIMITS.streamBytes) return;
    // It is a sample, so a slow client gets a smaller one.
    if (stream.unsent.unsentBytes > TAP_LIMITS.unsentBytes) continue;
    stream.send(Buffer.from(event.buffer, event.byteOffset, event.byteLength));
    sentBytes += event.length;
  }
}

function parseFilter(request: TapPipelineRequest__Output): TapFilter {
  const { pipeline_id: pipelineId, stage_id: stageId, records_per_second: rate } = request;
  const { recordsPerSecond, recordsPerSecondMax } = TAP_LIMITS;
  const errors = new RequestErrors();
  checkId(errors, "pipeline_id", pipelineId);
  checkName(errors, "stage_id", stageId);
  if (rate > recordsPerSecondMax) {
    errors.add("records_per_second", `is ${rate}, the limit is ${recordsPerSecondMax}`);
  }
  errors.throwIfAny();
  const { where } = request;
  return {
    pipelineId,
    stageId,
    recordsPerSecond: rate || recordsPerSecond,
    ...(where && { where }),
  };
}

async function checkStage(
  { pipelineId, stageId }: TapFilter,
  stream: ResponseStream,
  { plane }: HandlerContext,
): Promise<void> {
  const pipeline = await plane.read(
    ({ pipelines }) => pipelines.get(pipelineId),
    stream.readOptions(),
  );
  const name = `pipeline ${JSON.stringify(pipelineId)}`;
  if (pipeline === undefined) throw new ConveyorError("not_found", `${name} not found`);
  const ids = pipeline.spec.stages.map(({ id }) => id);
  if (stageId === "" || ids.includes(stageId)) return;
  const message = `${name} has no stage ${JSON.stringify(stageId)}; its stages are ${
    ids.join(", ")
  }`;
  throw new ConveyorError("not_found", message);
}
