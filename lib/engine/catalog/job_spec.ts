/** Turns a pipeline and the settings of a job into what the cluster stores. */
import type { JobSettings, JobSpec } from "../../model/job/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { describeJobTraits } from "./job_traits.ts";
import { usesPeriod } from "./job_values.ts";
import { localSteps } from "./validate_steps.ts";

export function toJobSpec(pipeline: PipelineSpec, settings: JobSettings): JobSpec {
  const traits = {
    ...describeJobTraits(pipeline, settings.continues),
    usesPeriod: usesPeriod(pipeline),
  };
  return { pipeline, settings, traits };
}

/** A job with local files that names no node gets the only one, and keeps that when others join. */
export function withHomeNode(
  spec: JobSpec,
  members: readonly { readonly id: number }[],
  stored: JobSpec | undefined,
): JobSpec {
  const { pipeline } = spec;
  if (pipeline.nodeId > 0 || localSteps(pipeline).length === 0) return spec;
  const nodeId = (members.length === 1 ? members[0]?.id : stored?.pipeline.nodeId) ?? 0;
  return { ...spec, pipeline: { ...pipeline, nodeId } };
}
