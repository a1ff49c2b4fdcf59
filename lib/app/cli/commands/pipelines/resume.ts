import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output.ts";
import { describeTarget } from "./pause.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { ResumePipeline } = loadProtos().admin;
  const { args: [, pipeline_id = ""], stage: stage_id = "", servers } = invocation;
  await withClient(servers, io, async (client) => {
    const { success, error } = await client.call(ResumePipeline, { pipeline_id, stage_id });
    if (!success) throw new CommandError(`pipeline ${pipeline_id}: ${error}`);
  });
  const data = { pipeline_id, stage_id, action: "resumed" };
  printResult(io, invocation, data, () => `${describeTarget(pipeline_id, stage_id)} resumed`);
  return EXIT.ok;
}
