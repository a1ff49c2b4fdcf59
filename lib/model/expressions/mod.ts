/**
 * expressions: CEL expressions on records, their functions, regular expressions and time patterns.
 *
 * Compilation never throws on user input. Evaluation throws only EvaluationError. PIPELINE_LIMITS
 * bound the cost of both.
 */
export { compileExpression, type Evaluator, featureVersionOf } from "./cel.ts";
export type { Flow } from "./cel_flows.ts";
export { compileJson, type JsonEvaluator } from "./cel_json.ts";
export { findMistake } from "./cel_mistakes.ts";
export type { PayloadPath, Projection } from "./cel_projection.ts";
export { EvaluationError, ExpressionError, MissingKeyError } from "./evaluation_error.ts";
export { explainPayload } from "./explain_payload.ts";
export { listFunctionNames } from "./functions/names.ts";
export { EXAMPLE_PAYLOAD, FUNCTION_GROUPS } from "./functions/table.ts";
export { parseJson } from "./json.ts";
export { type JsonForm, jsonText, quoteString } from "./json_text.ts";
export { Decimal } from "./numbers/decimal.ts";
export { Double } from "./numbers/double.ts";
export { parseForExpression, parseNumberForExpression } from "./payload_json.ts";
export { ABSENT, type ConditionRecord, EvaluationContext, RECORD_FIELDS } from "./record.ts";
export {
  type Compiled,
  compileRegex,
  COST_LIMIT,
  CostLimitError,
  type PatternBudget,
  type Regex,
} from "./regex.ts";
export type { TimeParts } from "./time/directives.ts";
export { epochParts } from "./time/epoch.ts";
export { readIso } from "./time/iso.ts";
export { isTimeZone, toEpochMs, toPlainDate } from "./time/parts.ts";
export { isInTimeRange } from "./time/values.ts";
export type { Warn } from "./warn.ts";
export { compilePattern, patternError } from "./time/pattern.ts";
export { offsetOfName } from "./time/zone_names.ts";
