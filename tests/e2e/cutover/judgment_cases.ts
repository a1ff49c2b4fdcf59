// What stops `--prepare`, and what the last step compares with `--incremental`.

import assert from "node:assert/strict";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import type { TestMirror } from "../../support/postgres/mirror.ts";
import { type Cases, waitForEndOfRead } from "../mirror/cases.ts";
import { assertHas, cutover, expectInTarget, refused, underWrites } from "./move.ts";
import { createOwner } from "./plan_cases.ts";

const SCHEMA = `create table p (id varchar(9) primary key);
  create table t (id int primary key, p varchar(9), n int, constraint up foreign key (p) references p (id))`;
const ROWS = "select * from t order by 1";
const FLAG = "--incremental";

async function start(m: TestMirror): Promise<void> {
  await m.from(
    `${SCHEMA}; insert into p values ('a'), ('b'); insert into t values (1, 'a', 0), (2, 'a', 0), (3, 'b', 0)`,
  );
  await m.to(SCHEMA);
  await m.apply({ tables: undefined }, { create: false });
  await m.equal(ROWS);
  await waitForEndOfRead(m);
}

async function prepare(m: TestMirror): Promise<void> {
  await start(m);
  assert.match(await cutover(m, "--prepare", FLAG), /then run "cutover \w+ --incremental"/);
}

function withoutKeys(m: TestMirror, statement: string): Promise<unknown> {
  const setting = m instanceof MysqlMirror
    ? "foreign_key_checks = 0"
    : "session_replication_role = replica";
  return m.from(`set ${setting}; ${statement}`);
}

/** The cases for each source. One restarts the node, so they run one by one. */
export const JUDGMENT_CASES: Cases = {
  async "writes during --prepare, and around a restart, are compared in the last step"(m) {
    await start(m);
    const write = (i: number) =>
      `insert into t values (${10 + i}, 'a', 0); update t set n = ${i} where id = 1`;
    await underWrites(m, write, () => cutover(m, "--prepare", FLAG));
    await m.equal(ROWS);
    await m.mirrors.node.crash();
    await m.from("delete from t where id = 2");
    await m.mirrors.startNode();
    await m.equal(ROWS);
    await m.to("update t set n = -n where id = 1; insert into t values (2, 'a', 0)");
    await refused(m, /differs in 2 rows[^]*comparing the rows that have changed/, FLAG);
    await m.to("update t set n = -n where id = 1; delete from t where id = 2");
    assertHas(await cutover(m, FLAG), [
      /^2 tables with \d+ changed rows verified/m,
      /verified by --prepare, and not again/,
    ]);
    assert.deepEqual(await m.to(ROWS), await m.from(ROWS));
    await expectInTarget(m, [["select to_regclass('conveyor_cutover') is null", "true"]]);
  },

  async "only the full comparison finds a row that has changed in the target alone"(m) {
    await prepare(m);
    await m.from(
      "update t set n = 1 where id = 1; insert into p values ('c'); delete from p where id = 'c'",
    );
    await m.to("update t set n = 9 where id = 3");
    await refused(m, /differs in the row {"id":3}/);
    const { stdout, stderr } = await m.mirrors.cli("cutover", m.name, FLAG, "-o", "json");
    const { ok, compared, whole_tables, tables } = JSON.parse(stdout);
    assert.deepEqual([ok, compared, whole_tables, tables[1].rows], [true, "changes", [], 1]);
    assert.doesNotMatch(stderr, /checking the rows for foreign key/);
  },

  async "a changed child and a deleted parent are checked against the foreign key"(m) {
    await prepare(m);
    await withoutKeys(m, "update t set p = 'x' where id = 1");
    await refused(m, /rows violate foreign key up .*"x"/, FLAG);
    await withoutKeys(m, "update t set p = 'a' where id = 1; delete from p where id = 'b'");
    await refused(m, /rows violate foreign key up .*"b"/, FLAG);
    await refused(m, /rows violate foreign key up .*"b"/, "--prepare");
  },
};

export const POSTGRES_JUDGMENT_CASES: Cases = {
  async "all rows are compared after an edit, and after a --prepare that has failed"(m) {
    await prepare(m);
    await m.to("update t set n = 9 where id = 3");
    await m.apply({ tables: ["p", "t"] }, { create: false });
    await refused(m, /since the pipeline or the tables were changed[^]*{"id":3}/, FLAG);
    await refused(m, /differs in the row {"id":3}/, "--prepare", FLAG);
    await refused(m, /has not ended[^]*{"id":3}/, FLAG);
  },

  async "a truncated table is compared whole"(m) {
    await prepare(m);
    await m.from("truncate t");
    await m.equal(ROWS);
    await m.to("insert into t values (3, 'b', 0)");
    await refused(m, /differs in the row {"id":3}/, FLAG);
  },

  async "a dead letter stops --prepare"(m) {
    await start(m);
    await m.to("create unique index on t (n) where n > 0");
    await m.from("update t set n = 1");
    await refused(m, /a dead letter of table public\.t waits/, "--prepare", "--strict");
  },

  async "a counter that cannot be set stops --prepare"(m) {
    await m.from("create table t (id int primary key); create sequence s; select setval('s', 500)");
    const url = await createOwner(m, "create table t (id int primary key)");
    await m.to(`create sequence s maxvalue 9; grant select on s to ${m.name}`);
    await m.apply({}, { create: false, url });
    const { problems: [problem] } = await m.post("cutover/prepare");
    await m.to(/may not set it; run `(.+)`/.exec(problem)?.[1] ?? "?");
    await refused(m, /500 is outside of its range/, "--prepare");
    await m.to("alter sequence s no maxvalue");
    await cutover(m);
    await expectInTarget(m, [["select nextval('s')", "501"]]);
  },

  async "a lost revoke is missing, and another surplus grant is a difference"(m) {
    await start(m);
    const create = "create function f() returns int language sql as 'select 1'";
    const revoke = (end: string) =>
      `revoke connect on database ${m.name}_${end} from public; revoke execute on function f from public`;
    await m.from(`${create}; ${revoke("from")}`);
    await m.to(`${create}; grant select on t to pg_monitor`);
    await refused(
      m,
      /revocations from role public: only the target grants execute on function public.f\(\), and 1 more/,
      "--prepare",
      "--strict",
    );
    await m.to(revoke("to"));
    assert.match(
      await cutover(m, "--strict"),
      /role pg_monitor has only in the target select on table public.t/,
    );
  },
};

export const MARIADB_JUDGMENT_CASES: Cases = {
  async "tables with cascades or without a key are compared whole"(m) {
    await m.from(`create table p (id int primary key); create table bare (n int);
      create table t (id int primary key, p int, foreign key (p) references p (id) on delete cascade);
      insert into p values (1), (2); insert into t values (1, 1), (2, 2)`);
    await m.apply({ tables: undefined, acceptUnlogged: ["cascades"] });
    await cutover(m, "--prepare", FLAG);
    await m.from("delete from p where id = 1; insert into bare values (1)");
    assertHas(await cutover(m, FLAG), [
      /^2 tables with 2 rows verified whole: \w+\.bare, \w+\.t$/m,
      /^1 table with 1 changed row/m,
    ]);
    assert.deepEqual(await m.to(ROWS), ["2,2"]);
  },
};
