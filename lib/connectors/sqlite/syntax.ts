/** The SQL of a user, as SQLite reads it. */
import { bindPeriod, type Operand } from "../../databases/tables/period_parameters.ts";
import type { Syntax } from "../../databases/tables/statement.ts";
import type { Boundaries, Boundary } from "../../steps/options/period.ts";

export const SYNTAX: Syntax = {
  comment: String.raw`--[^\n]*|/\*[^]*?(?:\*/|$)`,
  quoted: String.raw`'[^']*'|"[^"]*"|\[[^\]]*\]|\x60[^\x60]*\x60`,
};

/** A larger number counts milliseconds. As seconds, it would be after the year 5000. */
const MAX_EPOCH_SECS = 1e11;

export function withPeriod(sql: string, period: Boundaries | undefined): string {
  return bindPeriod(sql, period, SYNTAX, writeBoundary);
}

/**
 * SQLite compares times as text, and each row can have its own notation. So the parameter becomes the row's own value
 * if both mean the same time, and otherwise a string that sorts before or after every time.
 */
function writeBoundary({ epochMs, local, offset }: Boundary, operand: Operand | undefined): string {
  if (operand === undefined) return `'${local}'`;
  const value = `(${operand.sql})`;
  const inNotation = `case when length(${value}) = 10 then date('${local}')
    when ${value} glob '*:*[Zz+-]*' then '${local}${offset}' else '${local}' end`;
  return `(case when typeof(${value}) in ('integer', 'real')
    then iif(${value} > ${MAX_EPOCH_SECS}, ${epochMs}, ${epochMs / 1_000})
    else case sign(unixepoch(${value}, 'subsec') - unixepoch(${inNotation}, 'subsec'))
      when 0 then ${value} when 1 then '' when -1 then '~' end end)`;
}
