import assert from "node:assert/strict";
import postgres from "postgres";
import { TestPostgres } from "../../../tests/support/postgres/start.ts";
import { until } from "../../../tests/support/until.ts";
import { CountingTimers } from "../../../tests/support/counting_timers.ts";
import { systemClock } from "../../base/system.ts";
import { readAll, SourceRun, testContext } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { IN_TRIAL, ON_NODE, type ResumePoint } from "../../steps/step.ts";
import { POSTGRES_SOURCE } from "./source.ts";

Deno.test("the postgres source", runSteps);

async function runSteps(test: Deno.TestContext): Promise<void> {
  await using server = await TestPostgres.start("server");
  const sql = postgres(server.url, { onnotice: () => {} });
  const timers = new CountingTimers();
  const context = testContext({ env: { DATABASE_URL: server.url }, mode: ON_NODE, timers });
  const url = { env: "DATABASE_URL" };
  const follow = (options: object, from?: SourceRun) =>
    new SourceRun(
      openSource(POSTGRES_SOURCE, { url, interval: "100ms", ...options }, context),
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

  await test.step("JSON null and array bounds travel with their rows", async () => {
    await sql.unsafe(`create domain doc as jsonb;
      create table literals (id serial primary key, j doc, k json, a int[]);
      insert into literals (j, k, a) values (null, '1', '{1}'), ('null', ' null', '[1:1][0:0]={{7}}')`);
    const run = follow({ table: "literals" });
    await run.waitFor(2);
    await sql.unsafe("alter table literals drop k; insert into literals (j) values ('null')");
    await run.waitFor(3);
    await run.stop();
    assert.deepEqual(
      run.records.map(({ shape }) => shape?.fields.flatMap(({ literal }) => literal ?? [])),
      [[], ["null", " null", "[1:1][0:0]={{7}}"], ["null"]],
    );
  });

  await test.step("a followed table ends with its rows if the context says so", async () => {
    const once = { ...context, mode: IN_TRIAL };
    assert.equal((await readAll(POSTGRES_SOURCE, { url, table: "types" }, once)).length, 2);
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
    // The source sleeps between two polls.
    await timers.waitFor(4);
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
    await assert.rejects(read({ table: "twice", cursor: ["m"] }), /there is no column "m"/);
  });

  /** A source with a status of its own, whose clock makes every wait a long one. */
  const watch = (options: object, from?: ResumePoint, serverUrl = server.url) => {
    const status = new StageNotices(systemClock);
    const clock = {
      wall: () => systemClock.wall(),
      monotonic: () => 100 * systemClock.monotonic(),
    };
    const own = testContext({
      env: { DATABASE_URL: serverUrl },
      status,
      clock,
      mode: ON_NODE,
    });
    const source = openSource(POSTGRES_SOURCE, { url, interval: "100ms", ...options }, own);
    const run = new SourceRun(source, { from });
    const shows = (pattern: RegExp) =>
      until(`${pattern}`, () => {
        if (run.error !== undefined) throw run.error;
        return [...status.warnings, status.wait?.reason ?? ""].find((it) => pattern.test(it));
      }, { state: () => status.warnings.join("\n") });
    return { run, status, shows, [Symbol.asyncDispose]: async () => void await run.stop() };
  };
  const ids = (payloads: readonly string[]) => payloads.map((text) => JSON.parse(text).id);

  await test.step("every column name works", async () => {
    await sql.unsafe(`
      create table names (cursor int primary key, rows int, r int, json int, "isNew" int);
      insert into names select i, 1, 2, 3, 4 from generate_series(1, 120) i`);
    const expected = Array.from(
      { length: 120 },
      (_, i) => JSON.stringify({ cursor: i + 1, rows: 1, r: 2, json: 3, isNew: 4 }),
    );
    assert.deepEqual(await read({ table: "names" }), expected);
    assert.deepEqual(await read({ query: "table names", cursor: ["json", "cursor"] }), expected);
  });

  await test.step("included columns are no cursor, and a null in a cursor blocks", async () => {
    await sql.unsafe(`
      create table notes (id int, note text, n int default 1, primary key (id) include (note));
      insert into notes values (1, 'a'), (2, null), (3, 'c'), (4, null)`);
    assert.deepEqual(ids(await read({ table: "notes" })), [1, 2, 3, 4]);
    const earlier = { sequence: 1n, position: new TextEncoder().encode('{"id":"3","note":"c"}') };
    const rest = readAll(POSTGRES_SOURCE, { url, table: "notes", follow: false }, context, earlier);
    assert.deepEqual(ids(await rest), [4]);
    await assert.rejects(read({ table: "notes", cursor: ["n", "note"] }), /2 rows .* with null/);
  });

  await test.step("a transaction is waited for after it is prepared", async () => {
    await sql.unsafe("create table prepared (id int generated always as identity primary key)");
    const other = await sql.reserve();
    await other.unsafe("begin; insert into prepared default values");
    await sql`insert into prepared default values`;
    await using source = watch({ table: "prepared" });
    await source.shows(/commit or end process \d+$/);
    await other`prepare transaction 'x'`;
    await source.shows(/commit or end prepared transaction 'x'$/);
    await other`commit prepared 'x'`;
    other.release();
    assert.deepEqual(ids(await source.run.waitFor(2)), [1, 2]);
    assert.deepEqual([source.status.wait, source.status.warnings], [undefined, []]);
  });

  await test.step("a change within the precision of a time arrives", async () => {
    await sql.unsafe("create table coarse (id int primary key, u timestamp(0))");
    await using source = watch({ table: "coarse", cursor: ["u"] });
    await sql`insert into coarse values (2, now() at time zone 'UTC')`;
    await source.run.waitFor(1);
    await sql`insert into coarse values (1, now() at time zone 'UTC')`;
    assert.deepEqual(ids(await source.run.waitFor(2)), [2, 1]);
  });

  await test.step("a time in the future hides no rows", async () => {
    for (const type of ["timestamp", "timestamptz"]) {
      await sql.unsafe(`create table ahead_${type} (id int primary key, u ${type});
        insert into ahead_${type} values (1, '2099-01-01')`);
      await using source = watch({ table: `ahead_${type}`, cursor: ["u"] });
      await source.shows(/column "u" of table ahead_\w+ has times in the future/);
      await sql.unsafe(`insert into ahead_${type} values (2, now())`);
      assert.deepEqual(ids(await source.run.waitFor(1)), [2]);
    }
    const position = new TextEncoder().encode('{"u":"2099-01-01 00:00:00","id":"1"}');
    await using stuck = watch({ table: "ahead_timestamp", cursor: ["u"] }, {
      sequence: 1n,
      position,
    });
    await stuck.shows(/is ahead of the server's clock/);
  });

  await test.step("a cursor that misses rows blocks, and one that may gets a warning", async () => {
    await sql.unsafe(`
      create table uuids (id uuid primary key);
      create table tenants (tenant int, id serial, primary key (tenant, id));
      create table cached (id int generated always as identity (cache 10) primary key);
      create table unindexed as select i as id from generate_series(1, 30000) i;
      analyze unindexed`);
    const refuses = async (options: object, error: RegExp, serverUrl?: string): Promise<void> => {
      const { run } = watch(options, undefined, serverUrl);
      await run.finished;
      assert.match(String(run.error), error);
      assert.deepEqual(run.records, []);
    };
    await refuses({ table: "uuids" }, /column "id" of table uuids does not rise.*set `cursor`/);
    await refuses({ table: "cached" }, /run `alter sequence cached_id_seq cache 1`/);
    const cases = [
      [{ table: "tenants" }, /column "tenant" of table tenants does not come from a sequence/],
      [{ table: "unindexed", cursor: ["id"] }, /has no index/],
    ] as const;
    for (const [options, warning] of cases) {
      await using source = watch(options);
      await source.shows(warning);
    }
    await using standby = await server.startStandby();
    await refuses({ table: "orders" }, /the server is a standby.*`overlap`/, standby.url);
  });

  await test.step("a position belongs to its table", async () => {
    await sql.unsafe(`
      create table a (id serial primary key); create table b (id serial primary key);
      insert into a select from generate_series(1, 3); insert into b select from generate_series(1, 2)`);
    await using source = watch({ table: "a" });
    await source.run.waitFor(3);
    const third = source.run.resumeAfter(-1);
    await assert.rejects(
      readAll(POSTGRES_SOURCE, { url, table: "b" }, context, third),
      /the position belongs to table postgres.public.a, not postgres.public.b; change/,
    );
    await sql`vacuum full a`;
    await sql`insert into a default values`;
    await source.run.waitFor(4);
    await sql.unsafe(
      "truncate a restart identity; insert into a select from generate_series(1, 2)",
    );
    assert.deepEqual(ids(await source.run.waitFor(6)), [1, 2, 3, 4, 1, 2]);
    assert.deepEqual(source.status.warnings, [
      "table a is read from its start, since it was truncated; records can arrive again",
    ]);
    await source.run.stop();
    await sql.unsafe("drop table a; alter table b rename to a");
    await using replaced = watch({ table: "a" }, third);
    await replaced.shows(/table a or its database has changed/);
    await replaced.shows(/table a ends before the position/);
  });

  await test.step("a row whose cursor fits no position gets a warning", async () => {
    await sql.unsafe(`create table wide (id text primary key);
      insert into wide values ('a'), (repeat('b', 2000))`);
    await using source = watch({ table: "wide", cursor: ["id"] });
    await source.run.waitFor(2);
    await source.shows(/cursor columns of a row exceed the limit .* a restart can read it again/);
  });

  await test.step("settings of the database change no value", async () => {
    await sql.unsafe(`
      create role odd login;
      alter role odd set extra_float_digits = 0; alter role odd set intervalstyle = sql_standard;
      alter role odd set bytea_output = escape; alter role odd set timezone = 'Asia/Tokyo';
      create table formats as select 1 as id, 0.1::float8 + 0.2 as f,
        interval '-1 day -2 hours' as i, 'a'::bytea as b, timestamptz '2026-01-01 00:00Z' as t;
      grant select on formats to odd`);
    const oddUrl = server.url.replace("postgres@", "odd@");
    await using source = watch({ table: "formats", cursor: ["id"] }, undefined, oddUrl);
    assert.deepEqual(await source.run.waitFor(1), [
      '{"id":1,"f":0.30000000000000004,"i":"-1 days -02:00:00","b":"\\\\x61","t":"2026-01-01T00:00:00+00:00"}',
    ]);
  });

  await test.step("autovacuum does not hold a role with only `select` back", async () => {
    await sql.unsafe(`
      create table slow with (autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1)
        as select i from generate_series(1, 300000) i`);
    await sql`alter system set autovacuum_naptime = 1`;
    await sql`select pg_reload_conf()`;
    const vacuums = () =>
      sql`select from pg_stat_activity where query like 'autovacuum%public.slow%'`;
    await until("autovacuum", async () => (await vacuums()).length > 0 || undefined);
    const oddUrl = server.url.replace("postgres@", "odd@");
    await using source = watch({ table: "formats", cursor: ["id"] }, undefined, oddUrl);
    await source.run.waitFor(1);
    assert.equal((await vacuums()).length, 1);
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
