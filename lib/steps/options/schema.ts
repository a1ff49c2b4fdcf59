/** Common types of options. */
import * as z from "zod";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import {
  compileExpression,
  compileJson,
  type Evaluator,
  type JsonEvaluator,
  type JsonForm,
} from "../../model/expressions/mod.ts";
import { expectation } from "../../base/config/mod.ts";
import { formatDuration, isOnePattern, parseDuration } from "../../model/aliases/mod.ts";

const EXPRESSION = "a CEL expression on the variable `record`";

const budget = () => ({ instructions: PIPELINE_LIMITS.patternInstructions });

/** An expression that returns a bool. */
export function condition(): z.ZodType<Evaluator<boolean>, string> {
  const error = `must be ${EXPRESSION} that returns true or false`;
  return z.string({ error }).transform((expression, context) => {
    const compiled = compileExpression(expression, budget());
    if (compiled.ok) return compiled.value;
    context.issues.push({ code: "custom", input: expression, message: compiled.error });
    return z.NEVER;
  }).meta({ holds: "expression" });
}

/** An expression whose result becomes JSON text. Numbers and booleans stand for themselves. */
export function jsonExpression(
  form: JsonForm = "value",
  hintFor: (expression: string) => string = quotingHint,
): z.ZodType<JsonEvaluator, string | number | boolean> {
  const error = `must be ${EXPRESSION}`;
  return z.union([z.string(), z.number(), z.boolean()], { error }).transform((value, context) => {
    const compiled = compileJson(String(value), budget(), form);
    if (compiled.ok) return compiled.value;
    const message = `${compiled.error}${hintFor(String(value))}`;
    context.issues.push({ code: "custom", input: value, message });
    return z.NEVER;
  }).meta({ holds: "expression" });
}

/** A plain word is a variable in CEL; most people mean a string. */
function quotingHint(expression: string): string {
  if (!/^[\p{L}\w .:/@+-]+$/u.test(expression) || /\b(record|json)\./.test(expression)) return "";
  return `; for the text ${expression} write '"${expression}"'`;
}

/** The name of a field, or a path such as `customer.email`. */
export function field(): z.ZodType<string, string> {
  return z.string().min(1, { error: "must be the name of a field, such as customer.email" });
}

export function fields(): z.ZodType<string[], string[]> {
  const error = "must be a list of fields, such as [email, customer.phone]";
  return z.array(field(), { error }).min(1, { error });
}

/** A stored option is text, so the words `true` and `false` are never strings. */
export function switchOrString(error: string): z.ZodType<boolean | string, boolean | string> {
  return z.union([z.boolean(), z.string().min(1)], { error })
    .transform((value) => value === "true" || (value !== "false" && value));
}

export function integer(min: number, max: number): z.ZodInt {
  const error = `must be an integer from ${min} to ${max}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
}

/** Such as `90s` or `1h30m`, as milliseconds. */
export function duration(): z.ZodType<number, string> {
  const error = "must be a time with its unit, such as 90s, 10m, 24h or 7d";
  return z.string({ error }).refine((text) => parseDuration(text) > 0, { error })
    .transform(parseDuration).meta({ holds: "duration" });
}

/** A duration with limits, as whole milliseconds. */
export function durationBetween(minMs: number, maxMs: number): z.ZodType<number, string> {
  const range = `from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`;
  const error = `must be a time with its unit, ${range}`;
  const toMs = (text: string): number => Math.round(parseDuration(text));
  return z.string({ error })
    .refine((text) => toMs(text) >= minMs && toMs(text) <= maxMs, {
      error: ({ input }) => expectation(error, input),
    })
    .transform(toMs).meta({ holds: "duration", range });
}

/** The option `key` of a sink: one name or a list of names, as a list. */
export function keyNames(name: z.ZodString): z.ZodType<string[], string | string[] | undefined> {
  const error = "must be a name, or a list of names";
  // A stage stores a list as JSON, which is decoded only if it does not pass as a name.
  const one = name.refine((text) => !/^\s*[[{]/.test(text), { error });
  return z.union([one, z.array(name)], { error }).default([]).transform((names) => [names].flat());
}

/** The option `exclude`: one pattern or a list of them, as a list. */
export function patterns(): z.ZodType<string[], string | string[]> {
  const error = "must be a pattern, or a list of patterns";
  const pattern = z.string().min(1);
  // A stage stores a list as JSON, which is decoded only if it does not pass as a pattern.
  const one = pattern.refine(isOnePattern, { error });
  return z.union([one, z.array(pattern)], { error }).transform((it) => [it].flat());
}

/** At least one entry. */
export function nonEmptyMap<Value>(
  value: z.ZodType<Value>,
  error: string,
): z.ZodType<Record<string, Value>> {
  return z.record(z.string().min(1), value, { error }).refine(
    (map) => Object.keys(map).length > 0,
    { error },
  );
}

/** Of a file that is read. */
export function encoding(): z.ZodOptional<z.ZodString> {
  return z.string().refine(isEncoding, {
    error: "must be the name of an encoding, such as windows-1252, iso-8859-2 or shift_jis",
  }).optional().meta({
    description: "Such as `windows-1252`, for text that is not UTF-8 and has no byte order mark",
  });
}

export function isEncoding(name: string): boolean {
  try {
    // ISO-2022-JP has states, so a line cannot be decoded by itself.
    return new TextDecoder(name).encoding !== "iso-2022-jp";
  } catch {
    return false;
  }
}

/**
 * The `when` of a rule about which options of a map are set. Zod skips other rules after an invalid value,
 * which a reference is until it is resolved.
 */
export function isMap({ value }: { readonly value: unknown }): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
