import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [pipeline_id = "", name = ""], servers } = invocation;
  const { table } = await withClient(
    servers,
    io,
    (client) => client.call(loadProtos().admin.RereadTable, { pipeline_id, table: name }),
  );
  const text =
    `table ${table} will be read again; "describe pipeline ${pipeline_id}" shows the progress`;
  printResult(io, invocation, { pipeline_id, table }, () => text);
  return EXIT.ok;
}
