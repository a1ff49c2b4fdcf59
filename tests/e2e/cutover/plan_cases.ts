// What a mirror names before its first row, and that each remedy works.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { runProgram } from "../../support/nodes.ts";
import { ROUTED, type TestMirror } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { waitForEndOfRead } from "../mirror/cases.ts";
import { assertHas, cutover, expectInTarget } from "./move.ts";

const ALL = { tables: undefined };
const OWN = { create: false };
const PAIRS = "select g, u, n from t order by 1, 2";
const JOIN_TABLE = "create table t (g int not null, u int not null, n int, unique (g, u))";

/** Gives the target to a role without further privileges, and returns its URL. */
export async function createOwner(m: TestMirror, schema: string): Promise<string> {
  await m.to(
    `create role ${m.name} login; alter database ${m.name}_to owner to ${m.name}; set role ${m.name}; ${schema}`,
  );
  return m.mirrors.urlOf(`${m.name}_to`).replace("postgres@", `${m.name}@`);
}

async function dryRun(m: MysqlMirror, source: object, sink: object): Promise<string[]> {
  const spec = {
    source: { mysql_changes: { url: m.server.urlOf(`${m.name}_from`), ...source } },
    sink: { postgres: { url: m.mirrors.urlOf(`${m.name}_to`), ...ROUTED, ...sink } },
  };
  const file = join(m.mirrors.folder, `${m.name}.yaml`);
  const head = { apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: m.name } };
  await Deno.writeTextFile(file, JSON.stringify({ ...head, spec }));
  const { code, stdout, stderr } = await m.mirrors.cli("apply", "-f", file, "--dry-run");
  assert.equal(code, 0, stdout + stderr);
  return stdout.split("\n").filter((it) => it.startsWith("  obstacle: "));
}

async function changePairs(
  m: MysqlMirror,
  apply: () => Promise<void>,
  equal = () => m.equal(PAIRS),
): Promise<void> {
  await m.from(`${JOIN_TABLE}; insert into t values (1, 1, 0), (1, 2, 0), (2, 1, 0)`);
  await apply();
  await equal();
  await m.from(
    "update t set n = 1 where u = 2; delete from t where g = 2; update t set u = 3 where u = 1",
  );
  await equal();
  assert.equal((await m.post("verify")).equal, true);
}

