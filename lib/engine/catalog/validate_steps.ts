import type { FieldError } from "../../base/mod.ts";
import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import { isExactlyOnce, type PipelineSpec, type Stage } from "../../model/pipeline/mod.ts";
import { whyNotExactlyOnce } from "../../databases/mod.ts";
import {
  checkOptions,
  type Finding,
  fromStageConfig,
  validateOptions,
  writtenOptions,
} from "../../steps/mod.ts";
import { findStep, STEPS } from "./steps.ts";
import { sinksOf } from "./sinks.ts";
import { isUnstatedFilter } from "./mirror_filters.ts";
import { replicaOptionsOf } from "./target_tables.ts";
import { validateServiceConfig } from "./service_config.ts";
import { checkWithoutValues, listOpenOptions, NO_PERIOD, type StepUse } from "./step_values.ts";

const NO_VARIABLES = "has ${env.…}, which only `once` and a `kind: Job` fill in; on a node, give " +
  "the whole option as a reference, such as { env: NAME }";

/** Errors of the built-in steps of a pipeline, with paths as those of `validatePipeline`. */
export function validateSteps(spec: PipelineSpec): FieldError[] {
  return checkSteps(spec).filter(({ severity }) => severity === "error")
    .map(({ path, message }) => ({ path, message }));
}

/** The errors of `validateSteps`, and warnings. */
export function checkSteps(spec: PipelineSpec): Finding[] {
  const { id, stages, deadLetter } = spec;
  const sink = deadLetter?.builtIn;
  const ofSink = sink === undefined ? [] : checkStep({ stageType: "sink", ...sink });
  if (sink && isExactlyOnce(sink)) ofSink.push(refuseExactlyOnce("is not for dead letters"));
  const ofStages = stages.flatMap((stage, i) => {
    if (stage.builtin === "") {
      return validateServiceConfig(stage).map((it) => below(`config.stages[${i}]`, asError(it)));
    }
    const findings = checkStep(stage);
    if (stage.stageType === "source") findings.push(...validateSourceId(id, stage).map(asError));
    if (stage.stageType === "source") findings.push(...checkLoop(spec, stage));
    if (stage.stageType === "sink") {
      findings.push(...checkDeletes(spec, stage), ...checkSync(spec, stage));
    }
    if (stage.stageType === "transform") findings.push(...checkFilter(spec, stage));
    const obstacle = isExactlyOnce(stage) &&
      whyNotExactlyOnce(spec, stage, (name) => findStep("source", name));
    if (obstacle) findings.push(refuseExactlyOnce(obstacle));
    return findings.map((finding) => below(`config.stages[${i}]`, finding));
  });
  return [...ofStages, ...ofSink.map((finding) => below("config.dead_letter", finding))];
}

/** Expressions are compiled for a check, and every status needs its result. */
const FINDINGS = new WeakMap<PipelineSpec, readonly Finding[]>();

/** Returns the warnings of `checkSteps` for a stage of a stored pipeline. */
export function stageWarnings(spec: PipelineSpec, stage: Stage): string[] {
  const prefix = `config.stages[${spec.stages.indexOf(stage)}].`;
  const errors = canBlock(stage) ? [] : describeFindings(spec, prefix, "error");
  return [...errors, ...describeFindings(spec, prefix, "warning")];
}

/** Returns the errors that block a stage of a stored pipeline. Any other id is that of its `dlq`. */
export function whyRefused(spec: PipelineSpec, stageId: string): string | undefined {
  const index = spec.stages.findIndex(({ id }) => id === stageId);
  if (spec.stages.some((it) => it.id === stageId && !canBlock(it))) return undefined;
  const prefix = index < 0 ? "config.dead_letter." : `config.stages[${index}].`;
  return describeFindings(spec, prefix, "error").join("; ") || undefined;
}

/** A node does not run a source that pushes its records. */
function canBlock({ stageType, builtin }: Stage): boolean {
  return stageType !== "source" || builtin !== "";
}

function describeFindings(
  spec: PipelineSpec,
  parent: string,
  severity: Finding["severity"],
): string[] {
  const findings = FINDINGS.getOrInsertComputed(
    spec,
    () => [...checkSteps(spec), ...findOpenOptions(spec).map(asError)],
  );
  const prefix = `${parent}config.`;
  return findings.filter((it) => it.severity === severity && it.path.startsWith(prefix))
    .map(({ path, message }) => `${path.slice(prefix.length)}: ${message}`);
}

function asError(error: FieldError): Finding {
  return { ...error, severity: "error" };
}

function refuseExactlyOnce(message: string): Finding {
  return asError({ path: "config.exactlyOnce", message });
}

function below(parent: string, finding: Finding): Finding {
  return { ...finding, path: `${parent}.${finding.path}` };
}

/** The stages of the pipeline, and its sink for dead letters. */
export function stepsOf({ stages, deadLetter }: PipelineSpec): readonly StepUse[] {
  const sink = deadLetter?.builtIn;
  return sink === undefined ? stages : [...stages, { stageType: "sink", ...sink }];
}

/** The steps of the pipeline that belong to one machine. */
export function localSteps(spec: PipelineSpec): string[] {
  return stepsOf(spec)
    .filter(({ stageType, builtin }) => findStep(stageType, builtin)?.files?.isLocal)
    .map(({ builtin }) => builtin);
}

