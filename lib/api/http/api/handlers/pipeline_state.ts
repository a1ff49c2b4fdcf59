import type { PipelineSummary__Output } from "../../../../../proto/gen/conveyor_etl/router/PipelineSummary.ts";
import type { ProblemCode } from "../../../../base/mod.ts";
import type { PipelineState } from "../contract.ts";

/** Names the problems of a pipeline in one word. */
export function pipelineStateOf(
  { enabled, problems, finished }: PipelineSummary__Output,
): PipelineState {
  const has = (...codes: ProblemCode[]): boolean =>
    problems.some(({ code }) => codes.includes(code as ProblemCode));
  if (!enabled) return "off";
  if (has("stage_blocked")) return "blocked";
  if (has("records_held", "pipeline_without_node")) return "held";
  if (has("pipeline_paused", "stage_halted")) return "paused";
  if (problems.some(({ effect }) => effect === "loss")) return "lost";
  if (has("dead_letters", "records_failing")) return "dead";
  if (problems.some(({ effect }) => effect !== "advice")) return "degraded";
  return finished ? "finished" : "flowing";
}
