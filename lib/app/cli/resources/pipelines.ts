import { mapConcurrently } from "../../../base/concurrency.ts";
import type { PipelineConfig__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import { CLI_LIMITS } from "../../../base/mod.ts";
import type { ClusterClient } from "../client.ts";
import { formatTime, toPlainData } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import {
  formatSummaryLag,
  formatWorstProblem,
  listSummaries,
  type Summary,
  toSummaryData,
} from "../pipelines/pipeline_summaries.ts";
import { findPipeline, listPipelines, pipelineNotFound } from "../pipelines/pipelines.ts";
import { isSelected, type ResourceList } from "./resource.ts";

const MAX_SHOWN_STAGES = 6;

export async function getPipelines(
  client: ClusterClient,
  names: readonly string[],
  isTable: boolean,
): Promise<ResourceList> {
  const pipelines = (await listPipelines(client)).filter(({ id }) => isSelected(names, id));
  const missing = names.find((name) => pipelines.every(({ id }) => id !== name));
  if (missing !== undefined) throw pipelineNotFound(missing);
  const summaries = await listSummaries(client, names.length === 1 ? names[0] : "");
  const text = (): string => formatPipelines(pipelines, summaries);
  if (isTable) return { data: undefined, text };
  const data = await mapConcurrently(CLI_LIMITS.concurrentCalls, pipelines, async (pipeline) => {
    // The status of the stages takes a call per pipeline.
    const details = pipelines.length <= CLI_LIMITS.pipelineStatuses &&
      { status: (await findPipeline(client, pipeline.id))?.status ?? null };
    return { ...pipeline, ...details, ...toSummaryData(summaries.get(pipeline.id)) };
  });
  return { data: { pipelines: toPlainData(data) }, text };
}

function formatPipelines(
  pipelines: readonly PipelineConfig__Output[],
  summaries: ReadonlyMap<string, Summary>,
): string {
  return formatTable(
    ["PIPELINE", "ENABLED", "STAGES", "DEAD LETTERS", "RECORDS", "LAST RECORD", "LAG", "PROBLEM"],
    pipelines.map((pipeline) => [
      pipeline.id,
      pipeline.enabled ? "yes" : "no",
      formatStages(pipeline),
      pipeline.dead_letter?.service_name || "stored",
      ...formatState(summaries.get(pipeline.id)),
    ]),
    "no pipelines",
  );
}

function formatState(summary: Summary | undefined): string[] {
  if (summary === undefined) return ["unknown"];
  const { ledger, finished, last_record_at: lastRecordAt } = summary;
  const { waiting = "0", dead = "0" } = ledger ?? {};
  const backlog = finished ? "finished" : `${waiting} waiting`;
  return [
    dead === "0" ? backlog : `${backlog}, ${dead} dead`,
    lastRecordAt === null ? "" : formatTime(lastRecordAt),
    formatSummaryLag(summary),
    formatWorstProblem(summary),
  ];
}

/** Lists the stages of a short chain, and counts those of other pipelines. */
function formatStages({ stages, edges }: PipelineConfig__Output): string {
  const isChain = edges.length === stages.length - 1 &&
    edges.every(({ from_stage, to_stage }, i) =>
      from_stage === stages[i]?.id && to_stage === stages[i + 1]?.id
    );
  return isChain && stages.length <= MAX_SHOWN_STAGES
    ? stages.map(({ id }) => id).join(" → ")
    : `${stages.length} stages`;
}
