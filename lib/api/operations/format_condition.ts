import type { Condition__Output } from "../../../proto/gen/conveyor_etl/router/Condition.ts";

/** Formats a condition as one line; "" if it matches all records. */
export function formatCondition(condition: Condition__Output | null): string {
  if (condition === null || condition.condition === undefined) return "";
  switch (condition.condition) {
    case "always":
      return "";
    case "record_type":
      return `type = ${condition.record_type}`;
    case "metadata_match":
      return `${condition.metadata_match?.key} ~ /${condition.metadata_match?.pattern}/`;
    case "expression":
      return condition.expression ?? "";
    case "and":
      return joinConditions(condition.and?.conditions ?? [], "and");
    case "or":
      return joinConditions(condition.or?.conditions ?? [], "or");
    case "not":
      return `not (${formatCondition(condition.not?.condition ?? null) || "always"})`;
    default: {
      const rest: never = condition.condition;
      return rest;
    }
  }
}

function joinConditions(conditions: readonly Condition__Output[], operator: string): string {
  return conditions.map((one) => `(${formatCondition(one) || "always"})`).join(` ${operator} `);
}
