// A job ends with 0 only if its target is right.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { copy, jobFolder, once, read, rows, writeManifest } from "../support/jobs.ts";

function run(folder: string, sql: string, name = "out.db"): unknown[] {
  using database = new DatabaseSync(join(folder, name));
  return database.prepare(sql).all().flatMap(Object.values);
}

function serve(respond: (url: URL) => Response): AsyncDisposable & { readonly url: string } {
  const options = { hostname: "127.0.0.1", port: 0, onListen() {} };
  const server = Deno.serve(options, ({ url }) => respond(new URL(url)));
  const url = `http://127.0.0.1:${server.addr.port}/items`;
  return { url, [Symbol.asyncDispose]: () => server.shutdown() };
}

Deno.test("a broken rule is a dead letter, which keeps later runs from ending with 0", async () => {
  const input = '{"id":1,"price":-1}\n{"id":1,"price":2}\n{"id":1,"price":3}\n';
  await using folder = await jobFolder({ "in.jsonl": input });
  await writeManifest(
    folder.path,
    `source: { file: in.jsonl }, sink: { file: out.jsonl }, steps: [
      { dedupe: { key: id, within: 1h } }, { check: { price is negative: record.json.price >= 0 } } ]`,
  );
  const first = await once(folder.path, ["--data-dir", "st"]);
  assert.match(first.err, /^in.jsonl:1: job\/check: price is negative$/m);
  assert.equal(await read(folder.path, "out.jsonl"), '{"id":1,"price":2}\n');
  const second = await once(folder.path, ["--data-dir", "st"]);
  assert.match(second.err, /has 1 dead letter of earlier runs/);
  assert.deepEqual([first.code, second.code], [3, 3]);
});

Deno.test("a job that has lost a record replaces nothing", async () => {
  await using folder = await jobFolder({ "in.jsonl": rows(1, 2), "out.jsonl": rows(9, 9) });
  // The service keeps the second record, and asks for the first one again.
  const answers = [["retry", "ok"], ["ok"]];
  await using api = serve(() => Response.json(answers.shift()));
  const response = `{ items: body, success: item == "ok", retry: item == "retry" }`;
  await writeManifest(
    folder.path,
    `source: { file: in.jsonl }, sinks: [
      { id: api, http: { url: "${api.url}", batch: json, response: ${response} } },
      { id: out, file: { path: out.jsonl, replace: true } } ]`,
  );
  const { code, err } = await once(folder.path);
  assert.match(err, /out.jsonl is not replaced, since the job has lost or changed records/);
  assert.deepEqual([code, await read(folder.path, "out.jsonl")], [4, rows(9, 9)]);
});

Deno.test("a copy of an API has all its pages, and a job of one notices an emptied table", async () => {
  await using folder = await jobFolder();
  await using api = serve(({ search }) =>
    search === ""
      ? Response.json([{ id: 1 }], { headers: { link: '<?page=2>; rel="next"' } })
      : Response.json([{ id: 2 }])
  );
  assert.equal((await copy(folder.path, [api.url, "out.db"])).code, 0);
  assert.deepEqual(run(folder.path, "select id from items"), [1, 2]);
  const sink = "sink: { sqlite: { path: out.db, table: polled, create: true } }";
  await writeManifest(folder.path, `source: { poll: "${api.url}" }, ${sink}`);
  for (const _ of [1, 2]) assert.equal((await once(folder.path, ["--data-dir", "st"])).code, 0);
  run(folder.path, "delete from polled");
  const { code, err } = await once(folder.path, ["--data-dir", "st"]);
  assert.match(err, /polled is missing or empty.*--from-start/);
  assert.equal(code, 1);
  assert.equal((await once(folder.path, ["--data-dir", "st", "--from-start"])).code, 0);
  assert.deepEqual(run(folder.path, "select id from polled"), [1, 2]);
  run(folder.path, "delete from polled where id = 1");
  const shrunk = await once(folder.path, ["--data-dir", "st"]);
  assert.match(shrunk.err, /polled has shrunk from 2 to 1 rows.* empty it and add --from-start/);
  assert.equal(shrunk.code, 4);
  run(folder.path, "delete from polled");
  assert.equal((await once(folder.path, ["--data-dir", "st", "--from-start"])).code, 0);
  assert.deepEqual(run(folder.path, "select id from polled"), [1, 2]);
});

Deno.test("a query can start with a comment, and a ${…} that nothing evaluates is refused", async () => {
  await using folder = await jobFolder();
  run(folder.path, "create table t (id)", "in.db");
  const query = ["--query", "-- daily\nselect 1 as id"];
  assert.equal((await copy(folder.path, ["in.db", "out.jsonl", ...query])).code, 0);
  assert.equal(await read(folder.path, "out.jsonl"), rows(1, 1));
  for (
    const args of [["f-${date(now())}.csv", ...query], ["f.csv", "--query", "select '${DAY}'"]]
  ) {
    const { code, err } = await copy(folder.path, ["in.db", ...args]);
    assert.deepEqual([code, /has \$\{…\}, which is not evaluated/.test(err)], [2, true], err);
  }
});

Deno.test("a file that arrives late overwrites no newer row", async () => {
  await using folder = await jobFolder({ "in/day-10.csv": "id,v\n1,new\n" });
  const load = () =>
    copy(folder.path, ["in/*.csv", "out.db", "--into=t", "--key=id", "--data-dir=st"]);
  const add = (name: string, text: string) => Deno.writeTextFile(join(folder.path, name), text);
  await load();
  await add("in/day-9.csv", "id,v\n1,old\n2,only\n");
  assert.equal((await load()).code, 0);
  await Deno.remove(join(folder.path, "in/day-10.csv"));
  await add("in/day-8.csv", "id,v\n1,older\n");
  const { code, err } = await load();
  assert.match(err, /day-8.csv has arrived after day-9.csv.* put day-10.csv there again/);
  assert.deepEqual([code, run(folder.path, "select v from t order by id")], [1, ["new", "only"]]);
});
