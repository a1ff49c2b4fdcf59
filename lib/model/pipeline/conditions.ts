import { ConveyorError, messageOf, PIPELINE_LIMITS } from "../../base/mod.ts";
import {
  type Compiled,
  compileExpression,
  compileRegex,
  type ConditionRecord,
  COST_LIMIT,
  CostLimitError,
  EvaluationContext,
  EvaluationError,
  findMistake,
  type PatternBudget,
  type Regex,
} from "../expressions/mod.ts";
import { PipelineErrors, quote } from "./pipeline_errors.ts";
import type { Condition } from "./spec.ts";

/** Whether a record matches. Throws EvaluationError if that cannot be determined. */
export type Matcher = (context: EvaluationContext) => boolean;

const ALWAYS: Matcher = () => true;
const NEVER: Matcher = () => false;

/** Compiles the conditions of one pipeline, which share its limits. */
export class ConditionCompiler {
  readonly #budget: PatternBudget = { instructions: PIPELINE_LIMITS.pipelineInstructions };
  #remainingConditions: number = PIPELINE_LIMITS.conditions;
  #remainingExpressionLength: number = PIPELINE_LIMITS.expressionsLength;

  /** `isStored`: arguments that are always wrong fail only the records that reach them. */
  constructor(private readonly errors: PipelineErrors, private readonly isStored = false) {}

  /** If the condition has errors, they are added and the matcher must not be used. */
  compile(path: string, condition: Condition | undefined, depth = 1): Matcher {
    if (condition === undefined) return ALWAYS;
    if (this.#remainingConditions-- <= 0) return this.#tooManyConditions();
    if (depth > PIPELINE_LIMITS.conditionDepth) {
      return this.#fail(path, `is nested more than ${PIPELINE_LIMITS.conditionDepth} levels deep`);
    }
    switch (condition.type) {
      case "always":
        return ALWAYS;
      case "record_type": {
        const { recordType } = condition;
        this.errors.checkString(`${path}.record_type`, recordType);
        return ({ record }) => record.recordType === recordType;
      }
      case "metadata_match":
        return this.#metadataMatch(`${path}.metadata_match`, condition);
      case "expression":
        return this.#expression(`${path}.expression`, condition.expression);
      case "and": {
        const matchers = this.#compileAll(`${path}.and.conditions`, condition.conditions, depth);
        return (context) => evaluateAll(matchers, context, false);
      }
      case "or": {
        const matchers = this.#compileAll(`${path}.or.conditions`, condition.conditions, depth);
        return (context) => evaluateAll(matchers, context, true);
      }
      case "not": {
        const matches = this.compile(`${path}.not.condition`, condition.condition, depth + 1);
        return (context) => !matches(context);
      }
    }
  }

  #expression(path: string, expression: string): Matcher {
    this.#remainingExpressionLength -= expression.length;
    if (this.#remainingExpressionLength < 0) {
      const { expressionsLength } = PIPELINE_LIMITS;
      return this.#fail(
        path,
        `exceeds the limit of ${expressionsLength} characters for all expressions`,
      );
    }
    const matches = this.#valueOf(path, compileExpression(expression, this.#budget));
    const mistake = matches === undefined || this.isStored ? undefined : findMistake(expression);
    return mistake === undefined ? matches ?? NEVER : this.#fail(path, mistake);
  }

  #metadataMatch(
    path: string,
    { key, pattern }: { readonly key: string; readonly pattern: string },
  ): Matcher {
    this.errors.checkId(`${path}.key`, key);
    const regex = this.#valueOf(`${path}.pattern`, compileRegex(pattern, this.#budget));
    return regex === undefined ? NEVER : (context) => matchesMetadata(regex, key, context);
  }

  #compileAll(path: string, conditions: readonly Condition[], depth: number): Matcher[] {
    if (conditions.length === 0) this.errors.add(path, "is empty");
    const matchers: Matcher[] = [];
    for (const [i, condition] of conditions.entries()) {
      if (this.#remainingConditions < 0) break;
      matchers.push(this.compile(`${path}[${i}]`, condition, depth + 1));
    }
    return matchers;
  }

  #valueOf<T>(path: string, compiled: Compiled<T>): T | undefined {
    if (compiled.ok) return compiled.value;
    this.errors.add(path, compiled.error);
    return undefined;
  }

  #tooManyConditions(): Matcher {
    if (this.#remainingConditions < -1) return NEVER;
    return this.#fail("config", `has more than ${PIPELINE_LIMITS.conditions} conditions`);
  }

  #fail(path: string, message: string): Matcher {
    this.errors.add(path, message);
    return NEVER;
  }
}

/**
 * Returns `decisive` if any matcher does, else the opposite. As in CEL, an error counts only if no
 * other matcher decides.
 */
function evaluateAll(
  matchers: readonly Matcher[],
  context: EvaluationContext,
  decisive: boolean,
): boolean {
  let firstError: unknown;
  for (const matches of matchers) {
    try {
      if (matches(context) === decisive) return decisive;
    } catch (error) {
      firstError ??= error;
    }
  }
  if (firstError !== undefined) throw firstError;
  return !decisive;
}

/**
 * Returns a function that tells whether a record matches `condition`; undefined matches all records.
 * Its cost is bounded, and it throws EvaluationError if the condition cannot be evaluated for the
 * record. Throws `invalid_argument` for a condition that `validatePipeline` rejects.
 */
export function compileCondition(
  condition: Condition | undefined,
): (record: ConditionRecord | EvaluationContext) => boolean {
  const errors = new PipelineErrors();
  const matches = new ConditionCompiler(errors, true).compile("condition", condition);
  const [firstError] = errors.list("condition");
  if (firstError !== undefined) {
    throw new ConveyorError("invalid_argument", `${firstError.path}: ${firstError.message}`);
  }
  return (record) =>
    matches(record instanceof EvaluationContext ? record : new EvaluationContext(record));
}

function matchesMetadata(regex: Regex, key: string, context: EvaluationContext): boolean {
  const value = context.record.metadata.get(key);
  if (value === undefined) return false;
  const steps = regex.stepsFor(value);
  try {
    if (steps > context.remainingSteps) throw new CostLimitError(COST_LIMIT);
    const isMatch = regex.matches(value);
    context.consumeSteps(steps);
    return isMatch;
  } catch (error) {
    throw new EvaluationError(`cannot match the metadata ${quote(key)}: ${messageOf(error)}`);
  }
}
