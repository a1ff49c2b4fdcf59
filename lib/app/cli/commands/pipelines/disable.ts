import { CLI_LIMITS } from "../../../../base/mod.ts";
import { sleep } from "../../../../base/wait.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import { escapeControlCharacters, formatCount } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { findPipeline } from "../../pipelines/pipelines.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { DisablePipeline } = loadProtos().admin;
  const { args: [, pipeline_id = ""], drain, servers } = invocation;
  const { pending_records, error } = await withClient(servers, io, async (client) => {
    const disable = async () => {
      const response = await client.call(DisablePipeline, { pipeline_id, drain });
      if (!response.success) throw new CommandError(`pipeline ${pipeline_id}: ${response.error}`);
      return response;
    };
    const response = await disable();
    if (!drain || response.pending_records === "0") return response;
    await waitUntilDrained(client, pipeline_id, io);
    // Counts the records of all nodes again.
    return await disable();
  });
  printResult(io, invocation, { pipeline_id, action: "disabled", pending_records }, () => {
    const pending = pending_records === "0"
      ? ""
      : `; ${formatCount(pending_records, "record")} pending`;
    return `pipeline ${pipeline_id} disabled${pending}`;
  });
  // The pipeline is disabled, but some nodes did not report their records.
  if (error !== "") io.err(`${escapeControlCharacters(error)}\n`);
  return drain && error !== "" ? EXIT.failure : EXIT.ok;
}

async function waitUntilDrained(client: ClusterClient, id: string, io: Io): Promise<void> {
  for (;;) {
    await sleep(io.timers, CLI_LIMITS.statusPollMs);
    const status = (await findPipeline(client, id))?.status;
    if (!status) throw new CommandError(`pipeline ${id} was deleted while draining`);
    if (status.enabled) throw new CommandError(`pipeline ${id} was enabled while draining`);
    const stages = Object.values(status.stage_statuses);
    if (stages.every(({ records_buffered }) => records_buffered === "0")) return;
  }
}
