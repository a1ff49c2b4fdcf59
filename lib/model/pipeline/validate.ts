import { type FieldError, PIPELINE_LIMITS, REQUEST_LIMITS } from "../../base/mod.ts";
import { ConditionCompiler } from "./conditions.ts";
import { PipelineErrors, quote } from "./pipeline_errors.ts";
import type { DeadLetterConfig, Edge, PipelineSpec, RoutingRule, Stage } from "./spec.ts";
import { checkGraph, StageLinks } from "./stage_links.ts";
import { optionValue, STAGE_FIELDS } from "./stage_options.ts";

const ROOT = "config";

const METADATA_LIMITS = { entries: REQUEST_LIMITS.labels, valueBytes: REQUEST_LIMITS.textBytes };
const CONFIG_LIMITS = {
  entries: PIPELINE_LIMITS.configEntries,
  valueBytes: PIPELINE_LIMITS.configValueBytes,
};

type ValidationContext = {
  readonly errors: PipelineErrors;
  readonly conditions: ConditionCompiler;
  readonly links: StageLinks;
};

/**
 * Returns all errors of a pipeline. Paths are those of the gRPC request, for example
 * `config.stages[2].service_selector.service_name`. Never throws. If a list exceeds its limit, its
 * entries are not checked, which bounds the cost.
 */
export function validatePipeline(spec: PipelineSpec): FieldError[] {
  const errors = new PipelineErrors();
  errors.checkId(`${ROOT}.id`, spec.id);
  errors.checkName(`${ROOT}.name`, spec.name);
  errors.checkString(`${ROOT}.description`, spec.description);
  errors.checkMap(`${ROOT}.metadata`, spec.metadata, METADATA_LIMITS);
  if (spec.deadLetter !== undefined) checkDeadLetterConfig(errors, spec.deadLetter);
  const { maxBufferedRecords } = spec;
  errors.checkInteger(
    `${ROOT}.max_buffered_records`,
    maxBufferedRecords,
    0,
    PIPELINE_LIMITS.bufferedRecords,
  );
  errors.checkInteger(`${ROOT}.node_id`, spec.nodeId, 0, Number.MAX_SAFE_INTEGER);
  const { silenceMs = 0, lagMs = 0 } = spec.alerts ?? {};
  errors.checkInteger(`${ROOT}.alerts.silence_ms`, silenceMs, 0, PIPELINE_LIMITS.alertMs);
  errors.checkInteger(`${ROOT}.alerts.lag_ms`, lagMs, 0, PIPELINE_LIMITS.alertMs);
  if (checkCounts(errors, spec)) {
    const links = new StageLinks(spec.stages);
    const context = { errors, conditions: new ConditionCompiler(errors), links };
    checkUniqueIds(errors, spec.stages);
    spec.stages.forEach((stage, i) => checkStage(context, `${ROOT}.stages[${i}]`, stage));
    spec.edges.forEach((edge, i) => checkEdge(context, `${ROOT}.edges[${i}]`, edge));
    checkGraph(errors, ROOT, spec.stages, links);
  }
  return errors.list(ROOT);
}

/** Returns whether the stages, edges and rules can be checked one by one. */
function checkCounts(errors: PipelineErrors, { stages, edges }: PipelineSpec): boolean {
  if (stages.length === 0) errors.add(`${ROOT}.stages`, "is empty");
  const stagesFit = errors.checkCount(`${ROOT}.stages`, stages.length, PIPELINE_LIMITS.stages);
  const edgesFit = errors.checkCount(`${ROOT}.edges`, edges.length, PIPELINE_LIMITS.edges);
  if (!stagesFit || !edgesFit) return false;
  const ruleCount = stages.reduce((sum, { routingRules }) => sum + routingRules.length, 0);
  if (ruleCount <= PIPELINE_LIMITS.rules) return stages.length > 0;
  errors.add(
    `${ROOT}.stages`,
    `have ${ruleCount} routing rules, the limit is ${PIPELINE_LIMITS.rules}`,
  );
  return false;
}

function checkUniqueIds(errors: PipelineErrors, stages: readonly Stage[]): void {
  const firstIndexes = new Map<string, number>();
  stages.forEach(({ id }, i) => {
    const firstIndex = firstIndexes.get(id);
    if (firstIndex === undefined) firstIndexes.set(id, i);
    else if (id !== "") {
      const message = `duplicate stage id ${quote(id)} (also stages[${firstIndex}])`;
      errors.add(`${ROOT}.stages[${i}].id`, message);
    }
  });
}

