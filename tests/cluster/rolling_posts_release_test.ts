import assert from "node:assert/strict";
import { type ClusterNode, withCluster } from "../support/cluster.ts";
import { until } from "../support/until.ts";
import { applyPipelines, pipelineWhen, post, Receiver, request, whenFinished } from "./webhooks.ts";

const whenReady = (node: ClusterNode) =>
  until(`node ${node.id} is ready`, async () => {
    const { status, text } = await request(node, "/readyz?copies=whole");
    return status === 200 ? text : undefined;
  });

Deno.test("posts that are tried once get 200 or 503 in a rolling restart, and each 200 arrives once", async () => {
  await using receiver = new Receiver();
  receiver.status = 200;
  await withCluster({ size: 3 }, async (cluster) => {
    await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
    const accepted: number[] = [];
    let count = 0;
    /** Posts until the node closes the connection, as behind a balancer that has dropped it. */
    const send = async (node: ClusterNode, isDone: () => boolean) => {
      const { http } = await node.process.event("serving");
      while (!isDone()) {
        const n = ++count;
        const init = { method: "POST", body: JSON.stringify({ n }) };
        const response = await fetch(`http://${http}/push/hooks`, init);
        const text = await response.text();
        assert.ok([200, 503].includes(response.status), text);
        if (response.ok) accepted.push(n);
        else assert.equal(response.headers.get("retry-after"), "1");
        if (response.headers.get("connection") === "close") return;
      }
    };
    for (const node of cluster.nodes) {
      let isDone = false;
      const restart = async () => {
        const target = accepted.length + 50;
        await until("posts flow", () => accepted.length > target || undefined);
        await node.stop();
        await node.start();
        await whenReady(node);
      };
      await Promise.all([
        ...[node, ...cluster.nodes].map((it) => send(it, () => isDone)),
        restart().finally(() => isDone = true),
      ]);
    }
    await whenFinished(cluster.node(1), "hooks");
    const arrived = receiver.numbers("hooks");
    assert.deepEqual(new Set(accepted).difference(new Set(arrived)), new Set());
    assert.equal(new Set(arrived).size, arrived.length);
  });
});

Deno.test("a restarted node is ready only with whole copies, and stays so when another stops", async () => {
  await using receiver = new Receiver();
  await withCluster({ size: 3 }, async (cluster) => {
    await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
    for (let n = 1; n <= 20; n++) await post(cluster.node(1), n, { note: "x".repeat(500_000) });
    for (const node of cluster.nodes) {
      await node.stop();
      await node.start();
      assert.match(await whenReady(node), /"copies","ok":true/);
      const { on_one_disk, ledger } = await pipelineWhen(node, "hooks", () => true);
      assert.deepEqual([on_one_disk, ledger.waiting], [0, 20]);
    }
    await cluster.node(1).kill();
    await until("node 2 has a leader", async () => {
      const { status, text } = await request(cluster.node(2), "/readyz?copies=whole");
      assert.doesNotMatch(text, /"copies","ok":false/);
      return status === 200 || undefined;
    });
    await cluster.node(3).stop();
    await cluster.node(3).start();
    await whenReady(cluster.node(3));
  });
});
