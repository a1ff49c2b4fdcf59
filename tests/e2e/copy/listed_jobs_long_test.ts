// The list of loads under `once`, with steps and sinks that a copy does not have.

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { join } from "@std/path";
import {
  copy,
  jobFolder,
  once,
  printCopy,
  read,
  rows,
  start,
  writeManifest,
} from "../../support/jobs.ts";
import { until } from "../../support/until.ts";
import { openTarget } from "./postgres_target.ts";
import { sqliteTarget } from "./sqlite_target.ts";

const STATE = ["--data-dir", "state"];

async function openJob(files: Record<string, string> = {}) {
  const folder = await jobFolder(files);
  const at = (name: string) => join(folder.path, name);
  return {
    ...folder,
    at,
    shop: sqliteTarget(at("shop.db")).run,
    lake: sqliteTarget(at("lake.db")).run,
    async run(code = 0, ...flags: string[]) {
      const ended = await once(folder.path, [...STATE, ...flags]);
      assert.equal(ended.code, code, ended.err);
      return ended;
    },
  };
}

Deno.test("a compressed or copied file is skipped, also while sinks come and go", async () => {
  await using job = await openJob({ "in/a.jsonl": rows(1, 4) });
  const table = "{ sqlite: { path: lake.db, table: t, create: true } }";
  const runWith = async (sinks: string, code = 0) => {
    const steps = 'steps: [{ filter: "record.json.id % 2 == 1" }]';
    await writeManifest(job.path, `source: { file: "in/*" }, ${steps}, sinks: [${sinks}]`);
    await job.run(code);
  };
  await runWith(table);
  await Deno.remove(job.at("in/a.jsonl"));
  await Deno.writeFile(job.at("in/a.jsonl.gz"), gzipSync(rows(1, 6)));
  await runWith(`{ file: out.jsonl }, ${table}`, 4);
  await Deno.writeTextFile(job.at("in/a (1).jsonl"), rows(1, 6));
  await Deno.writeTextFile(job.at("in/b.jsonl"), rows(7, 8));
  await runWith(table);
  assert.deepEqual(await job.lake("select id from t order by id"), ["1", "3", "5", "7"]);
  assert.equal(await read(job.path, "out.jsonl"), rows(5, 5));
});

Deno.test("a copy of a loaded file is new if a step reads its name, and a renamed file is not", async () => {
  await using job = await openJob({ "in/monday.jsonl": rows(1, 1) });
  await writeManifest(
    job.path,
    `source: { file: "in/*" }, steps: [{ set: { day: record.metadata.file } }],
      sink: { sqlite: { path: lake.db, table: t, create: true } }`,
  );
  await job.run();
  await Deno.writeTextFile(job.at("in/tuesday.jsonl"), rows(1, 1));
  await job.run();
  await Deno.rename(job.at("in/monday.jsonl"), job.at("in/monday-done.jsonl"));
  await job.run();
  assert.deepEqual(await job.lake("select day from t order by day"), [
    "in/monday.jsonl",
    "in/tuesday.jsonl",
  ]);
});

Deno.test("exactlyOnce holds behind a split, although the list is saved later than the rows", async () => {
  const count = 60;
  const files = Array.from(
    { length: count },
    (_, i) => [`in/${i}.jsonl`, `{"l":[{"id":${i}},{"id":${~i}}]}\n`],
  );
  await using job = await openJob(Object.fromEntries(files));
  const sink = "sqlite: { path: lake.db, table: t, create: true, exactlyOnce: true }";
  const writeWith = (limit: string) =>
    writeManifest(
      job.path,
      `source: { file: "in/*" }, steps: [{ split: l }], sink: { ${sink}${limit} }`,
    );
  await writeWith(", maxRecordsPerSecond: 2");
  const running = start(job.path, STATE);
  await running.close();
  await until(
    "a row is written",
    () => job.lake("select id from t").then(([it]) => it, () => undefined),
  );
  running.child.kill("SIGKILL");
  await running.ended;
  assert.ok((await job.lake("select id from t")).length < 2 * count);
  await writeWith("");
  await job.run();
  assert.deepEqual(await job.lake("select count(*), count(distinct id) from t"), [
    `${2 * count},${2 * count}`,
  ]);
});

