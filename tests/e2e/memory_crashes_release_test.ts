// A pipeline that kills its node alone, again at each start.

import assert from "node:assert/strict";
import { MIB } from "../../lib/base/mod.ts";
import { rowsOf, workbookOf } from "../../lib/formats/xlsx/fixtures_test.ts";
import { MemoryCgroup } from "../support/memory_cgroup.ts";
import { needs } from "../support/needs/mod.ts";
import { PostingNode } from "../support/posting_node.ts";
import { until } from "../support/until.ts";

const SHEETS = { data: rowsOf(["id"], [1]) };

/** Returns a workbook whose shared strings fit into 256 MiB as XML, but not once they are read. */
function oversizedWorkbook(): Uint8Array {
  const strings = Array.from({ length: 4_000_000 }, (_, i) => `<t>${i.toString(36)}</t>`);
  return workbookOf(SHEETS, { strings });
}

Deno.test("a node that keeps running out of memory blocks that pipeline, and runs the others", async () => {
  await needs("cgroups");
  const group = await MemoryCgroup.make(256 * MIB);
  await PostingNode.run({ commandPrefix: group.under }, async (posting) => {
    const sink = (name: string) => ({ file: `${posting.folder}/${name}.jsonl` });
    const source = { file: `${posting.folder}/in.xlsx` };
    await posting.apply({ hooks: { sink: sink("hooks") }, large: { source, sink: sink("large") } });
    await Deno.writeFile(`${source.file}.new`, oversizedWorkbook());
    await Deno.rename(`${source.file}.new`, source.file);
    let crashCount = 0;
    let state = "";
    const problem = await until("the pipeline is blocked", async () => {
      try {
        const { problems } = JSON.parse(state = (await posting.request("/api/problems")).text);
        return problems?.find(({ code }: { code: string }) => code === "pipeline_too_large");
      } catch {
        await posting.node.crash();
        crashCount++;
        await posting.start().catch(() => {});
      }
    }, { everyMs: 200, progress: () => crashCount, state: () => state });
    assert.deepEqual([problem.pipeline, crashCount], ["large", 3]);
    await posting.when(
      "large",
      ({ blocked }) => /memory limit of 256 MiB/.test(`${blocked?.reason}`),
    );
    await posting.post("hooks", {});
    await posting.when("hooks", ({ ledger }) => ledger.delivered === 1);
    await Deno.writeFile(source.file, workbookOf(SHEETS));
    await posting.apply({ large: { source, sink: sink("small") } });
    await posting.when("large", ({ ledger }) => ledger.delivered > 0);
  }).finally(() => group.remove());
});
