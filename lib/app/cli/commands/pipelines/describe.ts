import type { GetPipelineResponse__Output } from "../../../../../proto/gen/conveyor_etl/router/GetPipelineResponse.ts";
import type { PipelineConfig__Output } from "../../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { PipelineStatus__Output } from "../../../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import { parseStageOptions } from "../../../../api/grpc/pipelines/stage_options.ts";
import { changedOptions } from "../../../../model/pipeline/mod.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT, UsageError } from "../../errors.ts";
import { formatCount, formatEndpoint, formatTime, toPlainData } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { formatFields } from "../../output/fields.ts";
import { printResult } from "../../output/output.ts";
import { formatTable } from "../../output/table.ts";
import { drawGraph, formatRetries, hasDeadLetterService } from "../../pipelines/pipeline_graph.ts";
import {
  formatCaches,
  formatLag,
  formatLedger,
  formatProblems,
  formatSkipped,
  isFinished,
} from "../../pipelines/pipeline_status.ts";
import {
  formatSummaryLag,
  listSummaries,
  type Summary,
  toSummaryData,
} from "../../pipelines/pipeline_summaries.ts";
import { findPipeline, pipelineNotFound } from "../../pipelines/pipelines.ts";
import { aliasScopeOf, toCurrent } from "../../../../model/aliases/mod.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [kind, id = ""], servers, flagValues } = invocation;
  if (kind === "job") return (await import("../jobs/describe.ts")).describeJob(invocation, io);
  if (flagValues.has("run")) {
    throw new UsageError(`--run: is only for jobs; use "describe job ${id}"`);
  }
  const [pipeline, summaries] = await withClient(
    servers,
    io,
    (client) => Promise.all([findPipeline(client, id), listSummaries(client, id)]),
  );
  if (pipeline === undefined) throw pipelineNotFound(id);
  const { config, status } = pipeline;
  const summary = summaries.get(id);
  const data = toPlainData({ config, status, ...toSummaryData(summary) });
  printResult(io, invocation, data, () => formatPipeline(pipeline, summary));
  return EXIT.ok;
}

function formatPipeline(
  { config, status }: GetPipelineResponse__Output,
  summary: Summary | undefined,
): string {
  if (config === null) return "";
  const sections = [
    formatOverview(config, status, summary),
    ...formatProblems(status),
    drawGraph([config], "text").trimEnd(),
    formatStages(config, status),
    ...formatLag(status),
    ...formatCaches(status),
    ...formatRecordsSent(status),
    ...formatStageOptions(config),
    ...formatStageConfigs(config),
    ...formatRejections(status),
  ];
  return sections.join("\n\n");
}

function formatOverview(
  config: PipelineConfig__Output,
  status: PipelineStatus__Output | null,
  summary: Summary | undefined,
): string {
  const codes = [...new Set(summary?.problems.map(({ code }) => code))].join(", ");
  const metadata = Object.entries(config.metadata).map(([key, value]) => `${key}=${value}`).sort();
  return formatFields([
    ["Pipeline", config.id],
    ["Name", config.name === config.id ? "" : config.name],
    ["Description", config.description],
    ["Enabled", config.enabled ? "yes" : "no"],
    ["Version", status?.version ?? ""],
    ["Created", formatTime(status?.created_at)],
    ["Updated", formatTime(status?.updated_at)],
    ["Metadata", metadata.join(", ")],
    ["Node", config.node_id === "0" ? "" : config.node_id],
    ["Runs on", status?.node_ids.map((id) => `node ${id}`).join(", ") ?? ""],
    ["Buffer", formatBuffer(config)],
    ["Dead letters", formatDeadLetterConfig(config)],
    ["Paused", status?.paused_stages.join(", ") ?? ""],
    ["Unhosted", status?.unhosted_stages.join(", ") ?? ""],
    ["Records", status?.ledger ? formatLedger(status.ledger) : ""],
    ["State", isFinished(config, status) ? "finished" : ""],
    ["Skipped", formatSkipped(status)],
    ["Last record", summary?.last_record_at ? formatTime(summary.last_record_at) : ""],
    ["Lag", summary === undefined ? "" : formatSummaryLag(summary)],
    ["Problems", codes && `${codes}; see "get problems ${config.id}"`],
  ]);
}

