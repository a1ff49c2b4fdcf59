// One value in the target of a sink does not stop the others, and a stop repeats nothing.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import pg from "pg";
import { DELIVERY_LIMITS } from "../../../lib/base/mod.ts";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { createDatabase, uniqueName } from "../../support/shared_servers.ts";
import { sleep, until } from "../../support/until.ts";

const VALUE = "${record.json.v}";

/** Posts `eu`, `xx` and ten times `eu`, each alone. */
async function expectOneDead(node: PostingNode, name: string): Promise<void> {
  await node.post(name, { v: "eu" });
  await node.when(name, ({ ledger }) => ledger.delivered === 1);
  await node.post(name, { v: "xx" });
  await node.when(name, (it) => JSON.stringify(it).includes('"blocked"'));
  for (let i = 0; i < 10; i++) await node.post(name, { v: "eu" });
  await node.when(name, ({ ledger }) => ledger.delivered === 11 && ledger.dead === 1);
}

Deno.test("a value whose target refuses costs only its record", async () => {
  await using service = webService((path) => path.endsWith("xx") ? parseInt(path.slice(1)) : 200);
  await PostingNode.run({}, async (node) => {
    const database = new DatabaseSync(`${node.folder}/a.db`);
    database.exec("create table t_eu (v)");
    database.close();
    await Deno.writeTextFile(`${node.folder}/xx.csv`, "other\n");
    const url = (status: number) => `${service.url}/${status}/${VALUE}`;
    const sinks = {
      sqlite: { sqlite: { path: `${node.folder}/a.db`, table: `t_${VALUE}` } },
      csv: { file: { path: `${node.folder}/${VALUE}.csv`, format: "csv", columns: ["v"] } },
      forbidden: { http: { url: url(403) } },
      moved: { http: { url: url(301), batch: "lines" } },
      unordered: { http: { url: url(403) }, ordering: "none" },
    };
    await node.apply(
      Object.fromEntries(Object.entries(sinks).map(([name, sink]) => [name, { sink }])),
    );
    await Promise.all(Object.keys(sinks).map((name) => expectOneDead(node, name)));

    const many = DELIVERY_LIMITS.batchRecords + 100;
    await node.post("forbidden", Array(many).fill({ v: "xx" }));
    for (let i = 0; i < DELIVERY_LIMITS.batchesBehindBlocked + 10; i++) {
      await node.post("forbidden", { v: "xx" });
    }
    await node.post("forbidden", { v: "eu" });
    await node.when("forbidden", ({ ledger }) => ledger.delivered === 12 && ledger.waiting === 0);
  });
});

Deno.test("a table that PostgreSQL lacks or protects costs only its record", async () => {
  await using postgres = await createDatabase();
  const client = new pg.Client(postgres.url);
  await client.connect();
  const writer = uniqueName();
  await client.query(`create user ${writer}; create table a_eu (v text); create table b_eu (v text);
    create table b_xx (v text); grant all on a_eu, b_eu to ${writer}`).finally(() => client.end());
  const url = postgres.url.replace("postgres@", `${writer}@`);
  await PostingNode.run({}, async (node) => {
    const to = (prefix: string) => ({ sink: { postgres: { url, table: prefix + VALUE } } });
    await node.apply({ missing: to("a_"), protected: to("b_") });
    await Promise.all(["missing", "protected"].map((name) => expectOneDead(node, name)));
  });
});

Deno.test("while all URLs refuse, nothing dies; afterwards each has its records once and in order", async () => {
  let [status, refusedCount] = [200, 0];
  await using service = webService(() => (refusedCount += Number(status !== 200), status));
  await PostingNode.run({}, async (node) => {
    await node.apply({ p: { sink: { http: { url: `${service.url}/${VALUE}` } } } });
    const records = Array.from({ length: 30 }, (_, n) => ({ v: n % 3, n }));
    for (const record of records) {
      await node.post("p", record);
      if (record.n > 0) continue;
      await node.when("p", ({ ledger }) => ledger.delivered === 1);
      status = 403;
    }
    const before = refusedCount;
    await until("all URLs were tried again", () => refusedCount >= before + 6 || undefined);
    status = 200;
    await node.when("p", ({ ledger }) => ledger.delivered === 30 && ledger.dead === 0);
    const byTarget = (all: { v: number }[]) => all.toSorted((a, b) => a.v - b.v);
    assert.deepEqual(byTarget(service.received.map((it) => JSON.parse(it))), byTarget(records));
  });
});

Deno.test("a stop ends after the open request, and the next start repeats no answered one", async () => {
  let delayMs = 20;
  const posted = Promise.withResolvers<void>();
  const stopping = Promise.withResolvers<void>();
  const heldAfter = 110;
  let requestCount = 0;
  await using service = webService(async (path) => {
    await posted.promise;
    // Keeps a request open at the stop, and the count independent of when the signal arrives.
    if (++requestCount > heldAfter) await stopping.promise;
    await sleep(delayMs);
    return path.endsWith("/7") ? 422 : 200;
  });
  await PostingNode.run({}, async (node) => {
    const http = { url: `${service.url}/\${record.json.n}` };
    const specs = {
      ordered: { sink: { http } },
      unordered: { sink: { http, ordering: "none", parallelism: 2 } },
    };
    await node.apply(specs);
    try {
      for (const name of Object.keys(specs)) {
        await node.post(name, Array.from({ length: 1_000 }, (_, n) => ({ name, n })));
      }
    } finally {
      posted.resolve();
    }
    await until("a request is held", () => requestCount > heldAfter || undefined);
    await Promise.all([
      node.node.stop(),
      node.node.process.event("stopping").finally(stopping.resolve),
    ]);
    assert.ok(service.received.length > 100, `${service.received.length} before the exit`);
    assert.ok(service.received.length < 400, `${service.received.length} before the exit`);
    delayMs = 0;
    await node.start();
    for (const name of Object.keys(specs)) {
      await node.when(
        name,
        ({ ledger }) => ledger.delivered === 999 && ledger.dead === 1 && ledger.waiting === 0,
      );
    }
    assert.deepEqual([service.received.length, new Set(service.received).size], [1_998, 1_998]);
  });
});
