import assert from "node:assert/strict";
import { type Outcome, planWrite, runPlan, type WriteFacts } from "./write_plan.ts";

const BULK = {
  kind: "bulk",
  takesLines: true,
  takesCells: true,
  hasChanges: false,
  isTooLarge: false,
  areCellsPaused: false,
} as const;
const ROWS = { kind: "rows", sendsAhead: true, isMixed: false } as const;
const READY = { areTablesReady: true, tracksProgress: false };

Deno.test("a write tries its strategies from the fastest on", () => {
  const cases: [WriteFacts, string[]][] = [
    [{ ...READY, input: BULK }, ["lines", "cells"]],
    [{ ...READY, input: { ...BULK, takesLines: false } }, ["cells"]],
    [{ ...READY, input: { ...BULK, takesCells: false } }, ["lines"]],
    [{ ...READY, input: { ...BULK, hasChanges: true } }, ["lines"]],
    [{ ...READY, input: { ...BULK, areCellsPaused: true } }, ["lines"]],
    [{ ...READY, input: { ...BULK, isTooLarge: true } }, []],
    [{ ...READY, areTablesReady: false, input: BULK }, []],
    [{ ...READY, tracksProgress: true, input: BULK }, []],
    [{ ...READY, input: ROWS }, ["ahead", "checked"]],
    [{ ...READY, input: { ...ROWS, sendsAhead: false } }, ["checked"]],
    [{ ...READY, input: { ...ROWS, isMixed: true } }, ["checked"]],
    [{ ...READY, areTablesReady: false, input: ROWS }, ["checked"]],
    [{ ...READY, tracksProgress: true, input: ROWS }, ["checked"]],
  ];
  for (const [facts, plan] of cases) {
    assert.deepEqual(planWrite(facts), plan, JSON.stringify(facts));
  }
});

Deno.test("a strategy that declines leads to the next, and a repeat to a new plan", async () => {
  const run = async (input: WriteFacts["input"], outcomes: Outcome[]) => {
    const tried: string[] = [];
    const written = await runPlan(
      () => ({ ...READY, areTablesReady: tried.length === 0, input }),
      (strategy) => Promise.resolve(outcomes[tried.push(strategy) - 1]!),
    );
    return [tried, written];
  };
  assert.deepEqual(await run(BULK, ["written"]), [["lines"], "lines"]);
  assert.deepEqual(await run(BULK, ["declined", "declined"]), [["lines", "cells"], undefined]);
  assert.deepEqual(await run(ROWS, ["repeat", "repeat", "written"]), [
    ["ahead", "checked", "checked"],
    "checked",
  ]);
});
