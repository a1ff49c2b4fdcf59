import assert from "node:assert/strict";
import { withCluster } from "../../support/cluster.ts";
import { until } from "../../support/until.ts";
import { Receiver, request } from "../webhooks.ts";
import { applySpecs } from "./incidents.ts";
import { AlertReceiver } from "./views.ts";

Deno.test("ten healthy minutes with a rolling restart send only heartbeats", async () => {
  await using alerts = new AlertReceiver();
  await using sink = new Receiver();
  sink.status = 200;
  await withCluster({ size: 3, env: alerts.settings("1m") }, async (cluster) => {
    const worker = await cluster.createWorker().start();
    const generate = { rate: 10, template: { n: "record.sequence_number" } };
    const sources = { hooks: { http: {} }, a: { generate }, b: { generate }, c: { generate } };
    const specs = Object.entries(sources).map(([name, source]) => [name, {
      source,
      sink: { http: { url: sink.url(name), batch: "json" } },
      alerts: { silence: "1m", lag: "1m" },
    }]);
    await applySpecs(cluster, Object.fromEntries(specs));
    let n = 0;
    const send = () =>
      request(cluster.node(1 + n % 3), "/push/hooks", { method: "POST", body: `{"n":${++n}}` });
    using stack = new DisposableStack();
    stack.adopt(setInterval(() => send().catch(() => {}), 200), clearInterval);
    const waitForPosts = (count: number) =>
      until(`${count} posts`, () => n >= count || undefined, { everyMs: 500, progress: () => n });

    for (const [i, node] of [...cluster.nodes, worker].entries()) {
      await waitForPosts(300 + 100 * i);
      await node.stop();
      await node.start();
    }
    await waitForPosts(3_000);
    assert.deepEqual(alerts.messages.map(({ text }) => text), []);
    assert.ok(alerts.heartbeatCount >= 9, `${alerts.heartbeatCount} heartbeats`);
  });
});
