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
import { nodesIn, parse } from "./cel_syntax.ts";
import { PARSE_HINT } from "./cel_text_numbers.ts";
import { createEnvironment, widenTypes } from "./cel_types.ts";
import { EvaluationError, evaluationError } from "./evaluation_error.ts";
import { PATTERN_ARGUMENTS } from "./functions/patterns.ts";
import { callOf, FUNCTIONS } from "./functions/table.ts";
import type { EvaluationContext } from "./record.ts";
import { type Compiled, compileRegex, failed, type PatternBudget, type Regex } from "./regex.ts";

/** Created on first use, since most commands compile no expression. */
let environment: Environment | undefined;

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
    const parsed = parseWidened(expression);
    const { valid, type, error } = parsed.check();
    if (!valid) return failed(describeError(expression, error));
    if (types !== undefined && !types.includes(String(type))) {
      return failed(`must return ${types[0]}, returns ${type}`);
    }
    const literals = compileLiterals(parsed.ast, budget);
    return literals.ok
      ? createEvaluator(expression, compileNode(parsed.ast, new Map()), literals.value)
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
    return parseWidened(expression).ast;
  } catch {
    return undefined;
  }
}

/** Returns the tree of an expression that compiles, with the types of its nodes. */
export function parseChecked(expression: string): ASTNode {
  const parsed = parseWidened(expression);
  parsed.check();
  return parsed.ast;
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

/** Returns the `since` of the newest function that an expression calls; undefined if none has one. */
export function featureVersionOf(expression: string): number | undefined {
  const ast = parseExpression(expression);
  const names = ast === undefined ? [] : [...nodesIn(ast)].map((node) => callOf(node)?.[0] ?? "");
  return names.flatMap((name) => FUNCTIONS.get(name)?.since ?? []).sort((a, b) => a - b).at(-1);
}

function parseWidened(expression: string): ParseResult {
  const parsed = parse(environment ??= createEnvironment(), expression);
  widenTypes(parsed.ast);
  return parsed;
}
