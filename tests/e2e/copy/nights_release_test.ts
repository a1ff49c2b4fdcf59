// What a folder goes through between the runs of `copy --data-dir`.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder } from "../../support/jobs.ts";
import { sqliteTarget } from "./sqlite_target.ts";

async function openInbox(files: Record<string, string>, ...flags: string[]) {
  const folder = await jobFolder(files);
  const path = (name: string) => join(folder.path, name);
  return {
    ...folder,
    path,
    run: sqliteTarget(path("shop.db")).run,
    load: (...more: string[]) =>
      copy(folder.path, ["in/", "shop.db", "--data-dir", "state", ...flags, ...more]),
    append: (name: string, text: string) => Deno.writeTextFile(path(name), text, { append: true }),
    copy: (...args: string[]) => copy(folder.path, args),
  };
}

Deno.test("a file that ends within a value is loaded when it is complete", async () => {
  const halves = [
    ["in/a.csv", 'id,v\n1,a\n2,"b\n', 'c"\n'],
    ["in/a.json", '{\n "id":1\n}\n{\n "id":2,\n', ' "v":\n{"id":99}\n}\n'],
    ["in/a.json", '[\n{"id":1},\n', '{"id":2}\n]\n'],
  ] as const;
  for (const [name, start, rest] of halves) {
    await using inbox = await openInbox({ [name]: start }, "--into", "t");
    assert.match((await inbox.load()).err, /complete (it|the file)/);
    await inbox.append(name, rest);
    assert.equal((await inbox.load()).code, 0);
    assert.deepEqual(await inbox.run("select id from t order by id"), ["1", "2"]);
  }
});

Deno.test("a file that is still being written fails the run", async () => {
  await using inbox = await openInbox({ "in/a.csv": "id\n1" }, "--into", "t");
  const writer = setInterval(
    () => Deno.writeTextFileSync(inbox.path("in/a.csv"), "0", { append: true }),
    100,
  );
  const { err } = await inbox.load().finally(() => clearInterval(writer));
  assert.match(err, /in\/a.csv is being written/);
  assert.deepEqual(await inbox.run("select name from sqlite_schema where name = 't'"), []);
});

Deno.test("a finished file that is delivered again, renamed or moved adds no row", async () => {
  await using inbox = await openInbox({ "in/a.csv": "id\n1\n", "again": "id\n1\n" }, "--into", "t");
  await inbox.load();
  await Deno.rename(inbox.path("again"), inbox.path("in/a.csv"));
  assert.equal((await inbox.load()).code, 0);
  await Deno.rename(inbox.path("in/a.csv"), inbox.path("in/b.csv"));
  assert.match((await inbox.load()).err, /b.csv has the same content as a.csv, and is skipped/);
  await Deno.mkdir(inbox.path("in/done"));
  await Deno.rename(inbox.path("in/b.csv"), inbox.path("in/done/b.csv"));
  assert.equal((await inbox.load()).code, 0);
  assert.deepEqual(await inbox.run("select id from t"), ["1"]);
});

Deno.test("a sheet keeps its table when a later workbook has no other", async () => {
  await using inbox = await openInbox({ "Orders.csv": "id\n1\n", "Returns.csv": "r\n1\n" });
  await inbox.copy("*.csv", "in/first.xlsx");
  await inbox.load();
  await inbox.copy("Orders.csv", "in/second.xlsx", "--into", "orders");
  const { code, err } = await inbox.load();
  assert.equal(code, 0, err);
  assert.deepEqual(await inbox.run("select id from Orders"), ["1", "1"]);
});

Deno.test("a data directory from a backup, or a new one, repeats no row", async () => {
  await using inbox = await openInbox({ "in/1.csv": "id\n1\n" }, "--into", "t");
  await inbox.load();
  await new Deno.Command("cp", { args: ["-a", inbox.path("state"), inbox.path("old")] }).output();
  for (const id of [2, 3]) {
    await inbox.append(`in/${id}.csv`, `id\n${id}\n`);
    await inbox.load();
  }
  await Deno.remove(inbox.path("state"), { recursive: true });
  await Deno.rename(inbox.path("old"), inbox.path("state"));
  assert.equal((await inbox.load()).code, 0);
  await Deno.remove(inbox.path("state"), { recursive: true });
  assert.match((await inbox.load()).err, /continues with the list of loads in the target/);
  await Deno.remove(inbox.path("state"), { recursive: true });
  await inbox.run("drop table t");
  assert.equal((await inbox.load()).code, 0);
  assert.deepEqual(await inbox.run("select id from t order by id"), ["1", "2", "3"]);
});

