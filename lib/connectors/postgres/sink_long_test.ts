import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import postgres from "postgres";
import { createDatabase, uniqueName } from "../../../tests/support/shared_servers.ts";
import { until } from "../../../tests/support/until.ts";
import { call, readAll, record, testContext, withSink } from "../../steps/fixtures_test.ts";
import { openStep } from "../../engine/catalog/open_step.ts";
import { POSTGRES_SOURCE } from "./source.ts";
import { testChanges } from "../../databases/sql/changes_steps_test.ts";
import { testRefusals } from "../../databases/sql/refusals/refusals_steps_test.ts";
import { testValues } from "../../databases/sql/values_steps_test.ts";
import type { StageNotices } from "../../steps/stage_notices.ts";
import { findFailureKind } from "../../steps/step.ts";
import { POSTGRES_SINK } from "./sink.ts";

Deno.test("the postgres sink on a server", async (test) => {
  await using server = await createDatabase();
  const sql = postgres(server.url, { onnotice: () => {} });
  await using _end = { [Symbol.asyncDispose]: () => sql.end() };
  await sql.unsafe("create extension ltree; create extension hstore");
  const context = testContext();
  const defaults = { url: server.url, table: "t", key: ["id"] };
  const reset = (columns: string, more = "") =>
    sql.unsafe(`drop table if exists t; create table t (${columns}); ${more}`);
  const write = async (payloads: readonly unknown[], options: object = {}) => {
    const sink = openStep(POSTGRES_SINK, { ...defaults, ...options }, context);
    return await call(sink, payloads.map((it) => record(it))).finally(() => sink.close());
  };
  const writeAll = async (payloads: readonly unknown[], options: object = {}) =>
    assert.deepEqual(await write(payloads, options), payloads.map(() => "done"));
  const rows = async (table = "t") =>
    (await sql.unsafe(`select r::text from ${table} r order by id`)).map(({ r }) => r);
  const trigger = (body: string) => `
    create or replace function f() returns trigger language plpgsql as $$ begin ${body}; return new; end $$;
    create trigger f before insert on t for each row execute function f()`;

  await test.step("the result is that of writing the records one by one", async () => {
    for (const more of ["", ", parent int references t"]) {
      await reset(`id int primary key, status text, note text ${more}`);
      await writeAll([
        { id: 2, status: "new", note: "x" },
        { id: "1", status: "new" },
        { id: 1, status: "paid", note: "y" },
        { id: 3, status: "a" },
        { id: "3", status: "b" },
        { id: "3.0", status: "c" },
      ]);
      const expected = ["1,paid,y", "2,new,x", "3,c,"].map((it) => `(${it}${more && ","})`);
      assert.deepEqual(await rows(), expected);
    }
    await writeAll([{ id: 4, parent: 1 }, { id: 5 }, { id: 6, parent: 5 }]);
    await reset("id uuid primary key, n int, name text not null");
    const id = "c0000000-0000-0000-0000-00000000000a";
    await writeAll([{ id, name: "a" }, { id, n: 1 }, { id: id.toUpperCase(), n: 2 }]);
    assert.deepEqual(await rows(), [`(${id},2,a)`]);
  });

  await test.step("only a lost commit of rows without a key is reported as unanswered", async () => {
    const atInsert = trigger("perform pg_terminate_backend(pg_backend_pid()), pg_sleep(5)");
    const atCommit = atInsert.replace(
      "trigger f before insert on t",
      "constraint trigger f after insert on t initially deferred",
    );
    const notices = context.status as StageNotices;
    const cases = [[atInsert, [], 0], [atCommit, ["id"], 0], [atCommit, [], 1]] as const;
    for (const [more, key, count] of cases) {
      await reset("id int primary key", more);
      await write([{ id: 1 }], { key }).catch(() => {});
      assert.equal(notices.unansweredCount, count);
    }
  });

  await test.step("a skipped row is a dead letter, unless it needs no change", async () => {
    const skipTwo = trigger("if new.id = 2 then return null; end if");
    const skipUpdates = trigger("return null").replace("before insert", "before update");
    const skipUnchanged =
      "create trigger s before update on t for each row execute function suppress_redundant_updates_trigger()";
    const rule = "create rule r as on insert to t where new.id = 2 do instead nothing";
    const partition =
      `drop table t; create table t (id int primary key, n int) partition by hash (id);
      create table t0 partition of t for values with (modulus 1, remainder 0);
      ${skipTwo.replace(" on t ", " on t0 ")}`;
    const cases: [columns: string, more: string, key: string[], skipped: number][] = [
      ["id int, n int", skipTwo, [], 1],
      ["id int, n int", rule, [], 1],
      ["id int", partition, ["id"], 1],
      // A column that the records lack leads to another statement.
      ...["id int primary key, n int", "id int primary key, n int, other int"].flatMap(
        (columns): typeof cases => [
          [columns, skipTwo, ["id"], 1],
          [columns, skipUpdates, ["id"], 1],
          [columns, skipUnchanged, ["id"], 0],
          [columns, trigger("new.n = 7"), ["id"], 0],
        ],
      ),
    ];
    for (const [columns, more, key, skipped] of cases) {
      await reset(columns, more);
      const own = testContext();
      const options = { url: server.url, table: "t", ...key.length > 0 && { key } };
      await withSink(POSTGRES_SINK, options, own, async (sink) => {
        const results: string[] = [];
        for (const [id, n] of [[1, 1], [1, 1], [1, 2], [2, 1]]) {
          results.push(...await call(sink, [record({ id, n })]));
        }
        const refused = results.filter((it) => it !== "done");
        assert.equal(refused.length, skipped, `${columns} ${more}`);
        for (const reason of refused) assert.match(reason, /has skipped the row.*trustTriggers/);
      });
      assert.deepEqual((own.status as StageNotices).warnings, []);
    }
  });

  await test.step("a skipped delete is a dead letter, and so is a skipped row behind a view", async () => {
    const skip = trigger("return null").replace("before insert", "before insert or delete");
    await reset(
      "id int primary key",
      `insert into t values (1); ${skip}; create view v as table t`,
    );
    const own = testContext();
    const deletes = [1, 2].map((id) => record({ id }, { metadata: { op: "delete" } }));
    await withSink(POSTGRES_SINK, { ...defaults, deletes: true }, own, async (sink) => {
      assert.match((await call(sink, deletes)).join(), /table t has skipped the row.*,done$/);
    });
    const write = (more: object, results: RegExp) =>
      withSink(POSTGRES_SINK, { ...defaults, table: "v", ...more }, own, async (sink) => {
        assert.match((await call(sink, [record({ id: 1 }), record({ id: 2 })])).join(), results);
      });
    await write({}, /^done,.* table v has skipped the row/)
      .then(() => write({ trustTriggers: true }, /^done,done$/))
      .finally(() => sql.unsafe("drop view v"));
  });

  await test.step("a write that waits for a migration does not round to the old type", async () => {
    for (const isFirst of [true, false]) {
      await reset("id int primary key, n numeric(9, 1)");
      const sink = openStep(POSTGRES_SINK, defaults, context);
      const send = () => call(sink, [record({ id: 1, n: 1.234 })]);
      if (!isFirst) await call(sink, [record({ id: 1, n: 1 })]);
      let written;
      await sql.begin(async (migration) => {
        await migration`alter table t alter n type numeric(9, 3)`;
        // As delivery does after an outage.
        written = send().catch(send);
        await until(
          "the write waits",
          async () =>
            (await sql`select 1 from pg_locks join pg_stat_activity using (pid)
              where not granted and datname = current_database()`)[0],
        );
      });
      assert.deepEqual([await written, await rows()], [["done"], ["(1,1.234)"]]);
      await sink.close();
    }
  });

  await test.step("records with optional fields share statements where order cannot matter", async () => {
    const payloads = [{ id: 1, a: 1 }, { id: 2, b: 2 }, { id: 3, a: 3 }, { id: 4, a: 4, b: 4 }];
    await reset("id int primary key, a int, b int");
    await writeAll([...payloads, { id: 4, a: 5 }]);
    assert.deepEqual(await rows(), ["(1,1,)", "(2,,2)", "(3,3,)", "(4,5,4)"]);
    assert.equal((await sql`select distinct cmin::text from t where id in (1, 3)`).length, 1);
    await reset("id int primary key, a int, b int, n serial");
    await writeAll(payloads);
    assert.deepEqual(await rows(), ["(1,1,,1)", "(2,,2,2)", "(3,3,,3)", "(4,4,4,4)"]);
  });

  await test.step("times keep their instant", async () => {
    await reset("id int primary key, at timestamp(0), list timestamp[], time time");
    const at = "2026-03-01T12:00:00+02:00";
    await writeAll([
      { id: 1, at, list: [at], time: "12:00+02" },
      { id: 2, at: "2026-03-01 10:00", list: ["2026-03-01T10:00Z"], time: "10:00" },
    ]);
    const values = '"2026-03-01 10:00:00","{""2026-03-01 10:00:00""}",10:00:00';
    assert.deepEqual(await rows(), [`(1,${values})`, `(2,${values})`]);
  });

  await test.step("a guessed type does not change later strings", async () => {
    const results = await write([
      { id: 1, zip: 10115, at: "2026-03-01T12:00:00Z" },
      { id: 2, zip: "01067" },
      { id: 3, at: "tomorrow", other: 1 },
      { id: 4, zip: "80331" },
    ], { table: "guessed", create: true });
    assert.match(
      results.join("\n"),
      /^done\nfield "zip": "01067" .*\nfield "at": "tomorrow" .*\ndone$/,
    );
    assert.deepEqual(await rows("guessed"), ['(1,10115,"2026-03-01 12:00:00+00")', "(4,80331,)"]);
  });

  await test.step("a renamed column is not created again after a restart", async () => {
    await sql`alter table guessed rename zip to code`;
    await assert.rejects(
      write([{ id: 1, zip: 1 }], { table: "guessed", create: true }),
      /column "zip" of table guessed was renamed/,
    );
  });

  await test.step("a bad record between good ones costs only itself", async () => {
    const wide = Object.fromEntries(Array.from({ length: 2_100 }, (_, i) => [`c${i}`, i]));
    const raise = trigger("if new.v = 'bad' then raise exception 'no'; end if");
    const cases = [
      ["v text unique", "", { v: randomBytes(3_000).toString("hex") }, /^PostgreSQL: index row/],
      ["v text", raise, { v: "bad", more: 1 }, /^PostgreSQL: no \[P0001\]$/],
      ["v ltree", "", { v: "a..b" }, /^PostgreSQL: ltree syntax error/],
      ["v text", "", wide, /^table t would have 2102 columns; the limit is 1600/],
      ["v text unique deferrable initially deferred", "", { v: "a" }, /^duplicate key/],
      ["v varchar(1)", "", { v: "ab" }, /^value too long/],
    ] as const;
    for (const [column, more, bad, error] of cases) {
      await reset(`id int, ${column}`, more);
      const payloads = [{ id: 1, v: "a" }, { id: 2, ...bad }, { id: 3, v: "c" }];
      const [first, second = "", third] = await write(payloads, { key: [], create: true });
      assert.match(second, error);
      assert.deepEqual([first, third, await rows()], ["done", "done", ["(1,a)", "(3,c)"]]);
    }
  });

  await test.step("a call that blocks writes nothing", async () => {
    const role = uniqueName();
    await reset("id int, a text", `create role ${role} login; grant insert (id) on t to ${role}`);
    const url = server.url.replace("postgres@", `${role}@`);
    await assert.rejects(write([{ a: "x" }, { id: 1 }], { url, key: [] }), /permission denied/);
    await assert.rejects(write([{ a: "once" }, { b: 1 }], { key: [] }), /has no column "b"/);
    assert.deepEqual(await rows(), []);
  });

  await test.step("a statement timeout makes batches smaller", async () => {
    await reset("id int", trigger("perform pg_sleep(0.005)"));
    const payloads = Array.from({ length: 150 }, (_, id) => ({ id }));
    await writeAll(payloads, { url: `${server.url}?statement_timeout=500`, key: [] });
    assert.deepEqual(await rows(), payloads.map(({ id }) => `(${id})`));
  });

  await test.step("a lock blocks the stage, and is named", async () => {
    const other = await sql.reserve();
    await other.unsafe("begin; lock table t");
    await assert.rejects(
      write([{ id: 1 }], { url: `${server.url}?lock_timeout=50`, key: [] }),
      (error) => {
        assert.match(String(error), /^StepUnavailableError: .*another session holds a lock/);
        return findFailureKind(error) === "locked";
      },
    );
    await other`rollback`;
    other.release();
  });

  await test.step("a lock on another table does not block the first write", async () => {
    await reset("id serial primary key, day date default now()");
    await sql.unsafe("create table unrelated (id serial, day date default now())");
    const other = await sql.reserve();
    await other.unsafe("begin; lock table unrelated");
    try {
      await writeAll([{ id: 1, day: "2026-01-01" }], { url: `${server.url}?lock_timeout=2000` });
    } finally {
      await other.unsafe("rollback; drop table unrelated");
      other.release();
    }
    assert.deepEqual(await rows(), ["(1,2026-01-01)"]);
  });

  await test.step("partial updates, identity and generated columns, and defaults work", async () => {
    await sql.unsafe("create domain label as text not null default 'none'");
    await reset(`id int generated always as identity primary key, name text not null, n int,
      d int generated always as (n * 2) stored, label label, position int[]`);
    await writeAll([
      { id: 7, name: "a", n: 2, d: 4 },
      { id: 8, name: "b" },
      '{"id":8,"n":3.0,"position":[1e1]}',
      { id: 7 },
    ]);
    assert.deepEqual(await rows(), ["(7,a,2,4,none,)", "(8,b,3,6,none,{10})"]);
    const results = await write([{ id: 9, n: 1 }, { id: 7, n: 3.5 }, { id: 8 }]);
    assert.match(results.join("\n"), /^null value in column "name".*\ninvalid input syntax/);
  });

  await test.step("a changed type applies to the next write", async () => {
    await reset("id int primary key, n numeric(5, 1)");
    await withSink(POSTGRES_SINK, defaults, context, async (sink) => {
      await call(sink, [record({ id: 1, n: 1.5 })]);
      await sql`alter table t alter n type numeric`;
      await call(sink, [record({ id: 2, n: 1.25 })]);
    });
    assert.deepEqual(await rows(), ["(1,1.5)", "(2,1.25)"]);
  });

  await test.step("a renamed type does not block the sink", async () => {
    await sql`create type old_name as enum ('a')`;
    await reset("id int primary key, kind old_name");
    await withSink(POSTGRES_SINK, defaults, context, async (sink) => {
      await call(sink, [record({ id: 1 })]);
      await sql`alter type old_name rename to new_name`;
      await call(sink, [record({ id: 2 })]);
      await call(sink, [record({ id: 3, kind: "a" })]);
    });
    assert.deepEqual(await rows(), ["(1,)", "(2,)", "(3,a)"]);
  });

  await test.step("a copy of a table has equal values", async () => {
    await reset(
      `id int primary key, h hstore, hs hstore[], j jsonb not null, s json, b bytea, i interval,
       f float8, a int[][], r tstzrange, p point, m name, c char(3), v bit(3), at timestamp`,
      String.raw`create table original (like t); insert into original values
        (1, 'a=>"x\"\\", b=>null', array['k=>v'::hstore, null], 'null', '"text"', '\x00ff', '-1 day 2 hours',
         'NaN', '{{1,2},{3,null}}', '[2026-01-01,)', '(1,2)', 'n', 'a', '101', 'infinity'),
        (2, '', '{}', '{"a": 1.10}', null, null, null, 1e-320, '{}', null, null, null, null, null,
         '0044-03-15 BC')`,
    );
    const options = { url: server.url, table: "original", cursor: ["id"], follow: false };
    await writeAll(await readAll(POSTGRES_SOURCE, options, context));
    assert.deepEqual(await rows(), await rows("original"));
  });

  await test.step("connections that create a table at the same time keep all fields", async () => {
    const options = { table: "race", create: true };
    await Promise.all([1, 2, 3, 4].map((id) => writeAll([{ id, [`c${id}`]: id }], options)));
    const sums = await sql`select sum(c1)::int + sum(c2) + sum(c3) + sum(c4) as sum from race`;
    assert.equal(sums[0]?.sum, "10");
  });
});

