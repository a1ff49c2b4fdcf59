import { toPipelineConfig } from "../grpc/pipelines/pipeline_config.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { PipelineConfig__Output } from "../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { RouterAdminDefinition } from "../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";

/** Encodes and decodes a pipeline, so that it can be compared with a response of the server. */
export function toStoredPipeline(
  admin: RouterAdminDefinition,
  spec: PipelineSpec,
): PipelineConfig__Output {
  const { requestSerialize, requestDeserialize } = admin.CreatePipeline;
  const { config } = requestDeserialize(requestSerialize({ config: toPipelineConfig(spec) }));
  if (config === null) throw new Error("the encoded pipeline has no config");
  return config;
}
