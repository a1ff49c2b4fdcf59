import assert from "node:assert/strict";
import { Series } from "./series.ts";

Deno.test("a series covers the whole time in a limited number of measurements", () => {
  const series = new Series(["rate"], 10);
  for (let at = 0; at <= 1_000_000; at += 1_000) series.add(at, { rate: at });
  assert.ok(series.times.length <= 11, String(series.times.length));
  assert.equal(series.times[0], 0);
  assert.ok((series.times.at(-1) ?? 0) > 800_000);
  assert.equal(series.values.rate?.length, series.times.length);
  const values = series.values.rate?.filter((value) => value !== null);
  assert.ok(values?.every((value) => series.times.includes(value)));
});

Deno.test("a series has a gap where the page was in the background", () => {
  const series = new Series(["rate"]);
  series.add(0, { rate: 1 });
  series.add(1_000, { rate: 2 });
  series.add(60_000, { rate: 3 });
  assert.deepEqual(series.values.rate, [1, 2, null, 3]);
});
