import assert from "node:assert/strict";
import { nodeId, PIPELINE_LIMITS } from "../../../base/mod.ts";
import type { Command } from "../command.ts";
import { WORKING_VERSION } from "../features/feature_version.ts";
import { FULL_PIPELINE, Replica, restore } from "../fixtures_test.ts";

const STAGE = { pipelineId: "orders", stageId: "out" };

function pause(partition: number): Command {
  const only = { sourceId: "s", partition, name: "a.log" };
  return { type: "pause_pipeline", ...STAGE, reason: "r", only };
}

/** The pipeline is older than `createdRevision`. */
function withPaused(count: number): Replica {
  const replica = new Replica();
  replica.apply({ type: "create_pipeline", spec: FULL_PIPELINE });
  replica.apply({ type: "raise_feature_version", version: WORKING_VERSION });
  for (let i = 0; i < count; i++) replica.apply(pause(i));
  return replica;
}

function countPauses({ state }: Replica): [stages: number, partitions: number] {
  const { pauses, partitionPauses = [] } = state.pipelines.get("orders")!;
  return [pauses.size, partitionPauses.length];
}

Deno.test("one paused partition above the limit pauses the stage", () => {
  const limit = PIPELINE_LIMITS.pausedPartitions;
  const replica = withPaused(limit);
  replica.apply(pause(0));
  assert.deepEqual(countPauses(replica), [0, limit]);
  replica.apply(pause(limit));
  assert.deepEqual(countPauses(replica), [1, limit]);
  assert.deepEqual(restore(replica.state).freeze(), replica.state.freeze());
});

Deno.test("the pauses of partitions end with a resume, and with their stage", () => {
  const stages = FULL_PIPELINE.stages.filter(({ id }) => id !== "out");
  const cases: [Command, left: number][] = [
    [{ type: "resume_pipeline", ...STAGE }, 0],
    [{ type: "resume_pipeline", ...STAGE, stageId: "" }, 0],
    [{ type: "resume_pipeline", ...STAGE, stageId: stages[0]!.id }, 2],
    [{ type: "update_pipeline", spec: { ...FULL_PIPELINE, stages }, expectedVersion: 0n }, 0],
    [{ type: "update_pipeline", spec: { ...FULL_PIPELINE, name: "n" }, expectedVersion: 0n }, 2],
  ];
  for (const [command, left] of cases) {
    const replica = withPaused(2);
    replica.apply(command);
    assert.deepEqual(countPauses(replica), [0, left]);
  }
});

Deno.test("a retired partition leaves no pause", () => {
  const replica = withPaused(2);
  const id = { sourceId: "s", partition: 0, offset: 7n };
  replica.apply({ type: "commit_offset", ...id, timestamp: undefined, reset: false });
  for (const change of ["gone", "forget"] as const) {
    assert.deepEqual(countPauses(replica), [0, 2]);
    const partitions = [{ ...id, epoch: 0 }];
    replica.apply({ type: "retire_partitions", nodeId: nodeId(1), change, partitions });
  }
  assert.deepEqual(countPauses(replica), [0, 1]);
});