Deno.test("the postgres sink applies changes", async (t) => {
  await using server = await createDatabase();
  const sql = postgres(server.url, { onnotice() {} });
  await testChanges(t, {
    run: async (statement) => (await sql.unsafe(statement).values()).map(String),
    withSink: (options, body) =>
      withSink(POSTGRES_SINK, { url: server.url, ...options }, testContext(), body),
  }).finally(() => sql.end());
});

Deno.test("the postgres sink finds refused rows", async (t) => {
  await using server = await createDatabase();
  const sql = postgres(server.url, { onnotice() {}, prepare: false });
  await using _end = { [Symbol.asyncDispose]: () => sql.end() };
  const run = async (statement: string) => (await sql.unsafe(statement).values()).map(String);
  await testRefusals(t, { kind: POSTGRES_SINK, options: { url: server.url }, run });

  await t.step("rows for which a trigger raises share one transaction", async () => {
    await run(`create table t (id int);
      create function f() returns trigger language plpgsql as $$ begin
        if new.id < 200 then raise 'no % at %', new.id, now(); end if;
        return new;
      end $$;
      create trigger f before insert on t for each row execute function f()`);
    await withSink(POSTGRES_SINK, { url: server.url, table: "t" }, testContext(), async (sink) => {
      const results = await call(sink, Array.from({ length: 202 }, (_, id) => record({ id })));
      const errors = results.slice(0, 200).map((it) => /^PostgreSQL: no (\d+) at (.*)/.exec(it));
      assert.deepEqual(errors.map((it) => Number(it?.[1])), [...Array(200).keys()]);
      assert.equal(new Set(errors.map((it) => it?.[2])).size, 1);
    });
    assert.deepEqual(await run("select id from t order by id"), ["200", "201"]);
  });
});

Deno.test("the postgres sink changes no value in silence", async (t) => {
  await using server = await createDatabase();
  const sql = postgres(server.url, { onnotice() {}, prepare: false });
  await testValues(t, {
    kind: POSTGRES_SINK,
    options: { url: server.url },
    run: async (statement) => (await sql.unsafe(statement).values()).map(String),
  }).finally(() => sql.end());
});
