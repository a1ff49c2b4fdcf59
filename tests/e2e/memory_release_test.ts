// Webhooks and pushes on a node that is short of memory.

import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { MIB } from "../../lib/base/mod.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { MemoryCgroup } from "../support/memory_cgroup.ts";
import { needs } from "../support/needs/mod.ts";
import { PROTOS, runProgram } from "../support/nodes.ts";
import { PostingNode } from "../support/posting_node.ts";
import { retry } from "../support/until.ts";

const SENDERS = 48;
const REQUESTS_EACH = 10;

for (const recordCount of [1, 4_000, 40_000]) {
  Deno.test(`a node with 256 MiB outlives 48 senders of 4 MB in ${recordCount} records`, async () => {
    await needs("cgroups");
    const group = await MemoryCgroup.make(256 * MIB);
    const line = `${JSON.stringify({ text: "x".repeat(4_000_000 / recordCount - 12) })}\n`;
    const init = { method: "POST", body: new TextEncoder().encode(line.repeat(recordCount)) };
    await PostingNode.run({ commandPrefix: group.under }, async (posting) => {
      await posting.node.process.event("the memory limit is 256 MiB");
      const file = `${posting.folder}/out.jsonl`;
      await posting.apply({ hooks: { sink: { file } } });
      let unknownCount = 0;
      const statuses: number[] = [];
      await Promise.all(Array.from({ length: SENDERS }, async () => {
        for (let i = 0; i < REQUESTS_EACH; i++) {
          const { status, text } = await posting.request("/push/hooks", init);
          statuses.push(status);
          if (text.includes("outcome unknown")) unknownCount++;
        }
      }));
      assert.deepEqual(new Set([200, ...statuses]), new Set([200, 503]));
      await retry("the node accepts again", () => posting.post("hooks", {}));
      const bytes = statuses.filter((it) => it === 200).length * init.body.length + "{}\n".length;
      await retry(
        "the file is whole",
        async () => {
          const surplus = (await Deno.stat(file)).size - bytes;
          assert.ok(
            surplus >= 0 && surplus <= unknownCount * init.body.length,
            `${surplus} bytes more`,
          );
        },
      );
    }).finally(() => group.remove());
  });
}

Deno.test("a node with 256 MiB outlives 48 streams that push 4 MB at once", async () => {
  await needs("cgroups");
  const group = await MemoryCgroup.make(256 * MIB);
  const payload = new TextEncoder().encode(JSON.stringify({ text: "x".repeat(4_000_000) }));
  await PostingNode.run({ commandPrefix: group.under }, async (posting) => {
    const path = `${posting.folder}/pushes.yaml`;
    await Deno.writeTextFile(
      path,
      `apiVersion: conveyor.etl/v1
kind: Source
metadata: { name: shop }
spec: { grpc: { endpoint: "${posting.node.address}" } }
---
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: pushes }
spec: { source: shop, sink: { file: ${posting.folder}/out.jsonl } }`,
    );
    const { code, stderr } = await runProgram(["apply", "-f", path, "-s", posting.node.address]);
    assert.equal(code, 0, stderr);
    let sequence_number = 0;
    const push = async (partition: number) => {
      using client = new GrpcClient(posting.node.address);
      const { stream, ended } = client.bidi(PROTOS.source.PushRecords);
      const id = { source_id: "shop", partition, sequence_number: ++sequence_number };
      stream.end({ batch: { records: [{ id, payload }] } });
      return (await ended).code;
    };
    const codes = new Set([Code.OK]);
    await Promise.all(Array.from({ length: SENDERS }, async (_, partition) => {
      for (let i = 0; i < REQUESTS_EACH; i++) codes.add(await push(partition));
    }));
    assert.deepEqual(codes, new Set([Code.OK, Code.RESOURCE_EXHAUSTED]));
    await retry("the node accepts again", async () => assert.equal(await push(0), Code.OK));
    assert.match((await posting.request("/api/pipelines/pushes")).text, /"accepted":[1-9]/);
  }).finally(() => group.remove());
});

Deno.test("a node with 256 MiB refuses a post of two million empty objects", async () => {
  await needs("cgroups");
  const group = await MemoryCgroup.make(256 * MIB);
  const body = JSON.stringify({ items: new Array(2_000_000).fill({}) });
  await PostingNode.run({ commandPrefix: group.under }, async (posting) => {
    await posting.apply({ hooks: { sink: { file: `${posting.folder}/out.jsonl` } } });
    const { status, text } = await posting.request("/push/hooks", { method: "POST", body });
    assert.equal(status, 413);
    assert.match(text, /needs 1\d\d MiB, more than the memory limit/);
    await retry("the node accepts again", () => posting.post("hooks", {}));
  }).finally(() => group.remove());
});
