import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import postgres from "postgres";
import { startPgBouncer } from "../../../tests/support/postgres/pgbouncer.ts";
import { TestPostgres } from "../../../tests/support/postgres/start.ts";
import { until } from "../../../tests/support/until.ts";
import { readAll, testContext } from "../../steps/fixtures_test.ts";
import { TestChanges } from "./replication/fixtures_test.ts";
import { namesOf } from "./replication/names.ts";
import { POSTGRES_CHANGES } from "./changes_source.ts";

const SETTINGS = ["wal_level = logical", "autovacuum = off"];
/** Too large to stay in its row, also when it is compressed. */
const LARGE = "(select string_agg(md5(i::text), '') from generate_series(1, 500) i)";

type Setting = {
  readonly server: TestPostgres;
  readonly run: (statements: string) => Promise<Record<string, unknown>[]>;
  /** The source of a pipeline `name`, for the table of that name. */
  readonly changesOf: (name: string, options?: object) => TestChanges;
};

function testChanges(
  name: string,
  body: (t: Deno.TestContext, it: Setting) => Promise<void>,
): void {
  Deno.test(name, async (t) => {
    await using server = await TestPostgres.start("server", { settings: SETTINGS });
    const sql = postgres(server.url, { onnotice() {}, max: 1 });
    await body(t, {
      server,
      run: async (statements) => [...await sql.unsafe(statements)],
      changesOf: (name, options) =>
        new TestChanges(name, { url: server.url, tables: [name], ...options }),
    }).finally(() => sql.end());
  });
}

const slotOf = (name: string) => namesOf({}, `${name}/stage`).slot;

