import assert from "node:assert/strict";
import { PROGRAM } from "../../../scripts/program.ts";
import { findProblems, formatFigures } from "./report.ts";
import { soak } from "./soak.ts";

Deno.test("a short soak finds the leak that is planted in node 2, and nothing else", async () => {
  const options = { minutes: 4, leakMibPerMinute: 6, program: PROGRAM, log: console.log };
  const outcome = await soak(options);
  console.log(formatFigures(outcome));
  const problems = findProblems(outcome).map((problem) => problem.replace(/ by .*/, ""));
  // The planted leak is about as large as the noise that resident memory may have.
  assert.deepEqual(problems.filter((it) => it !== "node 2: resident memory: grows"), [
    "node 2: heap after a collection: grows",
    "node 2: descriptors: grows",
  ]);
});
