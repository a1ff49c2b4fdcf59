import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { copy, jobFolder, read } from "../../support/jobs.ts";
import { MockS3 } from "../../support/s3/mock.ts";
import { testCursor, testNewFiles } from "./increments.ts";
import { openTarget } from "./postgres_target.ts";
import { sqliteTarget } from "./sqlite_target.ts";

Deno.test("copy continues with the new files of a folder, into PostgreSQL", async (t) => {
  await using target = await openTarget();
  await testNewFiles(t, target);
});

Deno.test("copy continues with the new files of a folder, into SQLite", async (t) => {
  await using folder = await jobFolder();
  await testNewFiles(t, sqliteTarget(join(folder.path, "shop.db")));
});

Deno.test("copy continues after a cursor of PostgreSQL", async (t) => {
  await using source = await openTarget();
  await testCursor(t, source);
});

Deno.test("a file as the target keeps its types, and must be that of the first run", async () => {
  await using folder = await jobFolder({ "in/a.csv": 'zip,n\n01067,"1,5"\n', "old.jsonl": "{}\n" });
  const load = (from: string, to: string) => copy(folder.path, [from, to, "--data-dir", "state"]);
  assert.match((await load("in/*.csv", "old.jsonl")).err, /old.jsonl has data that is not from/);
  assert.equal((await load("in/*.csv", "all.jsonl")).code, 0);
  await Deno.remove(join(folder.path, "in/a.csv"));
  assert.equal((await load("in/*.csv", "all.jsonl")).code, 0);
  await Deno.writeTextFile(join(folder.path, "in/b.csv"), 'zip,n\n10115,"1,250"\n');
  assert.match(
    (await load("other/*.csv", "all.jsonl")).err,
    /copy from in\/\*, not from other\/\*/,
  );
  assert.match((await load("in/*.csv", "new.jsonl")).err, /copy to all.jsonl, not to new.jsonl/);
  assert.equal((await load("./in/*.csv", join(folder.path, "all.jsonl"))).code, 0);
  const expected = '{"zip":"01067","n":1.5}\n{"zip":"10115","n":1.250}\n';
  assert.equal(await read(folder.path, "all.jsonl"), expected);
  await Deno.remove(join(folder.path, "in"), { recursive: true });
  assert.match((await load("in/*.csv", "all.jsonl")).err, /matches no file/);
});

Deno.test("a database that is restored gets the rows of finished files again, with their types", async () => {
  await using folder = await jobFolder({ "in/a.csv": "id,day\n1,25.03.2026\n" });
  const path = (name: string) => join(folder.path, name);
  const load = () => copy(folder.path, ["in/", "shop.db", "--into", "t", "--data-dir", "state"]);
  const { run } = sqliteTarget(path("shop.db"));
  await load();
  await run(`vacuum into '${path("backup.db")}'`);
  await Deno.writeTextFile(path("in/b.csv"), "id,day\n2,03.04.2026\n");
  await Deno.writeTextFile(path("in/c.csv"), "id,day\n3,04.04.2026\n");
  await load();
  await Deno.rename(path("backup.db"), path("shop.db"));
  const { err } = await load();
  const expected = ["1,2026-03-25", "2,2026-04-03", "3,2026-04-04"];
  assert.deepEqual(await run("select id, day from t order by id"), expected, err);
});

Deno.test("a cursor of SQLite waits for the writer, whose row can have the last time and a lower key", async () => {
  await using folder = await jobFolder();
  using writer = new DatabaseSync(join(folder.path, "shop.db"), { timeout: 10_000 });
  writer.exec(`pragma journal_mode = wal; create table t (id integer primary key, at datetime);
    insert into t values (2, '2026-03-01 10:00:00');
    begin; insert into t values (1, '2026-03-01 10:00:00')`);
  const args = ["shop.db", "ids.jsonl", "--table", "t", "--cursor", "at", "--data-dir", "state"];
  const blocked = await copy(folder.path, [...args, "--timeout", "1s"]);
  assert.match(blocked.err, /new rows wait for open transactions in SQLite/);
  writer.exec("commit");
  assert.equal((await copy(folder.path, args)).code, 0);
  assert.deepEqual((await read(folder.path, "ids.jsonl")).match(/"id":\d/g), ['"id":1', '"id":2']);
});

