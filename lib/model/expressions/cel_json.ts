import { compileValue, type Evaluator } from "./cel.ts";
import { evaluationError } from "./evaluation_error.ts";
import { jsonText } from "./json_text.ts";
import type { Compiled, PatternBudget } from "./regex.ts";

/** Compiles an expression whose result becomes JSON text. */
export function compileJson(
  expression: string,
  budget: PatternBudget,
): Compiled<Evaluator<string>> {
  const compiled = compileValue(expression, budget);
  if (!compiled.ok) return compiled;
  const evaluate = compiled.value;
  const value = (context: Parameters<typeof evaluate>[0]): string => {
    const result = evaluate(context);
    try {
      return jsonText(result);
    } catch (error) {
      throw evaluationError(expression, error, () => undefined);
    }
  };
  return { ok: true, value };
}
