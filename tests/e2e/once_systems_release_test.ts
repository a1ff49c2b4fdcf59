// `once` with other systems: errors that end it at once, and the remedies that they name.

import assert from "node:assert/strict";
import { join } from "@std/path";
import postgres from "postgres";
import { once, read, rows, writeManifest } from "../support/jobs.ts";
import { withTempDir } from "../support/nodes.ts";
import { TestPostgres } from "../support/postgres/start.ts";
import { retry } from "../support/until.ts";

const STATE = ["--data-dir", "state", "--timeout", "20s"];
const OUT = "sink: { file: out.jsonl }";

/** Each job has a folder of its own, with the file `in.jsonl`. */
async function assertFailures(cases: readonly (readonly [string, RegExp])[]) {
  for (const [spec, message] of cases) {
    await withTempDir(async (folder) => {
      await Deno.writeTextFile(join(folder, "in.jsonl"), rows(1, 300));
      await writeManifest(folder, spec);
      const { code, err } = await once(folder, STATE);
      assert.equal(code, 1, err);
      assert.match(err, message);
      assert.doesNotMatch(err, /blocked/);
    });
  }
}

async function followRemedy(folder: string) {
  const { code, err } = await once(folder, STATE);
  assert.equal(code, 1, err);
  assert.doesNotMatch(err, /offsets|blocked/);
  const [, flag = ""] = /"once (\S+)"/.exec(err) ?? assert.fail(err);
  await Deno.remove(join(folder, "out.jsonl"));
  const again = await once(folder, [...STATE, flag]);
  assert.equal(again.code, 0, again.err);
}

Deno.test("a sink that no retry can open ends the job", () =>
  assertFailures(([
    ["file: /dev/stderr", /use the sink stdout/],
    ["sqlite: { path: a.db, table: t }", /there is no table t/],
    ["sqlite: { path: job.yaml, table: t }", /is not a database/],
    ["postgres: { url: { env: NOT_SET }, table: t }", /NOT_SET is not set; export it/],
  ] as const).map((
    [sink, message],
  ) => [`source: { file: in.jsonl }, sink: { ${sink} }`, message])));

Deno.test("poll starts again after an expired cursor, and dedupe drops what earlier runs had", () =>
  withTempDir(async (folder) => {
    let [lastId, cursor] = [2, "a"];
    const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) => {
      const given = new URL(url).searchParams.get("cursor");
      if (given === null) return Response.json({ data: [{ id: 1 }], next: cursor });
      if (given !== cursor) return new Response("", { status: 410 });
      return Response.json({ data: Array.from({ length: lastId - 1 }, (_, i) => ({ id: i + 2 })) });
    });
    try {
      const poll = `url: "http://127.0.0.1:${server.addr.port}/", items: data, ` +
        "cursor: { field: next, parameter: cursor }";
      await writeManifest(folder, `source: { poll: { ${poll} } }, ${OUT}`);
      assert.equal((await once(folder, STATE)).code, 0);
      cursor = "b";
      await followRemedy(folder);
      assert.equal(await read(folder, "out.jsonl"), rows(1, 2));
      const steps = "steps: [{ dedupe: { key: record.json.id, within: 7d } }]";
      const source = `source: { poll: { ${poll}, resume: false } }`;
      await writeManifest(folder, `${source}, ${steps}, sink: { file: all.jsonl }`, "all");
      for (lastId of [2, 3]) assert.equal((await once(folder, STATE, "all")).code, 0);
      assert.equal(await read(folder, "all.jsonl"), rows(1, 3));
    } finally {
      await server.shutdown();
    }
  }));

Deno.test("once with PostgreSQL", async (t) => {
  await using server = await TestPostgres.start("server", {
    settings: ["wal_level = logical"],
    hba: "host all guest all scram-sha-256\nhost all all all trust\nlocal all all trust\n",
  });
  const sql = postgres(server.url, { onnotice() {}, max: 1 });
  const url = `url: "${server.url}"`;
  try {
    await sql.unsafe(`create table t (id int primary key); insert into t values (1), (2);
      create table u (id int primary key); insert into u values (1);
      create role guest login password 'secret'`);
    await t.step("ends at a refused login or a missing table", () => {
      const guest = `url: "${server.url.replace(/\/\/[^@]*@/, "//guest@")}"`;
      return assertFailures([
        [`source: { postgres: { ${guest}, table: t } }, ${OUT}`, /needs a password/],
        [`source: { postgres: { ${url}, table: none } }, ${OUT}`, /none/],
        [
          `source: { postgres_changes: { ${url}, tables: [none] } }, ${OUT}`,
          /there is no table none/,
        ],
        [
          `source: { file: in.jsonl }, sink: { postgres: { ${guest}, table: t } }`,
          /needs a password/,
        ],
      ]);
    });
    await t.step("reads another table from its start", () =>
      withTempDir(async (folder) => {
        await writeManifest(folder, `source: { postgres: { ${url}, table: t } }, ${OUT}`);
        assert.equal((await once(folder, STATE)).code, 0);
        await writeManifest(folder, `source: { postgres: { ${url}, table: u } }, ${OUT}`);
        await followRemedy(folder);
        assert.equal(await read(folder, "out.jsonl"), rows(1, 1));
      }));
    await t.step("reads all rows again when the slot is gone", () =>
      withTempDir(async (folder) => {
        await writeManifest(
          folder,
          `source: { postgres_changes: { ${url}, tables: [t] } }, ${OUT}`,
        );
        assert.equal((await once(folder, STATE)).code, 0);
        // The slot stays active until the server has noticed the end of the job.
        await retry("the slot is dropped", () =>
          sql.unsafe("select pg_drop_replication_slot(slot_name) from pg_replication_slots"));
        await followRemedy(folder);
        assert.equal(await read(folder, "out.jsonl"), rows(1, 2));
      }));
  } finally {
    await sql.end();
  }
});
