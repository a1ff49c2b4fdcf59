import type { StepContext } from "../../../steps/step.ts";
import type { Dialect } from "../dialect.ts";
import type { Row } from "../rows.ts";
import type { Column, TableShape } from "../table_shape.ts";

/** 0.3.0 guessed a time from the values. Readers may rely on that type, so it stays. */
export function warnOfTimes<C extends Column>(
  { table, shape: source }: Row,
  shape: TableShape<C>,
  dialect: Dialect<C>,
  { status, pipelineId }: StepContext,
): void {
  const { string } = dialect.guessedTypes;
  if (source?.table === undefined || !dialect.convertsValues) return;
  const { name } =
    source.fields.find(({ name, type }) =>
      type.kind === "string" && /^(timestamp|datetime)/.test(shape.find(name)?.type ?? "")
    ) ?? {};
  const warning = name && `column "${name}" of table ${table} has times, but the source has ` +
      "strings, which can differ from them; to keep the strings, run " +
      `\`${dialect.statementOf(table, shape.table, { kind: "retype", name, type: string })}\`, ` +
      `then \`verify ${pipelineId} --repair\``;
  status.report({ kind: "warning", code: "values_changed", key: `times ${table}`, text: warning });
}
