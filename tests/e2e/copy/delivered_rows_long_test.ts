// A job ends with 0 only if the table has each row, or a newer one with its key.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { copy, jobFolder, once, writeManifest } from "../../support/jobs.ts";

/** Returns the rows of the last statement. */
function run(folder: string, file: string, ...statements: string[]): string[] {
  using database = new DatabaseSync(join(folder, file));
  const results = statements.map((it) => database.prepare(it).all());
  return (results.at(-1) ?? []).map((row) => Object.values(row).join());
}

Deno.test("different rows with one key in a file fail, unless keepRow says which stays", async () => {
  const many = Array.from({ length: 30_000 }, (_, i) => `${i},ä${i},x\n`).join("");
  await using folder = await jobFolder({
    "t.csv": "id,line,n\n1,1,10\n1,2,20\n",
    "equal/1.csv": `id,a,b\n${many}0,ä0,x\n`,
    "equal/2.csv": "id,a,b\n0,new,x\n",
    "far.csv": `id,a,b\n${many}0,ä0,y\n`,
  });
  const { path } = folder;
  const load = (from: string, ...more: string[]) =>
    copy(path, [from, "a.db", "--key", "id", ...more]);
  const refused = await load("t.csv");
  assert.equal(refused.code, 1);
  assert.match(refused.err, /t\.csv has different rows with the key 1.*--write keepRow=last/);
  assert.deepEqual(run(path, "a.db", "select name from sqlite_schema"), []);
  assert.equal((await load("t.csv", "--write", "keepRow=last")).code, 0);
  assert.deepEqual(run(path, "a.db", "select * from t"), ["1,2,20"]);
  assert.equal((await load("equal/*.csv", "--into", "equal")).code, 0);
  assert.deepEqual(run(path, "a.db", "select a from equal where id = 0"), ["new"]);
  for (const _ of [1, 2]) {
    const far = await load("far.csv", "--data-dir", "st");
    assert.equal(far.code, 1);
    assert.match(far.err, /has different rows with the same key/);
  }
  assert.equal((await load("far.csv", "--data-dir", "st", "--write", "keepRow=last")).code, 0);
});

Deno.test("a flattened object clears the columns that it has lost", async () => {
  const owner = { id: 5, name: "a" };
  const lines = (...rows: object[]): string => rows.map((it) => `${JSON.stringify(it)}\n`).join("");
  await using folder = await jobFolder({
    "1.jsonl": lines(...[1, 2, 3].map((id) => ({ id, owner, mail: "m", mail_ok: 1 }))),
    "2.jsonl": lines({ id: 1, owner: null }, { id: 2, owner: { id: 6 } }, { id: 3, mail: null }),
  });
  for (const file of ["1.jsonl", "2.jsonl"]) {
    const sink = "sqlite: { path: a.db, table: t, key: [id], create: true }";
    await writeManifest(
      folder.path,
      `source: { file: ${file} }, steps: [{ flatten: {} }], sink: { ${sink} }`,
    );
    const { code, err } = await once(folder.path);
    assert.equal(code, 0, err);
  }
  assert.deepEqual(
    run(folder.path, "a.db", "select id, owner_id, owner_name, mail, mail_ok from t order by id"),
    ["1,,,m,1", "2,6,,m,1", "3,5,a,,1"],
  );
});

Deno.test("a sync behind steps drops lost columns, and fails a table that stays stale", async () => {
  await using folder = await jobFolder();
  const { path } = folder;
  const sync = async (step: string) => {
    const source = 'sqlite: { path: a.db, tables: ["*"], sync: true }';
    const sink = 'sqlite: { path: b.db, table: "${record.metadata.table}", create: true }';
    await writeManifest(path, `source: { ${source} }, steps: [{ ${step} }], sink: { ${sink} }`);
    return await once(path);
  };
  const mask = "mask: { fields: [email], with: stars }";
  run(
    path,
    "a.db",
    "create table u as select 1 id, 'ab' email, 'x' ssn",
    "create table v as select 1 id",
  );
  assert.equal((await sync(mask)).code, 0);
  run(path, "a.db", "alter table u drop ssn");
  assert.equal((await sync(mask)).code, 0);
  assert.deepEqual(run(path, "b.db", "select * from u"), ["1,**"]);

  const routed = `${mask}, when: 'record.metadata.table == "u"'`;
  const stale = await sync(routed);
  assert.equal(stale.code, 1);
  assert.match(stale.err, /table v: it is not written, .* v keeps its old rows/);
  run(path, "b.db", "drop table v");
  assert.equal((await sync(routed)).code, 0);
});

Deno.test("a sync fires triggers only if they are accepted", async () => {
  await using folder = await jobFolder();
  const { path } = folder;
  run(
    path,
    "a.db",
    "create table t (id integer primary key, n int)",
    "insert into t values (1, 1)",
  );
  run(
    path,
    "b.db",
    "create table t (id integer primary key, n int)",
    "create trigger x after insert on t begin update t set n = 9; end",
  );
  const refused = await copy(path, ["a.db", "b.db", "--sync"]);
  assert.equal(refused.code, 1);
  assert.match(refused.err, /triggers of table t would fire.*--write triggers=true/);
  assert.deepEqual(run(path, "b.db", "select * from t"), []);
  const accepted = await copy(path, ["a.db", "b.db", "--sync", "--write", "triggers=true"]);
  assert.equal(accepted.code, 0, accepted.err);
  assert.deepEqual(run(path, "b.db", "select * from t"), ["1,9"]);
});

Deno.test("a cursor of two times, or a key that does not rise, is refused", async () => {
  await using folder = await jobFolder();
  const { path } = folder;
  run(
    path,
    "a.db",
    "create table t (id text primary key, created text, updated text)",
    "insert into t values ('f', '2024-01-01 10:00', '2024-01-02 10:00')",
  );
  const flags = ["--table", "t", "--cursor", "created,updated", "--data-dir", "s"];
  const twoTimes = await copy(path, ["a.db", "b.db", ...flags]);
  assert.equal(twoTimes.code, 1);
  assert.match(twoTimes.err, /only "updated" changes would be missed; give --cursor one of them/);
  await writeManifest(
    path,
    "source: { sqlite: { path: a.db, table: t } }, sink: { file: t.jsonl }",
  );
  const textKey = await once(path, ["--data-dir", "other"]);
  assert.equal(textKey.code, 1);
  assert.match(textKey.err, /column "id" of table t does not rise.*set `cursor`/);
});
