/** The errors for triggers and rules of a target that the options have not accepted. */
import type { Advice } from "../../steps/advice.ts";
import { DecisionError } from "../../steps/step.ts";
import { WriteError } from "../../steps/write_records.ts";

/** `subject`: such as `triggers of table orders`. `remedy` keeps them from firing. */
export function firingTriggers(subject: string, remedy: string, advice: Advice): DecisionError {
  return new DecisionError(
    `${subject} would fire, and can change the copied rows; ${remedy}, or ` +
      `${advice.setInSink("triggers", "true")} to accept that`,
  );
}

export function skippedRow(table: string, advice: Advice): WriteError {
  return new WriteError(
    `a trigger, rule or conflict clause of table ${table} has skipped the row; if that is ` +
      `intended, ${advice.setInSink("trustTriggers", "true")}`,
    "record",
  );
}
