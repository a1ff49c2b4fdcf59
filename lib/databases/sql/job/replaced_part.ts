/** The rows that `replaceWhere` replaces. A database binds the period in its own way. */
import { messageOf } from "../../../base/mod.ts";
import type { FieldType } from "../../../model/record/mod.ts";
import type { Boundaries } from "../../../steps/options/period.ts";
import { PermanentError, type TablePlan } from "../../../steps/step.ts";
import { WriteError } from "../../../steps/write_records.ts";

export const OUTSIDE_PART =
  "the row does not match replaceWhere, so no later run would replace it; correct the " +
  "condition or the source";

export class ReplacedPart {
  /** In parentheses, with `:start` and `:end`. */
  readonly condition: string;
  readonly #plans = new Map<string, TablePlan>();

  constructor(condition: string, readonly period: Boundaries | undefined) {
    // The condition can end with a comment.
    this.condition = `(${condition}\n)`;
  }

  notePlans(plans: readonly TablePlan[]): void {
    for (const plan of plans) if (plan.input !== undefined) this.#plans.set(plan.name, plan);
  }

  /** Returns the type of the values that a column gets; undefined if the source has declared none. */
  findInputType(table: string, column: string): FieldType | undefined {
    const { columns = [] } = this.#plans.get(table) ?? {};
    return columns.find(({ field }) => field.toLowerCase() === column.toLowerCase())?.type;
  }
}

export function outsidePart(): WriteError {
  return new WriteError(OUTSIDE_PART, "record");
}

export function invalidCondition(table: string, cause: unknown): PermanentError {
  return new PermanentError(
    `replaceWhere does not fit table ${table}: ${messageOf(cause)}; correct the condition`,
  );
}
