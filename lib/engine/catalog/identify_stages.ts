import {
  identifyStages,
  type PipelineSpec,
  type Stage,
  type StageIdentity,
} from "../../model/pipeline/mod.ts";
import { optionsSchema, type StepKind } from "../../steps/mod.ts";
import { findStep } from "./steps.ts";

const REQUIRED = new Map<StepKind, readonly string[]>();

/** The required options of a source or sink name its system: an address, a path, a table. */
export function targetOptions({ stageType, builtin, config }: Stage): readonly string[] {
  const kind = findStep(stageType, builtin);
  if (kind === undefined) return [...config.keys()];
  const names = REQUIRED.get(kind) ?? optionsSchema(kind).required ?? [];
  REQUIRED.set(kind, names);
  return names;
}

export function identitiesOf(spec: PipelineSpec): ReadonlyMap<string, StageIdentity> {
  return identifyStages(spec, targetOptions);
}
