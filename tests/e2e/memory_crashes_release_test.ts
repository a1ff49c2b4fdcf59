// A pipeline that kills its node alone, again at each start.

import assert from "node:assert/strict";
import { MIB } from "../../lib/base/mod.ts";
import { MemoryCgroup } from "../support/memory_cgroup.ts";
import { needs } from "../support/needs/mod.ts";
import { PostingNode } from "../support/posting_node.ts";
import { until } from "../support/until.ts";

/** Has as many items as a page can always have, which is too much for 256 MiB. */
const PAGE = JSON.stringify(
  Array.from({ length: 500_000 }, (_, id) => ({ id, text: "ä".repeat(9) + "€" })),
);

Deno.test("a node that keeps running out of memory blocks that pipeline, and runs the others", async () => {
  await needs("cgroups");
  const group = await MemoryCgroup.make(256 * MIB);
  let page = "[]";
  await using api = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response(page),
  );
  await PostingNode.run({ commandPrefix: group.under }, async (posting) => {
    const sink = (name: string) => ({ file: `${posting.folder}/${name}.jsonl` });
    const source = { poll: { url: `http://127.0.0.1:${api.addr.port}/`, interval: "1s" } };
    await posting.apply({ hooks: { sink: sink("hooks") }, large: { source, sink: sink("large") } });
    page = PAGE;
    let crashCount = 0;
    const problem = await until("the pipeline is blocked", async () => {
      try {
        const { problems } = JSON.parse((await posting.request("/api/problems")).text);
        return problems?.find(({ code }: { code: string }) => code === "pipeline_too_large");
      } catch {
        await posting.node.crash();
        crashCount++;
        await posting.start().catch(() => {});
      }
    }, { everyMs: 200, progress: () => crashCount });
    assert.deepEqual([problem.pipeline_id, crashCount], ["large", 3]);
    await posting.post("hooks", {});
    await posting.when("hooks", ({ ledger }) => ledger.delivered === 1);
    page = '[{"id":"small"}]';
    await posting.apply({ large: { source, sink: sink("small") } });
    await posting.when("large", ({ ledger }) => ledger.delivered > 0);
  }).finally(() => group.remove());
});
