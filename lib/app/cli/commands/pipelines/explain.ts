import type { ExplainStageResponse__Output } from "../../../../../proto/gen/conveyor_etl/sidecar/ExplainStageResponse.ts";
import type { StageExplanation__Output } from "../../../../../proto/gen/conveyor_etl/sidecar/StageExplanation.ts";
import type { StageHindrance__Output } from "../../../../../proto/gen/conveyor_etl/sidecar/StageHindrance.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import { formatCount, toPlainData } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { formatTable } from "../../output/table.ts";

type Explanation = Pick<
  ExplainStageResponse__Output,
  "pipeline_enabled" | "hosts" | "host_count" | "explanations"
>;

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [pipeline_id = "", stage_id = "", sidecar_id = ""] = invocation.args;
  const explanation = await withClient(
    invocation.servers,
    io,
    (client) => explainStage(client, { pipeline_id, stage_id, sidecar_id }),
  );
  const { pipeline_enabled: enabled, hosts, host_count, explanations: sidecars } = explanation;
  const data = { pipeline_id, stage_id, enabled, host_count, hosts, sidecars };
  printResult(io, invocation, toPlainData(data), () => formatExplanation(explanation));
  return EXIT.ok;
}

/** Reads all pages. Every page has the same hosts. */
async function explainStage(
  client: ClusterClient,
  request: { pipeline_id: string; stage_id: string; sidecar_id: string },
): Promise<Explanation> {
  const { ExplainStage } = loadProtos().sidecars;
  const readPage = (after: string) => client.call(ExplainStage, { ...request, after });
  const firstPage = await readPage("");
  const { explanations } = firstPage;
  for (let { next } = firstPage; next !== "";) {
    const page = await readPage(next);
    explanations.push(...page.explanations);
    next = page.next;
  }
  return { ...firstPage, explanations };
}

function formatExplanation(
  { pipeline_enabled, hosts, host_count, explanations }: Explanation,
): string {
  const noSidecars = pipeline_enabled
    ? "no sidecar hosts a service of this pipeline; the router delivers its records itself"
    : "the pipeline is disabled, so it is not assigned to sidecars";
  const targets = formatTable(
    ["SIDECAR", "TARGET", "REASON"],
    explanations.map((one) => [one.sidecar_id, formatTarget(one), one.text]),
    noSidecars,
  );
  const availability = formatTable(
    ["HOST", "AVAILABLE"],
    hosts.map(({ sidecar_id, hindrance }) => [sidecar_id, HINDRANCES[hindrance]]),
    "no sidecar hosts this service",
  );
  const unlistedCount = host_count - hosts.length;
  return [
    targets,
    availability,
    ...(unlistedCount > 0 ? [`and ${formatCount(unlistedCount, "more host")}`] : []),
  ]
    .join("\n\n");
}

const HINDRANCES: Readonly<Record<StageHindrance__Output, string>> = {
  STAGE_HINDRANCE_NONE: "yes",
  STAGE_HINDRANCE_OTHER_TYPE: "no: different service type",
  STAGE_HINDRANCE_UNHEALTHY: "no: unhealthy",
  STAGE_HINDRANCE_LEASE_LAPSED: "no: lease expired",
  STAGE_HINDRANCE_DRAINING: "no: draining",
};

function formatTarget({ target }: StageExplanation__Output): string {
  if (target === null) return "none";
  const { remote_sidecar: sidecar } = target;
  return sidecar ? `${sidecar.sidecar_id} (${sidecar.endpoint})` : target.local_endpoint ?? "";
}
