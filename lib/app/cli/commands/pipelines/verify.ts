import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import {
  describeDifferences,
  describeResult,
  toVerification,
} from "../../../../api/operations/verification.ts";
import { callOnce } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { formatTable } from "../../output/table.ts";

/** The node ends the call if the mirror stands still. */
const TIMEOUT_MS = 7 * 86_400_000;

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [pipeline_id = "", table = ""], servers, flagValues } = invocation;
  const request = { pipeline_id, table, repair: flagValues.has("repair") };
  const { equal, tables } = toVerification(
    await callOnce(servers, io, loadProtos().admin.VerifyPipeline, request, TIMEOUT_MS),
  );
  printResult(io, invocation, { pipeline_id, equal, tables }, () => {
    const rows = tables.map((it) => [it.table, it.stage_id, String(it.rows), describeResult(it)]);
    const canRepair = !request.repair && tables.some(({ differing }) => differing > 0);
    return [
      formatTable(["TABLE", "SINK", "ROWS", "RESULT"], rows, "the source reads no table"),
      tables.flatMap(describeDifferences).join("\n"),
      canRepair && `"verify ${pipeline_id} --repair" repairs them`,
    ].filter(Boolean).join("\n\n");
  });
  return equal ? EXIT.ok : EXIT.failure;
}
