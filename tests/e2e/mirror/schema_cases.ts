import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { ROUTED } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { type Cases, LARGE, T, waitForEndOfRead } from "./cases.ts";

const COLUMNS = `select attname, format_type(atttypid, atttypmod) from pg_attribute
  where attrelid = 't'::regclass and attnum > 0 and not attisdropped order by 1`;
const KEY =
  "select pg_get_constraintdef(oid) from pg_constraint where conrelid = 't'::regclass and contype = 'p'";

export const SCHEMA_CASES: Cases = {
  async "create uses the source's types, and no value changes"(m) {
    const types = "create extension hstore; create type pair as (h hstore, j jsonb)";
    await m.to(types);
    await m.from(
      String.raw`${types}; create table "a.b" (id int primary key); insert into "a.b" values (1);
      create table pg_search (id int primary key); insert into pg_search values (1); create table empty (id int primary key);
      create table t (id int primary key, s text, j jsonb, r json, l jsonb[], b int[], at time, n numeric(6,2), p pair);
      insert into t values (1, '2024-05-01T10:00:00+02:00', '7', '{"a": "\u0000"}', array['[1,2]','[3,4]']::jsonb[],
        '[0:2]={1,2,3}', '24:00', 1.5, row('a=>1', 'null')), (2, 'x', null, null, null, null, null, null, null);
      create publication p for all tables`,
    );
    await m.apply({ publication: "p" });
    await m.equal();
    await m.from(
      `insert into t (id, j, r, l) values (3, 'null', ' "s" ', array['[1]','{"a":1}', 'null', null]::jsonb[]);
      update t set s = 'y'`,
    );
    await m.equal();
    await m.equal(COLUMNS);
    await m.equal(
      `select * from "a.b" union all select * from public.pg_search union all select * from empty`,
    );
  },

  async "columns are added, renamed, swapped, retyped and dropped"(m) {
    await m.from(T);
    await m.apply({}, { dropColumns: true });
    await m.equal();
    for (
      const change of [
        "add n int",
        "add w int default 5; alter table t rename v to x",
        "rename x to y; alter table t rename w to x; alter table t rename y to w",
        "alter w type int using length(w), alter id type bigint; insert into t values (5000000000, 1, 1, 1)",
        "alter x type int using x + id % 7, drop n",
      ]
    ) {
      await m.from(`alter table t ${change}`);
      await m.equal();
      await m.equal(COLUMNS);
    }
  },

  async "a key and a name change while the source is stopped, and nothing is dropped"(m) {
    await m.from(`${T}; alter table t add gone text default 'kept'`);
    await m.apply();
    await m.equal();
    await m.whileStopped(() =>
      m.from(`delete from t where id = 3; alter table t drop gone, add shop int default 1,
        drop constraint t_pkey, add primary key (shop, id); insert into t values (1, 'other', 2)`)
    );
    await m.equal("select id, v, shop from t order by 1, 3");
    await m.equal(KEY);
    await m.to("select gone from t");
    await m.from("alter table t rename to u");
    await m.says(/no table t; .*renamed/);
    await m.apply({ tables: ["u"] });
    await m.equal("select id, v, shop from u order by 1, 3");
    await m.equal("select to_regclass('t')");
  },

  async "without create, the sink blocks with statements that mend it"(m) {
    await m.from(T);
    await m.apply({}, { create: false });
    for (
      const [change, statement] of [
        ["select", /`(create table .*?)`/],
        ["alter table t rename v to w", /`(alter .* rename column .*?)`/],
        ["alter table t add n numeric(4,1) default 1.5", /`(alter .* add column .*?)`/],
        [
          "alter table t alter n type numeric(8,3); update t set n = 1.125",
          /`(alter .* type numeric\(8,3\).*?)`/,
        ],
        [
          "alter table t drop constraint t_pkey, add primary key (id, n); insert into t values (1, 'x', 2)",
          /`(alter .* add primary key .*?)`/,
        ],
      ] as const
    ) {
      await m.from(change);
      await m.to(await m.says(statement));
      await m.equal();
    }
  },

  async "a value that the sink cannot hold blocks, and is no dead letter"(m) {
    const table = "create type mood as enum ('ok'); create table t (id int primary key, v mood)";
    await Promise.all([m.from(table), m.to(table)]);
    await m.from("insert into t values (1, 'ok'), (2, 'ok')");
    await m.apply({}, { create: false });
    await m.equal();
    await m.from("alter type mood add value 'new'");
    await m.from("update t set v = 'new'; delete from t where id = 2");
    await m.says(/table t refuses a change: invalid input value for enum/);
    await m.to("alter type mood add value 'new'");
    await m.equal();
    assert.equal((await m.mirrors.api(`pipelines/${m.name}`)).dead_letters, 0);
  },

  async "a replayed change brings no old value back"(m) {
    await m.from(T);
    await m.to("create table t (id int primary key, v text unique)");
    await m.apply();
    await m.equal();
    await m.from("insert into t values (4, 'a'), (5, 'b'), (6, 'c')");
    await m.says(/table t has refused changes.*--repair/);
    await m.from("update t set v = 'new' where id = 4; delete from t where id = 5");
    await m.equal("select * from t where id < 6 order by 1");
    await m.to("alter table t drop constraint t_v_key");
    assert.equal((await m.mirrors.cli("dead", "replay", m.name)).code, 0);
    await m.equal();
  },

  async "cascades, triggers and heirs of the sink change no row"(m) {
    const tables = `create table t (id int primary key, n int);
      create table c (id int primary key, t int references t on delete cascade on update cascade, big text);
      create function bump() returns trigger language plpgsql as 'begin new.n = new.n + 1; return new; end';
      create trigger bump before insert or update on t for each row execute function bump();
      create table h (id int primary key)`;
    await m.from(
      `${tables}; insert into t values (1, 0); insert into c values (1, 1, ${LARGE}); insert into h values (1)`,
    );
    await m.to(`${tables}; create table heir () inherits (h); insert into heir values (1)`);
    await m.apply({ tables: ["t", "c", "h"] }, { create: false });
    await m.equal("select * from only h");
    await m.from("delete from h; truncate h; update t set id = 2");
    await m.equal();
    await m.equal("select * from c");
    assert.deepEqual(await m.to("select * from h"), ["1"]);
  },

  async "a deferrable key, and an identity without a primary key"(m) {
    const tables =
      `create table t (id int primary key deferrable, v text); alter table t replica identity full;
      create table i (id int not null unique); alter table i replica identity using index i_id_key`;
    await m.from(
      `${tables}; insert into t values (1, 'a'), (2, 'a'), (3, 'c'); insert into i values (1)`,
    );
    await m.to(tables);
    await m.apply({ tables: ["t", "i"] }, { create: false });
    await m.equal();
    await m.from("update t set id = id + 1; update i set id = 2");
    await m.equal();
    await m.equal("select * from i");
  },

  async "two tables with one target are refused"(m) {
    await m.from(
      "create schema eu; create schema us; create table eu.t (id int primary key); create table us.t (id int primary key)",
    );
    await m.apply({ tables: ["eu.t", "us.t"] });
    await m.says(/tables eu.t and us.t both go to table t .*metadata.schema/);
  },

  async "tables that share a target through a transform keep each other's rows"(m) {
    await m.from(`${T}; create table u (like t including all); insert into u values (9, 'u')`);
    await m.apply({ tables: ["t", "u"] }, { table: "t" }, { steps: [{ set: { seen: "true" } }] });
    const both = [
      "select id from t union select id from u order by 1",
      "select id from t order by 1",
    ] as const;
    await m.equal(...both);
    await m.post("reread", { table: "t" });
    await m.says(/rows that table public.t has lost can remain.*other tables/);
    assert.equal((await m.post("verify", { repair: true })).equal, false);
    await m.equal(...both);
  },

  async "a column takes the name of one that was dropped or renamed"(m) {
    await m.from(`${T}; alter table t add w text default 'w', add n int default 1`);
    await m.apply();
    await m.equal();
    await m.from(
      "alter table t drop v, drop n; alter table t rename w to x; alter table t add w text",
    );
    await m.equal("select id, x, w from t order by 1");
    assert.equal((await m.post("verify")).equal, true);
    await m.from("alter table t add v text, add n text; insert into t (id, n) values (4, '007')");
    await m.equal("select id, v, n from t order by 1");
    await m.says(/column \W*v\W* of table \S+ had the values of a dropped column/);
    await m.equal(COLUMNS);
  },

  async "a key gets another type in two sinks"(m) {
    const path = join(m.mirrors.folder, "keys.db");
    const sink = { ...ROUTED, create: true };
    await m.from(`create table t (id text primary key); insert into t values (upper(md5('')))`);
    await m.apply({}, {}, {
      sink: undefined,
      sinks: [
        { id: "server", postgres: { url: m.mirrors.urlOf(`${m.name}_to`), ...sink } },
        { id: "file", sqlite: { path, ...sink } },
      ],
    });
    await m.equal();
    assert.equal((await m.post("verify")).equal, true);
    await m.from("alter table t alter id type uuid using id::uuid");
    await m.equal();
    await waitForEndOfRead(m);
    assert.equal((await m.post("verify")).equal, true);
    using database = new DatabaseSync(path, { timeout: 10_000 });
    const keys = () => database.prepare("select id from t").all().map(({ id }) => id);
    assert.deepEqual(keys(), await m.from("select id from t"));
    // Its delete also reaches the sink whose column cannot hold the key.
    database.exec("insert into t values ('no uuid')");
    assert.equal((await m.post("verify", { repair: true })).tables[1].repaired, 1);
    database.exec("insert into t select upper(id) from t");
    assert.match((await m.post("verify")).tables[1].problem, /two rows for the key/);
  },

  async "pipelines share a table if their targets are equal, however they are written"(m) {
    await m.from(`${T}; create schema s; create table s.t (like t including all);
      insert into s.t values (9, 's')`);
    await m.to("create schema s");
    const table = "${record.metadata.schema}.${record.metadata.table}";
    const applyOther = (table: string) =>
      m.apply({ tables: ["s.t"] }, { table }, {}, `${m.name}_other`);
    await m.apply({ tables: ["public.t"] }, { table });
    await m.equal();
    try {
      await applyOther(table);
      await m.equal("table s.t");
      assert.equal((await m.post("verify")).equal, true);
      await applyOther("t");
      await m.from("update s.t set v = 'moved'");
      const both = ["table t union table s.t order by 1", "table t order by 1"] as const;
      await m.equal(...both);
      await m.post("reread", { table: "t" });
      await m.says(/rows that table public.t has lost can remain.*other tables/);
      await m.equal(...both);
    } finally {
      await m.mirrors.api(`pipelines/${m.name}_other?force=true`, undefined, "DELETE");
    }
  },

  async "a table that is dropped in the sink is filled again"(m) {
    await m.from(T);
    await m.apply();
    await m.equal();
    await m.to("drop table t");
    await m.from("insert into t values (4)");
    await m.equal();
    await waitForEndOfRead(m);
    await m.to("drop table t");
    assert.match((await m.post("verify")).tables[0].problem, /no table t; .*`reread \w+ public.t`/);
  },

  async "a column that is new to a table without a note gets the values of all rows"(m) {
    await m.from(T);
    await m.apply({}, { table: "t" });
    await m.equal();
    await waitForEndOfRead(m);
    // As 0.3.0 leaves it, if the column is added during the upgrade.
    await m.to("alter table t drop v; drop table conveyor_tables");
    await m.apply();
    await m.from("insert into t values (4, 'd')");
    await m.equal();
  },

  async "a column that makes times of the source's strings blocks, and names its remedy"(m) {
    await m.to(`create table t (id int primary key, v timestamptz);
      comment on column t.v is 'Created for the field v'`);
    await m.from(`create table t (id int primary key, v text);
      insert into t values (1, '2026-02-01T00:00:00+02:00')`);
    await m.apply();
    await m.to(await m.says(/column "v" of table t .*run `(alter [^`]+)`/));
    await m.equal();
    await until("no warning", async () => !/column "v"/.test(await m.status()) || undefined);
  },

  async "a user's column that makes times of the source's strings keeps its type"(m) {
    await m.to("create table t (id int primary key, v timestamptz)");
    await m.from(`create table t (id int primary key, v text);
      insert into t values (1, '2026-02-01T00:00:00+02:00')`);
    await m.apply();
    await m.says(/column "v" of table t .*add t.v to the sink's convert/);
    await m.apply({}, { convert: { "t.v": "none" } });
    await m.from("insert into t values (2, '2026-02-02T00:00:00Z')");
    await m.equal("select id, v::timestamptz::text from t order by 1");
    await until("no warning", async () => !/column "v"/.test(await m.status()) || undefined);
  },

  async "SQLite follows migrations, and is verified"(m) {
    const path = join(m.mirrors.folder, "copy.db");
    await m.from(
      `${T}; alter table t add at timestamptz default now(), add n numeric default 1.10, add b bool default true`,
    );
    await m.apply({}, {}, { sink: { sqlite: { path, ...ROUTED, create: true } } });
    const has = (select: string, rows: string) =>
      until(select, () => {
        try {
          using database = new DatabaseSync(path, { readOnly: true });
          return database.prepare(select).all().map(Object.values).join(" ") === rows || undefined;
        } catch {
          return undefined;
        }
      });
    await has("select id, v from t", "1,a 2,b 3,c");
    await m.from(
      `alter table t rename v to w; alter table t alter w type int using id * 2, add shop int default 1,
      drop constraint t_pkey, add primary key (shop, id); insert into t (id, w, shop) values (1, 0, 2)`,
    );
    await has("select shop, id, w from t order by 1, 2", "1,1,2 1,2,4 1,3,6 2,1,0");
    await waitForEndOfRead(m);
    assert.equal((await m.post("verify")).equal, true);
    using database = new DatabaseSync(path, { timeout: 10_000 });
    database.exec("update t set n = 2 where id = 2; insert into t (shop, id) values (9, 9)");
    const [{ differing, repaired }] = (await m.post("verify", { repair: true })).tables;
    assert.deepEqual([differing, repaired], [2, 2]);
  },
};
