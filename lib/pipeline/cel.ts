/**
 * CEL expressions on the variable `record` (https://cel.dev). They are type-checked when compiled.
 * The cost of an evaluation is limited.
 */
import { type ASTNode, Environment } from "@marcbachmann/cel-js";
import { PIPELINE_LIMITS } from "../base/mod.ts";
import { describeError } from "./cel_errors.ts";
import { CostMeter } from "./cel_meter.ts";
import { addNumberOperators } from "./cel_numbers.ts";
import { addMetering, CHECKED, METERED, nodesIn } from "./cel_rewrite.ts";
import { OperandCheck, PARSE_HINT } from "./cel_text_numbers.ts";
import { EvaluationError, evaluationError } from "./evaluation_error.ts";
import { CelRecord, type EvaluationContext, RECORD_FIELDS } from "./record.ts";
import { type Compiled, compileRegex, failed, type PatternBudget, type Regex } from "./regex.ts";

/** The library takes cubic time to reject longer strings. */
const MAX_DURATION_LENGTH = 64;

/** Reused by all evaluations, which are synchronous. */
const METER = new CostMeter();
const OPERANDS = new OperandCheck();
const ENVIRONMENT = createEnvironment();
const METERED_ENVIRONMENT = createMeteredEnvironment(METER);

/** Timestamp methods that accept a time zone. The result would depend on the machine. */
const TIME_ZONE_METHOD = /^get(Date|Day|FullYear|Hours|Milliseconds|Minutes|Month|Seconds)/;

/** Throws EvaluationError if it cannot be evaluated for the record. */
export type Evaluator<T> = (context: EvaluationContext) => T;

/** Compiles an expression that returns a bool. */
export function compileExpression(
  expression: string,
  budget: PatternBudget,
): Compiled<Evaluator<boolean>> {
  const compiled = compileValue(expression, budget, ["bool", "dyn"]);
  if (!compiled.ok) return compiled;
  const evaluate = compiled.value;
  const value = (context: EvaluationContext): boolean => {
    const result = evaluate(context);
    if (typeof result === "boolean") return result;
    throw new EvaluationError(`${expression} must return true or false`);
  };
  return { ok: true, value };
}

/** Compiles an expression that returns one of `types`, or any type. */
export function compileValue(
  expression: string,
  budget: PatternBudget,
  types?: readonly string[],
): Compiled<Evaluator<unknown>> {
  const { expressionLength } = PIPELINE_LIMITS;
  if (expression.trim() === "") return failed("is empty");
  if (expression.length > expressionLength) {
    return failed(`is ${expression.length} characters, the limit is ${expressionLength}`);
  }
  try {
    const parsed = ENVIRONMENT.parse(expression);
    const { valid, type, error } = parsed.check();
    if (!valid) return failed(describeError(expression, error));
    if (types !== undefined && !types.includes(String(type))) {
      return failed(`must return ${types[0]}, returns ${type}`);
    }
    const patterns = compilePatterns(parsed.ast, budget);
    return patterns.ok ? createEvaluator(expression, parsed.ast, patterns.value) : patterns;
  } catch (error) {
    return failed(describeError(expression, error));
  }
}

function createEvaluator(
  expression: string,
  ast: ASTNode,
  patterns: ReadonlyMap<string, Regex>,
): Compiled<Evaluator<unknown>> {
  const metered = METERED_ENVIRONMENT.parse(addMetering(ast));
  if (!metered.check().valid) return failed("is too complex");
  const warning = `${expression} joins or compares numbers as text; ${PARSE_HINT}, or write ` +
    "string() around one of them if text is meant";
  const value = (context: EvaluationContext): unknown => {
    METER.start(context.remainingSteps, patterns);
    OPERANDS.hasUsedText = false;
    try {
      const result: unknown = metered(context.variables);
      if (OPERANDS.hasUsedText) context.warning = warning;
      return result;
    } catch (error) {
      throw evaluationError(expression, error, () => context.variables.record.whyNotJson);
    } finally {
      context.consumeSteps(METER.usedSteps);
    }
  };
  return { ok: true, value };
}

