// `lookup` with many records, large tables and an API that fails at random.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { seededRng } from "../../lib/base/mod.ts";
import { findNumbers } from "../../lib/transforms/lookup_systems/fixtures_test.ts";
import { jobFolder, once, read, rows, writeManifest } from "../support/jobs.ts";
import { testWithMysql } from "../support/mysql/start.ts";

function range(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}

Deno.test("every record gets its own answer once and in order, while an API fails at random", async () => {
  const rng = seededRng(1);
  const failures = new Map<number, number>();
  let stuckCount = 0;
  await using api = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) => {
    // The mock refuses one URL often enough for its record to be retried.
    const isStuck = url.endsWith("/2000") && ++stuckCount <= 4;
    const status = isStuck ? 500 : [500, 500, 503, 401][Math.floor(rng.next() * 400)];
    if (status === undefined) return new Response(url.split("/").at(-1));
    failures.set(status, 1 + (failures.get(status) ?? 0));
    return new Response("", { status });
  });
  const count = 4_000;
  await using folder = await jobFolder({ "in.jsonl": rows(1, count) });
  const url = `http://127.0.0.1:${api.addr.port}/\${record.json.id}`;
  await writeManifest(
    folder.path,
    `source: { file: in.jsonl }, sink: { file: out.jsonl },
    steps: [{ lookup: { http: { url: "${url}" }, into: n, cache: { maxKeys: 0 } } }]`,
  );
  const { code, err } = await once(folder.path);
  assert.equal(code, 0, err);
  assert.equal(
    await read(folder.path, "out.jsonl"),
    range(count).map((id) => `{"id":${id},"n":${id}}\n`).join(""),
  );
  assert.equal(failures.size, 3);
});

Deno.test("SQLite reads a large table by its index, or else once for a batch", async () => {
  await using folder = await jobFolder();
  const path = `${await Deno.realPath(folder.path)}/large.db`;
  const database = new DatabaseSync(path);
  database.exec(`create table t (n integer primary key, a text, b int, plain int);
    with recursive s (i) as (select 1 union all select i + 1 from s where i < 2000000)
    insert into t select i, i % 1000, i / 1000, i from s; create index ab on t (a, b)`);
  database.close();
  const numbers = range(2_000).map((it) => 997 * it);
  const timeOf = async (column: string | string[], keyOf: (n: number) => unknown) => {
    const keys = numbers.map((it) => JSON.stringify(keyOf(it)));
    const start = performance.now();
    const options = { sqlite: { path, table: "t" }, column };
    assert.deepEqual(await findNumbers(options, keys, { folder: folder.path }), numbers);
    return performance.now() - start;
  };
  const times = {
    scan: await timeOf("plain", (n) => n),
    key: await timeOf("n", String),
    pair: await timeOf(["a", "b"], (n) => [n % 1_000, Math.floor(n / 1_000)]),
  };
  // A scan for each key would take minutes.
  assert(Math.max(...Object.values(times)) < 20_000, JSON.stringify(times));
});

testWithMysql("a lookup splits its keys at the size of a packet", async (_, server) => {
  await server.run(`create table t (n int, id varchar(200) primary key);
    insert into t values ${range(2_000).map((n) => `(${n}, lpad(${n}, 200, 'x'))`)};
    set global max_allowed_packet = 131072`);
  const keys = range(2_000).map((n) => `"${String(n).padStart(200, "x")}"`);
  const options = { mysql: { url: server.url, table: "t" }, column: "id" };
  assert.deepEqual(
    await findNumbers(options, [`"${"y".repeat(200_000)}"`, ...keys]),
    [null, ...range(2_000)],
  );
});
