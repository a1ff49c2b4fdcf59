/**
 * CEL expressions on the variable `record` (https://cel.dev). They are type-checked when compiled.
 * The cost of an evaluation is limited.
 */
import type { ASTNode, Environment, ParseResult } from "@marcbachmann/cel-js";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { describeError } from "./cel_errors.ts";
import type { Program } from "./cel_macros.ts";
import { type Literals, METER } from "./cel_meter.ts";
import { compileNode } from "./cel_program.ts";
import { constantOf, nodesIn, parse } from "./cel_syntax.ts";
import { PARSE_HINT } from "./cel_text_numbers.ts";
import { createEnvironment, widenTypes } from "./cel_types.ts";
import { EvaluationError, evaluationError } from "./evaluation_error.ts";
import { PATTERN_ARGUMENTS } from "./functions/patterns.ts";
import { callOf, FUNCTIONS } from "./functions/table.ts";
import type { EvaluationContext } from "./record.ts";
import { type Compiled, compileRegex, failed, type PatternBudget, type Regex } from "./regex.ts";

/** The feature versions that changed what compiles. */
const OLDER_VERSIONS: readonly number[] = [1, 3];
/** Later versions have only added functions. */
const SYNTAX_VERSION = 4;
const NEWEST_VERSION = 8;
const ENVIRONMENTS = new Map<number, Environment>();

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
  compile: (ast: ASTNode) => Program = (ast) => compileNode(ast, new Map()),
): Compiled<Evaluator<unknown>> {
  const { expressionLength } = PIPELINE_LIMITS;
  if (expression.trim() === "") return failed("is empty");
  if (expression.length > expressionLength) {
    return failed(`is ${expression.length} characters, the limit is ${expressionLength}`);
  }
  try {
    const parsed = parseNewest(expression);
    const { valid, type, error } = parsed.check();
    if (!valid) return failed(describeError(expression, error));
    if (types !== undefined && !types.includes(String(type))) {
      return failed(`must return ${types[0]}, returns ${type}`);
    }
    const literals = compileLiterals(parsed.ast, budget);
    return literals.ok
      ? createEvaluator(expression, compile(parsed.ast), literals.value)
      : literals;
  } catch (error) {
    return failed(describeError(expression, error));
  }
}

function createEvaluator(
  expression: string,
  program: Program,
  literals: Literals,
): Compiled<Evaluator<unknown>> {
  const warning = `${expression} joins or compares numbers as text; ${PARSE_HINT}, or write ` +
    "string() around one of them if text is meant";
  const errorIn = (context: EvaluationContext, error: unknown): Error =>
    evaluationError(expression, error, () => context.celRecord.whyNotJson);
  const value = (context: EvaluationContext): unknown => {
    METER.start(context, literals);
    try {
      const result = program(context);
      if (METER.hasUsedText) context.warn(warning);
      return result;
    } catch (error) {
      throw errorIn(context, error);
    } finally {
      METER.stop();
    }
  };
  return { ok: true, value };
}

/** Undefined if the expression does not parse. */
export function parseExpression(expression: string): ASTNode | undefined {
  try {
    return parseNewest(expression).ast;
  } catch {
    return undefined;
  }
}

function compileLiterals(ast: ASTNode, budget: PatternBudget): Compiled<Literals> {
  const literals = new Map<string, Regex | undefined>();
  for (const node of nodesIn(ast)) {
    if (node.op === "value" && typeof node.args === "string") {
      literals.set(node.args, literals.get(node.args));
    }
    const [name = "", args = []] = callOf(node) ?? [];
    const argument = args[PATTERN_ARGUMENTS.get(name) ?? -1];
    if (argument?.op !== "value" || typeof argument.args !== "string") continue;
    const pattern = argument.args;
    const regex = compileRegex(pattern, budget);
    if (!regex.ok) return failed(`pattern ${JSON.stringify(pattern)} ${regex.error}`);
    literals.set(pattern, regex.value);
  }
  return { ok: true, value: literals };
}

/** The first feature version that can compile a valid expression. */
export function featureVersionOf(expression: string): number {
  const ast = parseExpression(expression);
  if (ast === undefined) return 1;
  const versions = [...nodesIn(ast)].map((node) => {
    const [name = "", args = []] = callOf(node) ?? [];
    const receiver = node.op === "rcall" ? constantOf(node.args[1]) : undefined;
    const { since = 1, sinceFor } = FUNCTIONS.get(name) ?? {};
    return sinceFor?.(args.map(constantOf), receiver) ?? (since > SYNTAX_VERSION ? since : 1);
  });
  const oldest = OLDER_VERSIONS.find((version) => environmentOf(version).check(expression).valid);
  return Math.max(
    oldest ?? (parseNewest(expression).check().valid ? SYNTAX_VERSION : 1),
    ...versions,
  );
}

function parseNewest(expression: string): ParseResult {
  const parsed = parse(environmentOf(NEWEST_VERSION), expression);
  widenTypes(parsed.ast);
  return parsed;
}

function environmentOf(featureVersion: number): Environment {
  const environment = ENVIRONMENTS.get(featureVersion) ?? createEnvironment(featureVersion);
  ENVIRONMENTS.set(featureVersion, environment);
  return environment;
}
