// What a restart of a single node does to waiting records. The pipelines share one restart.

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { join } from "@std/path";
import { rows } from "../../support/jobs.ts";
import { PROTOS } from "../../support/nodes.ts";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { until } from "../../support/until.ts";

const PACKED_COUNT = 30_000;

Deno.test("a single node crashes while records wait", (t) =>
  PostingNode.run({}, async (posting) => {
    let status = 503;
    await using service = webService(() => status);
    await using ofPacked = webService(() => status);
    const sink = { http: { url: service.url } };
    const pathOf = (name: string) => join(posting.folder, name);
    const waitFor = (id: number) =>
      until(`record ${id}`, () => service.received.find((it) => it === `{"id":${id}}`));
    await Deno.writeTextFile(pathOf("edited.jsonl"), rows(2, 2));
    await Deno.writeTextFile(pathOf("disabled.jsonl"), rows(4, 4));
    await Deno.writeFile(pathOf("a.jsonl.gz"), gzipSync(rows(1, PACKED_COUNT)));
    await posting.apply({
      posts: { sink },
      unique: {
        steps: [{ id: "dedupe", dedupe: { key: "record.json.id", within: "1h" } }],
        sink: { file: pathOf("unique.jsonl") },
      },
      edited: { source: { file: pathOf("edited.jsonl") }, sink },
      disabled: { source: { file: pathOf("disabled.jsonl") }, sink },
      packed: {
        source: { file: pathOf("*.jsonl.gz") },
        sink: { http: { url: ofPacked.url, batch: "lines" } },
      },
    });
    await posting.post("unique", { id: 1 });
    await posting.when("unique", ({ ledger }) => ledger.delivered === 1);
    await until("the key is stored", async () => {
      const files = await Array.fromAsync(Deno.readDir(pathOf("data/keys"))).catch(() => []);
      return files[0] && (await Deno.stat(pathOf(`data/keys/${files[0].name}`))).size || undefined;
    });
    await posting.post("posts", { id: 1 });
    for (const name of ["edited", "disabled"]) {
      await posting.when(name, ({ ledger }) => ledger.waiting === 1);
    }
    const before = await posting.when("packed", ({ ledger }) => ledger.waiting > 0);
    await posting.node.call(PROTOS.admin.DisablePipeline, { pipeline_id: "disabled" });

    await posting.node.crash();
    await Deno.writeTextFile(pathOf("edited.jsonl"), rows(3, 3));
    await Deno.remove(pathOf("a.jsonl.gz"));
    await Deno.remove(pathOf("disabled.jsonl"));
    await Deno.writeFile(pathOf("b.jsonl.gz"), gzipSync(rows(0, 0)));
    await posting.start();
    status = 200;

    await t.step("a post is delivered from the disk", async () => {
      await waitFor(1);
    });

    await t.step(
      "a line that was edited in place is delivered as it was, and as edited",
      async () => {
        await waitFor(3);
        assert.ok(service.received.includes('{"id":2}'));
      },
    );

    await t.step(
      "the accepted part of a removed compressed file is delivered, and its rest reported",
      async () => {
        await posting.when("packed", (it) => it.ledger.delivered > before.ledger.accepted);
        await posting.when("packed", (it) => /a\.jsonl\.gz was removed/.test(JSON.stringify(it)));
        await posting.when("packed", (it) => it.ledger.waiting === 0);
        const written = new Set(ofPacked.received.join("").split("\n"));
        for (let id = 1; id <= before.ledger.accepted; id++) {
          assert.ok(written.has(`{"id":${id}}`), `${id}`);
        }
      },
    );

    await t.step(
      "records of a disabled pipeline are drained without their file",
      async () => {
        const request = { pipeline_id: "disabled", drain: true };
        assert.equal((await posting.node.call(PROTOS.admin.DisablePipeline, request)).error, "");
        assert.ok(service.received.includes('{"id":4}'));
      },
    );

    await t.step("dedupe has its keys", async () => {
      await posting.post("unique", { id: 1 });
      await posting.when("unique", ({ ledger }) => ledger.delivered === 1 && ledger.filtered === 1);
    });

    await t.step("a disabled pipeline writes its open objects", async () => {
      const file = { path: pathOf("held/out.jsonl.gz"), every: "1h" };
      await posting.apply({ held: { sink: { file } } });
      await posting.post("held", { id: 6 });
      await posting.node.call(PROTOS.admin.DisablePipeline, { pipeline_id: "held" });
      await posting.when("held", ({ ledger }) => ledger.delivered === 1);
    });

    await t.step(
      "without its disk, the node starts empty and takes the manifest again",
      async () => {
        await posting.node.crash();
        await Deno.remove(pathOf("data"), { recursive: true });
        await posting.start();
        assert.equal((await posting.request("/api/pipelines/posts")).status, 404);
        await posting.apply({ posts: { sink } });
        await posting.post("posts", { id: 5 });
        await waitFor(5);
      },
    );
  }));
