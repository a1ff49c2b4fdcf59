/**
 * pipeline: pipeline specifications, their validation, and conditions and expressions on records.
 *
 * Validation never throws on user input. Evaluation throws only EvaluationError. PIPELINE_LIMITS
 * bound the cost of both.
 */

export { compileExpression, type Evaluator, featureVersionOf } from "../expressions/cel.ts";
export { compileJson } from "../expressions/cel_json.ts";
export { findMistake } from "../expressions/cel_mistakes.ts";
export { compileCondition } from "./conditions.ts";
export { EXAMPLE_PAYLOAD, FUNCTION_GROUPS } from "../expressions/functions/table.ts";
export { type Graph, reachableFrom, reversed, topologicalPositions } from "./graph.ts";
export { EvaluationError } from "../expressions/evaluation_error.ts";
export { explainPayload } from "../expressions/explain_payload.ts";
export { type ConditionRecord, EvaluationContext } from "../expressions/record.ts";
export { type Compiled, compileRegex } from "../expressions/regex.ts";
export * from "./spec.ts";
export { findPlacement, forcedPlace, type Place, type Placement, placeOf } from "./replay_place.ts";
export { definitionOf, identifyStages, type StageIdentity } from "./stage_identity.ts";
export { stageGraph } from "./stage_links.ts";
export * from "./stage_options.ts";
export type { TimeParts } from "../expressions/time/directives.ts";
export { readIso } from "../expressions/time/iso.ts";
export { isTimeZone, toEpochMs, toPlainDate } from "../expressions/time/parts.ts";
export { compilePattern, patternError } from "../expressions/time/pattern.ts";
export { validatePipeline } from "./validate.ts";
export { parseJson } from "../expressions/json.ts";
export { jsonText, quoteString } from "../expressions/json_text.ts";
