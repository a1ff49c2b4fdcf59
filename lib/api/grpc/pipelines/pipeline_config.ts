/** Converts pipeline specifications to protobuf messages, for the server and for clients. */
import type { Endpoint } from "../../../base/mod.ts";
import type { Condition, PipelineSpec, RoutingRule, Stage } from "../../../model/pipeline/mod.ts";
import type { Endpoint as WireEndpoint } from "../../../../proto/gen/conveyor_etl/common/Endpoint.ts";
import type { Condition as WireCondition } from "../../../../proto/gen/conveyor_etl/router/Condition.ts";
import type { PipelineConfig } from "../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { RoutingRule as WireRule } from "../../../../proto/gen/conveyor_etl/router/RoutingRule.ts";
import type { Stage as WireStage } from "../../../../proto/gen/conveyor_etl/router/Stage.ts";
import { toWireOptions } from "./stage_options.ts";
import { toWireEnum } from "../rpc/encoding/enum.ts";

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
    when_full: toWireEnum("WHEN_FULL", spec.whenFull),
    node_id: spec.nodeId,
    alerts: spec.alerts ? { silence_ms: spec.alerts.silenceMs, lag_ms: spec.alerts.lagMs } : null,
  };
}

function toStage(stage: Stage): WireStage {
  const { selector } = stage;
  return {
    id: stage.id,
    name: stage.name,
    stage_type: toWireEnum("STAGE_TYPE", stage.stageType),
    service_selector: {
      service_name: selector.serviceName,
      group_id: selector.groupId,
      labels: Object.fromEntries(selector.labels),
      load_balance: toWireEnum("LOAD_BALANCE", selector.loadBalance),
    },
    routing_rules: stage.routingRules.map(toRoutingRule),
    config: Object.fromEntries(stage.config),
    endpoint: toEndpoint(stage.endpoint),
    builtin: stage.builtin,
    ...toWireOptions(stage),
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
  }
}

function toEndpoint(endpoint: Endpoint | undefined): WireEndpoint | null {
  if (endpoint === undefined) return null;
  return { host: endpoint.host, port: endpoint.port, use_tls: endpoint.useTls };
}
