import assert from "node:assert/strict";
import { join } from "@std/path";
import { type ClusterNode, withCluster } from "../support/cluster.ts";
import { until } from "../support/until.ts";
import { applyManifest, range, Receiver, request, whenFinished } from "./webhooks.ts";

async function readKeyBytes(node: ClusterNode): Promise<number> {
  const folder = join(node.dataDir, "keys");
  const entries = await Array.fromAsync(Deno.readDir(folder)).catch(() => []);
  const infos = await Promise.all(entries.map(({ name }) => Deno.stat(join(folder, name))));
  return infos.reduce((sum, { size }) => sum + size, 0);
}

Deno.test("dedupe keeps its keys over stops and a crash, also those that an absent node has missed", async () => {
  await using receiver = new Receiver();
  receiver.status = 200;
  const env = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "2" };
  await withCluster({ size: 3, env }, async (cluster) => {
    const spec = {
      source: { http: {} },
      steps: [{ dedupe: { key: "n", within: "1h" } }],
      sink: { http: { url: receiver.url("hooks"), batch: "json" } },
    };
    const head = { apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "hooks" } };
    await applyManifest(cluster, JSON.stringify({ ...head, spec }));
    let last = 0;
    /** Sends all earlier events again, and a new one. */
    const send = async (node: ClusterNode) => {
      const body = JSON.stringify(range(1, ++last).map((n) => ({ n })));
      await until("the post is accepted", async () => {
        const { status } = await request(node, "/push/hooks", { method: "POST", body });
        return status === 200 || undefined;
      });
      await receiver.expect("hooks", last);
    };
    const whenShared = () =>
      until("all nodes have all keys", async () => {
        const sizes = await Promise.all(cluster.nodes.map(readKeyBytes));
        return sizes.every((it) => it === sizes[0] && it >= 56 * last) || undefined;
      });
    await send(cluster.node(1));
    for (const node of cluster.nodes) {
      await node.stop();
      await send(cluster.others(node)[0]!);
      await node.start();
      await whenShared();
    }
    await Promise.all(cluster.nodes.map((it) => it.kill()));
    await cluster.start();
    await send(cluster.node(1));
    await whenFinished(cluster.node(1), "hooks");
    assert.deepEqual(receiver.numbers("hooks"), range(1, last));
  });
});
