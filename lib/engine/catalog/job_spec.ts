/** Turns a pipeline and the settings of a job into what the cluster stores. */
import type { JobSettings, JobSpec } from "../../model/job/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { describeJobTraits } from "./job_traits.ts";
import { usesPeriod } from "./job_values.ts";

export function toJobSpec(pipeline: PipelineSpec, settings: JobSettings): JobSpec {
  const derived = describeJobTraits(pipeline);
  const continues = settings.continues ?? derived.continues;
  const traits = {
    continues,
    usesPeriod: usesPeriod(pipeline),
    replaces: derived.replaces,
    isRepeatable: continues || derived.isRepeatable,
  };
  return { pipeline, settings, traits };
}
