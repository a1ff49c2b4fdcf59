import { Duration, UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { compileValue, type Evaluator } from "./cel.ts";
import { evaluationError } from "./evaluation_error.ts";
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

/** Times are RFC 3339, durations seconds such as "1.5s", bytes base64. */
function jsonText(value: unknown): string {
  switch (typeof value) {
    case "string":
    case "boolean":
      return JSON.stringify(value);
    case "bigint":
      return String(value);
    case "number":
      if (Number.isFinite(value)) return JSON.stringify(value);
      throw new RangeError(`the result is ${value}, which JSON cannot represent`);
    default:
      return value === null ? "null" : objectText(value);
  }
}

function objectText(value: unknown): string {
  if (value instanceof UnsignedInt) return String(value);
  if (value instanceof Duration) return JSON.stringify(String(value));
  if (value instanceof Uint8Array) return JSON.stringify(value.toBase64());
  if (Array.isArray(value)) return `[${value.map(jsonText).join(",")}]`;
  if (isDate(value)) return JSON.stringify(value);
  const entries = value instanceof Map ? [...value] : plainEntries(value);
  return `{${entries.map(([key, item]) => `${keyText(key)}:${jsonText(item)}`).join(",")}}`;
}

function isDate(value: unknown): boolean {
  return typeof value === "object" && value !== null && value.constructor.name === "Date";
}

function plainEntries(value: unknown): [string, unknown][] {
  const isPlain = typeof value === "object" && value !== null && value.constructor === Object;
  if (isPlain) return Object.entries(value);
  throw new RangeError("the result is neither a value nor a list or map of values");
}

function keyText(key: unknown): string {
  return JSON.stringify(String(key));
}
