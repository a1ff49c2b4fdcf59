import { compileValue, type Evaluator, parseChecked } from "./cel.ts";
import { type Flow, flowsOf } from "./cel_flows.ts";
import { copyOf, type Projection } from "./cel_projection.ts";
import { evaluationError } from "./evaluation_error.ts";
import { type JsonForm, jsonText } from "./json_text.ts";
import type { Compiled, PatternBudget } from "./regex.ts";

export type JsonEvaluator = Evaluator<string> & {
  /** What the result is a copy of, for its types. */
  readonly copy?: Projection | undefined;
  /** Where the numbers of the result come from. */
  readonly flows?: readonly Flow[] | undefined;
};

/** Compiles an expression whose result becomes JSON text. */
export function compileJson(
  expression: string,
  budget: PatternBudget,
  form: JsonForm = "value",
): Compiled<JsonEvaluator> {
  const compiled = compileValue(expression, budget);
  if (!compiled.ok) return compiled;
  const evaluate = compiled.value;
  const value: Evaluator<string> = (context) => {
    const result = evaluate(context);
    try {
      return jsonText(result, form, form === "value" ? context.celRecord : undefined);
    } catch (error) {
      throw evaluationError(expression, error, () => undefined);
    }
  };
  const parsed = form === "value" ? parseChecked(expression) : undefined;
  const origins = parsed && { copy: copyOf(parsed), flows: flowsOf(parsed) };
  return { ok: true, value: Object.assign(value, origins) };
}
