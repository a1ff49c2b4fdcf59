/** Adds the older spellings to a JSON Schema, so that it accepts the manifests of earlier releases. */
import type { Schema } from "./conversions.ts";
import { ALIASES } from "./table.ts";

/** `schema` describes the options of `scope`. Editors do not suggest the added ones. */
export function withOldSpellings(scope: string, schema: Schema): Schema {
  if (Array.isArray(schema.anyOf)) {
    return { ...schema, anyOf: schema.anyOf.map((it) => withOldSpellings(scope, it)) };
  }
  const current = schema.properties as Readonly<Record<string, Schema>> | undefined;
  if (current === undefined) return schema;
  const properties = Object.fromEntries(
    Object.entries(current).map(([name, it]) => [name, withOldSpellings(`${scope}.${name}`, it)]),
  );
  for (const { old, names, scopes, toSchema } of ALIASES) {
    const value = scopes.includes(scope) ? toSchema?.(current) : undefined;
    if (value === undefined) continue;
    const description = `Older spelling of ${names.join(", ")}`;
    const older = {
      ...value,
      default: undefined,
      description,
      deprecated: true,
      doNotSuggest: true,
    };
    const other = current[old];
    properties[old] = other ? { description: other.description, anyOf: [other, older] } : older;
  }
  return { ...schema, properties };
}
