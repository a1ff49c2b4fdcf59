import assert from "node:assert/strict";
import { withCluster } from "../support/cluster.ts";
import { AWS_TEST_ENV, MockS3 } from "../support/s3/mock.ts";
import { retry } from "../support/until.ts";
import { applyManifest, cli, post, Receiver, remove, request, retryCli } from "./webhooks.ts";

Deno.test("the repeats of a removal stay in the status after the node is gone", async () => {
  await using healthy = new Receiver();
  await using blocked = new Receiver();
  healthy.status = 200;
  await withCluster({ size: 3 }, async (cluster) => {
    await applyManifest(
      cluster,
      `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: hooks }
spec:
  source: { http: {} }
  sinks:
    - http: { url: "${healthy.url("hooks")}", batch: json }
    - http: { url: "${blocked.url("hooks")}", batch: json }
`,
    );
    for (const n of [1, 2, 3]) await post(cluster.node(3), n);
    await healthy.expect("hooks", 3);
    const { text } = await request(cluster.node(3), "/api/offsets");
    const owner = cluster.node(Number(/"node_id":\s*(\d)/.exec(text)?.[1] ?? assert.fail(text)));
    const other = cluster.others(owner)[0]!;
    await remove(other, owner);
    await owner.kill();
    blocked.status = 200;
    await blocked.expect("hooks", 3);
    const describe = async (): Promise<string> =>
      (await cli(other, "describe", "pipeline", "hooks")).stdout;
    await retry("the repeats are reported", async () => {
      assert.deepEqual(healthy.numbers("hooks"), [1, 2, 3, 1, 2, 3]);
      assert.match(await describe(), /up to 3 records are delivered a second time/);
    });
    await retryCli(other, "dismiss", "hooks");
    assert.doesNotMatch(await describe(), /second time/);
  });
});

Deno.test("a removal writes the open objects first, and repeats no record", async () => {
  await using s3 = new MockS3();
  await using receiver = new Receiver();
  receiver.status = 200;
  await withCluster({ size: 3, env: AWS_TEST_ENV }, async (cluster) => {
    await applyManifest(
      cluster,
      `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: hooks }
spec:
  source: { http: {} }
  sinks:
    - http: { url: "${receiver.url("hooks")}", batch: json }
    - s3: ${JSON.stringify({ ...s3.options, every: "1h" })}
`,
    );
    for (const n of [1, 2, 3]) await post(cluster.node(3), n);
    await receiver.expect("hooks", 3);
    const { text } = await request(cluster.node(3), "/api/offsets");
    const owner = cluster.node(Number(/"node_id":\s*(\d)/.exec(text)?.[1] ?? assert.fail(text)));
    const other = cluster.others(owner)[0]!;
    assert.deepEqual(s3.keys, []);
    await remove(other, owner);
    await post(other, 4);
    await receiver.expect("hooks", 4);
    assert.deepEqual(receiver.numbers("hooks"), [1, 2, 3, 4]);
    assert.deepEqual(s3.lines().map((line) => JSON.parse(line).n).slice(0, 3), [1, 2, 3]);
  });
});