Deno.test("a restore fails one run if it has lost a file that is gone", async () => {
  await using inbox = await openInbox({ "in/1.csv": "id\n1\n" }, "--into", "t");
  await inbox.load();
  await inbox.run(`vacuum into '${inbox.path("backup.db")}'`);
  await inbox.append("in/2.csv", "id\n2\n");
  await inbox.load();
  await Deno.remove(inbox.path("in/2.csv"));
  await Deno.rename(inbox.path("backup.db"), inbox.path("shop.db"));
  const { code, err } = await inbox.load();
  assert.match(err, /has lost rows of files that are gone: .?2.csv/);
  assert.deepEqual([code, (await inbox.load()).code], [1, 0]);
});

Deno.test("new options load only the dead letters of a file, and no replay repeats them", async () => {
  await using inbox = await openInbox(
    { "in/a.csv": "id,n\n1,1\n2,NA\n3,3\n" },
    "--into",
    "t",
    "--type",
    "n=int64",
  );
  const rejects = inbox.path("state/rejects.jsonl");
  assert.equal((await inbox.load()).code, 3);
  const letter = JSON.parse(await Deno.readTextFile(rejects));
  assert.match((await inbox.load("--null", "NA")).out, /1 accepted: 1 delivered/);
  assert.equal(await Deno.readTextFile(rejects), "");
  await Deno.writeTextFile(rejects, JSON.stringify({ ...letter, payload: { id: 2 } }));
  assert.equal((await inbox.load("--replay")).code, 0);
  assert.deepEqual(await inbox.run("select id from t order by id"), ["1", "2", "3"]);
});

Deno.test("a backup from before a replay gets its rows again", async () => {
  await using inbox = await openInbox({ "in/1.csv": "id\n1\n2\n" }, "--into", "t", "--key", "id");
  const restore = () => Deno.copyFile(inbox.path("backup.db"), inbox.path("shop.db"));
  await inbox.run(`create table t (id int primary key);
    create trigger odd before insert on t when new.id = 2 begin select raise(abort, 'no'); end`);
  assert.equal((await inbox.load()).code, 3);
  await inbox.run(`drop trigger odd; vacuum into '${inbox.path("backup.db")}'`);
  await inbox.load();
  await inbox.run("delete from t");
  assert.match((await inbox.load("--replay", "--force")).err, /table t is missing or empty/);
  await restore();
  const replayed = await inbox.load("--replay", "--force");
  assert.deepEqual(await inbox.run("select id from t order by id"), ["1", "2"], replayed.err);
  await restore();
  assert.equal((await inbox.load()).code, 0);
  assert.deepEqual(await inbox.run("select id from t order by id"), ["1", "2"]);
});

Deno.test("a replaced file is loaded only with --append, and holds up no other", async () => {
  await using inbox = await openInbox({ "in/a.csv": "id\n1\n2\n" }, "--into", "t");
  const ids = () => inbox.run("select id from t order by id");
  await inbox.load();
  await Deno.writeTextFile(inbox.path("in/a.csv"), "id\n1\n3\n");
  await inbox.append("in/b.csv", "id\n4\n");
  for (const { code, err } of [await inbox.load(), await inbox.load()]) {
    assert.equal(code, 1, err);
    assert.match(err, /in\/a.csv was replaced after it was loaded/);
  }
  assert.deepEqual(await ids(), ["1", "2", "4"]);
  await Deno.remove(inbox.path("in/a.csv"));
  assert.equal((await inbox.load()).code, 0);
  await inbox.append("in/a.csv", "id\n5\n");
  assert.equal((await inbox.load("--append")).code, 0);
  assert.equal((await inbox.load()).code, 0);
  assert.deepEqual(await ids(), ["1", "2", "4", "5"]);
});

Deno.test("the waiting records of a failed run do not hide an emptied table", async () => {
  await using inbox = await openInbox({ "in/1.csv": "id\n1\n" }, "--into", "t", "--key", "id");
  await inbox.load();
  await inbox.run("create trigger broken before insert on t begin delete from absent; end");
  await inbox.append("in/2.csv", "id\n2\n");
  assert.match((await inbox.load("--timeout", "2s")).out, /1 waiting/);
  await inbox.run("drop trigger broken; delete from t");
  // A last line without a line break delays the plan.
  await inbox.append("in/3.csv", "id\n3");
  assert.match((await inbox.load()).err, /table t is missing or empty/);
  await inbox.append("in/4.csv", 'id\n"4\n');
  assert.match((await inbox.load()).err, /4.csv/);
  assert.deepEqual(await inbox.run("select id from t"), []);
  await Deno.remove(inbox.path("in/4.csv"));
  assert.equal((await inbox.load("--append")).code, 0);
  assert.deepEqual(await inbox.run("select id from t order by id"), ["2", "3"]);
});

