import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { PERIOD_OPTION } from "../../steps/options/period.ts";
import { withPeriod } from "./syntax.ts";

const PERIOD = PERIOD_OPTION.parse("2026-03-01T02:00:00+01:00/2026-03-02T02:00:00+01:00");
const START_SECS = Date.parse("2026-03-01T01:00:00Z") / 1_000;

const INSIDE = [
  "2026-03-01",
  "2026-03-01 02:00",
  "2026-03-01T02:00:00",
  "2026-03-02 01:59:59.999999",
  "2026-03-01T01:00:00.000Z",
  "2026-02-28 20:00:00-05:00",
  START_SECS,
  START_SECS * 1_000,
];
const OUTSIDE = [
  "2026-03-02",
  "2026-03-01T01:59:59",
  "2026-03-02 02:00:00.000",
  "2026-03-02T01:00:00Z",
  "2026-03-01T09:59:59+09:00",
  START_SECS - 1,
  "01.03.2026",
  null,
];

Deno.test("a period compares with each notation of a time", () => {
  using database = new DatabaseSync(":memory:");
  database.exec("create table t (at datetime)");
  const insert = database.prepare("insert into t values (?)");
  for (const value of [...INSIDE, ...OUTSIDE]) insert.run(value);
  for (const condition of ["at >= :start and at < :end", ":start <= t.at and :end > at"]) {
    const rows = database.prepare(withPeriod(`select at from t where ${condition}`, PERIOD)).all();
    assert.deepEqual(rows.map(({ at }) => at), INSIDE);
  }
});
