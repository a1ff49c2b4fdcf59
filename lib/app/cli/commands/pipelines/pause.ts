import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { PausePipeline } = loadProtos().admin;
  const { args: [, pipeline_id = ""], stage: stage_id = "", servers } = invocation;
  await withClient(servers, io, async (client) => {
    const { success, error } = await client.call(PausePipeline, { pipeline_id, stage_id });
    if (!success) throw new CommandError(`pipeline ${pipeline_id}: ${error}`);
  });
  const data = { pipeline_id, stage_id, action: "paused" };
  printResult(io, invocation, data, () => `${describeTarget(pipeline_id, stage_id)} paused`);
  return EXIT.ok;
}

export function describeTarget(pipelineId: string, stageId: string): string {
  return stageId === "" ? `pipeline ${pipelineId}` : `stage ${stageId} of pipeline ${pipelineId}`;
}
