/** The rules that a job has beside those of its steps. Manifests and the server share them. */
import type { FieldError } from "../../base/mod.ts";
import type { JobSettings } from "../../model/job/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { usesPeriod } from "./job_values.ts";
import { listNodeNeeds, standardInputOf } from "./node_needs.ts";
import { filesOf } from "./pipeline_files.ts";
import { needsEmptyTarget, whyCannotReplace } from "./replace_conflicts.ts";
import { replacedBy } from "./sinks.ts";

/** The steps are valid. Paths are those of `validatePipeline`, or start with `config.settings`. */
export function validateJob(spec: PipelineSpec, settings: JobSettings): FieldError[] {
  const errors: FieldError[] = listNodeNeeds(spec, "use `kind: Pipeline`");
  const add = (path: string, message: string | undefined): void => {
    if (message !== undefined) errors.push({ path, message });
  };
  const reader = standardInputOf(spec);
  if (reader !== undefined) {
    const message = "reads standard input, which a job does not have; give it a path";
    add(`config.stages[${spec.stages.indexOf(reader)}]`, message);
  }
  add("config", whyCannotReplace(spec, filesOf(spec).written));
  if (settings.schedule === undefined && usesPeriod(spec)) {
    add("config.settings.schedule", "is missing; the job uses its period, which ends at a slot");
  }
  const obstacle = settings.continues ? whyCannotContinue(spec) : undefined;
  add("config.settings.continues", obstacle && `cannot be true, since ${obstacle}; remove it`);
  return errors;
}

function whyCannotContinue(spec: PipelineSpec): string | undefined {
  if (usesPeriod(spec)) return "each run reads its own period";
  if (spec.stages.some(needsEmptyTarget)) {
    return "requireEmpty would refuse the data of an earlier run";
  }
  const replacing = spec.stages.find(replacedBy);
  return replacing && `${replacedBy(replacing)} would be replaced by a part of the input`;
}
