// Real workers with wrong secrets or with crashes, and pipelines that always have more to read. The receiver judges.

import assert from "node:assert/strict";
import { type TestCluster, withCluster } from "../support/cluster.ts";
import { retry, until } from "../support/until.ts";
import {
  applyManifest,
  applyPipelines,
  cli,
  pipelineWhen,
  post,
  range,
  Receiver,
  request,
} from "./webhooks.ts";
import { expectWorkers, QUICK_REMOVAL } from "./workers.ts";

const counter = (rate: number): string =>
  `{ generate: { rate: ${rate}, template: { n: record.sequence_number } } }`;

function expectShares(cluster: TestCluster, shares: readonly number[]): Promise<void> {
  return retry(`the nodes have ${shares} partitions`, async () => {
    const status = await cluster.node(1).status();
    assert.deepEqual(status?.nodes.map((it) => it.partitions_active), shares);
  });
}

function expectWarning(cluster: TestCluster, pattern: RegExp): Promise<void> {
  return retry(`status says ${pattern}`, async () => {
    assert.match((await cli(cluster.node(1), "status")).stdout, pattern);
  });
}

/** Waits for more records, and checks that each has arrived once. */
async function expectFlow(receiver: Receiver, name: string): Promise<void> {
  const numbers = receiver.numbers(name);
  const { length } = numbers;
  await until(`${name} flows`, () => numbers.length > length || undefined);
  assert.equal(numbers.findIndex((n, i) => n !== i + 1), -1, name);
}

function applyWithSecret(
  cluster: TestCluster,
  receiver: Receiver,
  names: readonly string[],
): Promise<void> {
  const manifests = names.map((name) =>
    `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  source: ${name.startsWith("hook") ? "{ http: {} }" : counter(2)}
  sink:
    http: { url: "${receiver.url(name)}", batch: json, headers: { Authorization: { env: AUTH } } }
`
  );
  return applyManifest(cluster, manifests.join("---\n"));
}

Deno.test("workers with an old or a missing secret keep no pipeline, and are named", () =>
  withCluster({ size: 1 }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    receiver.authorization = "new";
    const voter = cluster.node(1);
    await voter.stop();
    await voter.start({ env: { AUTH: "new", CONVEYOR_RECORDS__PREFER_WORKERS: "true" } });
    await applyWithSecret(cluster, receiver, ["a", "b", "hook"]);
    await post(voter, 1, { name: "hook" });

    const old = await cluster.createWorker().start({ env: { AUTH: "old" } });
    await expectShares(cluster, [0, 3]);
    for (const n of range(2, 5)) await post(voter, n, { name: "hook" });
    await expectWarning(cluster, /401.*stage_blocked, stage sink, node 1000001/);
    await expectShares(cluster, [3, 0]);
    await expectWarning(cluster, /(401.*node_unfit, node 1000001\)\n.*){3}/);
    await receiver.expect("hook", 5);
    assert.deepEqual(receiver.numbers("hook"), range(1, 5));
    await old.stop();

    const without = await cluster.createWorker().start();
    await applyWithSecret(cluster, receiver, ["c", "d", "hook-2"]);
    await post(without, 1, { name: "hook-2" });
    await receiver.expect("hook-2", 1);
    for (const name of ["a", "b", "c", "d"]) await expectFlow(receiver, name);
    await expectWarning(cluster, /(AUTH.*node_unfit, node 1000002\)\n.*){6}/);

    await cluster.createWorker().start({ env: { AUTH: "new" } });
    await expectShares(cluster, [0, 0, 6]);
    assert.match(
      (await cli(voter, "describe", "pipeline", "a")).stdout,
      /Runs on: +node 1000003\n/,
    );
    for (const name of ["a", "b", "c", "d"]) await expectFlow(receiver, name);
  }));

Deno.test("a worker that keeps crashing waits for work, also with a new id, until it is restarted", () =>
  withCluster({ size: 1, env: QUICK_REMOVAL }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    await applyPipelines(cluster, receiver, { a: counter(1), b: counter(1) });
    const worker = await cluster.createWorker().start();
    for (const _ of range(1, 2)) {
      await expectShares(cluster, [1, 1]);
      await worker.dispose();
      await expectWorkers(cluster, []);
      await worker.start();
    }
    await expectWarning(cluster, /node 1000003: has crashed 2 times in a row/);
    await applyPipelines(cluster, receiver, { c: counter(1) });
    await expectShares(cluster, [3, 0]);
    await worker.stop();
    await worker.start();
    await expectShares(cluster, [2, 1]);
    assert.match((await request(worker, "/metrics")).text, /^conveyor_node_crashes 0$/m);
  }));

Deno.test("a source that always has more to read moves and returns without a repeat", () =>
  withCluster({ size: 1, env: { CONVEYOR_RECORDS__PREFER_WORKERS: "true" } }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    const voter = cluster.node(1);
    await applyPipelines(cluster, receiver, { a: counter(1_000_000) });
    await expectFlow(receiver, "a");
    const worker = await cluster.createWorker().start();
    await pipelineWhen(voter, "a", (it) => it.node_ids[0] === worker.id);
    await expectFlow(receiver, "a");
    assert.match((await request(voter, "/metrics")).text, /^conveyor_nodes_needed 1$/m);
    await worker.stop();
    await expectFlow(receiver, "a");
  }));

Deno.test("the history of a pipeline outlives its worker", () =>
  withCluster({ size: 1 }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
    const worker = await cluster.createWorker().start();
    for (const n of range(1, 7)) await post(worker, n);
    await pipelineWhen(
      cluster.node(1),
      "hooks",
      (it) => it.node_ids[0] === worker.id && it.ledger.delivered === 7,
    );
    await worker.stop();
    const { text } = await request(cluster.node(1), "/api/pipelines/hooks/history");
    const points: { delivered: number }[] = JSON.parse(text).points;
    assert.equal(points.reduce((sum, it) => sum + it.delivered, 0), 7);
  }));
