import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { copy, jobFolder, once, rows, start, writeManifest } from "../support/jobs.ts";
import { runProgram } from "../support/nodes.ts";

Deno.test("a path from a variable is shown by its name", async () => {
  await using folder = await jobFolder();
  const sink = JSON.stringify(join(folder.path, "out.jsonl"));
  await writeManifest(
    folder.path,
    `source: { file: { path: { env: INPUT } } }, sink: { file: ${sink} }`,
  );
  const env = { INPUT: join(folder.path, "missing.jsonl") };
  const { stderr } = await runProgram(["once", "-f", join(folder.path, "job.yaml")], { env });
  assert.match(stderr, /^job\/source: \$INPUT does not exist/m);
});

Deno.test("one mistake is printed ten times and counted, unless the output is the only copy", async () => {
  await using folder = await jobFolder({ "in.jsonl": `${rows(1, 50)}{bad\n` });
  const rest = 'steps: [filter: "record.json.idd > 1"], sink: { file: out.jsonl }';
  const printedCount = (text: string) => text.match(/^ {2}\{"id"/gm)?.length;
  await writeManifest(folder.path, `source: { file: in.jsonl }, ${rest}`);
  const { code, err } = await once(folder.path);
  assert.equal(code, 3);
  assert.equal(printedCount(err), 10);
  assert.match(err, /^40 more dead letters: job\/filter: .*no "idd".*\nto get all of them/m);
  assert.match(err, /^in.jsonl:51: .*not valid JSON/m);

  // The next run skips these records, so the directory keeps them.
  const kept = await once(folder.path, ["--data-dir=state"]);
  assert.equal(printedCount(kept.err), 10);
  assert.match(kept.err, /^51 dead letters added to state\/rejects.jsonl; .* --replay$/m);
  await writeManifest(folder.path, `source: { file: in.jsonl }, ${rest.replace("idd", "id")}`);
  const replay = await once(folder.path, ["--data-dir=state", "--replay"]);
  assert.match(replay.err, /^1 dead letter left in state\/rejects.jsonl$/m);
  assert.equal(await Deno.readTextFile(join(folder.path, "out.jsonl")), rows(2, 50));

  const dates = "steps: [parse: { id: date }], sink: { file: out.jsonl }";
  await writeManifest(folder.path, `source: { file: in.jsonl }, ${dates}`);
  assert.match((await once(folder.path)).err, /^40 more dead letters: job\/parse: id: …/m);

  await writeManifest(folder.path, `source: { file: "-" }, ${rest}`);
  const job = start(folder.path, []);
  await job.write(rows(1, 50));
  await job.close();
  assert.equal(printedCount((await job.ended).err), 50);
});

Deno.test("the alert of a job names the status of a sink, but not its answer", async () => {
  await using folder = await jobFolder();
  const alerts: string[] = [];
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      if (request.url.endsWith("/sink")) return new Response("card 4111", { status: 401 });
      alerts.push(await request.text());
      return new Response();
    },
  );
  const url = `http://127.0.0.1:${server.addr.port}`;
  await writeManifest(
    folder.path,
    `source: { generate: { count: 1 } }, sink: { http: { url: "${url}/sink" } }`,
  );
  await runProgram(["once", "-f", join(folder.path, "job.yaml")], {
    env: { CONVEYOR_ALERTS__URL: url },
  });
  assert.match(JSON.parse(alerts[0]!).problems[0].text, /401/);
  assert.doesNotMatch(alerts[0]!, /card/);
});

Deno.test("the alert of a sync names the table that has failed, and the kind of failure", async () => {
  await using folder = await jobFolder();
  const alerts: string[] = [];
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      alerts.push(await request.text());
      return new Response();
    },
  );
  const tables = {
    "from.db": "create table t (id integer primary key, v text); insert into t values (1, 'card')",
    "to.db": "create view t as select 1 as id, 'a' as v",
  };
  for (const [name, statements] of Object.entries(tables)) {
    using database = new DatabaseSync(join(folder.path, name));
    database.exec(statements);
  }
  const env = { CONVEYOR_ALERTS__URL: `http://127.0.0.1:${server.addr.port}` };
  const { code, err } = await copy(folder.path, ["from.db", "to.db", "--sync"], { env });
  assert.equal(code, 1, err);
  const [{ text, remedy }] = JSON.parse(alerts[0]!).problems;
  assert.match(text, /^table t: its options, credentials or privileges do not fit/, err);
  assert.match(remedy, /the output of the job/);
});

Deno.test("an alert tells a refused token, an emptied target and a mask apart", async () => {
  await using folder = await jobFolder();
  const alerts: string[] = [];
  let status = 200;
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      if (request.method === "GET") return Response.json([{ id: 1 }], { status });
      alerts.push(JSON.parse(await request.text()).problems[0].text);
      return new Response();
    },
  );
  const url = `http://127.0.0.1:${server.addr.port}`;
  const target = join(folder.path, "to.db");
  const run = async (steps: string): Promise<string> => {
    const sink = `sink: { sqlite: { path: "${target}", table: t, create: true } }`;
    await writeManifest(folder.path, `${steps}, ${sink}`);
    const path = join(folder.path, "job.yaml");
    const args = ["once", "-f", path, "--data-dir", join(folder.path, "state")];
    await runProgram(args, { env: { CONVEYOR_ALERTS__URL: url } });
    return alerts.splice(0).join();
  };
  const poll = `source: { poll: "${url}" }`;
  assert.equal(await run(poll), "");
  status = 401;
  assert.match(await run(poll), /status 401/);
  using database = new DatabaseSync(target);
  database.exec("delete from t");
  assert.match(await run(poll), /its target is missing or empty/);
  await Deno.remove(join(folder.path, "state"), { recursive: true });
  const source = join(folder.path, "from.db");
  using other = new DatabaseSync(source);
  other.exec("create table u (id integer primary key)");
  const table = `source: { sqlite: { path: "${source}", table: u, cursor: id } }`;
  assert.match(await run(`${table}, steps: [{ mask: { columns: [u.email] } }]`), /a mask does not/);
});
