import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import {
  type Cutover,
  formatPlan,
  onOneLine,
  readCutover,
} from "../../../../api/operations/mod.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT, UsageError } from "../../errors.ts";
import { formatCount } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [pipeline_id = ""], servers, flagValues } = invocation;
  const isPlan = flagValues.has("plan");
  const isPrepare = flagValues.has("prepare");
  if (isPlan && isPrepare) throw new UsageError("--plan and --prepare exclude each other");
  const { PlanCutover, PrepareCutover, FinishCutover } = loadProtos().admin;
  const method = isPlan ? PlanCutover : isPrepare ? PrepareCutover : FinishCutover;
  const result = await withClient(servers, io, (client) => {
    client.enablePings();
    return readCutover(
      (onEvent) =>
        client.readStream(method, { pipeline_id }, (event) => {
          onEvent(event);
          return true;
        }),
      (progress) => io.err(`${onOneLine(progress)}\n`),
    );
  });
  printResult(io, invocation, { pipeline_id, ...result }, () => {
    if (isPlan) return formatPlan(result);
    if (!result.ok) return formatRefusal(result);
    return isPrepare
      ? `pipeline ${pipeline_id} is prepared; stop the application, then run "cutover ${pipeline_id}"`
      : formatSuccess(pipeline_id, result);
  });
  return result.ok ? EXIT.ok : EXIT.failure;
}

function formatRefusal({ problems }: Cutover): string {
  return [...problems.map(onOneLine), "", "the cut-over has stopped; the pipeline is unchanged"]
    .join("\n");
}

function formatSuccess(id: string, { tables, left_out, differences, advice }: Cutover): string {
  const rows = tables.reduce((sum, it) => sum + it.rows, 0);
  const notes = Object.entries({ "Left out:": left_out, "Differences:": differences })
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => [title, ...lines.map((it) => `  ${onOneLine(it)}`)].join("\n"));
  return [
    ...notes,
    `${formatCount(tables.length, "table")} with ${
      formatCount(rows, "row")
    } verified, and pipeline ${id} disabled\n` +
    `the application can start on the target\nthen ${advice}`,
  ].join("\n\n");
}
