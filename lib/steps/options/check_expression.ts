/** Finds wrong arguments of functions, text that CEL takes for arithmetic, and expressions that it takes for text. */
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { compileJson, findMistake, parseJson } from "../../model/expressions/mod.ts";
import type { Finding } from "../step.ts";

const STRINGS = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g;
/** 2026-03-01, 555-0100, 01/03/2026, 1-800-555 or 01234, but not 1/3. */
const WHOLE =
  /^(?:\(\d+\)-?)?\d+(?:-\d+)+$|^\d+\/\d+(?:\/\d+)+$|^\d+\/\d{4}$|^\d{4}\/\d\d$|^0\d+(?:\/\d+)?$/;
const DATE = /(?<![\w.])(?:\d{4}([-/])\d\d?\1\d\d?|\d\d?([-/])\d\d?\2\d{4})(?![\w.])/;

/** `expression` is the value of `option`, or a reference. */
export function checkExpression(option: string, expression: unknown): Finding[] {
  if (typeof expression !== "string") return [];
  const mistake = findMistake(expression);
  if (mistake !== undefined) return [{ severity: "error", path: option, message: mistake }];
  const code = expression.replaceAll(STRINGS, '""').trim();
  const text = (WHOLE.exec(code) ?? DATE.exec(code))?.[0];
  if (text === undefined) return [];
  const quoted = text === code ? `'"${text}"'` : `"${text}"`;
  const [meaning, other] = /[-/]/.test(text)
    ? [
      text.includes("-") ? "a subtraction" : "a division",
      ", to calculate put spaces around the operators",
    ]
    : ["a number and loses its leading zeros", ""];
  const message = `${text} is ${meaning}; for the text ${text} write ${quoted}${other}`;
  return [{ severity: "error", path: option, message }];
}

const FIELD =
  /\brecord\.(json|metadata|key|payload|type|source_id|partition|sequence_number|event_time)\b/;
const CALL_OR_STRING = /\w\(.*\)|^(["']).*\1$/s;

/** A YAML list or map is stored as JSON, which is a literal in CEL. Warns of items that look like expressions. */
export function checkLiteral(option: string, expression: unknown): Finding[] {
  const value = typeof expression === "string" ? parseJson(expression) : expression;
  const item = typeof value === "object" ? stringsIn(value).find(looksLikeExpression) : undefined;
  if (item === undefined) return [];
  const message = `${item} stays text: the items of a YAML list or map are not evaluated; ` +
    `write it as one expression in quotes: '${sourceOf(value).replaceAll("'", "''")}'`;
  return [{ severity: "warning", path: option, message }];
}

function stringsIn(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

function looksLikeExpression(text: string): boolean {
  return FIELD.test(text) || (CALL_OR_STRING.test(text) &&
    compileJson(text, { instructions: PIPELINE_LIMITS.patternInstructions }).ok);
}

function sourceOf(value: unknown): string {
  if (typeof value === "string") {
    return looksLikeExpression(value)
      ? value.replace(/^\$\{(.*)\}$/s, "$1")
      : JSON.stringify(value);
  }
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(sourceOf).join(", ")}]`;
  const fields = Object.entries(value).map(([key, it]) =>
    `${JSON.stringify(key)}: ${sourceOf(it)}`
  );
  return `{${fields.join(", ")}}`;
}
