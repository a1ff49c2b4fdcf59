import type { StepContext } from "../../../steps/step.ts";
import { routeOf, sourceColumnsOf } from "../conversions.ts";
import type { Dialect } from "../dialect.ts";
import type { Row } from "../rows.ts";
import type { Column, TableShape } from "../table_shape.ts";

/**
 * 0.3.0 guessed a time from the values. Readers may rely on that type, so it stays. A dialect with conversions
 * has its own advice for the user's columns, whose types an application needs.
 */
export function warnOfTimes<C extends Column>(
  { table, record, shape: source }: Row,
  shape: TableShape<C>,
  dialect: Dialect<C>,
  { status, pipelineId }: StepContext,
): void {
  const { conversions, guessedTypes: { string } } = dialect;
  if (source?.table === undefined || !dialect.convertsValues) return;
  const { name } = sourceColumnsOf(routeOf(record.metadata, table), source).find((it) => {
    const column = shape.find(it.name);
    if (column === undefined || it.field?.type.kind !== "string") return false;
    if (!/^(timestamp|datetime)/.test(column.type)) return false;
    return conversions === undefined ||
      (shape.isCreated(column) && conversions.treat(it, column, true).kind !== "converted");
  }) ?? {};
  const warning = name && `column "${name}" of table ${table} has times, but the source has ` +
      "strings, which can differ from them; to keep the strings, run " +
      `\`${dialect.statementOf(table, shape.table, { kind: "retype", name, type: string })}\`, ` +
      `then \`verify ${pipelineId} --repair\``;
  status.report({ kind: "warning", code: "values_changed", key: `times ${table}`, text: warning });
}
