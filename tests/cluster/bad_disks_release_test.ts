// The rows for bad and full disks of the table "What survives" in docs/guarantees.md.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROTOS } from "../support/cluster.ts";
import { retry, until } from "../support/until.ts";
import { cli, destroy, pipelineWhen, range, remove, retryCli } from "./webhooks.ts";
import { postAll, whenCopied, withHooks } from "./bad_disks.ts";

Deno.test("waiting replays get a new holder, and are dead letters again after a loss", () =>
  withHooks(async ([owner, holder, other], receiver, cluster) => {
    receiver.status = 400;
    await postAll(owner, 1, 20, "bad");
    await whenCopied(other, 0, 20);
    receiver.status = 503;
    await owner.client.call(PROTOS.admin.ReplayDeadRecords, { pipeline_id: "hooks" });
    await pipelineWhen(other, "hooks", (it) => it.dead_letters === 0);
    await cluster.add();
    await remove(other, holder);
    await until(
      "the owner knows",
      async () => (await owner.status())?.nodes.length === 3 || undefined,
    );
    await pipelineWhen(owner, "hooks", (it) => it.on_one_disk === 0);
    await destroy(owner);
    await remove(other, owner);
    await whenCopied(other, 0, 20);
    receiver.status = 200;
    await retryCli(other, "dead", "replay", "hooks");
    await until(
      "all have arrived",
      () => new Set(receiver.numbers("hooks")).size >= 20 || undefined,
    );
    assert.deepEqual(new Set(receiver.numbers("hooks")), new Set(range(1, 20)));
  }));

Deno.test("the records of a pipeline that is deleted without their owner miss its successor", () =>
  withHooks(async ([owner, , other], receiver, cluster) => {
    await postAll(owner, 1, 50);
    await owner.kill();
    await cluster.leader(cluster.running);
    await retryCli(other, "disable", "pipeline", "hooks");
    await retry("the deletion is refused", async () => {
      const { stderr } = await cli(other, "delete", "pipeline", "hooks");
      assert.match(stderr, /may have pending records on node 1/);
    });
    await retry("the deletion is forced", async () => {
      const { code, stderr } = await cli(other, "delete", "pipeline", "hooks", "--force");
      assert.ok(code === 0 || /not found/.test(stderr), stderr);
    });
    await retryCli(other, "apply", "-f", join(cluster.dir, "pipelines.yaml"));
    receiver.status = 200;
    await owner.restart();
    await postAll(other, 51, 51);
    await pipelineWhen(other, "hooks", (it) => it.dead_letters === 50 && it.backlog === 0);
    assert.deepEqual(receiver.numbers("hooks"), [51]);
  }, { env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "600" } }));
