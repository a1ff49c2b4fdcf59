/** Finds the lists that would pass for a string, since a stage stores both as text. */
import type { StepKind, Written } from "../step.ts";
import { annotatedSchema, type JsonSchema, typesOf } from "./json_schema.ts";

/** Returns the names of the options that have a list, and take only a string. */
export function findMisplacedLists(kind: StepKind, written: Written): string[] {
  return Object.keys(written).filter((name) => {
    if (!Array.isArray(written[name])) return false;
    const { properties, additionalProperties } = annotatedSchema(kind);
    const schema = properties?.[name] ?? (additionalProperties || {}) as JsonSchema;
    // A list is a valid expression for the value of a field.
    if (properties?.[name] === undefined && schema.holds === "expression") return false;
    const types = typesOf(schema);
    return types.includes("string") && !types.includes("array");
  });
}
