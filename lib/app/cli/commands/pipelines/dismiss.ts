import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import { formatCount } from "../../format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [pipeline_id = ""], servers } = invocation;
  const { notices, lost_partitions } = await withClient(
    servers,
    io,
    (client) => client.call(loadProtos().admin.DismissNotices, { pipeline_id }),
  );
  const lost = lost_partitions > 0 ? ` and ${formatCount(lost_partitions, "lost partition")}` : "";
  const text = `${formatCount(notices, "notice")}${lost} dismissed`;
  printResult(
    io,
    invocation,
    { pipeline_id, notices: Number(notices), lost_partitions },
    () => text,
  );
  return EXIT.ok;
}
