import type { Endpoint } from "../../base/mod.ts";
import type { StageProgress } from "../../delivery/mod.ts";
import type {
  Condition,
  LoadBalance,
  Ordering,
  PipelineSpec,
  RoutingRule,
  Stage,
  StageType,
  WhenFull,
} from "../../pipeline/mod.ts";
import { getPause, type Pipeline } from "../../state/mod.ts";
import { stageWarnings } from "../../steps/mod.ts";
import type { Endpoint as WireEndpoint } from "../../../proto/gen/conveyor_etl/common/Endpoint.ts";
import type { Condition as WireCondition } from "../../../proto/gen/conveyor_etl/router/Condition.ts";
import type { Ledger } from "../../../proto/gen/conveyor_etl/router/Ledger.ts";
import type { PipelineConfig } from "../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { PipelineStatus } from "../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import type { RoutingRule as WireRule } from "../../../proto/gen/conveyor_etl/router/RoutingRule.ts";
import type { Stage as WireStage } from "../../../proto/gen/conveyor_etl/router/Stage.ts";
import type { StageStatus } from "../../../proto/gen/conveyor_etl/router/StageStatus.ts";
import type { RecordLedger, StageDetails } from "../rpc/handler_context.ts";
import { toHeldPartition } from "../rpc/held_partition.ts";
import type { Hosting } from "./hosting.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";

const STAGE_TYPE_TO_WIRE = {
  source: "STAGE_TYPE_SOURCE",
  transform: "STAGE_TYPE_TRANSFORM",
  sink: "STAGE_TYPE_SINK",
} as const satisfies Record<StageType, string>;

const LOAD_BALANCE_TO_WIRE = {
  round_robin: "LOAD_BALANCE_ROUND_ROBIN",
  least_connections: "LOAD_BALANCE_LEAST_CONNECTIONS",
  weighted_random: "LOAD_BALANCE_WEIGHTED_RANDOM",
  consistent_hash: "LOAD_BALANCE_CONSISTENT_HASH",
} as const satisfies Record<LoadBalance, string>;

const ORDERING_TO_WIRE = {
  partition: "ORDERING_PARTITION",
  none: "ORDERING_NONE",
} as const satisfies Record<Ordering, string>;

const WHEN_FULL_TO_WIRE = {
  pause: "WHEN_FULL_PAUSE",
  dead_letter: "WHEN_FULL_DEAD_LETTER",
} as const satisfies Record<WhenFull, string>;

export function toPipelineConfig(spec: PipelineSpec): PipelineConfig {
  const { deadLetter } = spec;
  return {
    id: spec.id,
    name: spec.name,
    description: spec.description,
    stages: spec.stages.map(toStage),
    edges: spec.edges.map(({ fromStage, toStage, condition }) => ({
      from_stage: fromStage,
      to_stage: toStage,
      condition: toOptionalCondition(condition),
    })),
    enabled: spec.enabled,
    metadata: Object.fromEntries(spec.metadata),
    dead_letter: deadLetter === undefined ? null : {
      service_name: deadLetter.serviceName,
      max_retries: deadLetter.maxRetries,
      initial_backoff_ms: deadLetter.initialBackoff,
      max_backoff_ms: deadLetter.maxBackoff,
      endpoint: toEndpoint(deadLetter.endpoint),
      keep: deadLetter.keep,
      builtin: deadLetter.builtIn?.builtin ?? "",
      config: Object.fromEntries(deadLetter.builtIn?.config ?? []),
    },
    max_buffered_records: spec.maxBufferedRecords,
    when_full: WHEN_FULL_TO_WIRE[spec.whenFull],
    node_id: spec.nodeId,
  };
}

