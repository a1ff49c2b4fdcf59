// Partitions move between real nodes while records flow. The receiver judges.

import assert from "node:assert/strict";
import { type TestCluster, withCluster } from "../support/cluster.ts";
import { retry, sleep, until } from "../support/until.ts";
import {
  applyManifest,
  applyPipelines,
  cli,
  pipelineWhen,
  post,
  range,
  Receiver,
} from "./webhooks.ts";

const COUNTER = "{ generate: { rate: 20, template: { n: record.sequence_number } } }";

function sourcesOf(names: readonly string[], source: string): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, source]));
}

async function expectShares(
  cluster: TestCluster,
  shares: readonly (number | undefined)[],
): Promise<void> {
  await retry(`the nodes have ${shares} partitions`, async () => {
    const status = await cluster.node(1).status();
    assert.deepEqual(status?.nodes.map((it) => it.partitions_active), shares);
  });
}

Deno.test("a worker gets its share and gives it back, without a repeat or a refused post", () =>
  withCluster({ size: 1 }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    const voter = cluster.node(1);
    // The names alternate, so that each kind has a partition that moves.
    const counters = ["a", "c", "e"];
    const hooks = ["b", "d", "f"];
    await applyPipelines(cluster, receiver, {
      ...sourcesOf(counters, COUNTER),
      ...sourcesOf(hooks, "{ http: {} }"),
      ...sourcesOf(["ended-1", "ended-2"], "{ generate: { count: 1 } }"),
    });
    await Promise.all(hooks.map((name) => post(voter, 1, { name })));
    await expectShares(cluster, [6]);

    const worker = await cluster.createWorker().start();
    let isDone = false;
    let postCount = 1;
    const keepPosting = async () => {
      while (!isDone) {
        const n = ++postCount;
        await Promise.all(hooks.map((name) => post(voter, n, { name })));
        // A busy node would give partitions away for load, and not by their count.
        await sleep(100);
      }
    };
    const expectFlow = () =>
      Promise.all([...counters, ...hooks].map((name) => {
        const { length } = receiver.numbers(name);
        return until(
          `${name} flows`,
          () => receiver.numbers(name).length > length + 5 || undefined,
        );
      }));
    const change = async () => {
      await expectShares(cluster, [3, 3]);
      await expectFlow();
      const pipelines = await Promise.all(
        [...counters, ...hooks].map((name) => pipelineWhen(voter, name, () => true)),
      );
      const owners = pipelines.flatMap((it) => it.node_ids).sort();
      assert.deepEqual(owners, [1, 1, 1, worker.id, worker.id, worker.id]);
      await worker.stop();
      await expectShares(cluster, [6]);
      await expectFlow();
    };
    await Promise.all([keepPosting(), change().finally(() => isDone = true)]);

    for (const name of hooks) await receiver.expect(name, postCount);
    for (const name of [...counters, ...hooks]) {
      assert.deepEqual(receiver.numbers(name), range(1, receiver.numbers(name).length), name);
    }
    assert.match((await cli(voter, "status")).stdout, /PARTITIONS +LOAD\n1 .* 6 +\d+%\n/);
  }));

Deno.test("the first worker repeats no post that waits for one of two sinks", () =>
  withCluster({ size: 1 }, async (cluster) => {
    await using working = new Receiver();
    await using down = new Receiver();
    working.status = 200;
    const sinks = [working, down].map((it) => ({ http: { url: it.url("hooks"), batch: "json" } }));
    await applyManifest(
      cluster,
      JSON.stringify({
        apiVersion: "conveyor.etl/v1",
        kind: "Pipeline",
        metadata: { name: "hooks" },
        spec: { source: { http: {} }, sinks },
      }),
    );
    for (const n of range(1, 3)) await post(cluster.node(1), n);
    await working.expect("hooks", 3);
    await post(await cluster.createWorker().start(), 4);
    down.status = 200;
    for (const receiver of [working, down]) {
      await receiver.expect("hooks", 4);
      assert.deepEqual(receiver.numbers("hooks"), range(1, 4));
    }
  }));

Deno.test("pipelines start evenly, and are even again after a node has been away", () =>
  withCluster({ env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "3" } }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    const names = range(1, 12).map((n) => `orders-${n}`);
    await applyPipelines(cluster, receiver, sourcesOf(names, "{ generate: {} }"));
    await expectShares(cluster, [4, 4, 4]);
    await cluster.node(3).stop();
    await expectShares(cluster, [6, 6, undefined]);
    await cluster.node(3).restart();
    await expectShares(cluster, [4, 4, 4]);
  }));
