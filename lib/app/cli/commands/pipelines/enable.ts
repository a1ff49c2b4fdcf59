import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { EnablePipeline } = loadProtos().admin;
  const { args: [, pipeline_id = ""], servers } = invocation;
  await withClient(servers, io, async (client) => {
    const { success, error } = await client.call(EnablePipeline, { pipeline_id });
    if (!success) throw new CommandError(`pipeline ${pipeline_id}: ${error}`);
  });
  const data = { pipeline_id, action: "enabled" };
  printResult(io, invocation, data, () => `pipeline ${pipeline_id} enabled`);
  return EXIT.ok;
}
