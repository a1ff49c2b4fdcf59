import assert from "node:assert/strict";
import { createProblem, nodeId } from "../../../base/mod.ts";
import { toStatusWarnings } from "./status_warnings.ts";

Deno.test("blocked pipelines do not hide records that are at risk", () => {
  const warnings = toStatusWarnings(
    [
      ...Array.from({ length: 12 }, (_, i) =>
        createProblem("stage_blocked", {
          pipelineId: `p${i}`,
          stageId: "s",
          nodeId: nodeId(2),
          text: "down",
        })),
      createProblem("records_on_one_disk", { pipelineId: "q", text: "on one disk" }),
    ],
    nodeId(1),
    false,
  );
  assert.deepEqual([...warnings.slice(0, 2), ...warnings.slice(10)], [
    "pipeline q: on one disk",
    "pipeline p0: stage s is blocked: down (on node 2)",
    '3 more; see "get pipelines"',
  ]);
});

Deno.test("dead letters and the problems of other nodes are no warnings", () => {
  const problems = [
    createProblem("dead_letters", { pipelineId: "p", text: "1 dead letter" }),
    ...[1, 2].map((id) => createProblem("open_access", { nodeId: nodeId(id), text: `open ${id}` })),
  ];
  assert.deepEqual(toStatusWarnings(problems, nodeId(1), false), ["open 1"]);
});