export const PLAN_CASES: Readonly<Record<string, (m: MysqlMirror) => Promise<void>>> = {
  async "a remedy has the target's letter case, and several bits need an integer"(m) {
    await m.from(`create table t (Id int primary key, Fax text, one bit(1), two bit(2));
      insert into t values (1, 'x', 1, 2)`);
    await m.to("create table t (id int primary key, one bit(1), two bit(2))");
    const obstacles = (await dryRun(m, {}, OWN)).join("\n");
    assert.match(obstacles, /add column "fax" text/);
    assert.match(obstacles, /"two".* give the column an integer type/);
    assert.doesNotMatch(obstacles, /"one"/);
    await m.to("alter table t add fax text, alter two type int using two::int");
    await m.apply({}, OWN);
    await m.equal("select Id, Fax, two + 0 from t");
  },

  async "all obstacles are listed before the first row, also by a dry run"(m) {
    const names = [
      "absent",
      "fine",
      "hibernate_sequence",
      "keyless",
      "narrow",
      "needy",
      "rounding",
      "seeded",
      "timed",
    ];
    for (const name of names) {
      await m.from(
        `create table ${name} (id int primary key, v bigint); insert into ${name} values (1, 2)`,
      );
    }
    await m.to(
      `create table fine (id int primary key, v bigint); create sequence hibernate_sequence;
      create table keyless (id int, v bigint); create unique index on keyless (id) where v > 0;
      create table narrow (id int primary key); create table needy (like fine including all, w int not null);
      create table rounding (id int primary key, v real); create table timed (id int primary key, v interval);
      create table seeded (like fine including all); insert into seeded values (9, 9)`,
    );
    const patterns = [
      /rows from before the mirror in table seeded,/,
      /there is no table absent/,
      /hibernate_sequence is a sequence/,
      /keyless.* add primary key/,
      /narrow.* add column/,
      /needy needs a value for "w"/,
      /rounding.* type bigint/,
      /add timed.v to the sink's convert/,
    ];
    const listed = await dryRun(m, { targetRows: "refuse" }, {});
    assertHas(listed.join("\n"), patterns);
    await m.apply({ ...ALL, targetRows: "refuse" }, OWN);
    assertHas(await m.says(/the target has 8 obstacles: .*/s), patterns);
    assert.deepEqual(await m.to("table fine"), []);

    for (const line of listed) await m.to(/run `(.+?)`/.exec(line)?.[1] ?? "select");
    await m.to("alter table needy alter w set default 0");
    const source = { ...ALL, targetRows: "replace", exclude: ["hibernate_sequence"] };
    const sink = { ...OWN, convert: { "timed.v": "seconds" } };
    assert.deepEqual(await dryRun(m, source, sink), []);
    await m.apply(source, sink);
    assert.match(await cutover(m), /8 tables with 8 rows verified/);
  },

  async "an obstacle that no row meets is only a warning, and exclude ends its later block"(m) {
    await m.from(
      `create table a (id int primary key); create table t (id int primary key, unused int);
      insert into t (id) values (1)`,
    );
    await m.to("create table t (id int primary key)");
    await m.apply(ALL, OWN);
    await m.equal("select id from t");
    assertHas(await m.status(), [/there is no table a/, /add column.*unused/]);
    await m.from("begin; insert into a values (1), (2); insert into t (id) values (2); commit");
    const read = () => m.mirrors.api(`pipelines/${m.name}`);
    await until("a block", async () => (await read()).stages.at(-1).blocked_by || undefined);
    await m.apply({ ...ALL, exclude: ["a"] }, OWN);
    await m.from("insert into t (id) values (3)");
    await m.equal("select id from t order by 1");
    await waitForEndOfRead(m);
    const { stdout } = await m.mirrors.cli("describe", "pipeline", m.name);
    assertHas(stdout, [/3 delivered, 2 filtered/, /\.a were filtered out/]);
  },

  async "a dry run says that it cannot read a database"(m) {
    await m.from(JOIN_TABLE);
    const listed = await dryRun(m, {}, { url: m.mirrors.urlOf("missing") });
    assert.match(listed.join(), /the tables were not compared: .*does not exist/);
  },

  async "a deferrable unique index beside another primary key is the key"(m) {
    await m.to(
      "create table t (own serial primary key, g int, u int, n int, unique (u, g) deferrable)",
    );
    await changePairs(m, () => m.apply({}, OWN));
  },

  async "a unique index is the key in MySQL"({ mirrors, server }) {
    await using m = await MysqlMirror.create(mirrors, server, "joined", "mysql", "mysql");
    await m.to(JOIN_TABLE);
    await changePairs(m, () => m.apply({}, OWN));
  },

  async "a unique index is the key in SQLite"(m) {
    const path = join(m.mirrors.folder, "joined.db");
    using file = new DatabaseSync(path);
    file.exec(`pragma busy_timeout = 5000; ${JOIN_TABLE}`);
    const read = () => file.prepare(PAIRS).all().map(Object.values).join();
    const equal = async () =>
      void await until(
        "equal rows",
        async () => read() === (await m.from(PAIRS)).join() || undefined,
      );
    await changePairs(m, () => m.apply({}, {}, { sink: { sqlite: { path, ...ROUTED } } }), equal);
  },

  async "a role that cannot turn foreign keys off moves tables that refer to each other"(m) {
    const schema =
      `create table a (id int primary key, b int); create table b (id int primary key, a int);
      create table tree (id int primary key, up int, foreign key (up) references tree (id));
      alter table a add foreign key (b) references b (id); alter table b add foreign key (a) references a (id)`;
    const rows = (id: number) =>
      `insert into a values (${id}, null); insert into b values (${id}, ${id}); update a set b = id`;
    await m.from(`${schema}; ${rows(1)}; insert into tree values (2, null), (1, 2)`);
    const url = await createOwner(m, `${schema} deferrable initially deferred; ${rows(9)}`);
    const keys =
      "select conname, pg_get_constraintdef(oid) from pg_constraint where contype = 'f' order by 1";
    const before = await m.to(keys);
    await m.apply({ ...ALL, targetRows: "replace" }, { ...OWN, url });
    const drop = await m.says(/cannot turn them off; .* or else run `(.+?)` now/);
    const restore = await m.says(/`([^`]+)` when the application has stopped/);
    assert.deepEqual(await m.to("table a"), ["9,9"]);
    await m.to(`set role ${m.name}; ${drop}`);
    await m.equal("select * from a");
    await cutover(m, "--prepare", "--strict", "--incremental");
    await m.from(rows(2));
    await m.to(`set role ${m.name}; ${restore}`);
    assert.match(await cutover(m, "--strict", "--incremental"), /can start on the target/);
    for (const table of ["a", "b", "tree"]) await m.equal(`select * from ${table} order by 1`);
    assert.deepEqual(await m.to(keys), before);
  },

  async "such a role is stopped only by a row that refers to a later one"(m) {
    const schema =
      "create table t (id int primary key, up int, foreign key (up) references t (id))";
    await m.from(`${schema}; insert into t values (2, null), (1, 2), (3, 2)`);
    await m.apply({}, { ...OWN, url: await createOwner(m, schema) });
    await until(
      "a block",
      async () =>
        (await m.mirrors.api(`pipelines/${m.name}`)).stages[0].blocked_by.match(
          /foreign keys of t/,
        ) ?? undefined,
    );
    await m.from("update t set up = null where id = 1");
    await m.equal("select * from t order by 1");
  },

  async "a key of convert that selects nothing is named, and tinyint(1) can be unsigned"(m) {
    await m.from(
      "create table t (id int primary key, live tinyint(1) unsigned); insert into t values (1, 1)",
    );
    await m.apply({}, { convert: { "job.took": "seconds" } });
    const unused = /convert has job.took, but the source has no such/;
    await m.says(unused);
    assertHas(await cutover(m, "--prepare", "--strict"), [
      unused,
      /smallint for tinyint\(1\) in live/,
    ]);
    await m.apply({}, { convert: { "tinyint(1)": "boolean" } });
    await until("no warning", async () => !/convert has/.test(await m.status()) || undefined);
    await cutover(m, "--prepare");
    await m.from("insert into t values (2, 0)");
    await cutover(m, "--strict");
    await expectInTarget(m, [["select live from t order by id", "true false"]]);
  },

  async "copy --replace and cutover advance or name the same sequences"(m) {
    const table = "create table t (id int primary key)";
    await m.from(`${table}; insert into t values (7)`);
    await m.to(`${table}; create sequence t_id_seq; create sequence shared_seq`);
    const urls = [m.server.urlOf(`${m.name}_from`), m.mirrors.urlOf(`${m.name}_to`)];
    const { code, stderr } = await runProgram(["copy", ...urls, "--replace"]);
    assert.equal(code, 0, stderr);
    assert.deepEqual(stderr.match(/\w+_seq/g), ["shared_seq"]);
    await expectInTarget(m, [["select nextval('t_id_seq')", "8"], [
      "alter sequence t_id_seq restart",
      "",
    ]]);
    await m.apply({}, OWN);
    assert.deepEqual((await cutover(m)).match(/\w+_seq/g), ["shared_seq"]);
    await expectInTarget(m, [["select nextval('t_id_seq')", "8"]]);
  },
};
