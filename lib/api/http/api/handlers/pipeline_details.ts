import type { PipelineConfig__Output } from "../../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { PipelineStatus__Output } from "../../../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import type { Stage__Output } from "../../../../../proto/gen/conveyor_etl/router/Stage.ts";
import type { StageStatus__Output } from "../../../../../proto/gen/conveyor_etl/router/StageStatus.ts";
import { formatCondition } from "../../../operations/mod.ts";
import { mapFigures } from "../../../../base/mod.ts";
import { findStep } from "../../../../engine/catalog/mod.ts";
import type { Edge, Ledger, Pipeline, PipelineState, PipelineSummary, Stage } from "../contract.ts";
import { toAddress, toEnum, toHeldPartition, toTime } from "../convert.ts";
import type { RateMeter } from "../rate_meter.ts";

export function toPipeline(
  summary: PipelineSummary,
  config: PipelineConfig__Output,
  status: PipelineStatus__Output,
  rates: RateMeter,
): Pipeline {
  const { ledger, vanished_input: vanished } = status;
  const paused = new Set(status.paused_stages);
  return {
    ...summary,
    description: config.description,
    revision: Number(status.revision),
    manifest_files: status.manifest_files,
    when_full: config.when_full === "WHEN_FULL_DEAD_LETTER" ? "dead_letter" : "pause",
    created_at: toTime(status.created_at) ?? UNKNOWN_TIME,
    updated_at: toTime(status.updated_at) ?? UNKNOWN_TIME,
    node_ids: status.node_ids.map(Number),
    max_backlog: Number(config.max_buffered_records) || null,
    stages: config.stages.map((stage) => {
      const stageStatus = status.stage_statuses[stage.id];
      const shown = toStage(config, stage, stageStatus, paused.has(stage.id), rates);
      const { state } = summary;
      const isMissing = shown.type === "source" && ["held", "lost", "off"].includes(state);
      const isShared = shown.state === "flowing" && (state === "finished" || isMissing);
      return isShared ? { ...shown, state } : shown;
    }),
    edges: toEdges(config, status, rates),
    ledger: toLedger(ledger),
    held: ledger?.held.map(toHeldPartition) ?? [],
    lost: ledger?.lost.map(toHeldPartition) ?? [],
    vanished_input: vanished && {
      notices: vanished.notices.map(({ stage_id, message, time }) => ({
        stage_id,
        message,
        at: toTime(time) ?? UNKNOWN_TIME,
      })),
      omitted: Number(vanished.omitted),
      last_number: Number(vanished.last_number),
    },
    unreachable_nodes: ledger?.unreachable_nodes.map(Number) ?? [],
    unhosted_stages: status.unhosted_stages,
    rejections: status.rejections.map(({ sidecar_id, version, reason, at }) => {
      return { sidecar_id, version: Number(version), reason, at: toTime(at) ?? UNKNOWN_TIME };
    }),
  };
}

/** Stored times are always set. */
const UNKNOWN_TIME = new Date(0).toISOString();

function toStage(
  { id: pipelineId }: PipelineConfig__Output,
  stage: Stage__Output,
  status: StageStatus__Output | undefined,
  isPaused: boolean,
  rates: RateMeter,
): Stage {
  const { id, name, builtin, endpoint, config, parallelism } = stage;
  const source = stage.stage_type === "STAGE_TYPE_SOURCE" ? findStep("source", builtin) : undefined;
  const isRegistered = builtin === "" && endpoint === null;
  const processed = Number(status?.records_processed ?? 0);
  const errorAt = toTime(status?.last_error_at);
  return {
    id,
    name,
    type: toEnum(stage.stage_type, "STAGE_TYPE_"),
    builtin,
    service: builtin === "" ? stage.service_selector?.service_name ?? "" : "",
    endpoint: toAddress(endpoint),
    push_path: source?.push?.path?.(new Map(Object.entries(config)), pipelineId) ?? "",
    config,
    parallelism,
    healthy_instances: isRegistered ? status?.healthy_instances ?? 0 : null,
    state: stageStateOf(status, isPaused),
    blocked_by: status?.blocked_by ?? "",
    blocked_since: toTime(status?.blocked_since),
    last_error: status === undefined || errorAt === null
      ? null
      : { message: status.last_error, at: errorAt, is_past: status.last_error_is_past },
    warnings: status?.warnings ?? [],
    lag: (status?.lag ?? []).map((it) => ({ ...it, records: Number(it.records) })),
    log_lag: status?.log_lag
      ? { bytes: Number(status.log_lag.bytes), ms: Number(status.log_lag.ms) }
      : null,
    ...mapFigures("api", ({ wire }) => Number(status?.[wire] ?? 0)),
    processed_per_second: rates.read(JSON.stringify([pipelineId, id]), processed),
    latency_ms: status?.avg_latency_ms ?? 0,
  };
}

function stageStateOf(status: StageStatus__Output | undefined, isPaused: boolean): PipelineState {
  if (isPaused) return "paused";
  if (status === undefined) return "flowing";
  if (status.blocked_by !== "") return "blocked";
  if (status.records_dead !== "0") return "dead";
  return status.finished ? "finished" : "flowing";
}

/** Edges, and the routing rules of stages, which lead on as well. */
function toEdges(
  { id: pipelineId, edges, stages }: PipelineConfig__Output,
  { stage_statuses }: PipelineStatus__Output,
  rates: RateMeter,
): Edge[] {
  const rules = stages.flatMap(({ id, routing_rules }) =>
    routing_rules.flatMap(({ condition, target_stages }) =>
      target_stages.map((to_stage) => ({ from_stage: id, to_stage, condition }))
    )
  );
  return [...edges, ...rules].map(({ from_stage: from, to_stage: to, condition }) => {
    const records = Number(stage_statuses[from]?.records_sent[to] ?? 0);
    return {
      from,
      to,
      condition: formatCondition(condition),
      records,
      records_per_second: rates.read(JSON.stringify([pipelineId, from, to]), records),
    };
  });
}

function toLedger(ledger: PipelineStatus__Output["ledger"]): Ledger {
  return {
    accepted: Number(ledger?.accepted ?? 0),
    delivered: Number(ledger?.delivered ?? 0),
    filtered: Number(ledger?.filtered ?? 0),
    dead: Number(ledger?.dead ?? 0),
    waiting: Number(ledger?.waiting ?? 0),
  };
}
