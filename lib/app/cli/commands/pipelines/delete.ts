import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { callOnce } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import { escapeControlCharacters } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { findOperation } from "../../operation_commands.ts";
import { runDeclared } from "../operation.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [kind = "", pipeline_id = ""], force, servers } = invocation;
  const row = findOperation("delete", kind);
  if (row !== undefined) return await runDeclared(row, invocation, io);
  const { DeletePipeline } = loadProtos().admin;
  const { success, error } = await callOnce(servers, io, DeletePipeline, { pipeline_id, force });
  if (!success) throw new CommandError(error);
  if (error !== "") io.err(`${escapeControlCharacters(error)}\n`);
  const data = { pipeline_id, action: "deleted" };
  printResult(io, invocation, data, () => `pipeline ${pipeline_id} deleted`);
  return EXIT.ok;
}
