/** Decides the conditions that ask only for the name of a table, before any of its rows is read. */
import { NO_BYTES } from "../../base/mod.ts";
import { EvaluationError } from "../../model/expressions/mod.ts";
import { compileCondition, type Condition } from "../../model/pipeline/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";

const NAME = /\brecord\.metadata\.(table|schema)\b/g;
const OTHER_INPUT = /\b(record|now|uuid)\b/;

/** Returns undefined if the result can differ between the rows of the table. */
export function decideByTable(
  condition: Condition | undefined,
  metadata: ReadonlyMap<string, string>,
): boolean | undefined {
  if (condition === undefined) return true;
  if (condition.type !== "expression" || !metadata.has("table")) return undefined;
  if (OTHER_INPUT.test(condition.expression.replace(NAME, ""))) return undefined;
  const record = Object.defineProperty(new StepRecord(NO_BYTES), "metadata", { value: metadata });
  try {
    return compileCondition(condition)(record);
  } catch (error) {
    if (error instanceof EvaluationError) return undefined;
    throw error;
  }
}
