/** Fills in what a job knows only when it runs: the variables of its process, and its period. */
import { ConveyorError, type FieldError, type Millis } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { Config } from "../../steps/mod.ts";
import {
  bindStep,
  listOpenOptions,
  SAMPLE_PERIOD,
  type StepUse,
  valuesFrom,
} from "./step_values.ts";
import { findStep } from "./steps.ts";
import { stepsOf, validateSteps } from "./validate_steps.ts";

export interface JobValues {
  env: (name: string) => string | undefined;
  period: { start: Millis; end: Millis } | undefined;
  timeZone: string;
}

/** A path of `validateSteps`: the position of the stage, if it is not the `dlq`, and the option. */
const OPTION_PATH = /^config\.(?:stages\[(\d+)\]|dead_letter)\.(?:config\.)?(.*)$/s;
const DLQ = "dlq";

export function usesPeriod(spec: PipelineSpec): boolean {
  return stepsOf(spec).flatMap(listOpenOptions).some(({ needs }) => needs === "period");
}

/** Returns a pipeline that `once` can run. Throws ConveyorError if a value is missing, or makes an option invalid. */
export function bindJobValues(
  spec: PipelineSpec,
  { env, period, timeZone }: JobValues,
): PipelineSpec {
  if (stepsOf(spec).flatMap(listOpenOptions).length === 0) return spec;
  const values = valuesFrom(env, period && { start: period.start, end: period.end, timeZone });
  const errors: string[] = [];
  const bind = (stageId: string, { stageType, builtin, config }: StepUse): Config => {
    const kind = findStep(stageType, builtin);
    if (kind === undefined) return config;
    const bound = bindStep(kind, config, values);
    errors.push(...bound.errors.map((it) => describeError(spec, stageId, it)));
    return bound.config;
  };
  const stages = spec.stages.map((it) => ({ ...it, config: bind(it.id, it) }));
  const dlq = spec.deadLetter?.builtIn;
  const builtIn = dlq && { ...dlq, config: bind(DLQ, { stageType: "sink", ...dlq }) };
  const deadLetter = spec.deadLetter && builtIn ? { ...spec.deadLetter, builtIn } : spec.deadLetter;
  const bound = { ...spec, stages, deadLetter };
  if (errors.length === 0) errors.push(...findInvalidOptions(bound));
  if (errors.length > 0) throw new ConveyorError("invalid_argument", errors.join("; "));
  return bound;
}

/** For `test`, which opens no source and no sink. Its period is fixed, so that expected records stay the same. */
export function bindTrialValues(spec: PipelineSpec, env: JobValues["env"]): PipelineSpec {
  const transforms = spec.stages.filter(({ stageType }) => stageType === "transform");
  const { stages } = bindJobValues(
    { ...spec, stages: transforms, deadLetter: undefined },
    { env, period: SAMPLE_PERIOD, timeZone: SAMPLE_PERIOD.timeZone },
  );
  return { ...spec, stages: spec.stages.map((it) => stages[transforms.indexOf(it)] ?? it) };
}

function findInvalidOptions(spec: PipelineSpec): string[] {
  return validateSteps(spec).map(({ path, message }) => {
    const [, position, option = path] = OPTION_PATH.exec(path) ?? [];
    const stageId = spec.stages[Number(position)]?.id ?? DLQ;
    return describeError(spec, stageId, { path: option, message });
  });
}

function describeError(spec: PipelineSpec, stageId: string, { path, message }: FieldError): string {
  return `${spec.id}/${stageId}: ${path}: ${message}`;
}