function checkStage(context: ValidationContext, path: string, stage: Stage): void {
  const { errors } = context;
  const { selector, endpoint } = stage;
  errors.checkId(`${path}.id`, stage.id);
  errors.checkName(`${path}.name`, stage.name);
  const selectorPath = `${path}.service_selector`;
  const needsService = endpoint === undefined && stage.builtin === "";
  if (selector.serviceName === "" && (needsService || stage.stageType === "source")) {
    errors.add(`${selectorPath}.service_name`, "is missing");
  }
  errors.checkName(`${selectorPath}.service_name`, selector.serviceName);
  errors.checkName(`${selectorPath}.group_id`, selector.groupId);
  errors.checkMap(`${selectorPath}.labels`, selector.labels, METADATA_LIMITS);
  errors.checkMap(`${path}.config`, stage.config, CONFIG_LIMITS);
  if (endpoint !== undefined) errors.checkEndpoint(`${path}.endpoint`, endpoint);
  checkStageOptions(errors, path, stage);
  const names = new Set<string>();
  stage.routingRules.forEach((rule, i) => {
    const rulePath = `${path}.routing_rules[${i}]`;
    if (names.has(rule.name)) {
      errors.add(`${rulePath}.name`, `duplicate rule name ${quote(rule.name)}`);
    }
    if (rule.name !== "") names.add(rule.name);
    checkRule(context, rulePath, stage.id, rule);
  });
}

function checkStageOptions(errors: PipelineErrors, path: string, stage: Stage): void {
  const { builtin, endpoint } = stage;
  errors.checkName(`${path}.builtin`, builtin);
  if (builtin !== "" && endpoint !== undefined) {
    errors.add(`${path}.endpoint`, `must not be set for the built-in step ${quote(builtin)}`);
  }
  for (const field of STAGE_FIELDS) {
    if (field.kind !== "integer") continue;
    const value = Number(optionValue(stage, field));
    errors.checkInteger(`${path}.${field.wirePath.join(".")}`, value, 0, field.max);
  }
}

function checkRule(
  { errors, conditions, links }: ValidationContext,
  path: string,
  stageId: string,
  rule: RoutingRule,
): void {
  errors.checkName(`${path}.name`, rule.name);
  errors.checkInteger(`${path}.priority`, rule.priority, 0, 2 ** 32 - 1);
  conditions.compile(`${path}.condition`, rule.condition);
  const { targetStages } = rule;
  const targetsPath = `${path}.target_stages`;
  if (targetStages.length === 0) errors.add(targetsPath, "is empty");
  if (!errors.checkCount(targetsPath, targetStages.length, PIPELINE_LIMITS.ruleTargets)) return;
  const seen = new Set<string>();
  targetStages.forEach((target, i) => {
    const toPath = `${targetsPath}[${i}]`;
    if (seen.has(target)) errors.add(toPath, `duplicate stage ${quote(target)}`);
    else if (stageId !== "") {
      links.add(errors, { from: stageId, to: target, fromPath: path, toPath });
    }
    seen.add(target);
  });
}

function checkEdge(
  { errors, conditions, links }: ValidationContext,
  path: string,
  edge: Edge,
): void {
  const { fromStage: from, toStage: to } = edge;
  conditions.compile(`${path}.condition`, edge.condition);
  links.add(errors, { from, to, fromPath: `${path}.from_stage`, toPath: `${path}.to_stage` });
}

function checkDeadLetterConfig(errors: PipelineErrors, config: DeadLetterConfig): void {
  const path = `${ROOT}.dead_letter`;
  const { serviceName, endpoint, maxRetries, initialBackoff, maxBackoff } = config;
  errors.checkName(`${path}.service_name`, serviceName);
  errors.checkInteger(`${path}.max_retries`, maxRetries, 0, PIPELINE_LIMITS.retries);
  errors.checkInteger(`${path}.initial_backoff_ms`, initialBackoff, 0, PIPELINE_LIMITS.backoffMs);
  errors.checkInteger(`${path}.max_backoff_ms`, maxBackoff, 0, PIPELINE_LIMITS.backoffMs);
  if (maxBackoff !== 0 && maxBackoff < initialBackoff) {
    const message = `must be at least initial_backoff_ms (${initialBackoff}), got ${maxBackoff}`;
    errors.add(`${path}.max_backoff_ms`, message);
  }
  if (endpoint !== undefined) errors.checkEndpoint(`${path}.endpoint`, endpoint);
  if (config.builtIn !== undefined) {
    errors.checkMap(`${path}.config`, config.builtIn.config, CONFIG_LIMITS);
  }
}
