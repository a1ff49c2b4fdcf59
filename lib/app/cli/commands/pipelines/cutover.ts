import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { formatPlan, onOneLine, readCutover } from "../../../../api/operations/mod.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT, UsageError } from "../../errors.ts";
import { formatFinished, formatPrepared, formatRefusal } from "../../output/cutover.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [pipeline_id = ""], servers, flagValues } = invocation;
  const isPlan = flagValues.has("plan");
  const isPrepare = flagValues.has("prepare");
  if (isPlan && isPrepare) throw new UsageError("--plan and --prepare exclude each other");
  const { PlanCutover, PrepareCutover, FinishCutover } = loadProtos().admin;
  const method = isPlan ? PlanCutover : isPrepare ? PrepareCutover : FinishCutover;
  const request = {
    pipeline_id,
    strict: flagValues.has("strict"),
    incremental: flagValues.has("incremental"),
    keep_schema: flagValues.has("keep-schema"),
    accept: [...flagValues.get("accept") ?? []],
  };
  const result = await withClient(servers, io, (client) => {
    client.enablePings();
    return readCutover(
      (onEvent) =>
        client.readStream(method, request, (event) => {
          onEvent(event);
          return true;
        }),
      (progress) => io.err(`${onOneLine(progress)}\n`),
    );
  });
  printResult(io, invocation, { pipeline_id, ...result }, () => {
    if (isPlan) return formatPlan(result);
    if (!result.ok) return formatRefusal(result);
    if (!isPrepare) return formatFinished(pipeline_id, result);
    return formatPrepared(pipeline_id, request, result);
  });
  return result.ok ? EXIT.ok : EXIT.failure;
}
