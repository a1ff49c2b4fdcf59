// Statements whose words mislead, and tables that a snapshot or the log does not serve.

import assert from "node:assert/strict";
import { forEachAtOnce } from "../../../lib/base/concurrency.ts";
import { tableHash } from "../../../lib/connectors/mysql/binlog/stable_ids.ts";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import type { TestMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { waitForEndOfRead } from "../mirror/cases.ts";
import { openChanges, series } from "./changes_steps.ts";

const T = `create table t (id int primary key, v varchar(20));
  insert into t values (1, 'a'), (2, 'b'), (3, 'c')`;
const ALL = "select * from t order by 1";

async function start(m: MysqlMirror, statements: string, source = {}): Promise<void> {
  await m.from(statements);
  await m.apply(source);
  await m.equal(ALL);
  await waitForEndOfRead(m);
}

/** Resolves when the mirror has all earlier changes. */
async function passMarker(m: MysqlMirror, id: number): Promise<void> {
  await m.from(`insert into t (id) values (${id})`);
  await m.equal(`select id from t where id = ${id}`);
}

const CASES: Record<string, (m: MysqlMirror) => Promise<void>> = {
  async "old rows get the value of a new column, however it is written"(m) {
    await start(m, T);
    for (
      const statement of [
        "alter table t add a int default -1",
        "alter table t add b decimal(2,1) default .5",
        "alter table t add partition_no int not null default 7",
        "alter table t add c int default 3; alter table t alter c drop default",
        String.raw`set sql_mode = 'NO_BACKSLASH_ESCAPES';
          alter table t add d varchar(9) comment 'C:\', add x int not null default 5 comment 'n'`,
      ]
    ) {
      await m.from(statement);
      await m.equal(ALL);
    }
  },

  async "an index and a column without values cause no new read"(m) {
    await start(m, T);
    await m.to("update t set v = 'kept' where id = 3");
    await m.from("alter table t add index (v); alter table t comment 'c'; alter table t add n int");
    await passMarker(m, 4);
    await waitForEndOfRead(m);
    assert.deepEqual(await m.to("select v, n from t where id = 3"), ["kept,"]);
  },

  async "the rows of a value that a list of partitions has lost are deleted"(m) {
    await start(m, `${T}; alter table t partition by list (id) (partition p values in (1, 2, 3))`);
    await m.from("alter table t reorganize partition p into (partition p values in (1, 2))");
    await m.equal(ALL);
  },

  async "the truncate of a temporary table empties no copy"(m) {
    await start(m, T);
    await m.from(
      "set binlog_format = 'STATEMENT'; create temporary table t (i int); truncate t",
    );
    await passMarker(m, 4);
    await m.equal(ALL);
  },

  async "a statement is read in the character set of its client"(m) {
    await start(m, `${T}; create table заказы like t; insert into заказы values (1, 'a')`, {
      tables: undefined,
    });
    await m.equal("select * from заказы");
    await using client = await m.server.connect(`${m.name}_from`, "CP1251_GENERAL_CI");
    await client.run("truncate заказы");
    await m.equal("select * from заказы");
  },

  async "patterns select tables, and one that cannot be read holds up no other"(m) {
    await m.from(`${T}; create table tmp like t; create table u like t; create view v as select 1;
      alter table t add w int as (id * 2) virtual`);
    await m.apply({ tables: ["t*", "v", "x*"], exclude: ["*mp"] });
    await m.equal("select id, v from t order by 1");
    await m.says(/\.v is left out: .*is not a table/);
    await m.says(/no table matches x\*/);
    await m.says(/lack the virtual columns \w+\.t\.w/);
    await m.from("create table x1 like u; insert into x1 values (1, 'a')");
    await m.equal("select * from x1");
    assert.doesNotMatch(await m.status(), /no table matches/);
    assert.deepEqual(await m.to("select to_regclass('tmp'), to_regclass('u')"), [","]);
    const { equal, tables } = await m.post("verify");
    assert.deepEqual([equal, tables.map((it: { problem: string }) => it.problem !== "")], [false, [
      false,
      false,
      true,
    ]]);
  },

  async "a user who may not see all tables gets a warning"(m) {
    const user = `${m.name}_user`;
    await m.from(`${T}; create table u like t; create user ${user}@'127.0.0.1';
      grant replication slave, replication client on *.* to ${user}@'127.0.0.1';
      grant select on t to ${user}@'127.0.0.1'`);
    await m.apply({ url: m.server.urlOf(`${m.name}_from`, user), tables: undefined });
    const grant = await m.says(/left out without a word.*`(grant select .*)`, or/);
    await m.equal("select id, v from t order by 1");
    assert.match((await m.post("verify")).tables.at(-1).problem, /may not read.*`grant select/);
    await m.from(grant);
    await m.whileStopped(() => m.from("insert into u values (1, 'a')"));
    await m.equal("select * from u");
  },

  async "renamed tables are not read again when others are renamed"(m) {
    await start(m, `${T}; create table u0 like t`, { tables: undefined });
    await m.from("alter table t rename column v to w");
    await m.equal("select id, w from t order by 1");
    await waitForEndOfRead(m);
    await m.to("update t set w = 'kept' where id = 3");
    await m.from(Array.from({ length: 12 }, (_, i) => `rename table u${i} to u${i + 1}`).join(";"));
    await passMarker(m, 4);
    await waitForEndOfRead(m);
    assert.deepEqual(await m.to("select w from t where id = 3"), ["kept"]);
  },

  async "the lag rises while the sink refuses the first rows"(m) {
    await m.from(`set sql_mode = ''; create table t (id int primary key, d date);
      insert into t values (1, 0)`);
    await m.apply();
    await until("a lag", async () => {
      const { stages: [{ log_lag: lag }] } = await m.mirrors.api(`pipelines/${m.name}`);
      return lag?.ms > 2_000 || undefined;
    }, { everyMs: 200 });
  },

  async "tables whose names have the same hash are both read"(m) {
    const [a, b] = findCollision(`${m.name}_from`);
    await start(m, `${T}; create table ${a} like t; insert into ${a} values (1, 'a')`, {
      tables: undefined,
    });
    await m.from(`create table ${b} like t; insert into ${b} values (2, 'b');
      insert into ${a} values (3, 'c')`);
    await m.equal(`select * from ${a} union all select * from ${b} order by 1`);
  },

  async "a MyISAM table without a key has each row once, also under inserts"(m) {
    await m.from(
      `create table a (id int primary key); insert into a select n from ${series(20_000)};
      create table k (n int) engine = MyISAM`,
    );
    await using writer = await m.server.connect(`${m.name}_from`);
    await using source = openChanges(m.server.urlOf(`${m.name}_from`), ["a", "k"]);
    source.start();
    let count = 0;
    const rowsOfK = () => source.lines.filter((it) => it.includes(" k "));
    await until("changes after the rows", async () => {
      await writer.run(`insert into k values (${++count})`);
      return source.records.at(-1)?.metadata?.get("op") === "insert" || undefined;
    }, { everyMs: 1 });
    await until("the last row", () => rowsOfK().at(-1)?.endsWith(`:${count}}`) || undefined);
    assert.equal(rowsOfK().slice(rowsOfK().lastIndexOf("truncate k {}") + 1).length, count);
  },

  async "rows that a savepoint takes back block a source, also after a restart"(m) {
    await m.from(T);
    const source = openChanges(m.server.urlOf(`${m.name}_from`), ["t"]);
    await source.read();
    await m.from(`begin; insert into t values (5, 'e'); savepoint a; insert into t values (6, 'f');
      create temporary table x (i int); rollback to a; commit`);
    if (m.server.flavor === "MySQL") {
      return assert.deepEqual(await source.read(), ['insert t {"id":5,"v":"e"}']);
    }
    for (const _ of [1, 2]) {
      await assert.rejects(source.read(), /takes back rows.*temporary tables/);
    }
  },

  async "a system-versioned table and a sequence are named, and the others flow"(m) {
    if (m.server.flavor === "MySQL") return;
    await start(m, T, { tables: undefined });
    await m.from("create table h (id int primary key) with system versioning; create sequence s");
    await m.says(/\.h is left out: .*system-versioned/);
    await m.says(/the sequences \w+\.s are not read/);
    await passMarker(m, 4);
  },
};

/** Mirrors to PostgreSQL. The cases mostly wait, so several run at once. CASE=TEXT selects some. */
export function testStatements(
  t: Deno.TestContext,
  mirrors: TestMirrors,
  server: TestMysql,
): Promise<void> {
  const chosen = Object.entries(CASES).filter(([name]) =>
    new RegExp(Deno.env.get("CASE") ?? "").test(name)
  );
  return forEachAtOnce([...chosen.entries()], 6, async ([i, [name, body]]) => {
    const fn = async () => {
      await using m = await MysqlMirror.create(mirrors, server, `s${i}`, "mysql", "postgres");
      await body(m);
    };
    await t.step({ name, fn, sanitizeOps: false, sanitizeResources: false, sanitizeExit: false });
  });
}

function findCollision(schema: string): readonly [string, string] {
  const names = new Map<number, string>();
  for (let i = 0;; i++) {
    const name = `c${(i * 2_654_435_761).toString(36)}`;
    const other = names.get(tableHash({ schema, name }));
    if (other !== undefined) return [other, name];
    names.set(tableHash({ schema, name }), name);
  }
}