Deno.test("behind a step, tables fail alone, are filled again, and are replayed by their renamed key", async () => {
  await using job = await openJob();
  const args = ["shop.db", "lake.db", "--cursor", "v", ...STATE];
  const forAll = (sql: string) =>
    job.shop(["a", "b", "c"].map((it) => sql.replaceAll("$", it)).join(";"));
  await forAll("create table $ (id int primary key, v int); insert into $ values (1, 1)");
  await job.lake("create table c (n int primary key, v int check (v < 2))");
  await printCopy(job.path, args, "steps: [{ rename: { id: n } }]");
  await job.run();
  await job.lake(
    "create trigger broken before update on a begin delete from absent; end; drop table b",
  );
  await job.shop("update a set v = 2; update c set v = 2");
  assert.match(
    (await job.run(1)).out,
    /^a: failed\nb: reread, 1 row\nc: continued, 0 rows, 1 dead\n/,
  );
  await job.lake("drop trigger broken");
  const letter = await read(job.path, "state/rejects.jsonl");
  await Deno.writeTextFile(job.at("state/rejects.jsonl"), letter.replace('"v":2', '"v":0'));
  await job.run(0, "--replay", "--force");
  await job.run();
  assert.deepEqual(await job.lake("select * from a, b, c"), ["1,2,1,1,1,0"]);
});

Deno.test("a table that a step keeps from the sink does not empty its target", async () => {
  await using job = await openJob();
  await job.shop(
    "create table a (v int primary key); create table b (x); insert into b values (1)",
  );
  await job.lake("create table b (x); insert into b values ('own')");
  const args = ["shop.db", "lake.db", "--cursor", "v", ...STATE];
  await printCopy(job.path, args, `steps: [{ filter: "record.metadata.table != 'b'" }]`);
  await job.run();
  assert.deepEqual(await job.lake("select x from b"), ["own"]);
  assert.match((await copy(job.path, args)).out, /^a: no new rows\nb: replaced, 1 row\n/);
});

/** Copies the tables of shop.db, of which those with a column `v` have a cursor. */
function tablesSpec(steps: string, sinks = lakeSink()): string {
  const source = `{ sqlite: { path: shop.db, tables: ["*"], cursors: [{ columns: [v] }] } }`;
  return `source: ${source}, steps: [${steps}], sinks: [${sinks}]`;
}

function lakeSink(suffix = "", more = ""): string {
  const table = `'\${record.metadata.table}${suffix}'`;
  return `{ sqlite: { path: lake.db, table: ${table}, create: true, createKey: true }${more} }`;
}

Deno.test("a replaced table empties the targets that get no row this time", async (t) => {
  const filter = `{ filter: "record.metadata.table == 'b' && record.json.id > 0" }`;
  const cases = {
    "behind a route": [tablesSpec("", lakeSink("", ", when: record.json.id == 1")), "b"],
    "behind a filter": [tablesSpec(filter), "b"],
    "with a computed name": [tablesSpec("", lakeSink("_${record.json.id}")), "b_1"],
  } as const;
  for (const [name, [spec, target]] of Object.entries(cases)) {
    await t.step(name, async () => {
      await using job = await openJob();
      await job.shop("create table a (v int primary key); create table b (id int)");
      await job.shop("insert into b values (1)");
      await writeManifest(job.path, spec);
      await job.run();
      assert.deepEqual(await job.lake(`select id from ${target}`), ["1"]);
      await job.shop("delete from b");
      await job.run();
      assert.deepEqual(await job.lake(`select id from ${target}`), []);
      // The table is then free for others.
      await job.lake(`insert into ${target} values (7)`);
      await job.run();
      assert.deepEqual(await job.lake(`select id from ${target}`), ["7"]);
    });
  }

  for (const format of ["jsonl", "xlsx"]) {
    await t.step(`in a file of the format ${format}`, async () => {
      await using job = await openJob();
      await job.shop("create table a (v int primary key); create table b (id int)");
      await job.shop("insert into b values (41)");
      const sink = `{ file: "\${record.metadata.table}.${format}" }`;
      // A table that continues by a cursor cannot go to a workbook.
      const spec = tablesSpec(filter, sink);
      await writeManifest(
        job.path,
        format === "xlsx" ? spec.replace(/, cursors: .*?\}\]/, "") : spec,
      );
      await job.run();
      assert.match((await copy(job.path, [`b.${format}`, "-"])).out, /41/);
      await job.shop("delete from b");
      await job.run();
      assert.equal((await copy(job.path, [`b.${format}`, "-"])).out, "");
    });
  }
});