function formatBuffer({ max_buffered_records: limit, when_full }: PipelineConfig__Output): string {
  const overflow = when_full === "WHEN_FULL_DEAD_LETTER" ? "dead letters when full" : "";
  return [limit === "0" ? "" : `up to ${formatCount(limit, "record")}`, overflow]
    .filter(Boolean).join(", ");
}

function formatDeadLetterConfig({ dead_letter: config }: PipelineConfig__Output): string {
  if (config === null) return "";
  return [
    config.service_name,
    formatEndpoint(config.endpoint),
    hasDeadLetterService(config) ? config.keep && "also stored" : "stored",
    `after ${formatRetries(config.max_retries)}`,
    `backoff ${config.initial_backoff_ms} to ${config.max_backoff_ms} ms`,
  ].filter(Boolean).join(", ");
}

function formatStages(
  config: PipelineConfig__Output,
  status: PipelineStatus__Output | null,
): string {
  return formatTable(
    [
      ...["STAGE", "SERVICE", "ENDPOINT", "PROCESSED", "BUFFERED", "IN FLIGHT", "ERRORS"],
      ...["DEAD LETTERS", "LATENCY"],
    ],
    config.stages.map(({ id, stage_type, service_selector, endpoint, builtin }) => {
      const stage = status?.stage_statuses[id];
      const names = [
        id,
        service_selector?.service_name ?? "",
        builtin === "" ? formatEndpoint(endpoint) || "registered" : `built-in ${builtin}`,
      ];
      // Nothing is delivered to a source: zeros would read as if it had no records.
      if (stage_type === "STAGE_TYPE_SOURCE") return [...names, "", "", "", "", "", ""];
      return [
        ...names,
        stage?.records_processed ?? "0",
        stage?.records_buffered ?? "0",
        stage?.records_in_flight ?? "0",
        stage?.errors ?? "0",
        stage?.records_dead ?? "0",
        stage === undefined ? "" : `${stage.avg_latency_ms.toFixed(1)} ms`,
      ];
    }),
    "no stages",
  );
}

function formatRecordsSent(status: PipelineStatus__Output | null): string[] {
  const rows = Object.entries(status?.stage_statuses ?? {}).flatMap(([from, { records_sent }]) =>
    Object.entries(records_sent).map(([to, count]) => [from, to, count])
  );
  return rows.length === 0 ? [] : [formatTable(["FROM", "TO", "RECORDS SENT"], rows, "")];
}

function formatStageOptions({ stages }: PipelineConfig__Output): string[] {
  const rows = stages.flatMap((stage) =>
    changedOptions(parseStageOptions(stage)).flatMap(([[option, field], value]) => {
      if (field === undefined) return [[stage.id, option, String(value)]];
      return Object.entries(toCurrent(option, { [field]: value }))
        .map(([name, shown]) => [stage.id, `${option}.${name}`, String(shown)]);
    })
  );
  return rows.length === 0 ? [] : [formatTable(["STAGE", "OPTION", "VALUE"], rows, "")];
}

function formatStageConfigs({ stages }: PipelineConfig__Output): string[] {
  const rows = stages.flatMap(({ id, stage_type: type, builtin: name, config }) => {
    const role = type.replace("STAGE_TYPE_", "").toLowerCase();
    return Object.entries<unknown>(toCurrent(aliasScopeOf({ role, name }), config))
      .sort(([a], [b]) => a < b ? -1 : 1)
      .map(([key, value]) => [id, key, typeof value === "string" ? value : JSON.stringify(value)]);
  });
  return rows.length === 0 ? [] : [formatTable(["STAGE", "SETTING", "VALUE"], rows, "")];
}

function formatRejections(status: PipelineStatus__Output | null): string[] {
  const rows = (status?.rejections ?? []).map(({ sidecar_id, version, at, reason }) => [
    sidecar_id,
    version,
    formatTime(at),
    reason,
  ]);
  if (rows.length === 0) return [];
  return [formatTable(["REJECTED BY", "VERSION", "TIME", "REASON"], rows, "")];
}