Deno.test("flattened columns keep their fields, and an update clears those that it lacks", async () => {
  const first = '{"id":1,"a":{"b":1,"c":2}}\n{"id":2,"a":{"b":3,"c":4}}\n';
  await using inbox = await openInbox(
    { "in/1.jsonl": first },
    "--into",
    "t",
    "--key",
    "id",
    "--flatten",
  );
  await inbox.load();
  await inbox.append("in/2.jsonl", '{"id":1,"a":null}\n{"id":2,"a":{"c":5}}\n');
  assert.equal((await inbox.load()).code, 0);
  const rows = await inbox.run("select id, quote(a_b), quote(a_c) from t order by id");
  assert.deepEqual(rows, ["1,NULL,NULL", "2,NULL,5"]);
  await inbox.append("in/3.jsonl", '{"id":3,"a_b":6}\n');
  assert.match((await inbox.load()).err, /"a"."b" and "a_b" both become the column/);
});

Deno.test("a copy of a loaded file is skipped, until --append asks for it", async () => {
  await using inbox = await openInbox(
    { "in/a.csv": "id\n111\n", "in/b.csv": "id\n2\n" },
    "--into",
    "t",
  );
  await inbox.load();
  await inbox.append("in/copy.csv", "id\n2\n");
  await inbox.append("in/grown.csv", "id\n111\n3\n");
  await inbox.append("in/new.csv", "id\n444\n");
  assert.match(
    (await inbox.load("--dry-run")).out,
    /\nin\/grown.csv: continued\nin\/new.csv: new\ndry run/,
  );
  assert.match((await inbox.load()).err, /copy.csv has the same content as b.csv, and is skipped/);
  assert.deepEqual(await inbox.run("select id from t order by id"), ["2", "3", "111", "444"]);
  await inbox.load("--append");
  assert.deepEqual(await inbox.run("select id from t order by id"), ["2", "2", "3", "111", "444"]);
});

Deno.test("equal files are skipped in any format", async () => {
  await using folder = await jobFolder({ "rows.csv": "id\n1\n", "more.csv": "id\n2\n" });
  const path = (name: string) => join(folder.path, name);
  const load = async (ending: string) => {
    const args = [`in-*.${ending}`, `${ending}.db`, "--into", "t", "--data-dir", ending];
    const { code, err } = await copy(folder.path, args);
    assert.equal(code, 0, err);
    return err.match(/\S+ has the same content as [^,]+/g);
  };
  for (const ending of ["parquet", "xlsx", "json", "csv.gz"]) {
    await copy(folder.path, ["rows.csv", `in-a.${ending}`]);
    assert.equal(await load(ending), null);
    await Deno.copyFile(path(`in-a.${ending}`), path(`in-b.${ending}`));
    await copy(folder.path, ["more.csv", `in-c.${ending}`]);
    await Deno.remove(path(`in-a.${ending}`));
    assert.deepEqual(await load(ending), [`in-b.${ending} has the same content as in-a.${ending}`]);
    assert.equal(await load(ending), null);
  }
  for (const name of ["a", "b"]) await Deno.copyFile(path("rows.csv"), path(`in-${name}.csv`));
  assert.deepEqual(await load("csv"), ["in-b.csv has the same content as in-a.csv"]);
});

Deno.test("a copy of a file that has replaced a loaded one gets a warning", async () => {
  await using inbox = await openInbox({ "in/a.json": '[{"id":1}]' }, "--into", "t", "--append");
  await inbox.load();
  await Deno.writeTextFile(inbox.path("in/a.json"), '[{"id":2}]');
  assert.doesNotMatch((await inbox.load()).err, /same content/);
  await inbox.append("in/b.json", '[{"id":2}]');
  assert.match((await inbox.load()).err, /b.json has all rows of a.json, so they arrive twice/);
  assert.deepEqual(await inbox.run("select id from t order by id"), ["1", "2", "2"]);
});

Deno.test("the last file still wins after a restore with a rename, and after a repair", async () => {
  await using inbox = await openInbox(
    { "in/0.csv": "id,n\n0,0\n" },
    ..."--into t --key id --type n=int64".split(" "),
  );
  await inbox.load();
  await inbox.run(`vacuum into '${inbox.path("backup.db")}'`);
  await inbox.append("in/1.csv", "id,n\n1,1\n2,NA\n");
  await inbox.append("in/2.csv", "id,n\n1,50\n");
  await inbox.load();
  await Deno.rename(inbox.path("in/1.csv"), inbox.path("in/done.csv"));
  await Deno.rename(inbox.path("backup.db"), inbox.path("shop.db"));
  await inbox.load();
  assert.deepEqual(await inbox.run("select * from t order by id"), ["0,0", "1,50"]);
  assert.match((await inbox.load()).err, /has 1 dead letter of earlier runs/);
  assert.doesNotMatch((await inbox.load("--null", "NA")).err, /--replay/);
  assert.deepEqual(await inbox.run("select * from t order by id"), ["0,0", "1,50", "2,"]);
});
