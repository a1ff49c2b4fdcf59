import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { withCluster } from "../support/cluster.ts";
import { connectWhenOpen, freePort } from "../support/servers/server_process.ts";
import { applyManifest, pipelineWhen, range, Receiver, retryCli } from "./webhooks.ts";

const COUNT = 15_000;

Deno.test("a disabled socket source stores its last lines on the node that owns them", async () => {
  await using receiver = new Receiver();
  await withCluster({ size: 2 }, async (cluster) => {
    const port = freePort();
    const listen = `127.0.0.1:${port}`;
    const node = cluster.node(2);
    await node.stop();
    await node.start({ env: { CONVEYOR_STEPS__LISTEN: listen } });
    await applyManifest(
      cluster,
      `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: lines }
spec:
  node: 1
  source: { socket: { listen: "${listen}" } }
  sink: { http: { url: "${receiver.url("lines")}", batch: json } }
`,
    );
    const lines = range(1, COUNT).map((n) => `{"n":${n}}\n`).join("");
    await ReadableStream.from([Buffer.from(lines)]).pipeTo((await connectWhenOpen(port)).writable);
    const full = await pipelineWhen(node, "lines", ({ ledger }) => ledger.accepted > 0);
    assert(full.ledger.accepted < COUNT);
    await retryCli(node, "disable", "pipeline", "lines");
    await pipelineWhen(node, "lines", ({ ledger }) => ledger.accepted === COUNT);
    receiver.status = 200;
    await receiver.expect("lines", COUNT);
    assert.equal(receiver.numbers("lines").length, COUNT);
  });
});
