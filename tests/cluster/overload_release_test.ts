import assert from "node:assert/strict";
import { withCluster } from "../support/cluster.ts";
import { retry } from "../support/until.ts";
import { applyManifest, post, Receiver, tryPost } from "./webhooks.ts";

Deno.test("an owner without free memory refuses posts, also those that another node forwards", async () => {
  await using receiver = new Receiver();
  receiver.status = 200;
  await withCluster({ size: 3 }, async (cluster) => {
    await applyManifest(
      cluster,
      `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: hooks }
spec: { node: 3, source: { http: {} }, sink: { http: { url: "${
        receiver.url("hooks")
      }", batch: json } } }`,
    );
    const owner = cluster.node(3);
    await post(owner, 1);
    await owner.stop();
    await owner.start({ env: { CONVEYOR_LIMITS__MEMORY_THRESHOLD: "0.0001" } });
    for (const node of [owner, cluster.node(1)]) {
      await retry(`node ${node.id} names the cause`, async () => {
        const { status, text } = await tryPost(node, 9);
        assert.match(`${status} ${text}`, /^503 .*of its memory limit/);
      });
    }
    await owner.stop();
    await owner.start();
    await retry("the owner accepts again", () => post(cluster.node(1), 2));
    await receiver.expect("hooks", 2);
  });
});
