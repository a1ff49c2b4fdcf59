import type { PipelineConfig__Output } from "../../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { readPipelines } from "../../pipelines/manifests.ts";
import { drawGraph } from "../../pipelines/pipeline_graph.ts";
import { listPipelines, pipelineNotFound } from "../../pipelines/pipelines.ts";
import { toStoredPipeline } from "../../../../api/operations/proto_pipeline.ts";

export async function run({ files, servers, args, format }: Invocation, io: Io): Promise<number> {
  const pipelines = files.length > 0
    ? await fromManifests(files)
    : await withClient(servers, io, listPipelines);
  io.out(drawGraph(selectPipelines(pipelines, args), format));
  return EXIT.ok;
}

async function fromManifests(paths: readonly string[]): Promise<PipelineConfig__Output[]> {
  const { admin } = loadProtos();
  return (await readPipelines(paths)).map(({ spec }) => toStoredPipeline(admin, spec));
}

function selectPipelines(
  pipelines: readonly PipelineConfig__Output[],
  ids: readonly string[],
): readonly PipelineConfig__Output[] {
  if (ids.length === 0) return pipelines;
  return ids.map((id) => {
    const pipeline = pipelines.find((one) => one.id === id);
    if (pipeline === undefined) throw pipelineNotFound(id);
    return pipeline;
  });
}
