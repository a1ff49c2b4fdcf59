import assert from "node:assert/strict";
import { toLines } from "./history_series.ts";

Deno.test("counts become rates, and minutes without a node a gap", () => {
  const levels = { delivered: 0, filtered: 0, dead: 0, backlog: 0, lag_ms: 0, dead_letters: 0 };
  const points = [[0, 60, 120], [1, 30, 120], [5, 10, 10]].map(([minute, seconds, accepted]) => {
    const at = new Date(minute! * 60_000).toISOString();
    return { ...levels, at, seconds: seconds!, accepted: accepted! };
  });
  const history = { points, events: [], is_recorded: true, unreachable_nodes: [] };
  const { times, values } = toLines(history, 312_000);
  assert.deepEqual(times, [0, 60_000, 119_999, 120_000, 300_000, 312_000]);
  assert.deepEqual(values.accepted, [2, 4, 4, null, 1, 1]);
});
