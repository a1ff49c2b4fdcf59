import assert from "node:assert/strict";
import { ColumnSurvey } from "./column_survey.ts";
import { TypedColumn } from "./typed_column.ts";

const VALUES = [
  "7|-12|1234567|1234567890123456789|12.5|0.125|1,5|1,234|1.234|1.234,5|12,345.67|1 234,5|1.5e-7|1E5",
  "1.100.100.100|10.100.100|true|NA|Total|2024-02-28|2026-1-31|2026/01/30|2026.01.30|30.01.2026",
  "1/2/2026|01/01/2026|1/30/2026 9:05 PM|30/1/2026 19:05|2026-01-30 10:00:00|2026-01-30T10:00:00.5Z",
  "2026-01-30 10:00+02|2026-01-30T10:00:00+02:00|10:00|10:00:00|9:00:00|1:00 PM|10:00:00.1234567",
].flatMap((line) => line.split("|"));

/** The value, and all that differ from it in one digit, or lack a character. */
function neighboursOf(value: string): string[] {
  return [...value].flatMap((char, i) =>
    ["", ...(/\d/.test(char) ? ["0", "2", "3", "9", "99"] : [char])]
      .map((other) => value.slice(0, i) + other + value.slice(i + 1))
  );
}

function surveyOf(...values: string[]): ColumnSurvey {
  const survey = new ColumnSurvey({});
  for (const value of values) survey.add(value);
  return survey;
}

const MARKS = { doubtsPoint: false, doubtsComma: false };

Deno.test("a value that a pattern passes changes no type, and converts as any other", () => {
  const probes = [...new Set(VALUES.flatMap(neighboursOf))].filter((it) => it !== "");
  let count = 0;
  for (const first of VALUES) {
    const survey = surveyOf(first, first);
    const verdict = survey.judge(MARKS);
    const column = new TypedColumn("x", verdict, undefined, {});
    const known = new RegExp(`^(?:${survey.pattern})$`);
    const plain = new RegExp(`^(?:${column.plain.pattern ?? ".*"})$`);
    for (const probe of probes) {
      if (known.test(probe)) {
        const { type, doubt } = surveyOf(first, first, probe).judge(MARKS);
        assert.deepEqual([type, doubt], [verdict.type, verdict.doubt], `${probe} after ${first}`);
        count++;
      }
      if (!plain.test(probe)) continue;
      assert.equal(column.plain.toJson(probe), column.toJson(probe), `${probe} after ${first}`);
    }
  }
  assert.ok(count > 1_000, `${count} matches`);
});
