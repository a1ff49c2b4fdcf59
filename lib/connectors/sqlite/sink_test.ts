import assert from "node:assert/strict";
import { CountingTimers } from "../../../tests/support/counting_timers.ts";
import { DatabaseSync } from "node:sqlite";
import { needs } from "../../../tests/support/needs/mod.ts";
import {
  call,
  record,
  testContext,
  typedRecord,
  withFolder,
  withSink,
} from "../../steps/fixtures_test.ts";
import { testChanges } from "../../databases/sql/changes_steps_test.ts";
import { testRefusals } from "../../databases/sql/refusals/refusals_steps_test.ts";
import { testValues } from "../../databases/sql/values_steps_test.ts";
import type { StageNotices } from "../../steps/stage_notices.ts";
import { SQLITE_SINK } from "./sink.ts";
import type { OpenStep } from "../../engine/catalog/open_step.ts";

/** A sink for the table `orders`, and a second connection to its database. */
function withDatabase(
  options: object,
  body: (sink: OpenStep, database: DatabaseSync, timers: CountingTimers) => Promise<void>,
): Promise<void> {
  return withFolder(async (folder) => {
    const path = `${folder}/out/orders.db`;
    await Deno.mkdir(`${folder}/out`);
    const database = new DatabaseSync(path);
    try {
      const all = { path, table: "orders", ...options };
      const timers = new CountingTimers();
      const context = testContext({ folder, timers });
      await withSink(SQLITE_SINK, all, context, (sink) => body(sink, database, timers));
    } finally {
      database.close();
    }
  });
}

function select(database: DatabaseSync, sql: string): unknown[][] {
  const statement = database.prepare(sql);
  statement.setReadBigInts(true);
  return statement.all().map((row) => Object.values(row));
}

Deno.test("a table that is dropped while the sink runs is created again, with a warning", () =>
  withFolder(async (folder) => {
    const path = `${folder}/orders.db`;
    const context = testContext({ folder });
    const warnings = () => (context.status as StageNotices).warnings.join();
    await withSink(SQLITE_SINK, { path, table: "orders", create: true }, context, async (sink) => {
      await call(sink, [record({ id: 1 })]);
      assert.equal(warnings(), "");
      using database = new DatabaseSync(path);
      database.exec("drop table orders");
      assert.deepEqual(await call(sink, [record({ id: 2 })]), ["done"]);
      assert.match(
        warnings(),
        /table orders was dropped or renamed.*restore them, or send them again/,
      );
    });
  }));

Deno.test("the table is created, and integers keep their digits", () =>
  withDatabase({ key: ["id"], create: true }, async (sink, database) => {
    const results = await call(sink, [
      record(`{"id": 1, "big": 9007199254740993, "huge": 12345678901234567890, "net": 1.5}`),
      record({ id: 2, paid: true, items: [1, { a: 2 }], note: 'ä"' }),
    ]);
    assert.deepEqual(results, ["done", "done"]);
    assert.deepEqual(select(database, "select * from orders order by id"), [
      [1n, 9007199254740993n, "12345678901234567890", 1.5, null, null, null],
      [2n, null, null, null, 1n, '[1,{"a":2}]', 'ä"'],
    ]);
    await call(sink, [record({ id: 3, later: "x" })]);
    assert.deepEqual(select(database, "select id from orders where later = 'x'"), [[3n]]);
  }));

Deno.test("a record with the same key replaces its members, so that a repeat changes nothing", () =>
  withDatabase({ key: ["id"], create: true }, async (sink, database) => {
    const records = [{ id: 1, a: 1, b: 1 }, { id: 1, a: 2 }, { id: 1, b: 3 }].map((it) =>
      record(it)
    );
    for (let i = 0; i < 2; i++) {
      assert.deepEqual(await call(sink, records), ["done", "done", "done"]);
    }
    assert.deepEqual(select(database, "select * from orders"), [[1n, 2n, 3n]]);
  }));

Deno.test("a violated constraint is an error of its record alone", () =>
  withDatabase({}, async (sink, database) => {
    database.exec("create table orders (id integer primary key, n int not null check (n > 0))");
    const payloads = [{ id: 1, n: 1 }, { id: 2 }, { id: 1, n: 2 }, { id: 3, n: 0 }, {
      id: "x",
      n: 1,
    }];
    const results = await call(sink, [...payloads, { id: 4, n: 4 }].map((it) => record(it)));
    const expected = [/^done$/, /NOT NULL/, /UNIQUE/, /CHECK/, /datatype mismatch/, /^done$/];
    results.forEach((result, i) => assert.match(result, expected[i]!));
    assert.deepEqual(select(database, "select id from orders"), [[1n], [4n]]);
  }));

