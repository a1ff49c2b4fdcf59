/** Finds a `${…}` in an option that evaluates none, where it would be taken as text. */
import { formatPath } from "../../base/config/mod.ts";
import type { Finding, StepKind } from "../step.ts";
import { annotatedSchema, type JsonSchema } from "./json_schema.ts";

/** In a regular expression, a backslash before the dollar makes it text. */
const SLOT = /(?<!\\)\$\{[^}]+\}/;

/** `written` has the options as in a manifest. */
export function findUnusedTemplates(kind: StepKind, written: unknown): Finding[] {
  // Converting the schema takes longer than all other checks.
  if (!JSON.stringify(written ?? null).includes("${")) return [];
  return walk(written, [annotatedSchema(kind)], []);
}

function walk(value: unknown, given: readonly JsonSchema[], path: readonly string[]): Finding[] {
  const schemas = given.flatMap(alternativesOf);
  if (schemas.some(({ holds }) => holds !== undefined)) return [];
  if (typeof value === "object" && value !== null) {
    return Object.entries(value).flatMap(([name, item]) =>
      walk(item, schemas.flatMap((it) => schemaAt(it, name)), [...path, name])
    );
  }
  if (typeof value !== "string" || !SLOT.test(value)) return [];
  const message =
    "has ${…}, which is not evaluated here; for a value that changes, or to keep it " +
    "as text, give the whole option as a reference, such as { env: NAME }";
  return [{ severity: "error", path: formatPath(path), message }];
}

function alternativesOf(schema: JsonSchema): JsonSchema[] {
  return [schema, ...schema.anyOf?.flatMap(alternativesOf) ?? []];
}

function schemaAt(
  { properties, additionalProperties, items }: JsonSchema,
  name: string,
): JsonSchema[] {
  const schema = properties?.[name] ?? items ?? additionalProperties;
  return typeof schema === "object" && schema !== null ? [schema as JsonSchema] : [];
}
