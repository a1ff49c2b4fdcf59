/** Rows that no step has changed, as the lines in which their database has sent them. */
import type { StepContext } from "../../step.ts";
import type { LayoutMatcher, Lines, RecordList } from "../../../model/record/mod.ts";
import { isPartOfSourceName } from "../../options/job_target.ts";
import type { OpenTargets } from "../../options/open_targets.ts";
import { type NameRules, type Row, type SinkOptions, toRows } from "./rows.ts";

export type BulkLines = {
  /** That of the first line. The others have the same table, fields and types. */
  readonly first: Row;
  readonly count: number;
  readonly lines: Lines;
};

/** Undefined unless all records are such rows, and go to one table. */
export function findBulkLines(
  records: RecordList,
  options: SinkOptions,
  rules: NameRules,
  context: StepContext,
  matchers: OpenTargets<LayoutMatcher>,
): BulkLines | undefined {
  const shape = records.length > 0 ? records.at(0).bulkShape : undefined;
  if (shape === undefined || shape.table?.isOutdated) return undefined;
  const lines = options.table.expressions.every(isPartOfSourceName) && records.lines(shape);
  if (!lines) return undefined;
  const work = toRows(records.pick([0]), options, rules, context, matchers);
  let step = work.next();
  while (!step.done) step = work.next();
  const [first] = step.value.rows;
  return first && { first, count: records.length, lines };
}