Deno.test("a missing table or column blocks the stage", () =>
  withDatabase({}, async (sink, database) => {
    const unavailable = (message: RegExp) => ({ name: "StepUnavailableError", message });
    await assert.rejects(call(sink, [record({ id: 1 })]), unavailable(/there is no table orders;/));
    database.exec("create table orders (ID int)");
    assert.deepEqual(await call(sink, [record({ id: 1, none: null })]), ["done"]);
    await assert.rejects(call(sink, [record({ id: 1, b: 1 })]), unavailable(/has no column "b"/));
  }));

Deno.test("a lock of another process is waited for without stopping the node", () =>
  withDatabase({ create: true }, async (sink, database, timers) => {
    await call(sink, [record({ id: 1 })]);
    database.exec("begin immediate");
    const writing = call(sink, [record({ id: 2 })]);
    // The sink sleeps each time it finds the database locked.
    await timers.waitFor(3);
    database.exec("commit");
    assert.deepEqual(await writing, ["done"]);
  }));

Deno.test("a file that is no database is reported", () =>
  withFolder(async (folder) => {
    const path = `${folder}/orders.db`;
    await Deno.writeTextFile(path, "no database, but long enough to have a header".repeat(100));
    await withSink(SQLITE_SINK, { path, table: "t" }, testContext({ folder }), async (sink) => {
      await assert.rejects(call(sink, [record({})]), /SQLite: file is not a database/);
    });
  }));

Deno.test("a renamed column blocks the stage, and is not created again", () =>
  withFolder(async (folder) => {
    const options = { path: `${folder}/a.db`, table: "t", create: true };
    await withSink(SQLITE_SINK, options, testContext({ folder }), async (sink) => {
      const write = () => call(sink, [record({ id: 1, net: 1 })]);
      await write();
      const database = new DatabaseSync(options.path);
      database.exec("alter table t rename net to amount");
      for (let i = 0; i < 3; i++) await assert.rejects(write, /"net" of table t was renamed/);
      database.exec("alter table t rename amount to net");
      database.close();
      assert.deepEqual(await write(), ["done"]);
    });
  }));

Deno.test("members that differ only in case share a column, unless one record has both", () =>
  withFolder(async (folder) => {
    const options = { path: `${folder}/a.db`, table: "t", create: true };
    await withSink(SQLITE_SINK, options, testContext({ folder }), async (sink) => {
      const results = await call(
        sink,
        [{ n: 1 }, { N: 2 }, { n: 3, N: 4 }].map((it) => record(it)),
      );
      assert.match(results.join(), /^done,done,two fields differ only in case/);
    });
  }));

const records = (...payloads: unknown[]) => payloads.map((payload) => record(payload));

Deno.test("records are written in their order, whatever fields they have", () =>
  withDatabase({ key: ["id"] }, async (sink, database) => {
    database.exec(`create table orders (id int primary key, status text not null, note text,
      parent int references orders, twice int generated always as (id * 2))`);
    const results = await call(
      sink,
      records(
        { id: 2, status: "new", note: "x" },
        { id: "1", status: "new" },
        { id: 1, status: "paid", note: "y" },
        { id: 3, status: "new", parent: 1, twice: 0 },
        { id: 2, note: "partial" },
        { id: 2 },
      ),
    );
    assert.deepEqual(results, Array(6).fill("done"));
    assert.deepEqual(select(database, "select * from orders order by id"), [
      [1n, "paid", "y", null, 2n],
      [2n, "new", "partial", null, 4n],
      [3n, "new", null, 1n, 6n],
    ]);
  }));

