/**
 * pipeline: pipeline specifications, their validation, and conditions and expressions on records.
 *
 * Validation never throws on user input. Evaluation throws only EvaluationError. PIPELINE_LIMITS
 * bound the cost of both.
 */

export { compileExpression, type Evaluator, featureVersionOf } from "./cel.ts";
export { compileJson } from "./cel_json.ts";
export { findMistake } from "./cel_mistakes.ts";
export { compileCondition } from "./conditions.ts";
export { EXAMPLE_PAYLOAD, FUNCTION_GROUPS } from "./functions/table.ts";
export { type Graph, reachableFrom, reversed, topologicalPositions } from "./graph.ts";
export { EvaluationError } from "./evaluation_error.ts";
export { explainPayload } from "./explain_payload.ts";
export { type ConditionRecord, EvaluationContext } from "./record.ts";
export { type Compiled, compileRegex } from "./regex.ts";
export * from "./spec.ts";
export { findPlacement, forcedPlace, type Place, type Placement, placeOf } from "./replay_place.ts";
export { definitionOf, identifyStages, type StageIdentity } from "./stage_identity.ts";
export { stageGraph } from "./stage_links.ts";
export * from "./stage_options.ts";
export type { TimeParts } from "./time/directives.ts";
export { readIso } from "./time/iso.ts";
export { isTimeZone, toEpochMs, toPlainDate } from "./time/parts.ts";
export { compilePattern, patternError } from "./time/pattern.ts";
export { validatePipeline } from "./validate.ts";
export { parseJson } from "./json.ts";
export { jsonText, quoteString } from "./json_text.ts";
