/** The changes of values that a user has declared in `convert`, and the rule for quotients. */
import { isQuotient, membersOf, QUOTIENTS, type Shape } from "../../model/record/mod.ts";
import { type Fit, fitOf, isCode, roundTo, textOf } from "../../model/values/mod.ts";
import type { ColumnValues } from "./dialect.ts";

/** A change takes and returns JSON. */
export type Change = (json: string) => string;

const NOT_FINITE = /^"(nan|[-+]?inf(inity)?)"$/i;
const CODE_START = /^"\s*\+?0*(?=\d)/;
/** The largest scale of a decimal in MySQL, which keeps more digits than a float. */
const QUOTIENT_SCALE = 30;

export function isNotFinite(json: string): boolean {
  return json[0] === '"' && NOT_FINITE.test(json);
}

export function holdsNumbers({ type }: ColumnValues): boolean {
  return type?.kind === "integer" || type?.kind === "decimal" || type?.kind === "float";
}

export function fitOfColumn(values: ColumnValues): ((json: string) => Fit) | undefined {
  const { type, maxChars, fit } = values;
  if (fit !== undefined) return fit;
  if (maxChars === undefined) return type && fitOf(type);
  return (json) => {
    if (json.length <= maxChars) return "exact";
    const excess = Array.from(textOf(json) ?? "").slice(maxChars);
    return excess.length === 0
      ? "exact"
      : excess.every((it) => it === " ")
      ? "rounded"
      : "tooLarge";
  };
}

/** `declared`: the names of the column's conversions. Rounding could merge two keys, so it skips those. */
export function declaredChange(
  declared: ReadonlySet<string>,
  values: ColumnValues,
  isKey: boolean,
): Change | undefined {
  const isTime = values.type?.kind === "date" || values.type?.kind === "timestamp";
  const changes: Change[] = [];
  if (declared.has("finite") && (holdsNumbers(values) || isTime)) {
    changes.push((json) => isNotFinite(json) ? "null" : json);
  }
  if (declared.has("number") && holdsNumbers(values)) {
    changes.push((json) => isCode(json) ? json.replace(CODE_START, '"').replace("+.", "0.") : json);
  }
  if (declared.has("round") && !isKey) changes.push((json) => roundFor(values, json));
  if (changes.length === 0) return undefined;
  return (json) => changes.reduce((changed, change) => change(changed), json);
}

/** Undefined unless the field has a quotient, and its column takes the nearest value of one. */
export function quotientChange(
  shape: Shape | undefined,
  name: string,
  values: ColumnValues,
): Change | undefined {
  const paths = [...shape?.[QUOTIENTS]?.keys() ?? []];
  if (!isQuotient(shape, name) && !paths.some((it) => it.startsWith(`${name}.`))) return undefined;
  const type = values.type?.kind === "list" ? values.type.items : values.type;
  // A column with a `fit` of its own has few digits.
  const takesNearest = values.fit === undefined &&
    (values.round !== undefined || type?.kind === "float" ||
      (type?.kind === "decimal" && (type.scale ?? 0) >= QUOTIENT_SCALE));
  if (!takesNearest) return undefined;
  const roundAt = (path: string, json: string): string => {
    if (isQuotient(shape, path)) return roundFor(values, json);
    const fields = membersOf(json)?.map(({ key, text, valueAt }) =>
      text.slice(0, valueAt) + roundAt(`${path}.${key}`, text.slice(valueAt))
    );
    return fields === undefined ? json : `{${fields}}`;
  };
  return (json) => roundAt(name, json);
}

function roundFor(values: ColumnValues, json: string): string {
  const { type, maxChars, round } = values;
  if (round !== undefined) return round(json);
  if (maxChars === undefined) return type === undefined ? json : roundTo(type, json);
  if (fitOfColumn(values)?.(json) !== "rounded") return json;
  return JSON.stringify(Array.from(textOf(json) ?? "").slice(0, maxChars).join(""));
}