Deno.test("a value keeps its digits, or is a dead letter", () =>
  withDatabase({}, async (sink, database) => {
    database.exec("create table orders (text text, none, int integer, real real)");
    const cases = [
      ["text", "true", "1"],
      ["text", "12345678901234567.89", "12345678901234567.89"],
      ["text", "1.10", "1.10"],
      ["none", "12345678901234567.89", "12345678901234567.89"],
      ["none", "1e400", "1e400"],
      ["none", "1e-400", "1e-400"],
      ["none", "0.1", 0.1],
      ["int", "9007199254740993.0", 9007199254740993n],
      ["int", '"-3"', -3n],
      ["int", "18446744073709551615", /would be rounded/],
      ["int", '"18446744073709551615"', /would be rounded/],
      ["real", "0.10000000000000001", 0.1],
      ["real", "1e400", /would be rounded/],
      ["text", '"\\ud800"', /not a valid string/],
      ["text", '"\\x"', /not a valid string/],
    ] as const;
    for (const [column, json, expected] of cases) {
      const [result = ""] = await call(sink, records(`{"${column}":${json}}`));
      const rows = select(database, `delete from orders returning ${column}`);
      if (expected instanceof RegExp) assert.match(result, expected);
      assert.deepEqual(rows, expected instanceof RegExp ? [] : [[expected]], json);
    }
  }));

Deno.test("a created table has one row for a key as a number and as a string", () =>
  withDatabase({ table: "orders.v2", key: ["id"], create: true }, async (sink, database) => {
    await call(
      sink,
      records({ id: 1, Ä: 1 }, { id: "1", ä: 2 }, { id: "2", ä: 3 }, { id: 2, Ä: 4 }),
    );
    assert.deepEqual(select(database, 'select * from "orders.v2"'), [[1n, 1n, 2n], ["2", 4n, 3n]]);
  }));

Deno.test("a bad record between good ones costs only itself", async () => {
  const wide = Object.fromEntries(Array.from({ length: 2_100 }, (_, i) => [`c${i}`, i]));
  const cases = [
    ["n int references orders deferrable initially deferred", { n: 9 }, /^FOREIGN KEY/],
    ["n int not null on conflict rollback", { n: null }, /^NOT NULL/],
    ["n text check (json(n) is not null)", { n: "{" }, /^SQLite: malformed JSON/],
    ["n int", wide, /^table orders would have 2102 columns; the limit is 2000/],
  ] as const;
  for (const [column, bad, error] of cases) {
    await withDatabase({ create: true }, async (sink, database) => {
      database.exec(`create table orders (id int primary key, ${column})`);
      const results = await call(
        sink,
        records({ id: 1, n: 1 }, { id: 2, ...bad }, { id: 3, n: 1 }),
      );
      assert.match(results[1] ?? "", error);
      assert.deepEqual([results[0], results[2]], ["done", "done"]);
      assert.deepEqual(select(database, "select id from orders"), [[1n], [3n]]);
    });
  }
});

Deno.test("a file that is deleted or moved is opened again", () =>
  withFolder(async (folder) => {
    await needs("posix-files");
    const options = { path: `${folder}/out/a.db`, table: "t", create: true };
    const ids = (path: string) => {
      const database = new DatabaseSync(path);
      const rows = select(database, "select id from t");
      database.close();
      return rows;
    };
    await withSink(SQLITE_SINK, options, testContext({ folder }), async (sink) => {
      await call(sink, records({ id: 1 }));
      await Deno.remove(`${folder}/out`, { recursive: true });
      await call(sink, records({ id: 2 }));
      await Deno.rename(options.path, `${folder}/moved.db`);
      await call(sink, records({ id: 3 }));
    });
    assert.deepEqual([ids(`${folder}/moved.db`), ids(options.path)], [[[2n]], [[3n]]]);
  }));