Deno.test("a prefix of S3 continues with its new objects, and fetches no finished one", async () => {
  await using s3 = new MockS3();
  await using folder = await jobFolder();
  const env = { AWS_ENDPOINT_URL: s3.options.endpoint };
  const args = ["s3://lake/in/", "shop.db", "--into", "t", "--data-dir", "state"];
  const hoursAgo = (hours: number) => Date.now() - hours * 3_600_000;
  s3.put("in/a.csv", "id,day\n1,25.03.2026\n", hoursAgo(2));
  assert.equal((await copy(folder.path, args, { env })).code, 0);
  s3.put("in/late.csv", "id,day\n2,03.04.2026\n", hoursAgo(3));
  s3.put("in/new.csv", "id,day\n3,04.05.2026\n");
  s3.requests.length = 0;
  const { err } = await copy(folder.path, args, { env });
  const { run } = sqliteTarget(join(folder.path, "shop.db"));
  const expected = ["1,2026-03-25", "2,2026-04-03", "3,2026-05-04"];
  assert.deepEqual(await run("select id, day from t order by id"), expected, err);
  assert.deepEqual(s3.requests.filter(({ url }) => url.includes("a.csv")), []);
});

Deno.test("in S3, an overwritten input and a lost output are refused", async () => {
  await using s3 = new MockS3();
  await using folder = await jobFolder();
  const env = { AWS_ENDPOINT_URL: s3.options.endpoint };
  const args = ["s3://lake/in/", "s3://lake/out/", "--into", "t", "--data-dir", "state"];
  const load = () => copy(folder.path, args, { env });
  const outputs = () => [...s3.objects.keys()].filter((key) => key.startsWith("out/"));
  for (const name of ["a", "b"]) {
    s3.put(`in/${name}.csv`, `id\n${name}\n`);
    const { code, err } = await load();
    assert.equal(code, 0, err);
    assert.doesNotMatch(err, /warning/);
  }
  s3.put("in/a.csv", "id\nc\na\n");
  assert.match((await load()).err, /in\/a.csv was replaced after it was loaded/);
  assert.equal(outputs().length, 2);
  s3.objects.delete("in/a.csv");
  s3.objects.delete(outputs()[0]!);
  assert.match((await load()).err, /out\/t\/ is smaller than after the last run/);
});

Deno.test("in S3, a copied object and one that comes back are skipped", async () => {
  await using s3 = new MockS3();
  await using folder = await jobFolder();
  const env = { AWS_ENDPOINT_URL: s3.options.endpoint };
  const args = ["s3://lake/in/", "shop.db", "--into", "t", "--data-dir", "state"];
  const load = async () => (await copy(folder.path, args, { env })).err;
  s3.put("in/a.csv", "id\n1\n", Date.now() - 3_600_000);
  assert.doesNotMatch(await load(), /warning/);
  s3.objects.delete("in/a.csv");
  s3.put("in/b.csv", "id\n1\n");
  assert.match(await load(), /b.csv has the same content as in\/a.csv, and is skipped/);
  assert.doesNotMatch(await load(), /warning/);
  s3.put("in/a.csv", "id\n1\n");
  assert.match(await load(), /a.csv has the same content as in\/b.csv/);
  const { run } = sqliteTarget(join(folder.path, "shop.db"));
  assert.deepEqual(await run("select id from t"), ["1"]);
});

Deno.test("a cursor of SQLite that can miss rows gets a warning", async () => {
  await using folder = await jobFolder();
  await sqliteTarget(join(folder.path, "shop.db")).run(
    `create table a (id INTEGER primary key, at text);
    insert into a values (1, '2026-03-01T10:00:00Z'), (2, '2026-03-01T10:00:00.5Z');
    create table b (id integer primary key AUTOINCREMENT)`,
  );
  const load = async (table: string, cursor: string) => {
    const args = ["--table", table, "--cursor", cursor, "--data-dir", table + cursor];
    return (await copy(folder.path, ["shop.db", "-", ...args])).err;
  };
  assert.match(await load("a", "id"), /lacks autoincrement/);
  assert.doesNotMatch(await load("a", "id"), /warning/);
  assert.doesNotMatch(await load("b", "id"), /warning/);
  assert.match(await load("a", "at"), /does not sort by their meaning/);
});
