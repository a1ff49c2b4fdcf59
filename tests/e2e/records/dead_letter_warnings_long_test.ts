import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { jobFolder, once, read, writeManifest } from "../../support/jobs.ts";
import { runProgram } from "../../support/nodes.ts";
import { PostingNode } from "../../support/posting_node.ts";

Deno.test("a file as dlq has the reasons unless an option leaves them out", async () => {
  await using folder = await jobFolder({ "in.jsonl": '{"n":"x","d":1.10}\n{"n":1}\nbroken\n' });
  const run = async (options: string): Promise<string> => {
    const flow =
      "source: { file: in.jsonl }, steps: [{ parse: { n: number } }], sink: { file: out }";
    await writeManifest(folder.path, `${flow}, dlq: { sink: { file: { ${options} } } }`);
    return (await once(folder.path)).err;
  };
  await run("path: plain, reasons: false");
  assert.equal(await read(folder.path, "plain"), '{"n":"x","d":1.10}\nbroken\n');
  await run("path: full");
  const [first = "", second = ""] = (await read(folder.path, "full")).split("\n");
  assert.match(first, /^\{"id":"job\/source\/0\/\d+","pipeline_id":"job","stage_id":"parse",/);
  assert.match(JSON.parse(first).error, /is not a number/);
  assert.ok(first.endsWith('","attempts":1,"payload":{"n":"x","d":1.10}}'), first);
  assert.equal(JSON.parse(second).payload_text, "broken");
});

Deno.test("dead replay needs --force where an upsert can overwrite a newer row", () =>
  PostingNode.run({}, async (posting) => {
    const path = `${posting.folder}/shop.db`;
    using database = new DatabaseSync(path, { timeout: 10_000 });
    database.exec(`create table orders (id int primary key, status text);
      create trigger refuse before insert on orders when new.status = 'pending'
        begin select raise(abort, 'not now'); end`);
    await posting.apply({ p: { sink: { sqlite: { path, table: "orders", key: ["id"] } } } });
    await posting.post("p", [{ id: 1, status: "pending" }, { id: 1, status: "paid" }]);
    await posting.when("p", (it) => it.dead_letters === 1);
    database.exec("drop trigger refuse");
    const args = ["dead", "replay", "p", "--server", posting.node.address];
    const readStatus = () => database.prepare("select status from orders").get()?.status;
    const { code, stderr } = await runProgram(args);
    assert.match(stderr, /sink "sink" .* can overwrite a newer row; .* --force/);
    assert.deepEqual([code, readStatus()], [1, "paid"]);
    assert.deepEqual([(await runProgram([...args, "--force"])).code, readStatus()], [0, "pending"]);
  }));
