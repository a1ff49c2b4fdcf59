import { CLI_LIMITS } from "../../../../base/mod.ts";
import { sleep } from "../../../../base/wait.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { DISABLE_PIPELINE } from "../../../../api/table/mod.ts";
import { readGuard } from "../../action_flags.ts";
import { type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import { escapeControlCharacters } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { findPipeline } from "../../pipelines/pipelines.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { DisablePipeline } = loadProtos().admin;
  const { args: [, id = ""], drain, servers } = invocation;
  const { message, backlog, warning } = await withClient(servers, io, async (client) => {
    const disable = (revision?: number) =>
      DISABLE_PIPELINE.run(
        { id, revision },
        (request) => client.call(DisablePipeline, { ...request, drain }),
      );
    const result = await disable(readGuard("if-revision", invocation));
    if (!drain || result.backlog === 0) return result;
    await waitUntilDrained(client, id, io);
    // Counts the records of all nodes again.
    return await disable();
  });
  const data = { pipeline_id: id, action: "disabled", pending_records: String(backlog) };
  printResult(io, invocation, data, () => message);
  if (warning === undefined) return EXIT.ok;
  // The pipeline is disabled, but some nodes did not report their records.
  io.err(`${escapeControlCharacters(warning)}\n`);
  return drain ? EXIT.failure : EXIT.ok;
}

async function waitUntilDrained(client: ClusterClient, id: string, io: Io): Promise<void> {
  let wasPaused = false;
  for (;;) {
    await sleep(io.timers, CLI_LIMITS.statusPollMs);
    const status = (await findPipeline(client, id))?.status;
    if (!status) throw new CommandError(`pipeline ${id} was deleted while draining`);
    if (status.enabled) throw new CommandError(`pipeline ${id} was enabled while draining`);
    const stages = Object.values(status.stage_statuses);
    if (stages.every(({ records_buffered }) => records_buffered === "0")) return;
    const isPaused = status.paused_stages.length > 0;
    if (isPaused && !wasPaused) {
      io.err(`pipeline ${id} drains only after "resume pipeline ${id}"\n`);
    }
    wasPaused = isPaused;
  }
}
