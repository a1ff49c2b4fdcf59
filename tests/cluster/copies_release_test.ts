// The table "What survives" in docs/guarantees.md.

import assert from "node:assert/strict";
import { statfs } from "node:fs/promises";
import { join } from "@std/path";
import { ROOT } from "../../scripts/program.ts";
import { type ClusterNode, type TestCluster, withCluster } from "../support/cluster.ts";
import { createTopic } from "../support/shared_servers.ts";
import { withSmallDisk } from "../support/storage/small_disk.ts";
import { retry, until } from "../support/until.ts";
import {
  applyManifest,
  applyPipelines,
  cli,
  destroy,
  pipelineWhen,
  post,
  range,
  Receiver,
  remove,
  tryPost,
} from "./webhooks.ts";
import { HOOKS, ownerOf, SHORT_TIMEOUT, waitForCopies } from "./copies.ts";

Deno.test("dead letters are listed while their node is absent, and replayed after its removal", () =>
  withCluster({ env: SHORT_TIMEOUT }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 400;
    await waitForCopies(cluster);
    await applyPipelines(cluster, receiver, { hooks: HOOKS });
    const [lost, other] = [cluster.node(1), cluster.node(3)];
    for (const n of [1, 2]) {
      await post(lost, n, { note: "bad" });
      await pipelineWhen(other, "hooks", (it) => it.dead_letters === n && it.backlog === 0);
    }
    await post(lost, 3);
    await pipelineWhen(other, "hooks", (it) => it.ledger.delivered === 1);
    await destroy(lost);
    await cluster.leader(cluster.others(lost));
    const list = await cli(other, "dead", "list", "hooks", "-o", "json");
    assert.equal(JSON.parse(list.stdout).records.length, 2);
    assert.deepEqual([list.code, list.stderr], [0, ""]);
    await pipelineWhen(other, "hooks", (it) => it.dead_letters === 2);
    const early = await cli(other, "dead", "replay", "hooks");
    assert.match(early.stderr, /left out until it is back, or removed/);

    await remove(other, lost);
    await pipelineWhen(other, "hooks", (it) => it.dead_letters === 2 && it.backlog === 0);
    receiver.status = 200;
    const replay = await cli(other, "dead", "replay", "hooks");
    assert.deepEqual([replay.code, replay.stdout], [0, "2 records replayed\n"]);
    assert.deepEqual(new Set(receiver.numbers("hooks")), new Set([1, 2, 3]));
    // Until its next report, the node that took the letters over can still have `records_on_one_disk`.
    const { ledger } = await pipelineWhen(
      other,
      "hooks",
      (it) => it.ledger.dead === 0 && it.unreachable_nodes.length === 0 && it.state === "flowing",
    );
    assert.deepEqual([ledger.accepted, ledger.delivered], [3, 3]);
  }));

Deno.test("the loss of a node and the holder of its copies is reported", () =>
  withCluster({ size: 5, env: SHORT_TIMEOUT }, async (cluster) => {
    await using receiver = new Receiver();
    await waitForCopies(cluster);
    await applyPipelines(cluster, receiver, { hooks: HOOKS });
    const [one, two, other] = [cluster.node(1), cluster.node(2), cluster.node(4)];
    for (const n of range(1, 20)) await post(one, n);
    await Promise.all([destroy(one), destroy(two)]);
    await cluster.leader(cluster.running);
    await pipelineWhen(other, "hooks", (it) => it.held_by.length > 0);
    assert.match((await cli(other, "cluster", "remove", "1")).stderr, /would be lost/);
    for (const node of [one, two]) await remove(other, node, "--force");
    receiver.status = 200;
    await post(other, 21);
    await pipelineWhen(other, "hooks", (it) => it.state === "lost" && it.backlog === 0);
    assert.equal(receiver.numbers("hooks").at(-1), 21);
    const reset = await cli(other, "offsets", "reset", "hooks/source", "--to=0", "--partition=0");
    assert.equal(reset.code, 0, reset.stderr);
    await pipelineWhen(other, "hooks", (it) => it.state === "flowing");
  }));

const MIB = 1 << 20;

Deno.test("while the other nodes are full, a post gets 503 with the reason", async () => {
  await withSmallDisk(
    64 * MIB,
    (dir) =>
      withCluster({ dataDir: (id) => id === 1 ? undefined : `${dir}/${id}` }, async (cluster) => {
        await using receiver = new Receiver();
        await waitForCopies(cluster);
        await applyPipelines(cluster, receiver, { hooks: HOOKS });
        const [owner, other] = [cluster.node(1), cluster.node(2)];
        await post(owner, 1);
        // Enough is left for the Raft log, but not for records.
        const { bavail, bsize } = await statfs(dir);
        await Deno.writeFile(`${dir}/filler`, new Uint8Array(bavail * bsize - 6 * MIB));
        // A node measures its disk from time to time.
        let n = 1;
        const refused = await until("a post is refused", async () => {
          const response = await tryPost(other, ++n);
          return response.status === 200 ? undefined : response;
        }, { everyMs: 200 });
        for (const { status, text } of [refused, await tryPost(owner, n)]) {
          assert.equal(status, 503);
          assert.match(text, /node 1: no other node stores copies .*full/);
        }
        assert.match((await cli(other, "describe", "pipeline", "hooks")).stdout, /stores copies/);
        await Deno.remove(`${dir}/filler`);
        await retry("the post is repeated", () => post(other, n));
        receiver.status = 200;
        await receiver.expect("hooks", n);
        assert.equal(receiver.numbers("hooks").length, n);
      }),
  );
});

async function passThroughKafka(cluster: TestCluster): Promise<void> {
  await using topic = await createTopic();
  await using receiver = new Receiver();
  const page = await Deno.readTextFile(join(ROOT, "docs/records.md"));
  const [, manifest = ""] = /```yaml\n([^`]*kafka:[^`]*)```/.exec(page) ?? [];
  await applyManifest(
    cluster,
    manifest.replaceAll("kafka:9092", topic.broker).replaceAll(
      "topic: orders",
      `topic: ${topic.name}`,
    )
      .replace("https://erp.example.com/orders", receiver.url("orders")),
  );
  const lost = await ownerOf(cluster, "orders-out/source");
  const [other] = cluster.others(lost) as [ClusterNode];
  for (const n of range(1, 100)) await post(lost, n, { name: "orders-in" });
  await pipelineWhen(other, "orders-in", (it) => it.ledger.delivered === 100);
  await destroy(lost);
  receiver.status = 200;
  await receiver.expect("orders", 100);
}

Deno.test("with Kafka in between, the backlog leaves the nodes", () =>
  withCluster({ env: SHORT_TIMEOUT }, passThroughKafka));
