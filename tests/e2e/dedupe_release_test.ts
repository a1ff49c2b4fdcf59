import assert from "node:assert/strict";
import { PostingNode } from "../support/posting_node.ts";

Deno.test("dedupe warns when it drops a record for a dead letter, and only then", () =>
  PostingNode.run({}, async (node) => {
    const dedupe = { key: "record.json.id", within: "1h" };
    const spec = (name: string): object => ({
      steps: [{ dedupe }, { split: { field: "items" } }, { parse: { n: "number" } }],
      sink: { file: `${node.folder}/${name}.jsonl` },
    });
    const row = (id: number, n: string): object => ({ id, items: [{ n }, { n }] });
    const warns = (shown: object): boolean =>
      JSON.stringify(shown).includes("as duplicates of one");
    await node.apply({ later: spec("later"), together: spec("together") });
    await node.post("later", [row(1, "x"), row(2, "2"), row(2, "2")]);
    assert(
      !warns(await node.when("later", ({ ledger }) => ledger.dead > 0 && ledger.filtered > 0)),
    );
    await node.post("later", row(1, "1"));
    await node.when("later", warns);
    await node.post("together", [row(1, "x"), row(1, "1")]);
    await node.when("together", warns);
  }));