testChanges("postgres_changes reads rows and changes", async (t, { server, run, changesOf }) => {
  await t.step("with their operation, key and origin", async () => {
    await run("create table a (n text, id int primary key); insert into a values ('x', 1)");
    await using source = changesOf("a");
    assert.deepEqual(await source.read(), ['read a {"n":"x","id":1}']);
    await run(`insert into a values (null, 2); update a set n = 'y' where id = 1;
      update a set id = 3 where id = 1; delete from a where id = 2;
      alter table a add column m int; insert into a values ('z', 4, 5); truncate a`);
    assert.deepEqual(await source.read(), [
      'insert a {"n":null,"id":2}',
      'update a {"n":"y","id":1}',
      'delete a {"id":1}',
      'insert a {"n":"y","id":3}',
      'delete a {"id":2}',
      'insert a {"n":"z","id":4,"m":5}',
      "truncate a {}",
    ]);
    const { key, metadata, eventTimeMs } = source.records[0]!;
    assert.equal(String(Buffer.from(key!)), '{"id":2}');
    assert.equal(metadata?.get("schema"), "public");
    assert.match(metadata!.get("lsn")!, /^0\/[0-9A-F]+$/);
    assert.match(metadata!.get("commit_time")!, /^\d{4}-.*\.\d{6}Z$/);
    assert.equal(Date.parse(metadata!.get("commit_time")!), eventTimeMs);
    assert.deepEqual(await source.read(), []);
  });

  await t.step("a first read that continues in a newer snapshot warns of its overlap", async () => {
    await run("create table stopped (id int primary key); insert into stopped values (1), (2)");
    await using source = changesOf("stopped");
    source.onRecords = () => source.isHeld = true;
    source.start();
    await source.waitFor(2);
    await source.stop();
    assert.deepEqual(source.status.warnings, []);
    const { sequence, position } = source.records[0]!;
    source.committed = { sequence, position };
    source.onRecords = () => {};
    source.isHeld = false;
    await run("insert into stopped values (3)");
    assert.deepEqual(await source.read(), [
      'read stopped {"id":2}',
      'read stopped {"id":3}',
      'insert stopped {"id":3}',
    ]);
    assert.match(source.status.warnings.join(), /can arrive both as read and as a change/);
  });

  await t.step("with the values of row_to_json", async () => {
    await run(`create extension hstore; create type mood as enum ('a b', 'NULL');
      create domain price as numeric; create type pair as (n price, "t x" text, l int[], at timestamptz);
      alter database postgres set datestyle = 'German';
      alter database postgres set bytea_output = 'escape'; set timezone = 'UTC'`);
    const values = String
      .raw`9007199254740993::int8 | 1.10::numeric | 'NaN'::numeric | '-Infinity'::float8
      | 1e100::float8 | 0.1::float4 | '-0'::float8 | true | E'a\tb\n"\\N ä😀\x01'::text | E'\\N'::text | ''::text
      | 'x'::char(3) | '\x00ff'::bytea | '{"a":  [1.0]}'::json | '"s"'::jsonb | '2026-01-02 03:04:05.678901+01'::timestamptz
      | '0044-03-15 12:00 BC'::timestamptz | 'infinity'::timestamp | '2026-01-02 03:04'::timestamp | '0044-03-15 BC'::date
      | '03:04+05:30'::timetz | '1 year 2 days 03:00'::interval | '10.0.0.1'::inet | 1.5::money | 5::oid | '[1,5)'::int4range
      | '{{1,2},{3,NULL}}'::int[] | '[0:1]={t,f}'::bool[] | '{}'::text[] | array['', 'NULL', null, E'a,"b\\{}']
      | array['2026-01-02 03:04+00'::timestamptz] | array['{"a": "b"}'::jsonb] | array['(1,1),(0,0)'::box, '(2,2),(0,0)']
      | '{a b,"NULL"}'::mood[] | 2.50::price | array[1.0]::price[] | '1 2'::int2vector | '(1,2)'::point | 'n'::name
      | row(1.0, E'a"\\,)', '{1}', '2026-01-02')::pair | row(null, '', null, null)::pair
      | array[row(1, 'a b', '{1,2}', null)::pair] | E'a=>1, "b\\""=>NULL'::hstore | '<a/>'::xml`
      .split("|").map((value, i) => `${value} as c${i}`);
    await run(`create table v as select 1 as id, ${values.join()};
      alter table v add primary key (id)`);
    const [{ json }] = await run("select row_to_json(v)::text as json from v") as [
      { json: string },
    ];
    await using source = changesOf("v");
    assert.deepEqual(await source.read(), [`read v ${json}`]);
    await run("update v set id = 1");
    assert.deepEqual(await source.read(), [`update v ${json}`]);
  });

  await t.step("a large value is absent from an update, but not after a changed key", async () => {
    await run(
      `create table l (id int primary key, n int, big text); insert into l values (1, 1, ${LARGE})`,
    );
    await using source = changesOf("l");
    const big = /"big":"\w+"/.exec((await source.read())[0]!)![0];
    await run("update l set n = 2; update l set id = 2");
    assert.deepEqual(await source.read(), [
      'update l {"id":1,"n":2}',
      'delete l {"id":1}',
      `insert l {"id":2,"n":2,${big}}`,
    ]);
    await run("alter table l replica identity full; update l set n = 3");
    assert.deepEqual(await source.read(), [`update l {"id":2,"n":3,${big}}`]);
  });

  await t.step("a restart resumes behind any row or change, with higher numbers", async () => {
    await run(`create table r (a text, b int, primary key (b, a));
      insert into r select 'it''s', i from generate_series(3, 1, -1) i`);
    await using source = changesOf("r");
    source.onRecords = () => source.isHeld = true;
    source.start();
    await source.waitFor(3);
    await source.stop();
    const last = source.records[2]!;
    await run("delete from r where b = 1; insert into r values ('x', 4), ('x', 5)");
    source.committed = source.records[0];
    source.start();
    const rows = [`read r {"a":"it's","b":2}`, `read r {"a":"it's","b":3}`];
    const added = ['r {"a":"x","b":4}', 'r {"a":"x","b":5}'];
    assert.deepEqual(await source.waitFor(7), [
      ...rows,
      ...added.map((row) => `read ${row}`),
      `delete r {"a":"it's","b":1}`,
      ...added.map((row) => `insert ${row}`),
    ]);
    await source.stop();
    assert(source.records[0]!.sequence > last.sequence);
    [source.committed, source.isHeld, source.onRecords] = [source.records[5], false, () => {}];
    assert.deepEqual(await source.read(), [`insert ${added[1]}`]);
  });

  await t.step(
    "added tables are read, parents first; one that was replaced is emptied",
    async () => {
      await run(
        `create table p (id int primary key); create table c (id int primary key references p);
      create table o (id int primary key); insert into p values (1); insert into c values (1)`,
      );
      await using source = changesOf("o");
      await source.read();
      source.options = { ...source.options, tables: ["c", "o", "p"] };
      await run("insert into o values (1); insert into p values (2)");
      assert.deepEqual(await source.read(), [
        'insert o {"id":1}',
        'read p {"id":1}',
        'read p {"id":2}',
        'read c {"id":1}',
      ]);
      await run("truncate p, c; drop table o");
      await assert.rejects(
        source.read(),
        /there is no table o; create it, or remove it from tables/,
      );
      await run("create table o (id int primary key); insert into o values (7)");
      assert.deepEqual(await source.read(), [
        "truncate c {}",
        "truncate p {}",
        "truncate o {}",
        'read o {"id":7}',
      ]);
    },
  );

  await t.step(
    "partitions have the name of their table; a table without a key has whole rows",
    async () => {
      await run(`create table s (id int primary key) partition by range (id);
      create table s1 partition of s for values from (0) to (10);
      create table s2 partition of s for values from (10) to (20); insert into s values (1);
      create table "K" (n int, g int generated always as (n + 1) stored);
      alter table "K" replica identity full; insert into "K" values (1)`);
      await using source = changesOf("s", { tables: ["s", "public.K"] });
      assert.deepEqual(await source.read(), ['read s {"id":1}', 'read K {"n":1}']);
      await run(`update s set id = 11; update "K" set n = 2`);
      assert.deepEqual(await source.read(), [
        'delete s {"id":1}',
        'insert s {"id":11}',
        'delete K {"n":1}',
        'insert K {"n":2}',
      ]);
      assert.match(source.status.warnings.join(), /no primary key in public."K"/);
      assert.match(source.status.warnings.join(), /lack the generated columns public."K".g/);
      // A crash loses the commit, and the row has no key by which a sink could recognize it.
      source.isHeld = true;
      await run(`insert into "K" values (3)`);
      for (let start = 0; start < 2; start++) {
        source.start();
        assert.deepEqual(await source.waitFor(1), ['insert K {"n":3}']);
        assert.equal(source.records[0]?.key?.length ?? 0, 0);
        await source.stop();
      }
    },
  );

  await t.step("a named publication decides on tables, columns and rows, and stays", async () => {
    await run(
      `create table n (id int primary key, secret text); insert into n values (1, 'x'), (2, 'y');
      create table m (id int primary key); insert into m values (1);
      create publication "it's" for table n (id) where (id > 1)`,
    );
    await using source = new TestChanges("n", {
      url: server.url,
      publication: "it's",
      slot: "mine",
    });
    source.start();
    await source.waitFor(1);
    await run(`alter publication "it's" add table m`);
    await source.waitFor(2);
    await run("insert into n values (0, 'z'), (3, 'z'); insert into m values (2)");
    assert.deepEqual(await source.waitFor(4), [
      'read n {"id":2}',
      'read m {"id":1}',
      'insert n {"id":3}',
      'insert m {"id":2}',
    ]);
    await source.stop();
    assert.match(
      await source.cleanUp() ?? "",
      /slot mine stays.*pg_drop_replication_slot\('mine'\)/,
    );
    assert.deepEqual(await run("select pubname from pg_publication"), [{ pubname: "it's" }]);
    assert.deepEqual(await run("select slot_name from pg_replication_slots"), [{
      slot_name: "mine",
    }]);
  });

  await t.step("without snapshot, a table that is published late gets a warning", async () => {
    await run("create table late1 (id int primary key)");
    await using source = changesOf("late", { tables: ["late*"], snapshot: false });
    await source.read();
    assert.deepEqual(source.status.warnings, []);
    await run("create table late2 (id int primary key); insert into late2 values (1)");
    assert.deepEqual(await source.read(), []);
    assert.match(
      source.status.warnings.join(),
      /public.late2 .*earlier changes.*`reread late public.late2`/,
    );
    await source.cleanUp();
  });

  await t.step("a job without a data directory reads the rows, and creates nothing", async () => {
    const context = testContext({ pipelineId: "job", mode: { kind: "whole_job", job: {} } });
    assert.equal(
      (await readAll(POSTGRES_CHANGES, { url: server.url, tables: ["m"] }, context)).length,
      2,
    );
    assert.deepEqual(await run("select from pg_publication where pubname like '%job%'"), []);
  });

  await t.step("the slot waits for the commit, and moves on with other tables", async () => {
    await run("create table q (id int primary key); create table busy (n int)");
    await using source = changesOf("q", { snapshot: false });
    const lsn = async () => (await run("select pg_current_wal_lsn()::text as lsn"))[0]!.lsn;
    const isConfirmed = async (lsn: unknown) =>
      (await run(`select from pg_replication_slots
        where slot_name = '${slotOf("q")}' and confirmed_flush_lsn >= '${lsn}'`)).length > 0;
    await run("insert into q values (0)");
    assert.deepEqual(await source.read(), []);
    source.start();
    await run("insert into busy select generate_series(1, 1000)");
    const quiet = await lsn();
    await until("the slot moves", async () => await isConfirmed(quiet) || undefined);
    source.isHeld = true;
    await run("insert into q values (1)");
    const held = await lsn();
    await source.waitFor(1);
    await until("a status of the source", async () => {
      return (await run(`select from pg_stat_replication where write_lsn >= '${held}'`))[0];
    });
    assert(!await isConfirmed(held));
    assert(source.status.retainedBytes! > 0);
  });
});

