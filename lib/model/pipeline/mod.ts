/**
 * pipeline: pipeline specifications, their validation, and conditions on records.
 *
 * Validation never throws on user input. Evaluation throws only EvaluationError. PIPELINE_LIMITS
 * bound the cost of both.
 */

export { compileCondition } from "./conditions.ts";
export { describeBatch } from "./describe_batch.ts";
export { reachableFrom, reversed, topologicalPositions } from "./graph.ts";
export * from "./spec.ts";
export {
  findPlacement,
  forcedPlace,
  type Placement,
  placeOf,
  type ReplayPlace,
} from "./replay_place.ts";
export { definitionOf, identifyStages, type StageIdentity } from "./stage_identity.ts";
export { stageGraph } from "./stage_links.ts";
export * from "./stage_options.ts";
export { validatePipeline } from "./validate.ts";
