// `lookup` in a database and in an API, through a node, a job and `test`.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import postgres from "postgres";
import { jobFolder, once, read, writeManifest } from "../support/jobs.ts";
import { runProgram } from "../support/nodes.ts";
import { PostingNode } from "../support/posting_node.ts";
import { createDatabase } from "../support/shared_servers.ts";

const CUSTOMERS =
  `create table customers (id bigint primary key, credit numeric(30, 10), since timestamptz);
  insert into customers select i, 12345678901234567890.0123456789, '2026-03-01 12:00+00'
  from generate_series(1, 3) i`;
const MATCH = { column: "id", key: "record.json.customer", into: "buyer" };

Deno.test("an outage blocks a lookup, which then continues in order with its cache", async () => {
  await using stack = new AsyncDisposableStack();
  const { url } = stack.use(await createDatabase());
  const name = url.split("/").at(-1);
  const setUp = postgres(url);
  await setUp.unsafe(CUSTOMERS).finally(() => setUp.end());
  const admin = stack.adopt(postgres(url.replace(/\w+$/, "postgres")), (it) => it.end());
  let status = 200;
  const api = stack.use(
    Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      () => new Response("1", { status }),
    ),
  );
  await PostingNode.run({ env: { CRM: url } }, async (node) => {
    const crm = { postgres: { url: { env: "CRM" }, table: "customers" }, ...MATCH };
    const http = { url: `http://127.0.0.1:${api.addr.port}/\${record.json.id}` };
    await node.apply({
      orders: {
        steps: [{ id: "crm", lookup: crm }, { id: "shop", lookup: { http, into: "item" } }],
        sink: { file: join(node.folder, "out.jsonl") },
      },
    });
    const post = (id: number, customer: number) => node.post("orders", { id, customer });
    const untilBlocked = (id: string) =>
      node.when(
        "orders",
        ({ stages }) => stages.some((it) => it.id === id && it.blocked_by !== ""),
      );
    await post(1, 1);
    await node.when("orders", ({ ledger }) => ledger.delivered === 1);
    await admin.unsafe(`alter database ${name} allow_connections false`);
    await admin`select pg_terminate_backend(pid) from pg_stat_activity where datname = ${
      name ?? ""
    }`;
    status = 500;
    await post(2, 2);
    await post(3, 1);
    await untilBlocked("crm");
    await admin.unsafe(`alter database ${name} allow_connections true`);
    await untilBlocked("shop");
    assert.equal((await read(node.folder, "out.jsonl")).trim().split("\n").length, 1);
    status = 200;
    const { ledger } = await node.when("orders", ({ ledger }) => ledger.delivered === 3);
    assert.equal(ledger.dead, 0);
    const lines = (await read(node.folder, "out.jsonl")).trim().split("\n").map((it) =>
      JSON.parse(it)
    );
    assert.deepEqual(lines.map(({ id, buyer, item }) => [id, buyer.id, item]), [[1, 1, 1], [
      2,
      2,
      1,
    ], [3, 1, 1]]);
    const { text } = await node.request("/metrics");
    assert.match(text, /^conveyor_stage_cache_hits_total\{pipeline="orders",stage="crm"\} 1$/m);
    assert.match(text, /^conveyor_stage_cache_misses_total\{pipeline="orders",stage="crm"\} 2$/m);
    const { stdout } = await runProgram([
      "describe",
      "pipeline",
      "orders",
      "--server",
      node.node.address,
    ]);
    assert.match(stdout, /CACHE HITS +CACHE MISSES +HIT RATE\n(.*\n)?crm +1 +2 +33 %/);
  });
});

Deno.test("the values of a row reach a table with their types and digits", async () => {
  await using stack = new AsyncDisposableStack();
  const { url } = stack.use(await createDatabase());
  const sql = stack.adopt(postgres(url), (it) => it.end());
  await sql.unsafe(CUSTOMERS);
  const folder = stack.use(await jobFolder({ "in.csv": "id,customer\n1,2\n2,9\n" })).path;
  const lookup = JSON.stringify({ postgres: { url, table: "customers" }, ...MATCH });
  await writeManifest(
    folder,
    `source: { file: in.csv }, steps: [{ lookup: ${lookup} }, { flatten: {} }],
    sink: { postgres: { url: "${url}", table: orders, create: true } }`,
  );
  const { code, err } = await once(folder);
  assert.equal(code, 3, err);
  assert.match(err, /table customers has no row whose id is "9"; add one, or set missing to null/);
  const rows = await sql`select buyer_credit::text, pg_typeof(buyer_id)::text as id_type,
    pg_typeof(buyer_since)::text as since_type from orders`.values();
  assert.deepEqual([...rows], [[
    "12345678901234567890.0123456789",
    "bigint",
    "timestamp with time zone",
  ]]);
});

Deno.test("a miss clears the flattened columns of a row, and long decimals are distinct keys", async () => {
  const orders = [[1, "1"], [1, "9"], [2, "9007199254740993.0"], [3, "9007199254740992.0"]];
  await using folder = await jobFolder({
    "in.jsonl": orders.map(([id, customer]) => `{"id":${id},"customer":${customer}}\n`).join(""),
  });
  using database = new DatabaseSync(join(folder.path, "shop.db"));
  database.exec(`create table customers (id integer primary key, name text);
    insert into customers values (1, 'Ann'), (9007199254740993, 'Cy'), (9007199254740992, 'Di')`);
  const lookup = { sqlite: { path: "shop.db", table: "customers" }, ...MATCH, missing: null };
  await writeManifest(
    folder.path,
    `source: { file: in.jsonl },
    steps: [{ dedupe: { key: record.json.customer, within: 1h } }, ${
      JSON.stringify({ lookup })
    }, { set: { payer: record.json.buyer } }, { flatten: {} }],
    sink: { sqlite: { path: shop.db, table: orders, key: [id], keepRow: last, create: true } }`,
  );
  const { code, err } = await once(folder.path);
  assert.equal(code, 0, err);
  const names = database.prepare("select buyer_name, payer_name from orders order by id").all();
  assert.deepEqual(names.map((it) => it.payer_name), [null, "Cy", "Di"]);
  assert.deepEqual(names.map((it) => it.buyer_name), [null, "Cy", "Di"]);
});

Deno.test("a miss in a file clears the flattened columns of a row", async () => {
  await using folder = await jobFolder({
    "in.jsonl": '{"id":1,"customer":1}\n{"id":1,"customer":9}\n{"id":2,"customer":1}\n',
    "customers.csv": "id,name\n1,Ann\n",
  });
  const lookup = { file: "customers.csv", ...MATCH, missing: null };
  await writeManifest(
    folder.path,
    `source: { file: in.jsonl }, steps: [${
      JSON.stringify({ lookup })
    }, { set: { n: "1" } }, { flatten: {} }],
    sink: { sqlite: { path: shop.db, table: orders, key: [id], keepRow: last, create: true } }`,
  );
  const { code, err } = await once(folder.path);
  assert.equal(code, 0, err);
  using database = new DatabaseSync(join(folder.path, "shop.db"));
  const rows = database.prepare("select buyer_name from orders order by id").all();
  assert.deepEqual(rows.map((it) => it.buyer_name), [null, "Ann"]);
});
