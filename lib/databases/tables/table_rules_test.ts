import assert from "node:assert/strict";
import { isCoarse, subtract } from "./table_rules.ts";

Deno.test("an overlap keeps the notation of its cursor", () => {
  const hourBefore = {
    "2026-03-01 00:30:00.25+02": "2026-02-28 23:30:00.25+02",
    "'2026-03-01T10:00Z'": "'2026-03-01T09:00Z'",
    "2026-03-01": "2026-02-28",
    "1772359200123": "1772355600123",
    "0000-00-00 00:00:00": undefined,
    "42": undefined,
  };
  for (const [value, expected] of Object.entries(hourBefore)) {
    assert.equal(subtract(value, 3_600_000), expected);
  }
});

Deno.test("a day and the number of a batch are coarse, and a time is not", () => {
  const values = ["2026-03-01", "'2026-03-01'", "20260301", "2026-03-01 10:00:00", "1772359200"];
  assert.deepEqual(values.map(isCoarse), [true, true, true, false, false]);
});
