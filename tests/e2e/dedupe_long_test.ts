import assert from "node:assert/strict";
import { PostingNode } from "../support/posting_node.ts";

Deno.test("dedupe passes the record that follows a dead letter, also after a restart", () =>
  PostingNode.run({}, async (node) => {
    const dedupe = { key: "record.json.id", within: "1h" };
    const spec = (name: string): object => ({
      steps: [{ dedupe }, { split: { field: "items" } }, { parse: { n: "number" } }],
      sink: { file: `${node.folder}/${name}.jsonl` },
    });
    const row = (id: number, n: string): object => ({ id, items: [{ n }, { n }] });
    await node.apply({ later: spec("later"), together: spec("together") });
    await node.post("later", [row(1, "x"), row(2, "2"), row(2, "2")]);
    await node.when("later", ({ ledger }) => ledger.dead > 0 && ledger.filtered > 0);
    await node.node.stop();
    await node.start();
    await node.post("later", [row(1, "1"), row(2, "3")]);
    await node.post("together", [row(1, "x"), row(1, "1"), row(1, "2")]);
    for (const [name, expected] of [["later", [2, 2, 1, 1]], ["together", [1, 1]]] as const) {
      await node.when(name, ({ ledger }) => ledger.waiting === 0);
      const lines = (await Deno.readTextFile(`${node.folder}/${name}.jsonl`)).trim().split("\n");
      assert.deepEqual(lines.map((it) => JSON.parse(it).n), expected);
    }
  }));
