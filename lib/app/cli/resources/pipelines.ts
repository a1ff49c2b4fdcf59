import { mapConcurrently } from "../../../base/concurrency.ts";
import type { PipelineConfig__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { PipelineStatus__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import { CLI_LIMITS } from "../../../base/mod.ts";
import type { ClusterClient } from "../client.ts";
import { toPlainData } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import { isFinished, summarizeProblems } from "../pipelines/pipeline_status.ts";
import { findPipeline, listPipelines, pipelineNotFound } from "../pipelines/pipelines.ts";
import { isSelected, type ResourceList } from "./resource.ts";

const MAX_SHOWN_STAGES = 6;

export async function getPipelines(
  client: ClusterClient,
  names: readonly string[],
): Promise<ResourceList> {
  const pipelines = (await listPipelines(client)).filter(({ id }) => isSelected(names, id));
  const missing = names.find((name) => pipelines.every(({ id }) => id !== name));
  if (missing !== undefined) throw pipelineNotFound(missing);
  if (pipelines.length > CLI_LIMITS.pipelineStatuses) {
    const hint =
      `${pipelines.length} pipelines; name up to ${CLI_LIMITS.pipelineStatuses} to see ` +
      "their records and problems";
    const text = () => `${formatPipelines(pipelines, [])}\n\n${hint}`;
    return {
      // A table does not need this conversion, which is slow for thousands of pipelines.
      get data(): unknown {
        return { pipelines: toPlainData(pipelines) };
      },
      text,
    };
  }
  const statuses = await mapConcurrently(
    CLI_LIMITS.concurrentCalls,
    pipelines,
    async ({ id }) => (await findPipeline(client, id))?.status ?? null,
  );
  const data = pipelines.map((pipeline, i) => ({ ...pipeline, status: statuses[i] ?? null }));
  return {
    data: { pipelines: toPlainData(data) },
    text: () => formatPipelines(pipelines, statuses),
  };
}

function formatPipelines(
  pipelines: readonly PipelineConfig__Output[],
  statuses: readonly (PipelineStatus__Output | null)[],
): string {
  const hasStatuses = statuses.length > 0;
  return formatTable(
    [
      ...["PIPELINE", "ENABLED", "STAGES", "DEAD LETTERS"],
      ...(hasStatuses ? ["RECORDS", "PROBLEM"] : []),
    ],
    pipelines.map((pipeline, i) => {
      const status = statuses[i] ?? null;
      return [
        pipeline.id,
        pipeline.enabled ? "yes" : "no",
        formatStages(pipeline),
        pipeline.dead_letter?.service_name || "stored",
        ...(hasStatuses
          ? [formatRecords(pipeline, status), status ? summarizeProblems(status) : ""]
          : []),
      ];
    }),
    "no pipelines",
  );
}

/** For example `2 waiting, 3 dead`. */
function formatRecords(
  config: PipelineConfig__Output,
  status: PipelineStatus__Output | null,
): string {
  const stages = Object.values(status?.stage_statuses ?? {});
  const sum = (counts: readonly string[]) => counts.reduce((sum, count) => sum + Number(count), 0);
  const { waiting, dead } = status?.ledger ?? {
    waiting: sum(stages.map((stage) => stage.records_buffered)),
    dead: sum(stages.map((stage) => stage.records_dead)),
  };
  const backlog = isFinished(config, status) ? "finished" : `${waiting} waiting`;
  return Number(dead) === 0 ? backlog : `${backlog}, ${dead} dead`;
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
