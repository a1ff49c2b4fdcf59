/** Which pipelines run with the rights of the node, and so can reach its files and variables. */
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { referencesOf } from "./service_references.ts";
import { stepsOf } from "./validate_steps.ts";

/** Whether the pipeline has a built-in step, or a reference in the `config` of a service. */
export function usesNodeRights(spec: PipelineSpec): boolean {
  return stepsOf(spec).some((step) => step.builtin !== "" || referencesOf(step).size > 0);
}
