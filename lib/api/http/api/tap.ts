import type { TapEvent__Output } from "../../../../proto/gen/conveyor_etl/router/TapEvent.ts";
import { API_LIMITS, ConveyorError } from "../../../base/mod.ts";
import { loadProtos } from "../../grpc/rpc/protos.ts";
import type { TappedRecord } from "./contract.ts";
import { toEnum, toRecord, toSearchCounts, toTime } from "./convert.ts";
import { toErrorResponse } from "./errors.ts";
import type { EventStream } from "./event_stream.ts";
import type { ApiCaller, Parameters } from "./handler.ts";

export type TapParameters = Parameters<"GET /api/pipelines/{id}/tap">;

/** Fails with `not_found` while the response can still have a status. */
export async function checkTap({ id, stage_id }: TapParameters, grpc: ApiCaller): Promise<void> {
  const { config } = await grpc.call(loadProtos().admin.GetPipeline, { pipeline_id: id });
  const name = `pipeline ${JSON.stringify(id)}`;
  if (config === null) throw new ConveyorError("not_found", `${name} not found`);
  if (stage_id === undefined || config.stages.some((stage) => stage.id === stage_id)) return;
  throw new ConveyorError("not_found", `${name} has no stage ${JSON.stringify(stage_id)}`);
}

/** Sends a sample of records until the client is gone. */
export async function streamTap(
  { id, stage_id = "", per_second = 0, where = "" }: TapParameters,
  grpc: ApiCaller,
  stream: EventStream,
): Promise<void> {
  const { TapPipeline } = loadProtos().admin;
  const request = { pipeline_id: id, stage_id, records_per_second: per_second, where };
  try {
    // One call has a limited length.
    while (!stream.closed.aborted) {
      await grpc.stream(TapPipeline, request, (event) => {
        const { input, search } = event;
        // The node is missing; the state of the cluster shows why.
        if (input === null && search === null) return;
        const data = input === null ? { node_id: Number(event.node_id) } : toTappedRecord(event);
        stream.offer(
          JSON.stringify({ ...data, ...(search && { search: toSearchCounts(search) }) }),
        );
      });
    }
  } catch (error) {
    stream.end(JSON.stringify(toErrorResponse(error).body));
  }
}

function toTappedRecord(event: TapEvent__Output): TappedRecord {
  const { stage_id, input, outputs, output_count, next_stages, error, skipped } = event;
  const { listedPayloadBytes } = API_LIMITS;
  return {
    ...{ stage_id, output_count, next_stages, error },
    node_id: Number(event.node_id),
    at: toTime(event.time) ?? new Date(0).toISOString(),
    result: toEnum(event.result, "TAP_RESULT_"),
    record: toRecord(input, listedPayloadBytes),
    outputs: outputs.map((output) => toRecord(output, listedPayloadBytes)),
    skipped: Number(skipped),
  };
}
