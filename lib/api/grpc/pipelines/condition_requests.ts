import { PIPELINE_LIMITS } from "../../../base/mod.ts";
import type { Condition } from "../../../model/pipeline/mod.ts";
import type { Condition__Output } from "../../../../proto/gen/conveyor_etl/router/Condition.ts";
import type { RequestErrors } from "../rpc/validation.ts";

const ALWAYS: Condition = { type: "always" };

export function parseCondition(
  errors: RequestErrors,
  path: string,
  given: Condition__Output | null,
): Condition | undefined {
  return given === null ? undefined : parseNested(errors, path, given, 1);
}

/** Ignores conditions below the maximum depth: `validatePipeline` reports the depth as an error. */
function parseNested(
  errors: RequestErrors,
  path: string,
  given: Condition__Output,
  depth: number,
): Condition {
  if (depth > PIPELINE_LIMITS.conditionDepth) return ALWAYS;
  switch (given.condition) {
    case "always":
      return ALWAYS;
    case "record_type":
      return { type: "record_type", recordType: given.record_type ?? "" };
    case "metadata_match": {
      const { key = "", pattern = "" } = given.metadata_match ?? {};
      return { type: "metadata_match", key, pattern };
    }
    case "expression":
      return { type: "expression", expression: given.expression ?? "" };
    case "and":
    case "or": {
      const type = given.condition;
      const conditions = (given[type]?.conditions ?? []).map((inner, i) =>
        parseNested(errors, `${path}.${type}.conditions[${i}]`, inner, depth + 1)
      );
      return { type, conditions };
    }
    case "not": {
      const innerPath = `${path}.not.condition`;
      const inner = given.not?.condition ?? undefined;
      if (inner !== undefined) {
        return { type: "not", condition: parseNested(errors, innerPath, inner, depth + 1) };
      }
      errors.add(innerPath, "is missing");
      return ALWAYS;
    }
    case undefined:
      errors.add(path, "is empty: set one of its fields");
      return ALWAYS;
    default: {
      const rest: never = given.condition;
      return rest;
    }
  }
}
