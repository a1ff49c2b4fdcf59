import assert from "node:assert/strict";
import { createProblem } from "../../base/mod.ts";
import { Faults } from "./faults.ts";

function createFaults() {
  const ignore = () => Promise.resolve();
  return new Faults({
    onBlocked: ignore,
    onNote: ignore,
    onError: ignore,
    onDeadLetters: ignore,
    onWarning: ignore,
  });
}

Deno.test("the fault of one target fails its job, but holds no other table back", () => {
  const faults = createFaults();
  const shrunk = createProblem("target_differs", {
    pipelineId: "copy",
    subject: "table items",
    text: "table items has shrunk",
  });
  faults.listener.onWarning(shrunk);
  assert.equal(faults.find("copy"), shrunk);
  assert.equal(faults.findForAllTables("copy"), undefined);

  const missed = createProblem("input_missed", { pipelineId: "copy", text: "rows are gone" });
  faults.listener.onWarning(missed);
  assert.equal(faults.findForAllTables("copy"), missed);
  assert.equal(faults.findForAllTables("other"), undefined);
});
