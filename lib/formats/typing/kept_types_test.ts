import assert from "node:assert/strict";
import { typeName } from "../../model/values/mod.ts";
import { type KeptTable, updateTable } from "./kept_types.ts";
import { TableSurvey } from "./table_survey.ts";
import { TypedTable } from "./typed_table.ts";
import type { TypingOptions } from "./typing.ts";

type Run = readonly [delimiter: string, ...values: string[]];

/** Each run has one file with one column, and its delimiter first. Returns the type and the values of the last. */
function runAll(...runs: readonly Run[]): string {
  return runWith({ detectTypes: true }, runs);
}

function runWith(options: TypingOptions, runs: readonly Run[]): string {
  let kept: KeptTable | undefined;
  let result = "";
  for (const [delimiter, ...values] of runs) {
    const header = { names: ["c"], namedCount: 1, delimiter };
    const survey = new TableSurvey(options);
    const first = survey.rows(header, "a.csv");
    for (const value of values) first.toJson([value]);
    if (kept !== undefined) survey.follow(kept);
    const table = new TypedTable(undefined, survey, options);
    const found = { name: "c", type: table.typeOf("c"), notation: survey.notationOf("c") };
    const hasDialects = survey.hasDialects || undefined;
    kept = updateTable(kept, { name: "", dialect: survey.dialect, hasDialects }, [found]);
    const json = values.map((value) => table.rows(header, "a.csv").toJson([value])?.slice(5, -1));
    result = `${typeName(table.shape!.fields[0]!.type)} ${json}`;
  }
  return result;
}

Deno.test("a column keeps the type of earlier runs, or gets a wider one", () => {
  assert.equal(runAll([",", "01067"], [",", "10115"]), 'string "10115"');
  assert.equal(runAll([",", "12.50"], [",", "3"]), "decimal(18,2) 3");
  assert.match(runAll([",", "3"], [",", "12.50"]), /^decimal\(\d+,2\) 12.50$/);
  assert.equal(runAll([",", "2026-03-01"], [",", ""], [",", ""]), "date null");
  assert.equal(runAll([",", ""], [",", "7"]), "int64 7");
  assert.equal(runAll([",", "7"], [",", "true"]), 'string "true"');
});

Deno.test("the notation of earlier runs decides, unless files disagree or have another delimiter", () => {
  assert.equal(runAll([",", "25/03/2026"], [",", "03/04/2026"]), 'date "2026-04-03"');
  assert.equal(runAll([",", "03/25/2026"], [",", "03/04/2026"]), 'date "2026-03-04"');
  assert.equal(runAll([";", "12,5"], [";", "1.250"]), "decimal(18,1) 1250");
  assert.equal(runAll([",", "25/03/2026"], [",", "03/25/2026"]), 'date "2026-03-25"');
  const open = 'string "03/04/2026"';
  assert.equal(runAll([",", "25/03/2026"], [",", "03/25/2026"], [",", "03/04/2026"]), open);
  assert.equal(runAll([";", "25/03/2026"], [",", "03/04/2026"]), open);
  assert.match(runAll([",", "1"], [";", "23,1"], [",", "1.250"]), / 1.250$/);
});

Deno.test("decimalMark leaves 1.250 ambiguous in files with the other delimiter, unless they show their mark", () => {
  const comma = { detectTypes: true, decimalMark: "," } as const;
  assert.equal(runWith(comma, [[";", "23,1"], [",", "1.250"]]), 'string "1.250"');
  assert.equal(runWith(comma, [[",", "1"], [";", "23,1"], [",", "1.250"]]), 'string "1.250"');
  assert.match(runWith(comma, [[";", "23,1"], [",", "2.5", "1.250"]]), /,3\) 2.5,1.250$/);
  assert.match(runWith(comma, [[",", "1"], [";", "1.250"]]), / 1250$/);
  assert.match(runWith(comma, [[",", "1.250"]]), / 1250$/);
  const point = { detectTypes: true, decimalMark: "." } as const;
  assert.equal(runWith(point, [[",", "1.5"], [";", "1,250"]]), 'string "1,250"');
});
