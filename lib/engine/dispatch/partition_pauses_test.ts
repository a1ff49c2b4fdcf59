import assert from "node:assert/strict";
import { eventually } from "../../../tests/support/eventually.ts";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { collectPayloads, UserService } from "../../../tests/support/user_services.ts";
import { WORKING_VERSION } from "../../cluster/state/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import type { TestNode } from "../fixtures_test.ts";
import { type PipelineOptions, TestPipeline } from "./fixtures_test.ts";

const RESUME = { type: "resume_pipeline", pipelineId: "p", stageId: "" } as const;

/** The stages `head` and `tail` are one pass. Each fails unless the field with its name is a number. */
function withStep(stage: Stage): Stage {
  if (stage.id !== "head" && stage.id !== "tail") return stage;
  return { ...stage, builtin: "set", config: new Map([["n", `record.json.${stage.id} * 2`]]) };
}

/** Pushes a record for each character. An `x` fails in the stage. */
function push(
  node: TestNode,
  partition: number,
  names: string,
  { stageId = "head", first = 1 } = {},
): Promise<unknown> {
  return node.push([...names].map((name, i) => {
    const payload = JSON.stringify({ name, head: 1, tail: 1, [stageId]: name === "x" ? name : 1 });
    return { partition, sequence: first + i, payload };
  }));
}

async function run(
  options: Partial<PipelineOptions>,
  test: (pipeline: TestPipeline, received: () => string) => Promise<void>,
): Promise<void> {
  let received = "";
  const sink = await UserService.sink(
    collectPayloads((all) => received += all.map((it) => JSON.parse(it).name).join("")),
  );
  const plane = new MemoryPlane();
  await plane.propose({ type: "raise_feature_version", version: WORKING_VERSION });
  const limits = { deadLettersInARow: 4, batchRecords: 2, ...options.limits };
  await TestPipeline.run(
    [["src", "head"], ["head", "tail"], ["tail", "sink"]],
    { ...options, services: { sink }, changeStage: withStep, limits },
    (pipeline) => test(pipeline, () => received),
    plane,
  );
}

function waitForPause({ plane }: TestNode, scope: "stage" | "partition"): Promise<unknown> {
  return eventually(`a ${scope} is paused`, () => {
    const { pauses, partitionPauses } = plane.state.pipelines.get("p")!;
    return (scope === "stage" ? pauses.size : partitionPauses?.length) === 1;
  });
}

for (const stageId of ["head", "tail"]) {
  Deno.test(`failures in the ${stageId} of a pass pause only their partition`, () =>
    run({ limits: { batchesInProgress: 2 } }, async ({ node }, received) => {
      await push(node, 0, "xx", { stageId });
      await push(node, 1, "A");
      await eventually(
        "both are committed",
        () => node.committedOffset(0) + node.committedOffset(1) === 3n,
      );
      await push(node, 0, "xxabcdefgh", { stageId, first: 3 });
      await waitForPause(node, "partition");
      await push(node, 1, "B", { first: 2 });
      await eventually("the other partition continues", () => received() === "AB");
      assert.match(node.stage(stageId).blockedBy ?? "", /^paused: 4 records .*partition 0 of src/);
      await node.plane.propose({ ...RESUME, stageId });
      await eventually("the rest is committed", () => node.committedOffset() === 12n);
      assert.deepEqual([received(), node.ledger.dead], ["ABabcdefgh", 4]);
    }));

  Deno.test(`a success in the ${stageId} of a pass starts the count again`, () =>
    run({}, async ({ node }, received) => {
      await push(node, 0, "xxxaxxxbxxxc", { stageId });
      await eventually("all arrive", () => received() === "abc");
    }));
}

Deno.test("failures of many small partitions pause the stage", () =>
  run({ limits: { failingPartitions: 3 } }, async ({ node }) => {
    for (const partition of [0, 1, 2]) {
      assert.equal(node.stage("head").blockedBy, undefined);
      await push(node, partition, "xx");
      await eventually("they have failed", () => node.committedOffset(partition) === 2n);
    }
    await waitForPause(node, "stage");
  }));

Deno.test("the overflow of a paused partition becomes dead letters", () => {
  const buffer = { maxTotalRecords: 100, maxPerStage: 6, backpressureThreshold: 0.8 };
  return run(
    { buffer, whenFull: "dead_letter", limits: { overflowGraceMs: 10 } },
    async ({ node }, received) => {
      await push(node, 0, "xxxx");
      await waitForPause(node, "partition");
      await push(node, 0, "abcdefgh", { first: 5 });
      await push(node, 1, "A");
      await eventually("the other partition continues", () => received() === "A");
    },
  );
});
