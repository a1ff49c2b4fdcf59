/** Converts pipeline requests; throws `invalid_argument` that lists all errors. */
import { type Endpoint, invalidArgument, PIPELINE_LIMITS } from "../../../base/mod.ts";
import {
  alertsField,
  type DeadLetterConfig,
  type Edge,
  PIPELINE_DEFAULTS,
  type PipelineSpec,
  type RoutingRule,
  type ServiceSelector,
  type Stage,
  validatePipeline,
} from "../../../model/pipeline/mod.ts";
import type {
  CreatePipeline,
  DeletePipeline,
  SetPipelineEnabled,
  UpdatePipeline,
} from "../../../cluster/state/mod.ts";
import { validateSteps } from "../../../engine/catalog/mod.ts";
import type { Endpoint__Output } from "../../../../proto/gen/conveyor_etl/common/Endpoint.ts";
import type { CreatePipelineRequest__Output } from "../../../../proto/gen/conveyor_etl/router/CreatePipelineRequest.ts";
import type { DeadLetter__Output } from "../../../../proto/gen/conveyor_etl/router/DeadLetter.ts";
import type { DeletePipelineRequest__Output } from "../../../../proto/gen/conveyor_etl/router/DeletePipelineRequest.ts";
import type { Edge__Output } from "../../../../proto/gen/conveyor_etl/router/Edge.ts";
import type { PipelineConfig__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { RoutingRule__Output } from "../../../../proto/gen/conveyor_etl/router/RoutingRule.ts";
import type { ServiceSelector__Output } from "../../../../proto/gen/conveyor_etl/router/ServiceSelector.ts";
import type { Stage__Output } from "../../../../proto/gen/conveyor_etl/router/Stage.ts";
import type { UpdatePipelineRequest__Output } from "../../../../proto/gen/conveyor_etl/router/UpdatePipelineRequest.ts";
import { checkId, checkSize, parseEnum, RequestErrors, requireId } from "../rpc/validation.ts";
import { parseCondition } from "./condition_requests.ts";
import { parseStageOptions } from "./stage_options.ts";
import { byWireName } from "../rpc/encoding/enum.ts";

const STAGE_TYPE_FROM_WIRE = byWireName("STAGE_TYPE", ["source", "transform", "sink"]);

const LOAD_BALANCE_FROM_WIRE = byWireName("LOAD_BALANCE", [
  "round_robin",
  "least_connections",
  "weighted_random",
  "consistent_hash",
], "round_robin");

const WHEN_FULL_FROM_WIRE = byWireName("WHEN_FULL", ["pause", "dead_letter"], "pause");

const NO_SELECTOR: ServiceSelector = {
  serviceName: "",
  groupId: "",
  labels: new Map(),
  loadBalance: "round_robin",
};

export function parseCreatePipeline(
  { config }: CreatePipelineRequest__Output,
  requestBytes: number,
): CreatePipeline {
  const spec = parseValidSpec(new RequestErrors(), config, requestBytes);
  return { type: "create_pipeline", spec };
}

/** The id may be omitted in the config. */
export function parseUpdatePipeline(
  { pipeline_id, config, expected_version }: UpdatePipelineRequest__Output,
  requestBytes: number,
): UpdatePipeline {
  const errors = new RequestErrors();
  checkId(errors, "pipeline_id", pipeline_id);
  const given = config?.id === "" ? { ...config, id: pipeline_id } : config;
  if (given !== null && given.id !== pipeline_id) {
    errors.add("config.id", "must be equal to pipeline_id: the id of a pipeline cannot change");
  }
  const spec = parseValidSpec(errors, given, requestBytes);
  return { type: "update_pipeline", spec, expectedVersion: BigInt(expected_version) };
}

export function parseDeletePipeline(request: DeletePipelineRequest__Output): DeletePipeline {
  return {
    type: "delete_pipeline",
    pipelineId: requireId("pipeline_id", request.pipeline_id),
    force: request.force,
    expectedVersion: BigInt(request.expected_version),
  };
}

export function parseSetPipelineEnabled(
  request: { readonly pipeline_id: string },
  enabled: boolean,
): SetPipelineEnabled {
  const pipelineId = requireId("pipeline_id", request.pipeline_id);
  return { type: "set_pipeline_enabled", pipelineId, enabled };
}

/** An empty stage id stands for the whole pipeline. */
export function parseStageId(
  { pipeline_id, stage_id }: { readonly pipeline_id: string; readonly stage_id: string },
): { readonly pipelineId: string; readonly stageId: string } {
  const errors = new RequestErrors();
  checkId(errors, "pipeline_id", pipeline_id);
  if (stage_id !== "") checkId(errors, "stage_id", stage_id);
  errors.throwIfAny();
  return { pipelineId: pipeline_id, stageId: stage_id };
}

/** For clients. Returns undefined if the pipeline is not valid in this version. */
export function parsePipelineConfig(config: PipelineConfig__Output): PipelineSpec | undefined {
  const errors = new RequestErrors();
  const spec = parseSpec(errors, config);
  return errors.list.length === 0 ? spec : undefined;
}

/** Also throws the errors that `errors` has already. */
export function parseValidSpec(
  errors: RequestErrors,
  config: PipelineConfig__Output | null,
  requestBytes: number,
): PipelineSpec {
  checkSize(errors, "config", requestBytes, PIPELINE_LIMITS.bytes);
  if (config === null) {
    errors.add("config", "is missing");
    throw invalidArgument(errors.list);
  }
  const spec = parseSpec(errors, config);
  const found = validatePipeline(spec);
  for (const { path, message } of found.length > 0 ? found : validateSteps(spec)) {
    errors.add(path, message);
  }
  errors.throwIfAny();
  return spec;
}

/** 64-bit numbers above 2^53 lose precision, but are far beyond their limits anyway. */
function parseSpec(errors: RequestErrors, config: PipelineConfig__Output): PipelineSpec {
  // If there are too many entries, `validatePipeline` reports that instead of their errors.
  const errorsWithin = (count: number, limit: number) =>
    count > limit ? new RequestErrors() : errors;
  const stageErrors = errorsWithin(config.stages.length, PIPELINE_LIMITS.stages);
  const edgeErrors = errorsWithin(config.edges.length, PIPELINE_LIMITS.edges);
  const whenFull = parseEnum(errors, "config.when_full", WHEN_FULL_FROM_WIRE, config.when_full);
  return {
    id: config.id,
    name: config.name,
    description: config.description,
    stages: config.stages.map((stage, i) => parseStage(stageErrors, `config.stages[${i}]`, stage)),
    edges: config.edges.map((edge, i) => parseEdge(edgeErrors, `config.edges[${i}]`, edge)),
    enabled: config.enabled,
    metadata: toMap(config.metadata),
    deadLetter: config.dead_letter === null ? undefined : parseDeadLetter(config.dead_letter),
    maxBufferedRecords: Number(config.max_buffered_records),
    whenFull: whenFull ?? PIPELINE_DEFAULTS.whenFull,
    nodeId: Number(config.node_id),
    ...alertsField(Number(config.alerts?.silence_ms ?? 0), Number(config.alerts?.lag_ms ?? 0)),
  };
}

function parseStage(errors: RequestErrors, path: string, stage: Stage__Output): Stage {
  const stageType = parseEnum(errors, `${path}.stage_type`, STAGE_TYPE_FROM_WIRE, stage.stage_type);
  const options = parseStageOptions(stage, errors, path);
  return {
    id: stage.id,
    name: stage.name,
    stageType: stageType ?? "transform",
    selector: stage.service_selector === null
      ? NO_SELECTOR
      : parseSelector(errors, `${path}.service_selector`, stage.service_selector),
    routingRules: stage.routing_rules.map((rule, i) =>
      parseRoutingRule(errors, `${path}.routing_rules[${i}]`, rule)
    ),
    config: toMap(stage.config),
    endpoint: parseEndpoint(stage.endpoint),
    builtin: stage.builtin,
    ...options,
  };
}

function parseSelector(
  errors: RequestErrors,
  path: string,
  selector: ServiceSelector__Output,
): ServiceSelector {
  const loadBalance = parseEnum(
    errors,
    `${path}.load_balance`,
    LOAD_BALANCE_FROM_WIRE,
    selector.load_balance,
  );
  return {
    serviceName: selector.service_name,
    groupId: selector.group_id,
    labels: toMap(selector.labels),
    loadBalance: loadBalance ?? "round_robin",
  };
}

function parseRoutingRule(
  errors: RequestErrors,
  path: string,
  rule: RoutingRule__Output,
): RoutingRule {
  return {
    name: rule.name,
    condition: parseCondition(errors, `${path}.condition`, rule.condition),
    targetStages: rule.target_stages,
    priority: rule.priority,
  };
}

function parseEdge(errors: RequestErrors, path: string, edge: Edge__Output): Edge {
  return {
    fromStage: edge.from_stage,
    toStage: edge.to_stage,
    condition: parseCondition(errors, `${path}.condition`, edge.condition),
  };
}

function parseDeadLetter(given: DeadLetter__Output): DeadLetterConfig {
  return {
    serviceName: given.service_name,
    maxRetries: given.max_retries,
    initialBackoff: Number(given.initial_backoff_ms),
    maxBackoff: Number(given.max_backoff_ms),
    endpoint: parseEndpoint(given.endpoint),
    keep: given.keep,
    builtIn: given.builtin === ""
      ? undefined
      : { builtin: given.builtin, config: toMap(given.config) },
  };
}

function parseEndpoint(given: Endpoint__Output | null): Endpoint | undefined {
  if (given === null) return undefined;
  return { host: given.host, port: given.port, useTls: given.use_tls };
}

function toMap(given: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(given));
}
