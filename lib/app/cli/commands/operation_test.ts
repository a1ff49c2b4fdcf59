import assert from "node:assert/strict";
import { withPipeline } from "../fixtures_test.ts";

Deno.test("pause and resume name what they changed", () =>
  withPipeline(async ({ server, runOnServer }) => {
    const pause = await runOnServer("pause", "pipeline", "clean", "--stage", "mask");
    assert.equal(pause.out, "stage mask of pipeline clean paused\n");
    assert.deepEqual([...server.pausedStages], ["mask"]);
    const { out } = await runOnServer("describe", "pipeline", "clean");
    assert.match(out, /^Paused: +mask$/m);
    const resume = await runOnServer("resume", "pipeline", "clean", "--stage", "mask");
    assert.equal(resume.out, "stage mask of pipeline clean resumed\n");

    assert.equal((await runOnServer("pause", "pipeline", "clean")).out, "pipeline clean paused\n");
    assert.deepEqual([...server.pausedStages], [""]);
    const all = await runOnServer("resume", "pipeline", "clean", "-o", "json");
    assert.deepEqual(JSON.parse(all.out), {
      pipeline_id: "clean",
      stage_id: "",
      action: "resumed",
    });
    assert.equal(server.pausedStages.size, 0);
    const unknown = await runOnServer("pause", "pipeline", "nope");
    assert.equal(unknown.code, 1);
    assert.match(unknown.err, /NOT_FOUND/);
  }));
