import { status as Code } from "@grpc/grpc-js";
import type { GetPipelineResponse__Output } from "../../../../proto/gen/conveyor_etl/router/GetPipelineResponse.ts";
import type { PipelineConfig__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import { CallError, type ClusterClient } from "../client.ts";
import { CommandError } from "../errors.ts";

/** All pipelines, sorted by id. */
export async function listPipelines(
  client: ClusterClient,
): Promise<readonly PipelineConfig__Output[]> {
  const { admin } = loadProtos();
  const { pipelines } = await client.call(admin.ListPipelines, { include_disabled: true });
  return pipelines.sort((a, b) => a.id < b.id ? -1 : 1);
}

/** Without those that this version does not understand. */
export async function listPipelineSpecs(client: ClusterClient): Promise<readonly PipelineSpec[]> {
  const { parsePipelineConfig } = await import("../../../api/grpc/pipelines/requests.ts");
  return (await listPipelines(client)).flatMap((config) => parsePipelineConfig(config) ?? []);
}

/** Returns undefined if the pipeline does not exist. */
export async function findPipeline(
  client: ClusterClient,
  id: string,
): Promise<GetPipelineResponse__Output | undefined> {
  const { admin } = loadProtos();
  try {
    const response = await client.call(admin.GetPipeline, { pipeline_id: id });
    return response.found ? response : undefined;
  } catch (error) {
    if (error instanceof CallError && error.code === Code.NOT_FOUND) return undefined;
    throw error;
  }
}

export function pipelineNotFound(id: string): CommandError {
  return new CommandError(`pipeline ${JSON.stringify(id)} not found`);
}
