import assert from "node:assert/strict";
import postgres from "postgres";
import { TestPostgres, testWithPostgres } from "../../../tests/support/postgres/start.ts";
import { until } from "../../../tests/support/until.ts";
import { readAll, SourceRun, testContext } from "../fixtures_test.ts";
import { openSource } from "../open_step.ts";
import { POSTGRES_SOURCE } from "./postgres.ts";

testWithPostgres("the postgres source", runSteps);

async function runSteps(test: Deno.TestContext): Promise<void> {
  await using server = await TestPostgres.start("server");
  const sql = postgres(server.url, { onnotice: () => {} });
  const context = testContext({ env: { DATABASE_URL: server.url } });
  const url = { env: "DATABASE_URL" };
  const follow = (options: object, from?: SourceRun) =>
    new SourceRun(
      openSource(POSTGRES_SOURCE, { url, intervalMs: 100, ...options }, context),
      { from: from?.resumeAfter(-1) },
    );
  const read = (options: object) =>
    readAll(POSTGRES_SOURCE, { url, follow: false, ...options }, context);

  await test.step("rows become JSON objects with all their digits", async () => {
    await sql.unsafe(`
      create table types (id bigint primary key, n numeric, j jsonb, t timestamptz, x text);
      insert into types values
        (9007199254740993, 1.10, '{"a": [1]}', '2026-12-17 10:00+01', 'ä"'),
        (-5, null, null, null, null)`);
    assert.deepEqual(await read({ table: "types" }), [
      '{"id":-5,"n":null,"j":null,"t":null,"x":null}',
      '{"id":9007199254740993,"n":1.10,"j":{"a": [1]},"t":"2026-12-17T09:00:00+00:00","x":"ä\\""}',
    ]);
    assert.deepEqual(
      await read({ query: "select id from types where id > 0;", cursor: ["id"] }),
      ['{"id":9007199254740993}'],
    );
  });

  await test.step("a row waits for open transactions that may add one before it", async () => {
    await sql.unsafe("create table orders (id serial primary key)");
    const run = follow({ table: "orders" });
    const other = await sql.reserve();
    await sql`insert into orders default values`;
    await run.waitFor(1);
    await other`begin`;
    await other`insert into orders default values`;
    await sql`insert into orders default values`;
    // Longer than several looks for new rows.
    await new Promise((resolve) => setTimeout(resolve, 500));
    assert.deepEqual(run.payloads, ['{"id":1}']);
    await other`commit`;
    assert.deepEqual(await run.waitFor(3), ['{"id":1}', '{"id":2}', '{"id":3}']);
    // A backup only reads.
    await other`set application_name = 'pg_dump'`;
    await other`begin`;
    await sql`insert into orders default values`;
    await run.waitFor(4);
    await other`rollback`;
    other.release();
    await run.stop();
  });

  await test.step("a restart resumes behind the committed row, and changed rows come again", async () => {
    await sql.unsafe(`
      create table people (id int primary key, name text, updated_at timestamptz default now());
      insert into people select i, 'p' || i from generate_series(1, 2500) i`);
    const options = { table: "people", cursor: ["updated_at"] };
    const first = follow(options);
    await first.waitFor(2_500);
    await first.stop();
    await sql`update people set name = 'new', updated_at = now() where id = 7`;
    const second = follow(options, first);
    assert.match((await second.waitFor(1))[0] ?? "", /^{"id":7,"name":"new"/);
    assert.ok(second.records[0]!.sequence > first.records.at(-1)!.sequence);
    await second.stop();
    const other = follow({ table: "people" }, first);
    await other.finished;
    assert.match(String(other.error), /the cursor columns have changed from updated_at, id to id;/);
  });

  await test.step("rows that the cursor does not tell apart are reported, not skipped", async () => {
    await sql.unsafe(
      "create table twice (n int); insert into twice select i / 2 from generate_series(2, 200) i",
    );
    await assert.rejects(
      read({ table: "twice" }),
      /table twice has no primary key; name its cursor/,
    );
    await assert.rejects(
      read({ table: "twice", cursor: ["n"] }),
      /several rows have the same n: \["1"\]; add a column to cursor/,
    );
    await assert.rejects(read({ table: "nope" }), /there is no table nope/);
    await assert.rejects(read({ table: "twice", cursor: ["m"] }), /column "m" does not exist/);
  });

  await test.step("reading goes on after the server was away", async () => {
    const first = follow({ table: "orders" });
    await first.waitFor(4);
    await server.stop();
    await first.finished;
    assert.match(String(first.error), /^StepUnavailableError: PostgreSQL: /);
    await server.start();
    await until(
      "the server answers",
      () => sql`insert into orders default values`.catch(() => undefined),
    );
    const second = follow({ table: "orders" }, first);
    await second.waitFor(1);
    await second.stop();
  });
  await sql.end();
}
