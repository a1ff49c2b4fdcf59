import assert from "node:assert/strict";
import { withCluster } from "../support/cluster.ts";
import { retry } from "../support/until.ts";
import { applyManifest, cli, pipelineWhen, post, Receiver, request, tryPost } from "./webhooks.ts";

Deno.test("a pipeline is held while its node is down", async () => {
  await using receiver = new Receiver();
  receiver.status = 200;
  const manifest = (name: string, node: number): string =>
    `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  node: ${node}
  source: { generate: { rate: 5 } }
  sink: { http: { url: "${receiver.url(name)}", batch: json } }
`;
  await withCluster({ size: 3 }, async (cluster) => {
    const node = cluster.node(1);
    await applyManifest(cluster, `${manifest("early", 3)}---\n${manifest("other", 1)}`);
    await pipelineWhen(node, "early", ({ ledger }) => ledger.delivered > 0);
    await cluster.node(3).stop();
    // This pipeline has no partition yet.
    await applyManifest(cluster, manifest("late", 3));
    for (const name of ["early", "late"]) {
      const { held_by } = await pipelineWhen(node, name, ({ state }) => state === "held");
      assert.deepEqual(held_by, [3]);
    }
    await retry("the lists show it", async () => {
      const { pipelines } = JSON.parse((await request(node, "/api/pipelines")).text);
      const states = pipelines.map(({ state }: { state: string }) => state);
      assert.deepEqual(states, ["held", "held", "flowing"]);
      for (const command of [["get", "pipelines"], ["status"]]) {
        const { stdout } = await cli(node, ...command);
        const held = stdout.matchAll(/(early|late|other)\b.*held: its node 3 does not respond/g);
        assert.deepEqual(Array.from(held, ([, name]) => name), ["early", "late"], stdout);
      }
    });
    await cluster.node(3).restart();
    await pipelineWhen(node, "late", (it) => it.state === "flowing" && it.ledger.delivered > 0);
  });
});

Deno.test("the status of a webhook whose node is down blames no other node", () =>
  withCluster({ size: 3 }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    const node = cluster.node(1);
    await applyManifest(
      cluster,
      JSON.stringify({
        apiVersion: "conveyor.etl/v1",
        kind: "Pipeline",
        metadata: { name: "hooks" },
        spec: {
          node: 3,
          source: { http: {} },
          sink: { http: { url: receiver.url("hooks"), batch: "json" } },
        },
      }),
    );
    await retry("a post is accepted", () => post(node, 1));
    await pipelineWhen(node, "hooks", ({ ledger }) => ledger.delivered === 1);
    await cluster.node(3).stop();
    assert.equal((await tryPost(node, 2)).status, 503);
    await retry("the lists name node 3 alone", async () => {
      for (const command of [["get", "pipelines"], ["status"]]) {
        const { stdout } = await cli(node, ...command);
        assert.match(stdout, /held: its node 3 does not respond/);
        assert.doesNotMatch(stdout, /may wait on node [12]/);
      }
    });
  }));
