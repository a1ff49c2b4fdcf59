import assert from "node:assert/strict";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { PipelineView } from "./pipeline_view.ts";

function create(plane: MemoryPlane, id: string): Promise<unknown> {
  return plane.propose({ type: "create_pipeline", spec: pipelineOf(id, [["src", "sink"]]) });
}

Deno.test("a new pipeline makes the view read no other", async () => {
  const plane = new MemoryPlane();
  const changes: (readonly string[])[] = [];
  const view = new PipelineView((ids) => changes.push(ids));
  await create(plane, "b");
  view.update(plane.state);
  await create(plane, "a");
  plane.state.pipelines.values = () => assert.fail("all pipelines are read");
  view.update(plane.state);
  assert.deepEqual(changes, [["b"], ["a"]]);
  assert.deepEqual(view.pipelinesOf(plane.state, "src"), ["a", "b"]);
});

Deno.test("a view catches up after more changes than the table names, and after a deletion", async () => {
  const plane = new MemoryPlane();
  const view = new PipelineView();
  view.update(plane.state);
  for (let i = 0; i < 1_025; i++) await create(plane, `p${i}`);
  view.update(plane.state);
  assert.equal(view.pipelinesOf(plane.state, "src").length, 1_025);
  await plane.propose({
    type: "delete_pipeline",
    pipelineId: "p0",
    force: true,
    expectedVersion: 0n,
  });
  await create(plane, "a");
  view.update(plane.state);
  assert.deepEqual(view.pipelinesOf(plane.state, "src").slice(0, 2), ["a", "p1"]);
});
