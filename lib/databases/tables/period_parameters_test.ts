import assert from "node:assert/strict";
import { PERIOD_OPTION } from "../../steps/options/period.ts";
import { bindPeriod } from "./period_parameters.ts";

const SYNTAX = {
  comment: String.raw`--[^\n]*|/\*`,
  quoted: `'[^']*'|"[^"]*"`,
  nestsComments: true,
};
const PERIOD = PERIOD_OPTION.parse("2026-03-01T00:00:00+01:00/2026-03-02T00:00:00+01:00");

/** Shows the day of each parameter, and its operand. */
function bind(sql: string): string {
  return bindPeriod(sql, PERIOD, SYNTAX, ({ local }, it) => `{${local[9]} ${it?.sql ?? "-"}}`);
}

Deno.test("strings, comments, names and casts have no parameters", () => {
  const cases = [
    `select ':start', ":end"`,
    "select 1 -- :start",
    "select /* /* :start */ :end */ 1",
    "select a::start, list[1:end], :started, : start",
  ];
  for (const sql of cases) assert.equal(bind(sql), sql);
});

Deno.test("a parameter gets the other side of its comparison", () => {
  const cases = [
    ["where a>=:start and t.b < :end", "where a>={1 a} and t.b < {2 t.b}"],
    ["where :start <= a and (:end > b)", "where {1 a} <= a and ({2 b} > b)"],
    ["where a between :start and :end", "where a between {1 a} and {2 a}"],
    ["on a not between f(x, y) and :end", "on a not between f(x, y) and {2 a}"],
    ["or coalesce(a, b) < :end order by 1", "or coalesce(a, b) < {2 coalesce(a, b)} order by 1"],
    ["where t.end >= :start", "where t.end >= {1 t.end}"],
    ["where a >= date(:start)", "where a >= date({1 -})"],
    ["where a >= :start - 1", "where a >= {1 -} - 1"],
    ["select :start::date, :end as b", "select {1 -}::date, {2 -} as b"],
    ["where :start < :end", "where {1 -} < {2 -}"],
  ] as const;
  for (const [sql, expected] of cases) assert.equal(bind(sql), expected);
});

Deno.test("a parameter without a period is refused", () => {
  assert.throws(() => bindPeriod("select :end", undefined, SYNTAX, String), /:end has no value/);
});
