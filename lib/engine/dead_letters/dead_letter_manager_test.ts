import assert from "node:assert/strict";
import { STATUS } from "../buffer/mod.ts";
import { sequences, TestNode } from "../fixtures_test.ts";
import { RecordSelection } from "./record_selection.ts";

Deno.test("dead letters are not replayed into the files of another node than the pipeline's", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 2));
  await node.finish(node.take()!, STATUS.dead);
  const moveTo = (nodeId: number) => {
    const { spec } = node.plane.state.pipelines.get("p")!;
    const file = { builtin: "file", config: new Map([["path", "out.jsonl"]]) };
    const stages = spec.stages.map((it) => it.id === "sink" ? { ...it, ...file } : it);
    const moved = { ...spec, stages, nodeId };
    return node.plane.propose({ type: "update_pipeline", spec: moved, expectedVersion: 0n });
  };
  const replay = () =>
    node.router.deadLetters.replay(
      { pipelineId: "p", stageId: "" },
      new RecordSelection(undefined),
      { after: null, end: null, limit: 10 },
    );
  await moveTo(2);
  await assert.rejects(replay, /writes files on node 2, but these dead letters are on node 1; set/);
  await moveTo(1);
  assert.equal((await replay()).count, 2);
  await node.router.stop();
});
