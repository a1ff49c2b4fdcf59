// The steps, options, values and functions of this version, each with the feature version that it declares.

import { FUNCTION_GROUPS } from "../../lib/model/expressions/mod.ts";
import type { JsonSchema } from "../../lib/steps/mod.ts";
import { STEPS } from "../../lib/engine/catalog/mod.ts";
import { annotatedSchema } from "../../lib/steps/options/json_schema.ts";

/** Every cluster has this feature version, so nothing declares it or a lower one. */
export const OLDEST = 8;

export function declaredFeatures(): Map<string, number> {
  const features = new Map<string, number>();
  for (const kind of STEPS) {
    const walk = (schema: JsonSchema, path: readonly string[], outer: number): void => {
      const since = Math.max(outer, schema.since ?? 0);
      const name = `${kind.role} ${[kind.name, ...path].join(".")}`;
      features.set(name, Math.min(since, features.get(name) ?? since));
      for (const value of (schema.enum ?? []) as unknown[]) {
        const written = path.reduceRight((inner, key) => ({ [key]: inner }), value);
        const newer = kind.newerValues?.(written as Record<string, unknown>) ?? [];
        features.set(`${name} = ${value}`, Math.max(since, ...newer.map((it) => it.since)));
      }
      const others = { "*": schema.additionalProperties, "[]": schema.items };
      for (const [key, inner] of Object.entries({ ...schema.properties, ...others })) {
        if (inner) walk(inner as JsonSchema, [...path, key], since);
      }
      for (const alternative of schema.anyOf ?? []) walk(alternative, path, since);
    };
    walk(annotatedSchema(kind), [], kind.since ?? OLDEST);
  }
  for (const group of Object.values(FUNCTION_GROUPS)) {
    for (const [name, { since = OLDEST }] of Object.entries(group)) {
      features.set(`function ${name}`, since);
    }
  }
  return features;
}

export function formatFeatures(): string {
  return [...declaredFeatures()].map(([name, since]) => `${since} ${name}\n`).join("");
}