testChanges("postgres_changes is blocked with a remedy", async (t, { server, run, changesOf }) => {
  const leftovers = () =>
    run("select pubname from pg_publication union all select slot_name from pg_replication_slots");

  await t.step("by a table whose writes would fail, or that cannot be mirrored", async () => {
    await run(`create table bare (n int); create table late (id int primary key deferrable);
      create table muted (id int primary key); alter table muted replica identity nothing;
      create table other (id int primary key, u int not null unique);
      alter table other replica identity using index other_u_key;
      create unlogged table fast (id int primary key); create view seen as select 1;
      create table parts (n int) partition by list (n)`);
    for (
      const [table, remedy] of Object.entries({
        bare: "add a primary key, or run `alter table bare replica identity full`",
        late: "alter table late replica identity full",
        muted: "alter table muted replica identity default",
        other: "alter table other replica identity default",
        fast: "alter table public.fast set logged",
        seen: "is not a table",
        parts: "has no primary key",
      })
    ) await assert.rejects(changesOf(table).read(), new RegExp(remedy));
    await run(
      "alter table parts add primary key (n); create table part partition of parts default",
    );
    await assert.rejects(
      changesOf("parts", { tables: ["parts", "part"] }).read(),
      /part is a partition of another/,
    );
    assert.deepEqual(await leftovers(), []);
  });

  await t.step("by a role without the rights, until its statements are run", async () => {
    await run(
      "create role reader login; create table t (id int primary key); insert into t values (1)",
    );
    const source = changesOf("t", { url: server.url.replace("postgres@", "reader@") });
    for (
      const remedy of [/^alter role "reader" replication/, /^grant select/, /^create publication/]
    ) {
      const { message } = await source.read().then(() => assert.fail(), (error: Error) => error);
      const statement = /`(.*)`/.exec(message)?.[1] ?? message;
      assert.match(statement, remedy);
      await run(statement);
    }
    assert.deepEqual(await source.read(), ['read t {"id":1}']);
    assert.match(source.status.warnings.join(), /does not own publication .* owner to reader`/);
    await assert.rejects(source.cleanUp(), /must be owner of publication/);
    await changesOf("t").cleanUp();
    assert.deepEqual(await leftovers(), []);
  });

  await t.step("a job reads the other tables, and fails for those that it leaves out", async () => {
    await run(`create role own login replication; grant create on database postgres to own;
      create table o1 (id int primary key); create table o2 (like o1 including all);
      create table o3 (like o1 including all); grant select on o3 to own;
      alter table o1 owner to own; alter table o2 owner to own; insert into o1 values (1)`);
    const url = server.url.replace("postgres@", "own@");
    const source = changesOf("o", { url, tables: ["o*"], exclude: ["other"] });
    await assert.rejects(
      source.read(),
      /read but public.o3: only its owner .*`grant postgres to own`/,
    );
    assert.deepEqual(source.lines, ['read o1 {"id":1}']);
    await run("drop table o3; alter table o2 drop constraint o2_pkey");
    await assert.rejects(source.read(), /read but public.o2: .*no replica identity/);
    await run("update o2 set id = 2");
    await source.cleanUp();
  });

  await t.step("by a slot that is in use, ahead, gone or invalidated", async () => {
    await using source = changesOf("t");
    const slot = slotOf("t");
    source.start();
    await run("insert into t values (2)");
    await until(
      "a stream",
      async () => (await run("select from pg_stat_replication where state = 'streaming'"))[0],
    );
    await assert.rejects(changesOf("t").read(), /is in use by process \d+; .*pg_terminate_backend/);
    await source.stop();
    await source.read();
    const startAgain = async (problem: string) => {
      await assert.rejects(source.read(), new RegExp(`${problem}.*"offsets delete t/stage"`));
      assert.deepEqual(source.lines, []);
      source.committed = undefined;
      assert.equal((await source.read())[0], 'read t {"id":1}');
      await until(
        "a free slot",
        async () => (await run("select from pg_replication_slots where not active"))[0],
      );
    };
    await until(
      "a free slot",
      async () => (await run("select from pg_replication_slots where not active"))[0],
    );
    await run("insert into t values (3)");
    await run(`select pg_replication_slot_advance('${slot}', pg_current_wal_lsn())`);
    await startAgain("read by another program");
    await run(`select pg_drop_replication_slot('${slot}')`);
    await startAgain("is gone");
    await run(`drop publication ${slot}`);
    await startAgain(`publication ${slot} is gone`);
    await run("alter system set max_slot_wal_keep_size = 0");
    await run("select pg_reload_conf()");
    await until("a lost slot", async () => {
      await run("insert into bare values (1); select pg_switch_wal()");
      await run("checkpoint");
      return (await run("select from pg_replication_slots where wal_status = 'lost'"))[0];
    });
    await startAgain("is invalidated");
    await run("create database second");
    source.options = { ...source.options, url: server.url.replace(/postgres$/, "second") };
    await assert.rejects(source.read(), /belongs to another server, database|no table t/);
  });

  await t.step("by PgBouncer", async () => {
    await using pooler = await startPgBouncer(server);
    await assert.rejects(
      changesOf("b", { url: pooler.url, tables: ["t"] }).read(),
      /connect to PostgreSQL itself/,
    );
  });

  await t.step("by wal_level", async () => {
    await using plain = await TestPostgres.start("server");
    const read = changesOf("t", { url: plain.url }).read();
    await assert.rejects(read, /wal_level is replica; run `alter system set wal_level = logical`/);
  });
});
