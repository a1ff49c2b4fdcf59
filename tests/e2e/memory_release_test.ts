// Webhooks and pushes on a node that is short of memory.

import assert from "node:assert/strict";
import { MIB } from "../../lib/base/mod.ts";
import { MemoryCgroup } from "../support/memory_cgroup.ts";
import { needs } from "../support/needs/mod.ts";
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
      const statuses: number[] = [];
      await Promise.all(Array.from({ length: SENDERS }, async () => {
        for (let i = 0; i < REQUESTS_EACH; i++) {
          statuses.push((await posting.request("/push/hooks", init)).status);
        }
      }));
      assert.deepEqual(new Set([200, ...statuses]), new Set([200, 503]));
      await retry("the node accepts again", () => posting.post("hooks", {}));
      const bytes = statuses.filter((it) => it === 200).length * init.body.length + "{}\n".length;
      await retry(
        "the file is whole",
        async () => assert.equal((await Deno.stat(file)).size, bytes),
      );
    }).finally(() => group.remove());
  });
}
