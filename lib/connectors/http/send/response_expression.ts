/** CEL expressions on a response. They are compiled as expressions on a record whose payload has the variables. */
import * as z from "zod";
import { NO_BYTES, PIPELINE_LIMITS } from "../../../base/mod.ts";
import {
  type Compiled,
  compileExpression,
  compileJson,
  EvaluationContext,
  type Evaluator,
  ExpressionError,
  MissingKeyError,
  type PatternBudget,
} from "../../../model/expressions/mod.ts";

export type Variables = {
  readonly status: number;
  readonly text: string;
  /** Null if the text is not JSON. */
  readonly body: unknown;
  /** Null outside the list of `items`. */
  readonly item: unknown;
};

/** Throws EvaluationError. */
export type ResponseExpression<T> = (variables: Variables) => T;

const NAMES: readonly (keyof Variables)[] = ["status", "text", "body", "item"];
const BEFORE = NAMES.map((name) => `cel.bind(${name}, record.json.${name}, `).join("");
const AFTER = ")".repeat(NAMES.length);
const VARIABLES = "the variables status, text, body and item";
const STRINGS = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g;

const NO_RECORD = {
  sourceId: "",
  partition: 0,
  sequenceNumber: 0n,
  recordType: "",
  key: NO_BYTES,
  payload: NO_BYTES,
  payloadSize: 0,
  metadata: new Map<string, string>(),
  eventTime: undefined,
};

export function responseCondition(): z.ZodType<ResponseExpression<boolean>, string | boolean> {
  return schemaOf(compileExpression);
}

/** The schema of an option whose expression returns a value, as JSON text. */
export function responseValue(): z.ZodType<ResponseExpression<string>, string | boolean> {
  return schemaOf(compileJson);
}

function schemaOf<T>(
  compile: (expression: string, budget: PatternBudget) => Compiled<Evaluator<T>>,
): z.ZodType<ResponseExpression<T>, string | boolean> {
  const error = `must be a CEL expression on ${VARIABLES}`;
  return z.union([z.string(), z.boolean()], { error }).transform((input, context) => {
    const expression = String(input);
    const bound = BEFORE + expression + AFTER;
    const compiled = compile(bound, { instructions: PIPELINE_LIMITS.patternInstructions });
    const hasRecord = /(?<![\w.?])record\b/.test(expression.replaceAll(STRINGS, '""'));
    if (!compiled.ok || hasRecord) {
      const message = compiled.ok ? error : withoutBindings(compiled.error);
      context.issues.push({ code: "custom", input, message });
      return z.NEVER;
    }
    return (variables: Variables): T => {
      try {
        return compiled.value(new EvaluationContext({ ...NO_RECORD, json: variables }));
      } catch (error) {
        if (!(error instanceof ExpressionError)) throw error;
        const { cause, reason } = error;
        const why = cause instanceof MissingKeyError ? cause.explain("the response") : reason;
        throw new ExpressionError(expression, why.replace(bound, "").trim());
      }
    };
  });
}

function withoutBindings(error: string): string {
  return error
    .replace(/(?<=\(at character )\d+/, (at) => `${Math.max(1, Number(at) - BEFORE.length)}`)
    .replace(/; (for a field of the payload|did you mean record).*/, `; it can use ${VARIABLES}`);
}