Deno.test("sinks of one kind in two databases keep their replaced tables apart", async () => {
  await using job = await openJob();
  await using first = await openTarget();
  await using second = await openTarget();
  const sinks = [first, second].map(({ location }, i) =>
    `{ postgres: { url: "${location}", table: '\${record.metadata.table}', create: true, ` +
    `createKey: true }, when: record.json.id == ${i + 1} }`
  );
  await job.shop("create table a (v int primary key); create table b (id int)");
  await job.shop("insert into b values (2)");
  await first.run("create table b (id int); insert into b values (7)");
  await writeManifest(job.path, tablesSpec("", sinks.join()));
  await job.run();
  await job.shop("delete from b");
  await job.run();
  assert.deepEqual(await first.run("select id from b"), ["7"]);
  assert.deepEqual(await second.run("select id from b"), []);
});

Deno.test("a dropped table whose name records give is reported", async () => {
  await using job = await openJob();
  await job.shop("create table a (v int primary key); insert into a values (1), (2)");
  await writeManifest(job.path, tablesSpec("", lakeSink("_${record.json.v}")));
  await job.run();
  await job.run(0, "--fail-on", "loss");
  await job.lake("drop table a_1");
  assert.match((await job.run(4, "--fail-on", "loss")).err, /table a_1 is missing or empty/);
});

Deno.test("a step that gives two rows one key is reported, and one that keeps keys apart is not", async () => {
  await using job = await openJob();
  await job.shop("create table a (mail text primary key, v int)");
  await job.shop("insert into a values ('a@x', 1), ('b@x', 1)");
  await writeManifest(job.path, tablesSpec(`{ set: { mail: "record.json.mail + '.org'" } }`));
  await job.run(0, "--fail-on", "loss");
  await writeManifest(job.path, tablesSpec("{ mask: [mail] }"));
  assert.match((await job.run(1, "--from-start")).err, /mail is in the key of table a/);
  await writeManifest(job.path, tablesSpec(`{ set: { mail: "record.json.mail.substring(1)" } }`));
  const { err } = await job.run(4, "--fail-on", "loss", "--from-start");
  assert.match(err, /the steps give several rows the same key.* 1 of them/);
});

Deno.test("an edit of steps or sinks says what it leaves of earlier rows", async () => {
  await using job = await openJob();
  await job.shop("create table a (v int primary key, mail text); insert into a values (1, 'a@x')");
  const runWith = async (spec: string, code = 0) => {
    await writeManifest(job.path, spec);
    return (await job.run(code)).err;
  };
  const mask = "{ mask: [mail] }";
  assert.doesNotMatch(await runWith(tablesSpec("")), /warning/);
  assert.match(await runWith(tablesSpec(mask), 4), /still have the values that a new step hides/);
  assert.doesNotMatch(await runWith(tablesSpec(mask)), /warning/);
  const sinks = `${lakeSink()}, ${lakeSink("_second")}`;
  assert.match(await runWith(tablesSpec(mask, sinks), 4), /this sink was not in the last run/);
  const other = tablesSpec(mask, lakeSink("_third"));
  assert.match(await runWith(other, 4), /this sink was not in the last run/);
  await writeManifest(job.path, other, "renamed");
  assert.match((await once(job.path, STATE, "renamed")).err, /set metadata.name to job/);
});

Deno.test("the tables of several sources count their rows", async () => {
  await using job = await openJob({ "more.jsonl": rows(3, 3) });
  await job.shop("create table a (id int primary key); insert into a values (1), (2)");
  const sources =
    "{ sqlite: { path: shop.db, tables: [a], cursor: [id] } }, { id: more, file: more.jsonl }";
  await writeManifest(job.path, `sources: [${sources}], sink: { file: out.jsonl }`);
  assert.match((await job.run()).out, /^a: new, 2 rows\n/m);
});