/** Compiles the regular expressions that are literals of the expression. */
function compilePatterns(
  ast: ASTNode,
  budget: PatternBudget,
): Compiled<ReadonlyMap<string, Regex>> {
  const patterns = new Map<string, Regex>();
  for (const node of nodesIn(ast)) {
    if (node.op !== "rcall") continue;
    const [name, , [argument]] = node.args;
    if (argument !== undefined && TIME_ZONE_METHOD.test(name)) {
      return failed(`${name}() with a time zone is not supported`);
    }
    const isLiteralPattern = name === "matches" && argument?.op === "value" &&
      typeof argument.args === "string";
    if (!isLiteralPattern) continue;
    const pattern = String(argument.args);
    const regex = compileRegex(pattern, budget);
    if (!regex.ok) return failed(`pattern ${JSON.stringify(pattern)} ${regex.error}`);
    patterns.set(pattern, regex.value);
  }
  return { ok: true, value: patterns };
}

function createEnvironment(): Environment {
  const limits = {
    maxAstNodes: PIPELINE_LIMITS.expressionNodes,
    maxDepth: PIPELINE_LIMITS.expressionDepth,
    maxListElements: PIPELINE_LIMITS.expressionNodes,
    maxMapEntries: PIPELINE_LIMITS.expressionNodes,
  };
  const environment = new Environment({ limits, homogeneousAggregateLiterals: false })
    .registerType("Record", { ctor: CelRecord, fields: RECORD_FIELDS })
    .registerVariable("record", "Record");
  addNumberOperators(environment);
  return environment;
}

function createMeteredEnvironment(meter: CostMeter): Environment {
  // Metering calls add nodes and levels to the expression.
  const limits = {
    maxAstNodes: 8 * PIPELINE_LIMITS.expressionNodes,
    maxDepth: 8 * PIPELINE_LIMITS.expressionDepth,
  };
  return createEnvironment().clone({ limits })
    .registerFunction(`${METERED.deep}(A): A`, (value: unknown) => meter.chargeDeep(value))
    .registerFunction(`${METERED.flat}(A): A`, (value: unknown) => meter.chargeFlat(value))
    .registerFunction(`${METERED.search}(A): A`, (value: unknown) => meter.chargeSearch(value))
    .registerFunction(
      `${METERED.items}(A, int): A`,
      (value: unknown, nodeCount: bigint) => meter.chargeItems(value, Number(nodeCount)),
    )
    .registerFunction(
      `${CHECKED.left}(A, int): A`,
      (value: unknown, id: bigint) => OPERANDS.left(value, id),
    )
    .registerFunction(
      `${CHECKED.compared}(A, int): A`,
      (value: unknown, id: bigint) => OPERANDS.compared(value, id, false),
    )
    .registerFunction(
      `${CHECKED.searched}(A, int): A`,
      (value: unknown, id: bigint) => OPERANDS.compared(value, id, true),
    )
    .registerFunction(
      `${CHECKED.combined}(A, int): A`,
      (value: unknown, id: bigint) => OPERANDS.combined(value, id),
    )
    .registerFunction(`${METERED.duration}(string): string`, (duration: string) => {
      meter.charge(MAX_DURATION_LENGTH);
      if (duration.length > MAX_DURATION_LENGTH) throw new RangeError("duration is too long");
      return duration;
    })
    .registerFunction(
      `string.${METERED.matches}(string): bool`,
      (input: string, pattern: string) => matches(meter, input, pattern),
    );
}

/** Cost of compiling a pattern during an evaluation: up to some milliseconds. */
const STEPS_PER_PATTERN = 20_000;
const STEPS_PER_CHARACTER = 500;

function matches(meter: CostMeter, input: string, pattern: string): boolean {
  const regex = meter.findPattern(pattern) ?? compileDynamicPattern(meter, pattern);
  meter.charge(regex.stepsFor(input));
  return regex.matches(input);
}

/** Compiles a pattern that is not a literal of the expression but computed from the record. */
function compileDynamicPattern(meter: CostMeter, pattern: string): Regex {
  meter.charge(STEPS_PER_PATTERN + pattern.length * STEPS_PER_CHARACTER);
  const regex = compileRegex(pattern, { instructions: PIPELINE_LIMITS.patternInstructions });
  if (!regex.ok) throw new RangeError(regex.error);
  return regex.value;
}
