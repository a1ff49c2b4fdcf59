import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { withFolder } from "../../../lib/steps/fixtures_test.ts";
import { countCells, shrinkBatches } from "./probes.ts";
import { runCopy } from "./run_copy.ts";

Deno.test("the trigger of a SQLite view gets the integers of cells as integers", () =>
  withFolder(async (folder) => {
    const ids = Array.from({ length: 3_000 }, (_, i) => i + 1);
    await Deno.writeTextFile(
      `${folder}/a.csv`,
      `id,name\n${ids.map((it) => `${it},x\n`).join("")}`,
    );
    const database = new DatabaseSync(`${folder}/a.db`);
    using stack = new DisposableStack();
    stack.defer(() => database.close());
    stack.use(shrinkBatches());
    const cells = stack.use(countCells());
    database.exec(`create table typed (id integer, name text); create table seen (id text);
      create view v as select * from typed;
      create trigger t instead of insert on v begin insert into seen values (new.id); end`);
    const args = [`${folder}/a.csv`, `${folder}/a.db`, "--into", "v", "--append"];
    const { code, messages } = await runCopy(args, `${folder}/rejects.jsonl`);
    assert.equal(code, 0, messages.join("\n"));
    assert.ok(cells.count > 0);
    const seen = database.prepare("select id from seen order by rowid").all();
    assert.deepEqual(seen.map(({ id }) => id), ids.map(String));
  }));

Deno.test("booleans among strings stay words in SQLite, as records and as cells", () =>
  withFolder(async (folder) => {
    const values = Array.from({ length: 3_000 }, (_, i) => [true, false, "no", 1][i % 4]);
    const lines = values.map((value) => `${JSON.stringify({ value })}\n`);
    await Deno.writeTextFile(`${folder}/a.jsonl`, lines.join(""));
    using _batches = shrinkBatches();
    using cells = countCells();
    const args = [`${folder}/a.jsonl`, `${folder}/a.db`];
    const { code, messages } = await runCopy(args, `${folder}/rejects.jsonl`);
    assert.equal(code, 0, messages.join("\n"));
    assert.ok(cells.count > 0);
    using database = new DatabaseSync(`${folder}/a.db`);
    const rows = database.prepare("select value from a order by rowid").all();
    assert.deepEqual(rows.map(({ value }) => value), values.map(String));
  }));
