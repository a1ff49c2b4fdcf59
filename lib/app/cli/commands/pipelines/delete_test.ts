import assert from "node:assert/strict";
import { withPipeline } from "../../fixtures_test.ts";

Deno.test("delete requires --force for an enabled pipeline", () =>
  withPipeline(async ({ server, runOnServer }) => {
    const rejected = await runOnServer("delete", "pipeline", "clean");
    assert.equal(rejected.code, 1);
    assert.match(rejected.err, /FAILED_PRECONDITION: pipeline is enabled\n$/);
    assert.equal(
      (await runOnServer("delete", "pipeline", "clean", "--force")).out,
      "pipeline clean deleted\n",
    );
    assert.equal(server.pipelines.size, 0);
    assert.match(
      (await runOnServer("delete", "pipeline", "clean")).err,
      /NOT_FOUND: pipeline clean not found\n$/,
    );
  }));

Deno.test("delete removes the checkpoint of a service", () =>
  withPipeline(async ({ server, runOnServer }) => {
    server.checkpoints.add("mask-1");
    const remove = () => runOnServer("delete", "checkpoint", "mask-1");
    assert.equal((await remove()).out, "checkpoint mask-1 deleted\n");
    const again = await remove();
    assert.deepEqual([again.code, again.err], [1, 'service "mask-1" has no checkpoint\n']);
    assert.equal(server.pipelines.size, 1);
  }));
