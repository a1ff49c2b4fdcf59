// Orderly stops, judged by what the sinks have.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { type ClusterNode, type TestCluster, withCluster } from "../../support/cluster.ts";
import { withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";
import {
  applyManifest,
  pipelineWhen,
  post,
  range,
  Receiver,
  request,
} from "../../cluster/webhooks.ts";

/** No stall of a busy machine moves a partition. */
const LONG_TIMEOUT = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "120" };

function apply(cluster: TestCluster, spec: object): Promise<void> {
  const metadata = { name: "hooks" };
  const manifest = { apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata, spec };
  return applyManifest(cluster, JSON.stringify(manifest));
}

function sinkOf(receiver: Receiver): object {
  return { http: { url: receiver.url("hooks"), batch: "json" } };
}

function linesOf(records: readonly object[]): string {
  return records.map((record) => `${JSON.stringify(record)}\n`).join("");
}

Deno.test("a file gets each part once while another sink is down over two restarts", () =>
  withTempDir(async (folder) => {
    await using web = new Receiver();
    const input = join(folder, "in.jsonl");
    const output = join(folder, "out.jsonl");
    const orders = range(1, 3_000).map((i) => ({ items: [{ n: 2 * i - 1 }, { n: 2 * i }] }));
    await Deno.writeTextFile(input, linesOf(orders));
    const written = async () =>
      (await Deno.readTextFile(output).catch(() => "")).split("\n").slice(0, -1)
        .map((line) => JSON.parse(line).n);
    await withCluster({ size: 1, env: { CONVEYOR_STEPS__PATHS: folder } }, async (cluster) => {
      const node = cluster.node(1);
      await apply(cluster, {
        source: { file: input },
        // Each attempt makes another payload.
        steps: [{ split: { field: "items" } }, { set: { at: "now()" } }],
        sinks: [{ file: output }, sinkOf(web)],
      });
      await until(
        "the file is written",
        async () => (await written()).length >= 6_000 || undefined,
      );
      for (const _ of range(1, 2)) {
        await node.stop();
        await node.restart();
        await pipelineWhen(node, "hooks", ({ stages }) => stages.some((it) => it.blocked_by));
      }
      web.status = 200;
      await pipelineWhen(node, "hooks", ({ ledger }) => ledger.delivered === 3_000);
    });
    assert.deepEqual(await written(), range(1, 6_000));
    assert.deepEqual(web.numbers("hooks"), range(1, 6_000));
  }));

Deno.test("a node that stops last keeps what it has delivered without a majority", () =>
  withTempDir(async (folder) => {
    await using web = new Receiver();
    web.status = 200;
    const log = join(folder, "log.jsonl");
    let count = 0;
    const append = async () => {
      await Deno.writeTextFile(log, linesOf([{ n: ++count }]), { append: true });
      await web.expect("hooks", count);
    };
    await Deno.writeTextFile(log, "");
    const env = { ...LONG_TIMEOUT, CONVEYOR_STEPS__PATHS: folder };
    await withCluster({ size: 3, env }, async (cluster) => {
      const reader = cluster.node(1);
      const source = { file: { path: log, follow: true } };
      await apply(cluster, { node: 1, source, sink: sinkOf(web) });
      await append();
      await Promise.all(cluster.others(reader).map((node) => node.stop()));
      await append();
      await append();
      await reader.stop();
      await Promise.all(cluster.nodes.map((node) => node.restart()));
      await append();
      const { ledger } = await pipelineWhen(reader, "hooks", (it) => it.ledger.delivered >= count);
      assert.equal(ledger.accepted, count);
    });
    assert.deepEqual(web.numbers("hooks"), range(1, count));
  }));

Deno.test("a restart keeps a partition that one sink has written, and a move counts its repeats", async () => {
  await using up = new Receiver();
  await using down = new Receiver();
  up.status = 200;
  await withCluster({ size: 3, env: LONG_TIMEOUT }, async (cluster) => {
    const spec = { source: { http: {} }, sinks: [sinkOf(up), sinkOf(down)] };
    await apply(cluster, spec);
    for (const n of range(1, 5)) await post(cluster.node(1), n);
    await up.expect("hooks", 5);
    await cluster.node(1).stop();
    await cluster.node(1).restart();
    await post(cluster.node(2), 6);
    await up.expect("hooks", 6);
    assert.deepEqual(up.numbers("hooks"), range(1, 6));

    await apply(cluster, { ...spec, node: 2 });
    await pipelineWhen(
      cluster.node(3),
      "hooks",
      ({ stages }) =>
        stages.some(({ warnings }) => /up to 6 records are delivered a second/.test(`${warnings}`)),
    );
    assert.match(await metricsOf(cluster.node(1)), /moved_repeats_total\{pipeline="hooks"\} 6/);
    down.status = 200;
    await down.expect("hooks", 6);
    await pipelineWhen(cluster.node(3), "hooks", ({ ledger }) => ledger.delivered === 6);
  });
  assert.deepEqual(up.numbers("hooks"), [...range(1, 6), ...range(1, 6)]);
});

async function metricsOf(node: ClusterNode): Promise<string> {
  return (await request(node, "/metrics")).text;
}
