import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import { escapeControlCharacters } from "../../format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [kind, id = ""], force, servers } = invocation;
  await withClient(
    servers,
    io,
    (client) =>
      kind === "checkpoint" ? deleteCheckpoint(client, id) : deletePipeline(client, id, force, io),
  );
  const data = kind === "checkpoint" ? { service_id: id } : { pipeline_id: id };
  printResult(io, invocation, { ...data, action: "deleted" }, () => `${kind} ${id} deleted`);
  return EXIT.ok;
}

async function deletePipeline(
  client: ClusterClient,
  pipeline_id: string,
  force: boolean,
  io: Io,
): Promise<void> {
  const { DeletePipeline } = loadProtos().admin;
  const { success, error } = await client.call(DeletePipeline, { pipeline_id, force });
  if (!success) throw new CommandError(error);
  if (error !== "") io.err(`${escapeControlCharacters(error)}\n`);
}

async function deleteCheckpoint(client: ClusterClient, service_id: string): Promise<void> {
  const { DeleteCheckpoint } = loadProtos().checkpoint;
  const { deleted } = await client.call(DeleteCheckpoint, { service_id });
  if (!deleted) throw new CommandError(`service ${JSON.stringify(service_id)} has no checkpoint`);
}