Deno.test("a renamed column is not created again after a restart", () =>
  withFolder(async (folder) => {
    const options = { path: `${folder}/a.db`, table: "t", create: true };
    const write = (payload: object) =>
      withSink(SQLITE_SINK, options, testContext({ folder }), async (sink) => {
        await call(sink, records(payload));
      });
    await write({ net: 1 });
    await write({ 'a"b': "x" });
    const database = new DatabaseSync(options.path);
    database.exec('alter table t rename net to amount; alter table t rename "a""b" to c');
    database.close();
    await assert.rejects(write({ net: 2 }), /"net" of table t was renamed/);
    await assert.rejects(write({ 'a"b': "y" }), /"a"b" of table t was renamed/);
  }));

Deno.test("the sqlite sink applies changes", (t) =>
  withFolder(async (folder) => {
    const path = `${folder}/changes.db`;
    using database = new DatabaseSync(path);
    await testChanges(t, {
      run: (statement) =>
        Promise.resolve(database.prepare(statement).all().map((row) => Object.values(row).join())),
      withSink: (options, body) =>
        withSink(SQLITE_SINK, { path, ...options }, testContext({ folder }), body),
    });
  }));

Deno.test("the sqlite sink changes no value in silence", (t) =>
  withFolder(async (folder) => {
    const path = `${folder}/values.db`;
    using database = new DatabaseSync(path);
    await testValues(t, {
      kind: SQLITE_SINK,
      options: { path },
      folder,
      run: (statement) =>
        Promise.resolve(database.prepare(statement).all().map((row) => Object.values(row).join())),
    });
  }));

Deno.test("the sqlite sink finds refused rows", (t) =>
  withFolder(async (folder) => {
    const path = `${folder}/refusals.db`;
    using database = new DatabaseSync(path);
    const run = (statement: string) =>
      Promise.resolve(database.prepare(statement).all().map((row) => Object.values(row).join()));
    await testRefusals(t, { kind: SQLITE_SINK, options: { path }, folder, run });
  }));

Deno.test("a delete blocks a sink until `deletes` is set either way", () =>
  withFolder(async (folder) => {
    const write = (config: Record<string, string>): Promise<void> => {
      const stage = {
        ordering: "partition",
        parallelism: 0,
        config: new Map(Object.entries(config)),
      } as const;
      const options = { path: `${folder}/a.db`, table: "t", key: ["id"], create: true };
      const records = ["insert", "delete"].map((op) => record({ id: 1 }, { metadata: { op } }));
      return withSink(SQLITE_SINK, options, testContext({ folder, stage }), async (sink) => {
        assert.deepEqual(await call(sink, records), ["done", "done"]);
      });
    };
    await assert.rejects(write({}), /a record deletes a row of table t; .*`deletes: true`/);
    await write({ deletes: "false" });
  }));

Deno.test("a row that SQLite skips is a dead letter, unless it needs no change", async () => {
  const ignore = (event: string, when: string) =>
    `create trigger "${event}" before ${event} on t when ${when} begin select raise(ignore); end;`;
  const table = "create table t (id int primary key, n int);";
  const cases: [schema: string, options: object, skipped: number][] = [
    ["create table t (id int unique on conflict ignore, n int)", {}, 2],
    ["create table t (id int unique on conflict ignore, n int)", { trustTriggers: true }, 0],
    [table + ignore("insert", "new.id = 2"), { key: ["id"] }, 1],
    [table + ignore("update", "true"), { key: ["id"] }, 1],
    [table + ignore("update", "new.n = old.n"), { key: ["id"] }, 0],
    [
      `create table u (id, n); create view t as select * from u;
       create trigger i instead of insert on t begin insert into u values (new.id, new.n); end`,
      {},
      0,
    ],
  ];
  for (const [schema, options, skipped] of cases) {
    await withFolder(async (folder) => {
      const path = `${folder}/t.db`;
      const database = new DatabaseSync(path);
      database.exec(schema);
      database.close();
      const context = testContext({ folder });
      const payloads = [{ id: 1, n: 1 }, { id: 1, n: 1 }, { id: 1, n: 2 }, { id: 2, n: 1 }];
      await withSink(SQLITE_SINK, { path, table: "t", ...options }, context, async (sink) => {
        const results = await call(sink, payloads.map((it) => record(it)));
        const refused = results.filter((it) => it !== "done");
        assert.equal(refused.length, skipped, schema);
        for (const reason of refused) assert.match(reason, /has skipped the row.*trustTriggers/);
      });
      assert.deepEqual((context.status as StageNotices).warnings, []);
    });
  }
});

Deno.test("bytes are blobs, unless their column has them as text", async () => {
  const row = typedRecord('{"b":"\\\\x00ff"}', { b: { kind: "bytes", encoding: "hex" } });
  await withDatabase({ create: true }, async (sink, database) => {
    await call(sink, [row]);
    assert.deepEqual(select(database, "select quote(b) from orders"), [["X'00FF'"]]);
  });
  for (const options of [{}, { blobs: false }]) {
    await withDatabase(options, async (sink, database) => {
      database.exec("create table orders (b blob); insert into orders values ('\\x01')");
      if ("blobs" in options) await call(sink, [row]);
      else await assert.rejects(call(sink, [row]), /has bytes as text; set blobs: false/);
      assert.deepEqual(select(database, "select distinct typeof(b) from orders"), [["text"]]);
    });
  }
});