/** Errors of the steps that no node can run. The options are valid. */
export function validateForNodes(spec: PipelineSpec): FieldError[] {
  const open = findOpenOptions(spec);
  if (open.length > 0) return open;
  return spec.stages.flatMap(({ stageType, builtin, config }, i) => {
    const kind = findStep(stageType, builtin);
    const message = kind?.whyJobOnly?.(writtenOptions(kind, config));
    return message === undefined ? [] : { path: `config.stages[${i}].config`, message };
  });
}

/** Only a job fills in variables and periods, so a node would use their placeholders as text. */
function findOpenOptions(spec: PipelineSpec): FieldError[] {
  return stepsOf(spec).flatMap((step, i) => {
    const parent = i < spec.stages.length ? `config.stages[${i}]` : "config.dead_letter";
    return listOpenOptions(step).slice(0, 1).map(({ option, needs }) => ({
      path: `${parent}.config.${option}`,
      message: needs === "period" ? NO_PERIOD : NO_VARIABLES,
    }));
  });
}

/** Errors of the node to which a pipeline belongs. Workers come and go, so none is such a node. */
export function validateNode(
  spec: PipelineSpec,
  members: readonly { readonly nodeId: number; readonly role: string }[],
): FieldError[] {
  const path = "config.node_id";
  const nodeIds = members.filter(({ role }) => role !== "worker").map(({ nodeId }) => nodeId);
  if (members.some(({ nodeId, role }) => nodeId === spec.nodeId && role === "worker")) {
    const message = `node ${spec.nodeId} is a worker, whose id ends when it stops; name a voter: ` +
      nodeIds.join(", ");
    return [{ path, message }];
  }
  if (spec.nodeId > 0) {
    if (nodeIds.includes(spec.nodeId)) return [];
    const message = `node ${spec.nodeId} is not a member of the cluster, which has the nodes ` +
      nodeIds.join(", ");
    return [{ path, message }];
  }
  const [step] = localSteps(spec);
  if (step === undefined || members.length < 2) return [];
  const message = `is missing; the step ${step} uses files of one machine: set node to the id of ` +
    "the node that has them";
  return [{ path, message }];
}

function checkStep({ stageType, builtin, config }: StepUse): Finding[] {
  const kind = findStep(stageType, builtin);
  if (kind === undefined) {
    const names = STEPS.filter(({ role }) => role === stageType).map(({ name }) => name);
    const hint = didYouMean(closestMatch(builtin, names)) || `; use ${names.join(", ")}`;
    const message = `unknown built-in ${stageType} ${JSON.stringify(builtin)}${hint}`;
    return [asError({ path: "builtin", message })];
  }
  const findings = checkWithoutValues(kind, config, (known) => {
    const options = fromStageConfig(known);
    const errors = validateOptions(kind, options).map(asError);
    return errors.length > 0 ? errors : checkOptions(kind, options);
  });
  return findings.map((finding) => below("config", finding));
}

/** A pipeline that reads its own output would never end. */
function checkLoop(spec: PipelineSpec, source: Stage): readonly Finding[] {
  return findStep("source", source.builtin)?.checkLoop?.(source, sinksOf(spec)) ?? [];
}

/** Options with which a SQL sink cannot become equal to a source of changes. */
function checkDeletes({ stages }: PipelineSpec, stage: Stage): Finding[] {
  const options = replicaOptionsOf(stage);
  const hasChanges = stages.some((it) => findStep("source", it.builtin)?.changes);
  if (!hasChanges || options === undefined) return [];
  if (options.deletes === "unset") {
    const message = "is missing, and the source has changes; set it to true to delete rows as " +
      "the source does, or to false to keep them";
    return [asError({ path: "config.deletes", message })];
  }
  if (options.deletes !== "yes") return [];
  const unordered = stages.find((it) =>
    it.ordering === "none" && (it === stage || it.stageType === "transform")
  );
  if (unordered === undefined) return [];
  const message =
    `stage ${unordered.id} has \`ordering: none\`, so older values can win; remove that option`;
  return [{ severity: "warning", path: "config.deletes", message }];
}

function checkSync({ stages }: PipelineSpec, { config }: Stage): Finding[] {
  if (!config.has("replaceWhere")) return [];
  if (!stages.some((it) => it.stageType === "source" && it.config.get("sync") === "true")) {
    return [];
  }
  const message = "cannot be combined with the sync of the source; remove one";
  return [asError({ path: "config.replaceWhere", message })];
}

function checkFilter(spec: PipelineSpec, stage: Stage): Finding[] {
  if (!isUnstatedFilter(spec, stage)) return [];
  const message = "is missing, and the pipeline is a mirror; set it to true to delete a row that " +
    "stops passing, or to false to keep its old values";
  return [asError({ path: "config.deletes", message })];
}

/** Offsets and positions belong to a source id, so no two stages may share one. */
function validateSourceId(pipelineId: string, { id, selector }: Stage): FieldError[] {
  const expected = sourceIdOf(pipelineId, id);
  if (selector.serviceName === expected) return [];
  const message = `must be ${JSON.stringify(expected)} for a built-in source`;
  return [{ path: "service_selector.service_name", message }];
}

/** The source id of records that a built-in source reads. */
export function sourceIdOf(pipelineId: string, stageId: string): string {
  return `${pipelineId}/${stageId}`;
}