/** `progress` is keyed by stage id and omits stages without any records. */
export function toPipelineStatus(
  pipeline: Pipeline,
  progress: ReadonlyMap<string, StageProgress & StageDetails>,
  ledger: RecordLedger | undefined,
  hosting: Hosting,
): PipelineStatus {
  const { spec, version, createdAt, updatedAt } = pipeline;
  const stages = spec.stages.map((stage): [string, StageStatus] => {
    const { id } = stage;
    const warnings = [...stageWarnings(spec, stage), ...progress.get(id)?.warnings ?? []];
    const healthy_instances = hosting.healthyInstances.get(id) ?? 0;
    return [id, { ...toStageStatus(progress.get(id)), healthy_instances, warnings }];
  });
  return {
    enabled: spec.enabled,
    version,
    created_at: toTimestamp(createdAt),
    updated_at: toTimestamp(updatedAt),
    stage_statuses: Object.fromEntries(stages),
    paused_stages: spec.stages.map(({ id }) => id)
      .filter((stageId) => getPause(pipeline, stageId) !== undefined),
    unhosted_stages: [...hosting.unhostedStages],
    rejections: hosting.rejections.map(({ sidecarId, version, reason, at }) => ({
      sidecar_id: sidecarId,
      version,
      reason,
      at: toTimestamp(at),
    })),
    ledger: ledger === undefined ? null : toLedger(ledger),
  };
}

function toLedger(ledger: RecordLedger): Ledger {
  const { accepted, delivered, filtered, dead, waiting, replays, held, lost } = ledger;
  return {
    ...{ accepted, delivered, filtered, dead, waiting },
    held: held.map(toHeldPartition),
    lost: lost.map(toHeldPartition),
    replays_waiting: replays.waiting,
    replays_failed: replays.failed,
  };
}

function toStageStatus(progress: StageProgress & StageDetails | undefined): StageStatus {
  if (progress === undefined) return {};
  const { lastErrorAt, blockedSince } = progress;
  return {
    records_processed: progress.processed,
    records_buffered: progress.buffered,
    errors: progress.errors,
    avg_latency_ms: progress.averageLatency,
    records_in_flight: progress.inFlight,
    records_dead: progress.dead,
    oldest_buffered_ms: Math.round(progress.oldestBuffered),
    last_error: progress.lastError ?? "",
    last_error_at: lastErrorAt === undefined ? null : toTimestamp(lastErrorAt),
    blocked_by: progress.blockedBy ?? "",
    blocked_since: blockedSince === undefined ? null : toTimestamp(blockedSince),
    records_sent: progress.recordsSent ?? {},
    records_skipped: progress.skipped ?? 0,
  };
}

function toStage(stage: Stage): WireStage {
  const { selector } = stage;
  return {
    id: stage.id,
    name: stage.name,
    stage_type: STAGE_TYPE_TO_WIRE[stage.stageType],
    service_selector: {
      service_name: selector.serviceName,
      group_id: selector.groupId,
      labels: Object.fromEntries(selector.labels),
      load_balance: LOAD_BALANCE_TO_WIRE[selector.loadBalance],
    },
    routing_rules: stage.routingRules.map(toRoutingRule),
    parallelism: stage.parallelism,
    config: Object.fromEntries(stage.config),
    endpoint: toEndpoint(stage.endpoint),
    builtin: stage.builtin,
    ordering: ORDERING_TO_WIRE[stage.ordering],
    batch: { max_records: stage.batch.maxRecords, max_wait_ms: stage.batch.maxWaitMs },
    max_records_per_second: stage.maxRecordsPerSecond,
  };
}

function toRoutingRule({ name, condition, targetStages, priority }: RoutingRule): WireRule {
  return {
    name,
    condition: toOptionalCondition(condition),
    target_stages: [...targetStages],
    priority,
  };
}

function toOptionalCondition(condition: Condition | undefined): WireCondition | null {
  return condition === undefined ? null : toCondition(condition);
}

function toCondition(condition: Condition): WireCondition {
  switch (condition.type) {
    case "always":
      return { always: "" };
    case "record_type":
      return { record_type: condition.recordType };
    case "metadata_match":
      return { metadata_match: { key: condition.key, pattern: condition.pattern } };
    case "expression":
      return { expression: condition.expression };
    case "and":
      return { and: { conditions: condition.conditions.map(toCondition) } };
    case "or":
      return { or: { conditions: condition.conditions.map(toCondition) } };
    case "not":
      return { not: { condition: toCondition(condition.condition) } };
    default: {
      const rest: never = condition;
      return rest;
    }
  }
}

function toEndpoint(endpoint: Endpoint | undefined): WireEndpoint | null {
  if (endpoint === undefined) return null;
  return { host: endpoint.host, port: endpoint.port, use_tls: endpoint.useTls };
}
