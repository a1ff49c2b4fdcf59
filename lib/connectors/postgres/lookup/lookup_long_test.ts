import assert from "node:assert/strict";
import postgres from "postgres";
import { createDatabase } from "../../../../tests/support/shared_servers.ts";
import { until } from "../../../../tests/support/until.ts";
import {
  findNumbers,
  HOSTILE_KEYS,
  openLookup,
} from "../../../transforms/lookup_systems/fixtures_test.ts";
import { PermanentError } from "../../../steps/step.ts";

const UUID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11";

Deno.test("lookups in PostgreSQL", async (t) => {
  await using stack = new AsyncDisposableStack();
  const { url } = stack.use(await createDatabase());
  const sql = stack.adopt(postgres(url, { onnotice() {} }), (it) => it.end());
  await sql.unsafe(`create extension citext; create type mood as enum ('ok');
    create domain positive as int check (value > 0);
    create table t (n int, i bigint, u uuid, s varchar(3), ci citext, c char(5), d date, m mood,
      x numeric(5, 2), p positive, "Mixed Case" text);
    insert into t values (1, 7, '${UUID}', '7', 'Jane', 'ab', '2026-03-01', 'ok', 1.5, 3, 'a'),
      (2, 9007199254740993, null, 'abc', null, null, null, null, 0, null, null),
      (3, 0, null, null, null, null, null, null, null, null, null)`);
  const find = (column: string, ...keys: string[]) =>
    findNumbers({ postgres: { url, table: "t" }, column }, keys);
  const open = (place: object, rest: object = {}) =>
    openLookup({ postgres: { url, ...place }, column: "id", ...rest });

  await t.step("a key with an offset finds the time that a sink stores for it", async () => {
    await sql.unsafe(`create table hours as select n, make_timestamp(2026, 3, 1, n, 0, 0) as at,
      make_time(n, 0, 0) as clock from generate_series(0, 23) n`);
    const times = ["12:00:00+02:00", "12:00:00", "12:00:00.0Z", "25:00:00+02:00"];
    const inTokyo = new URL(url);
    inTokyo.searchParams.set("options", "-c TimeZone=Asia/Tokyo");
    for (const [column, day] of [["at", "2026-03-01T"], ["clock", ""]]) {
      const keys = times.map((time) => `"${day}${time}"`);
      const findAt = (url: string) =>
        findNumbers({ postgres: { url, table: "hours" }, column }, keys);
      assert.deepEqual(await findAt(url), [10, 12, 12, null]);
      assert.deepEqual(await findAt(inTokyo.href), [19, 12, 21, null]);
    }
  });

  await t.step("a table with row level security gets a warning", async () => {
    await sql.unsafe(`create table guarded as select generate_series(1, 2) as id;
      alter table guarded enable row level security; create policy one on guarded using (id = 1)`);
    const asReader = new URL(url);
    asReader.searchParams.set("role", "pg_read_all_data");
    await using lookup = open({ url: asReader.href, table: "guarded" }, { missing: null });
    assert.deepEqual(await lookup.ask("1", "2"), ['{"id":1}', "null"]);
    assert.match(lookup.notices.warnings.join(), /row level security applies to guarded/);
  });

  await t.step(
    "a query runs in the server's zone with serverSettings, and blocks a node without it",
    async () => {
      await sql.unsafe(
        `alter database ${new URL(url).pathname.slice(1)} set timezone = 'Asia/Tokyo'`,
      );
      const query = "select 1 as id, timestamptz '2026-03-01 20:00Z'::date as day";
      await using inZone = open({ query, serverSettings: true });
      assert.deepEqual(await inZone.ask("1"), ['{"id":1,"day":"2026-03-02"}']);
      await using inUtc = open({ query, serverSettings: false });
      assert.deepEqual(await inUtc.ask("1"), ['{"id":1,"day":"2026-03-01"}']);
      await using unstated = open({ query });
      await assert.rejects(unstated.ask("1"), /Asia\/Tokyo.*set serverSettings/);
      await sql.unsafe(`alter database ${new URL(url).pathname.slice(1)} reset timezone`);
    },
  );

  await t.step(
    "the column's type decides which key matches, and an invalid key is a miss",
    async () => {
      assert.deepEqual(await find("i", "7", '"7"', "7.0", "7e0", '"007"'), [1, 1, 1, 1, 1]);
      const misses = ["7.5", '"7abc"', '"abc"', "null", "1e30", "true", "9007199254740992"];
      assert.deepEqual(await find("i", ...misses, "9007199254740993"), [
        ...misses.map(() => null),
        2,
      ]);
      assert.deepEqual(await find("u", '"x"', `"${UUID.toUpperCase()}"`, `"{${UUID}"`), [
        null,
        1,
        null,
      ]);
      assert.deepEqual(await find("s", "7.0", '"abcd"', '"abc "', '"\\u0000"'), [
        1,
        null,
        null,
        null,
      ]);
      assert.deepEqual(await find("ci", '"JANE"', '"jane"'), [1, 1]);
      assert.deepEqual(await find("c", '"ab"', '"ab "'), [1, 1]);
      assert.deepEqual(await find("d", '"2026-02-30"', '"2026-03-01"', '"x"'), [null, 1, null]);
      assert.deepEqual(await find("d", '"03/01/2026"', '"01.03.2026"'), [null, null]);
      assert.deepEqual(await find("i", "9007199254740993.00"), [2]);
      assert.deepEqual(await find("m", '"sad"', '"ok"'), [null, 1]);
      assert.deepEqual(await find("x", "1.50", "1.504", '"x"', "123456"), [1, null, null, null]);
      assert.deepEqual(await find("p", "-1", "3"), [null, 1]);
      assert.deepEqual(await find("mixed case", '"a"'), [1]);
      const both = { postgres: { url, table: "t" }, column: ["i", "ci"] };
      assert.deepEqual(await findNumbers(both, ['[7,"JANE"]', '[7,"x"]', "[7,null]"]), [
        1,
        null,
        null,
      ]);
    },
  );

  await t.step("keys stay values", async () => {
    await sql`create table odd as select n::int, id from unnest(${
      HOSTILE_KEYS.map((it) => JSON.parse(it) as string)
    }::text[]) with ordinality given (id, n)`;
    const found = await findNumbers(
      { postgres: { url, table: "odd" }, column: "id" },
      HOSTILE_KEYS,
    );
    assert.deepEqual(found, HOSTILE_KEYS.map((_, i) => i + 1));
  });

  await t.step("values keep their digits and types, also after a migration", async () => {
    await sql.unsafe(`create table v (id int, x numeric(30, 10), at timestamptz);
      insert into v values (1, 12345678901234567890.0123456789, '2026-03-01 12:00+02')`);
    await using lookup = open({ table: "v" }, { cache: { maxKeys: 0 } });
    assert.deepEqual(await lookup.ask("1"), [
      '{"id":1,"x":12345678901234567890.0123456789,"at":"2026-03-01T10:00:00+00:00"}',
    ]);
    assert.deepEqual(await lookup.typesOf("1"), [
      "id: int32",
      "x: decimal(30,10)",
      "at: timestamp(6)",
    ]);
    await sql.unsafe("alter table v drop at, alter id type text, add b bool");
    assert.deepEqual(await lookup.typesOf("1"), ["id: string", "x: decimal(30,10)", "b: boolean"]);
  });

  await t.step("a batch is one scan of the index, also below a group by", async () => {
    await sql.unsafe(`create table big as select i as id, i as n from generate_series(1, 50000) i;
      create index on big (id); analyze big`);
    const keys = Array.from({ length: 20 }, (_, i) => 1 + 1_000 * i);
    for (const place of [{ table: "big" }, { query: "select id, max(n) n from big group by id" }]) {
      const options = { postgres: { url, ...place }, column: "id" };
      assert.deepEqual(await findNumbers(options, [...keys, ...keys].map(String)), [
        ...keys,
        ...keys,
      ]);
    }
    const fetched = await until("the statistics have both lookups", async () => {
      const [row] =
        await sql`select idx_tup_read::int n from pg_stat_user_indexes where relname = 'big'`;
      return row?.n >= 2 * keys.length ? row?.n as number : undefined;
    });
    assert(fetched < 3 * keys.length, `${fetched} rows were read`);
  });

  await t.step("several rows and a large row fail only their records", async () => {
    const query = `select 1 id, 'a' v from generate_series(1, 20000)
      union all select 2, repeat('x', 9000000) union all select 3, 'c'`;
    await using lookup = open({ query });
    const [several = "", large = "", one] = await lookup.ask("1", "2", "3");
    assert.match(several, /^the query has 20000 rows whose id is 1, .* one row for each key$/);
    assert.match(
      large,
      /^the row of the query whose id is 2 is larger than \d+ bytes; give a query/,
    );
    assert.equal(one, '{"id":3,"v":"c"}');
  });

  await t.step("a lookup cannot write, and mistakes in its options say what to do", async () => {
    await sql.unsafe(`create sequence s;
      create function wipe() returns int as 'delete from t; select 1' language sql`);
    const refusals: readonly (readonly [object, RegExp])[] = [
      [{ query: "select wipe() id" }, /read-only transaction.*a lookup only reads/],
      [{ query: "select nextval('s') id" }, /a lookup only reads/],
      [
        { query: "with d as (delete from t returning n) select n id from d" },
        /a lookup only reads/,
      ],
      [{ query: "select 1 id; delete from t" }, /several statements/],
      [{ query: "select n id from t where n = $1" }, /has no parameters/],
      [{ table: "t" }, /table t has no column "id"; set column to one of n, i, u/],
      [{ table: "none" }, /"none" does not exist/],
    ];
    for (const [place, message] of refusals) {
      await using lookup = open(place);
      await assert.rejects(lookup.ask("1"), (error) => {
        assert.match(String(error), message);
        return error instanceof PermanentError;
      });
    }
    await using blob = open({
      query: "select 1 id, set_config('transaction_read_only', 'off', true), wipe()",
    });
    await assert.rejects(blob.ask("1"), /read-write mode must be set before any query/);
    assert.equal((await sql`select from t`).length, 3);
  });

  await t.step("an error of the query is an outage, and not a miss", async () => {
    await using lookup = open({ query: "select n id, s::int from t" });
    await assert.rejects(lookup.ask("2"), /invalid input syntax for type integer: "abc"/);
  });
});
