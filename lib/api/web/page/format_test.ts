import assert from "node:assert/strict";
import {
  formatBytes,
  formatDuration,
  formatLatency,
  formatRate,
  formatReason,
  formatTime,
  plural,
} from "./format.ts";

Deno.test("durations have one or two units", () => {
  const [second, minute, hour] = [1_000, 60_000, 3_600_000];
  for (
    const [ms, expected] of [
      [0, "0 s"],
      [-5, "0 s"],
      [140, "0.1 s"],
      [9_999, "10 s"],
      [59 * second, "59 s"],
      [14 * minute + 59 * second, "14 min"],
      [156 * minute, "2 h 36 min"],
      [2 * hour, "2 h"],
      [50 * hour, "2 d 2 h"],
    ] as const
  ) assert.equal(formatDuration(ms), expected, String(ms));
});

Deno.test("small numbers keep a digit, large ones have separators", () => {
  assert.deepEqual([0, 0.04, 3.44, 9.96, 3_120].map(formatRate), [
    ...["0/s", "0/s", "3.4/s", "10/s", "3,120/s"],
  ]);
  assert.deepEqual([0, 0.12, 21.4, 1_400].map(formatLatency), ["0 ms", "0.1 ms", "21 ms", "1.4 s"]);
  assert.deepEqual([0, 999, 1_500, 61e9].map(formatBytes), ["0 B", "999 B", "1.5 kB", "61 GB"]);
  assert.deepEqual([plural(1, "record"), plural(2_000, "record")], ["1 record", "2,000 records"]);
});

Deno.test("a time has its day unless that is today", () => {
  const noon = new Date(2026, 11, 21, 12, 30, 5).getTime();
  assert.equal(formatTime(noon, noon, "minutes"), "12:30");
  assert.equal(formatTime(noon, noon, "seconds"), "12:30:05");
  assert.equal(formatTime(noon - 86_400_000, noon, "minutes"), "20 Dec 12:30");
});

Deno.test("reasons of failures begin with what has failed", () => {
  const reason = 'service "warehouse": UNAVAILABLE: db:5432 does not answer: Connection refused';
  assert.equal(formatReason(reason), "db:5432 does not answer: Connection refused");
  assert.equal(formatReason("paused: too many dead letters"), "paused: too many dead letters");
});
