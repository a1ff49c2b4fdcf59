import { compileValue, type Evaluator, parseExpression } from "./cel.ts";
import { compileCopying, copyOf, type Projection, type ReadText } from "./cel_copies.ts";
import { evaluationError } from "./evaluation_error.ts";
import { jsonText } from "./json_text.ts";
import type { Compiled, PatternBudget } from "./regex.ts";

export type JsonEvaluator = Evaluator<string> & { readonly copy?: Projection | undefined };

/** Compiles an expression whose result becomes JSON text. With `readText`, copies stay as they are written. */
export function compileJson(
  expression: string,
  budget: PatternBudget,
  readText?: ReadText,
): Compiled<JsonEvaluator> {
  const compiled = compileValue(
    expression,
    budget,
    undefined,
    readText && ((ast) => compileCopying(ast, readText)),
  );
  if (!compiled.ok) return compiled;
  const evaluate = compiled.value;
  const warning =
    `${expression} returns times that are cut to milliseconds; write string() around a time ` +
    "to keep its digits, or use formatTime";
  const value = (context: Parameters<typeof evaluate>[0]): string => {
    const result = evaluate(context);
    try {
      if (typeof result !== "object") return jsonText(result);
      return jsonText(result, false, () => context.warn(warning));
    } catch (error) {
      throw evaluationError(expression, error, () => undefined);
    }
  };
  const ast = readText && parseExpression(expression);
  return { ok: true, value: Object.assign(value, { copy: ast && copyOf(ast) }) };
}
