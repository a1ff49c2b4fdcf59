import assert from "node:assert/strict";
import { compileJob } from "../../../tests/support/job_specs.ts";
import type { Period } from "../../model/job/mod.ts";
import { checkPeriodTargets } from "./period_targets.ts";

const QUERY = 'sqlite: { path: a.db, query: "select * from t where at >= :start and at < :end" }';
const FULL = "%Y-%m-%dT%H%M%S%z";
const TAKEN = /would replace .*also the target of .*%z/;

const toFile = (format: string): string =>
  `file: { path: '\${formatTime(period.start, "${format}")}.csv', replace: true }`;

function periodOf(range: string): Period {
  const [start = NaN, end = NaN] = range.split(" ").map((it) => Date.parse(`2024-${it}Z`));
  return { start, end };
}

function check(sink: string, cron: string, range: string, written: string[] = [], source = QUERY) {
  checkPeriodTargets(compileJob(`source: { ${source} }, sink: { ${sink} }`), {
    env: () => undefined,
    schedule: { cron, timeZone: "America/New_York" },
    period: periodOf(range),
    written: written.map(periodOf),
  });
}

Deno.test("a period is refused if an earlier one has the name of its target", () => {
  const cases = [
    ["%Y-%m-%d_%H", "0 * * * *", "11-03T06:00 11-03T07:00"],
    ["%Y-%m-%d_%H%M", "*/15 * * * *", "11-03T06:15 11-03T06:30"],
    ["%Y-%m", "0 0 * * *", "07-02T04:00 07-03T04:00"],
    ["%H%M", "* * * * *", "07-02T04:00 07-02T04:01"],
  ] as const;
  for (const [format, cron, range] of cases) {
    assert.throws(() => check(toFile(format), cron, range), TAKEN);
    check(toFile(FULL), cron, range);
  }
  check(toFile("%Y-%m-%d_%H"), "0 * * * *", "11-03T05:00 11-03T06:00");
  check(toFile("%Y-%m-%d"), "0 0 * * *", "11-03T04:00 11-04T05:00");
  check(toFile("%Y-%m"), "0 0 1 * *", "03-01T05:00 04-01T04:00");
});

Deno.test("a period is refused if one of an earlier schedule has written its target", () => {
  const daily = toFile("%Y-%m-%d");
  const short = "07-02T06:00 07-02T09:00";
  const next = "07-02T09:00 07-03T09:00";
  check(daily, "0 5 * * *", short, ["07-01T06:00 07-02T06:00", short]);
  assert.throws(() => check(daily, "0 5 * * *", next, [short]), TAKEN);
  check(toFile(FULL), "0 5 * * *", next, [short]);
});

Deno.test("periods share a target that loses no rows by it", () => {
  const run = ["0 0 * * *", "07-02T04:00 07-03T04:00"] as const;
  const table = `path: b.db, table: 't\${formatTime(period.start, "%Y")}'`;
  check(toFile("%Y-%m"), ...run, [], "sqlite: { path: a.db, table: t }");
  check(toFile("%Y-%m"), ...run, [], `file: '\${formatTime(period.start, "%Y-%m")}.jsonl'`);
  check("file: { path: latest.csv, replace: true }", ...run);
  check(`sqlite: { ${table}, replaceWhere: "at >= :start and at < :end" }`, ...run);
  assert.throws(() => check(`sqlite: { ${table}, replace: true }`, ...run), TAKEN);
});
