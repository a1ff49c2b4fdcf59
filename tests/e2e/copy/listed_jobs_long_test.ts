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
  const runWith = async (sinks: string) => {
    const steps = 'steps: [{ filter: "record.json.id % 2 == 1" }]';
    await writeManifest(job.path, `source: { file: "in/*" }, ${steps}, sinks: [${sinks}]`);
    await job.run();
  };
  await runWith(table);
  await Deno.remove(job.at("in/a.jsonl"));
  await Deno.writeFile(job.at("in/a.jsonl.gz"), gzipSync(rows(1, 6)));
  await runWith(`{ file: out.jsonl }, ${table}`);
  await Deno.writeTextFile(job.at("in/a (1).jsonl"), rows(1, 6));
  await Deno.writeTextFile(job.at("in/b.jsonl"), rows(7, 8));
  await runWith(table);
  assert.deepEqual(await job.lake("select id from t order by id"), ["1", "3", "5", "7"]);
  assert.equal(await read(job.path, "out.jsonl"), rows(5, 5));
});

Deno.test("exactlyOnce holds behind a split, although the list is saved later than the rows", async () => {
  const count = 60;
  const files = Array.from(
    { length: count },
    (_, i) => [`in/${i}.jsonl`, `{"l":[{"id":${i}},{"id":${~i}}]}\n`],
  );
  await using job = await openJob(Object.fromEntries(files));
  const sink = "{ sqlite: { path: lake.db, table: t, create: true, exactlyOnce: true } }";
  await writeManifest(job.path, `source: { file: "in/*" }, steps: [{ split: l }], sink: ${sink}`);
  const running = start(job.path, STATE);
  await running.close();
  await until(
    "a row is written",
    () => job.lake("select id from t").then(([it]) => it, () => undefined),
  );
  await Promise.try(() => running.child.kill("SIGKILL")).catch(() => {});
  await running.ended;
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
  await job.run(0, "--replay");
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
  assert.match((await copy(job.path, args)).out, /^a: unchanged\nb: replaced, 1 row\n/);
});
