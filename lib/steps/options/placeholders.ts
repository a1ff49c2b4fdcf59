/**
 * The `${…}` that a job fills in before it starts: `${env.NAME}`, and the times of its period. All other `${…}` stay
 * for the templates of the step.
 */
import { ConveyorError, messageOf, tryParseJson } from "../../base/mod.ts";
import { renderForMetadata } from "./job_target.ts";
import type { Period } from "./period.ts";
import { referenceError } from "./reference.ts";
import { closingBrace, parseTemplate } from "./template.ts";

export type Placeholder =
  | { readonly kind: "variable"; readonly name: string }
  | { readonly kind: "period"; readonly expression: string };

/** Returns the text that takes the place of a placeholder. */
export type Fill = (placeholder: Placeholder) => string;

const VARIABLE = /^env\.(\w+)$/;
const STRING = String.raw`(?:"[^"]*"|'[^']*')`;
const STRINGS = new RegExp(STRING, "g");
const JSON_STRING = /"(?:[^"\\]|\\.)*"/g;
const USES_PERIOD = /(?<![\w.])period\./;

const TIME = String.raw`period\.(?:start|end)(?:\s*[+-]\s*duration\(${STRING}\))?`;
/** The functions that take the job's time zone as their last argument, unless they have one. */
const ZONED_CALL = String.raw`date\(\s*${TIME}|formatTime\(\s*${TIME}\s*,\s*${STRING}`;
const LACKS_ZONE = new RegExp(String.raw`^(${ZONED_CALL})\s*\)$`);
const HAS_ZONE = new RegExp(String.raw`^(?:(?:${ZONED_CALL})\s*,\s*${STRING}|int\(${TIME})\s*\)$`);
const PLAIN_TIME = new RegExp(`^${TIME}$`);
const FORMS =
  'period.start, date(period.start), int(period.start) or formatTime(period.start, "%Y/%m")';

/** `value` is an option as a stage stores it, so a list or map is JSON. Inserted text is not searched again. */
export function fillPlaceholders(value: string, fill: Fill): string {
  if (!value.includes("${")) return value;
  if (!/^[[{]/.test(value) || tryParseJson(value) === undefined) return fillText(value, fill);
  // Parsing the whole value would round its long numbers.
  return value.replaceAll(
    JSON_STRING,
    (json) => json.includes("${") ? JSON.stringify(fillText(JSON.parse(json), fill)) : json,
  );
}

export function listPlaceholders(value: string): Placeholder[] {
  const found: Placeholder[] = [];
  fillPlaceholders(value, (placeholder) => {
    found.push(placeholder);
    return "";
  });
  return found;
}

/** Throws ConveyorError. */
export function checkVariableName(name: string): void {
  const error = referenceError({ env: name });
  if (error !== undefined) throw invalid(error);
}

/** Throws ConveyorError. An empty value would name another table or folder. */
export function readVariable(name: string, env: (name: string) => string | undefined): string {
  checkVariableName(name);
  const value = env(name);
  const subject = `the environment variable ${name}`;
  if (value === undefined || value === "") {
    throw invalid(`${subject} is ${value === "" ? "empty" : "not set"}; set it where the job runs`);
  }
  if (!value.includes("${")) return value;
  throw invalid(`${subject} has \${, but its value is never evaluated; write that in the manifest`);
}

/** Returns the text of an expression on `period`. Throws ConveyorError. */
export function renderPeriod(expression: string, period: Period): string {
  const cel = completeExpression(expression, period.timeZone).replace(
    /period\.(start|end)/,
    (_, name: "start" | "end") => `timestamp("${new Date(period[name]).toISOString()}")`,
  );
  const template = parseTemplate(`\${${cel}}`);
  try {
    if (template.error !== undefined) throw new Error(template.error);
    return renderForMetadata(template, new Map(), { refuse: () => undefined });
  } catch (error) {
    throw invalid(`\${${expression}} has no value: ${messageOf(error)}`);
  }
}

function completeExpression(expression: string, timeZone: string): string {
  if (PLAIN_TIME.test(expression)) return `formatTime(${expression}, "%FT%TZ")`;
  if (HAS_ZONE.test(expression)) return expression;
  const [, call] = LACKS_ZONE.exec(expression) ?? [];
  if (call !== undefined) return `${call}, ${JSON.stringify(timeZone)})`;
  throw invalid(`\${${expression}} is no value of the period; use ${FORMS}, or the same with end`);
}

function fillText(text: string, fill: Fill): string {
  let filled = "";
  let at = 0;
  for (let start; (start = text.indexOf("${", at)) >= 0;) {
    const end = closingBrace(text, start + 2);
    if (end === undefined) break;
    const placeholder = toPlaceholder(text.slice(start + 2, end).trim());
    filled += placeholder ? text.slice(at, start) + fill(placeholder) : text.slice(at, end + 1);
    at = end + 1;
  }
  return filled + text.slice(at);
}

function toPlaceholder(expression: string): Placeholder | undefined {
  const [, name] = VARIABLE.exec(expression) ?? [];
  if (name !== undefined) return { kind: "variable", name };
  const usesPeriod = USES_PERIOD.test(expression.replaceAll(STRINGS, ""));
  return usesPeriod ? { kind: "period", expression } : undefined;
}

function invalid(message: string): ConveyorError {
  return new ConveyorError("invalid_argument", message);
}
