/** The values that a payload lacks, and only the `literal` of their field has: JSON null, and an array with bounds. */
import {
  cachedByShape,
  type Field,
  quoteString,
  RecordError,
  type Shape,
} from "../model/record/mod.ts";
import { shortValue } from "./short_value.ts";

export function literalKindOf({ type, literal }: Field): "null" | "bounds" | undefined {
  if (type.kind === "json" && literal?.trim() === "null") return "null";
  return type.kind === "list" && literal?.[0] === "[" ? "bounds" : undefined;
}

const fieldsIn = cachedByShape(({ fields }) => fields.filter(literalKindOf));

const literalsIn = cachedByShape((shape): ReadonlyMap<string, string> | undefined => {
  const entries = fieldsIn(shape).map(({ name, literal = "" }) =>
    [name, quoteString(literal.trim())] as const
  );
  return entries.length === 0 ? undefined : new Map(entries);
});

/** Returns these values as JSON strings by field, for a format with cells of text. */
export function literalsOf(shape: Shape | undefined): ReadonlyMap<string, string> | undefined {
  return shape && literalsIn(shape);
}

/** Throws RecordError for an array with bounds. `target`: a format without them, such as `Parquet`. */
export function refuseArrayBounds(shape: Shape | undefined, target: string): void {
  const field = shape && fieldsIn(shape).find((it) => literalKindOf(it) === "bounds");
  if (field === undefined) return;
  throw new RecordError(
    `column ${JSON.stringify(field.name)} is ${shortValue(field.literal ?? "")}, and ${target} ` +
      "has no array bounds; read it as text with a query",
  );
}
