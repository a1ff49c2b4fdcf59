/** The SQL of a user, as PostgreSQL reads it. */
import { bindPeriod } from "../../../databases/tables/period_parameters.ts";
import type { Syntax } from "../../../databases/tables/statement.ts";
import type { Boundaries } from "../../../steps/options/period.ts";

export const SYNTAX: Syntax = {
  comment: String.raw`--[^\n\r]*|/\*`,
  quoted: String
    .raw`[eE]'(?:[^'\\]|''|\\[^])*'|'[^']*'|"[^"]*"|\$(?<tag>(?!\d)[\w\u0080-\uffff]*)\$[^]*?\$\k<tag>\$`,
  nestsComments: true,
};

/** A literal without a type gets that of its column. A `timestamp` ignores its offset, and a `date` also its time. */
export function withPeriod(sql: string, period: Boundaries | undefined): string {
  return bindPeriod(sql, period, SYNTAX, ({ local, offset }) => `'${local}${offset}'`);
}
