// The table "What survives" in docs/guarantees.md.

import assert from "node:assert/strict";
import { type ClusterNode, withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { pushRecords } from "../support/push_source.ts";
import { retry } from "../support/until.ts";
import {
  applyPipelines,
  cli,
  destroy,
  pipelineWhen,
  post,
  range,
  Receiver,
  remove,
  request,
  tryPost,
} from "./webhooks.ts";
import { HOOKS, ownerOf, SHORT_TIMEOUT, waitForCopies } from "./copies.ts";

const GENERATED =
  "{ generate: { rate: 1000, count: 50, template: { n: record.sequence_number } } }";
async function pushNumbered(node: ClusterNode, from: number, to: number): Promise<void> {
  using client = new GrpcClient(node.addresses.grpc);
  const payloadOf = ({ sequence }: { readonly sequence: number }) => `{"n":${sequence}}`;
  await retry("records are accepted", async () => {
    assert.ok(await pushRecords(client, "shop", 0, [from, to], payloadOf, () => {}));
  });
}

Deno.test("what a destroyed node has acknowledged arrives in order, and counts once", () =>
  withCluster({ env: SHORT_TIMEOUT }, async (cluster) => {
    await using receiver = new Receiver();
    await waitForCopies(cluster);
    await applyPipelines(cluster, receiver, { hooks: HOOKS, pushed: "shop", read: GENERATED });
    // The first node to get a record owns its partition.
    const lost = await ownerOf(cluster, "read/source");
    const [one, two] = cluster.others(lost) as [ClusterNode, ClusterNode];
    for (const n of range(1, 900)) await post([lost, one, two][(n - 1) % 3] as ClusterNode, n);
    await pushNumbered(lost, 1, 100);
    assert.equal(await ownerOf(cluster, "hooks/source"), lost);
    for (const [name, count] of [["hooks", 900], ["pushed", 100], ["read", 50]] as const) {
      const { on_one_disk } = await pipelineWhen(
        one,
        name,
        // Copies on a node that answers late do not count.
        (it) => it.backlog === count && it.unreachable_nodes.length === 0,
      );
      assert.equal(on_one_disk, 0);
    }

    await destroy(lost);
    // Until the takeover the records are missing from the count, and the pipeline says so.
    await pipelineWhen(one, "hooks", ({ backlog, held_by, state }) => {
      assert.ok(backlog === 900 || state !== "flowing", `${state} with ${backlog} records`);
      return backlog === 900 && held_by.length === 0;
    });
    receiver.status = 200;
    await receiver.expect("hooks", 900);
    await receiver.expect("pushed", 100);
    await receiver.expect("read", 50);
    for (const n of [1, 450, 900]) {
      assert.deepEqual(await post(two, n), { accepted: 1, duplicates: 1 });
    }
    assert.deepEqual(await post(two, 901), { accepted: 1 });
    await receiver.expect("hooks", 901);
    assert.equal(receiver.numbers("hooks").length, 901);

    await remove(one, lost);
    for (const [name, count] of [["hooks", 901], ["pushed", 100], ["read", 50]] as const) {
      const pipeline = await pipelineWhen(one, name, (it) => it.ledger.delivered === count);
      assert.deepEqual([pipeline.ledger.accepted, pipeline.lost], [count, []], name);
    }
  }));

// With this timeout, the test cannot end by a takeover.
const NO_TAKEOVER = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "600" };

Deno.test("a cluster that grows makes copies, goes on after a planned stop, and needs two disks", () =>
  withCluster({ size: 1, env: NO_TAKEOVER }, async (cluster) => {
    await using receiver = new Receiver();
    await applyPipelines(cluster, receiver, { hooks: HOOKS, pushed: "shop" });
    const first = cluster.node(1);
    await pushNumbered(first, 1, 10);
    for (const n of range(1, 10)) await post(first, n);
    await first.kill();
    await first.restart();
    assert.equal((await pipelineWhen(first, "hooks", (it) => it.backlog === 10)).on_one_disk, 0);

    await cluster.add();
    await cluster.add();
    const [two, three] = [cluster.node(2), cluster.node(3)];
    await post(two, 11);
    await pipelineWhen(two, "hooks", (it) => it.backlog === 11 && it.on_one_disk === 0);
    await pipelineWhen(two, "pushed", (it) => it.backlog === 10 && it.on_one_disk === 0);
    await first.stop();
    await post(three, 12);
    receiver.status = 200;
    await receiver.expect("pushed", 10);
    await receiver.expect("hooks", 12);

    await two.kill();
    const { status, text } = await tryPost(three, 13);
    assert.equal(status, 503);
    assert.match(text, /has no leader|no other node stores copies/);
    await two.restart();
    await retry("the post is repeated", () => post(three, 13));
    await receiver.expect("hooks", 13);
  }));

Deno.test("without copies, records on one disk and their loss are reported", () =>
  withCluster({ env: { ...SHORT_TIMEOUT, CONVEYOR_RECORDS__COPIES: "1" } }, async (cluster) => {
    await using receiver = new Receiver();
    await waitForCopies(cluster);
    await applyPipelines(cluster, receiver, { hooks: HOOKS, pushed: "shop", read: GENERATED });
    const [lost, other] = [cluster.node(1), cluster.node(2)];
    const print = async (...args: string[]) => (await cli(other, ...args)).stdout;
    for (const n of range(1, 20)) await post(lost, n);
    await pushNumbered(lost, 1, 5);
    assert.equal((await pipelineWhen(other, "read", (it) => it.backlog === 50)).on_one_disk, 0);
    await pipelineWhen(other, "hooks", (it) => it.on_one_disk === 20);
    assert.match(await print("status"), /hooks: waiting records on one disk only: 20/);
    assert.match(
      await print("describe", "pipeline", "hooks"),
      /20 waiting \(20 on one disk only\)/,
    );
    const { text: metrics } = await request(lost, "/metrics");
    assert.match(metrics, /^conveyor_records_on_one_disk{pipeline="hooks"} 20$/m);

    await destroy(lost);
    await cluster.leader(cluster.others(lost));
    receiver.status = 200;
    assert.deepEqual((await pipelineWhen(other, "hooks", () => true)).state, "held");
    assert.match(await print("describe", "pipeline", "hooks"), /incomplete: .* wait on node 1/);
    assert.match(await print("status"), /hooks: records may wait on node 1/);
    const refused = await cli(other, "cluster", "remove", "1");
    assert.match(refused.stderr, /would be lost, since no node is known to have copies/);
    await remove(other, lost, "--force");
    await post(other, 21);
    await pipelineWhen(other, "hooks", (it) => it.state === "lost" && it.ledger.delivered === 1);
    assert.match(await print("describe", "pipeline", "hooks"), /incomplete: .* lost with node 1/);
    assert.match(
      await print("get", "pipelines", "hooks"),
      /records_lost: node 1: .* may have been lost/,
    );

    await receiver.expect("read", 50);
    await pushNumbered(other, 1, 5);
    await receiver.expect("pushed", 5);
    await pipelineWhen(other, "pushed", (it) => it.state === "flowing");
    const reset = await cli(other, "offsets", "reset", "hooks/source", "--to=0", "--partition=0");
    assert.equal(reset.code, 0, reset.stderr);
    await pipelineWhen(other, "hooks", (it) => it.state === "flowing");
  }));
