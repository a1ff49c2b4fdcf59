import { ParseError } from "@marcbachmann/cel-js";
import { messageOf } from "../../base/mod.ts";
import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import { listFunctionNames } from "./functions/names.ts";
import { RECORD_FIELDS } from "./record.ts";

/**
 * Describes why an expression was refused: the first line of the library's message, the position, and
 * what to write instead if the mistake is a common one.
 */
export function describeError(expression: string, error: unknown): string {
  // The type of the namespace `math` is `mathNamespace`.
  const [firstLine = ""] = messageOf(error).replace("Namespace.", ".").split("\n");
  return error instanceof ParseError
    ? `does not parse: ${firstLine}${positionOf(error)}${
      fieldHint(expression) ?? syntaxHint(expression)
    }`
    : `does not type-check: ${firstLine}${positionOf(error)}${nameHint(firstLine, expression)}`;
}

function positionOf(error: unknown): string {
  if (typeof error !== "object" || error === null || !("range" in error)) return "";
  const { range } = error;
  if (typeof range !== "object" || range === null || !("start" in range)) return "";
  return typeof range.start === "number" ? ` (at character ${range.start + 1})` : "";
}

/** A selector with what follows it in a name such as `Empfänger`, `first-name`, `First Name` or `2024`. */
const SELECTOR =
  /(record(?:\.\??[a-z_]\w*)+)\.(\??)([\p{L}\p{M}\w@$#]+(?:[- ](?!(?:in|and|or|not|is|like|record)\b)\p{L}[\p{L}\p{M}\w]*)*)/giu;

/** For the first name of a field that contains `part`, and that CEL does not take after a dot. */
function fieldHint(expression: string, part = ""): string | undefined {
  const code = expression.replaceAll(/"[^"]*"|'[^']*'|`[^`]*`/g, '""');
  for (const [, owner, mark, name = ""] of code.matchAll(SELECTOR)) {
    if (/^[a-z_]\w*$/i.test(name) || !name.includes(part)) continue;
    return `; for a field with such a name write ${owner}[${mark}${JSON.stringify(name)}]`;
  }
  return undefined;
}

/** Habits from SQL and Python. */
function syntaxHint(expression: string): string {
  const code = expression.replaceAll(/"[^"]*"|'[^']*'/g, '""');
  if (/[^=!<>]=(?!=)/.test(code)) return "; compare with ==";
  return /\s(and|or)\s/i.test(code) ? "; write && for and, || for or" : "";
}

/** Suggests a function for a name that none has. */
function functionHint(message: string): string {
  const [, owner, name] = /no matching overload for '(?:(.+?)\.)?(\w+)\(/.exec(message) ?? [];
  if (name === undefined) return "";
  const all = listFunctionNames();
  const isQualified = all.some((it) => it.name.startsWith(`${owner}.`));
  const given = isQualified ? `${owner}.${name}` : name;
  if (all.some((it) => it.name === given)) return "";
  const isMethod = owner !== undefined && !isQualified;
  const names = all.filter((it) => it.isMethod === isMethod).map((it) => it.name);
  return didYouMean(closestMatch(given, names));
}

function nameHint(message: string, expression: string): string {
  const [, problem, name = ""] = /^(Unknown variable|No such key): (\w+)$/.exec(message) ?? [];
  if (problem === undefined) {
    return /no such overload: .*optional</.test(message)
      ? "; take its value with orValue()"
      : functionHint(message);
  }
  const fields = Object.keys(RECORD_FIELDS);
  if (problem === "No such key") return `; record has ${fields.join(", ")}`;
  const hyphenated = fieldHint(expression, `-${name}`);
  if (hyphenated !== undefined) return hyphenated;
  if (fields.includes(name)) return `; did you mean record.${name}?`;
  return `; for a field of the payload write record.json.${name}`;
}
