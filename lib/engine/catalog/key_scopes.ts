import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { findStep } from "./steps.ts";

/** Returns a text for each stage that remembers keys, by its id. Stored keys are valid while that text stays the same. */
export function listKeyScopes({ stages }: PipelineSpec): Map<string, string> {
  const keyed = stages.flatMap(({ id, builtin, config }) => {
    const keys = findStep("transform", builtin)?.keys;
    return keys === undefined ? [] : { id, key: keys.expression(config) };
  });
  return new Map(keyed.map(({ id, key }) => {
    // An id can change with the position of the stage, so it counts only where it is needed.
    const isUnique = keyed.filter((it) => it.key === key).length < 2;
    return [id, JSON.stringify([key, isUnique || id])];
  }));
}
