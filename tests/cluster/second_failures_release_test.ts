// Failures beyond one bad or absent disk, and what the nodes report about them.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { withCluster } from "../support/cluster.ts";
import { withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { copyRecordFiles, postAll, postToHolder, whenCopied, withHooks } from "./bad_disks.ts";
import { SHORT_TIMEOUT, waitForCopies } from "./copies.ts";
import { applyManifest, cli, destroy, pipelineWhen, post, Receiver, remove } from "./webhooks.ts";

Deno.test("an owner with an older disk waits for its absent holder, and loses nothing", () =>
  withHooks(async (nodes, receiver) => {
    const [owner, holder, other] = nodes;
    await postToHolder(nodes, 20);
    await whenCopied(other, 20);
    owner.pause();
    await copyRecordFiles(owner.dataDir, `${owner.dataDir}-older`);
    owner.resume();
    await postAll(owner, 21, 60);
    await owner.stop();
    await holder.kill();
    await copyRecordFiles(`${owner.dataDir}-older`, owner.dataDir);
    await owner.restart();
    await owner.process.event(/the record files are an older copy/);
    receiver.status = 200;
    await postAll(owner, 61, 62);
    await pipelineWhen(other, "hooks", (it) => it.state === "held" && it.held_by.includes(2));
    await holder.restart();
    await receiver.expect("hooks", 62);
  }));

Deno.test("a node that was suspended during a call warns of the batch", () =>
  withCluster({ env: SHORT_TIMEOUT }, async (cluster) => {
    const answer = Promise.withResolvers<void>();
    let calls = 0;
    await using server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen: () => {} },
      async (request) => {
        await request.text();
        if (++calls === 1) await answer.promise;
        return new Response();
      },
    );
    try {
      await waitForCopies(cluster);
      await applyManifest(
        cluster,
        manifestOf("{ http: {} }", `{ http: { url: "http://127.0.0.1:${server.addr.port}/" } }`),
      );
      const owner = cluster.node(1);
      await post(owner, 1);
      await until("the call is open", () => calls === 1 || undefined);
      owner.pause();
      await until("another node has delivered the record", () => calls === 2 || undefined)
        .finally(() => owner.resume());
      await owner.process.event(/this node was suspended during a call/);
      await until("the status has the warning", async () => {
        const { stdout } = await cli(owner, "describe", "pipeline", "hooks");
        return stdout.includes("was suspended") || undefined;
      });
    } finally {
      answer.resolve();
    }
  }));

Deno.test("the records of a pipeline with files and without a node are on one disk, and their loss is listed", () =>
  withTempDir((folder) =>
    withCluster(
      { size: 1, env: { ...SHORT_TIMEOUT, CONVEYOR_STEPS__PATHS: folder } },
      async (cluster) => {
        await using receiver = new Receiver();
        const first = cluster.node(1);
        const path = join(folder, "orders.jsonl");
        await Deno.writeTextFile(path, '{"n":1}\n{"n":2}\n');
        await applyManifest(
          cluster,
          manifestOf(
            `{ file: ${JSON.stringify(path)} }`,
            `{ http: { url: "${receiver.url("hooks")}" } }`,
          ),
        );
        await pipelineWhen(first, "hooks", (it) => it.backlog === 2);
        await cluster.add();
        await cluster.add();
        const other = cluster.node(2);
        await waitForCopies(cluster);
        await pipelineWhen(other, "hooks", (it) => it.on_one_disk === 2);

        await destroy(first);
        await Deno.remove(path);
        await cluster.leader(cluster.others(first));
        assert.match((await cli(other, "cluster", "remove", "1")).stderr, /would be lost/);
        await remove(other, first, "--force");
        await pipelineWhen(other, "hooks", (it) => it.state === "lost");
      },
    )
  ));

function manifestOf(source: string, sink: string): string {
  return `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: hooks }
spec:
  source: ${source}
  sink: ${sink}
`;
}
