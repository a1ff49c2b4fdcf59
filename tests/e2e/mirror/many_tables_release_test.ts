import assert from "node:assert/strict";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { type TestMirror, testMirrors } from "../../support/postgres/mirror.ts";
import { waitForEndOfRead } from "./cases.ts";

const COUNT = 2_000;
const COLUMNS = "id int primary key, name varchar(20), price decimal(6,2), note text";

async function checkManyTables(m: TestMirror): Promise<void> {
  const names = Array.from({ length: COUNT }, (_, i) => `t${i}`);
  for (let from = 0; from < COUNT; from += 200) {
    await m.from(
      names.slice(from, from + 200)
        .map((it) => `create table ${it} (${COLUMNS}); insert into ${it} (id) values (1)`).join(
          ";",
        ),
    );
  }
  await m.apply({ tables: undefined });
  for (const name of names.toSorted().filter((_, i) => i % 250 === 249)) {
    await m.equal(`select * from ${name}`);
  }
  await waitForEndOfRead(m);
  await m.whileStopped(() =>
    m.from("alter table t7 add n int default 7; insert into t1999 (id) values (2)")
  );
  await m.equal("select * from t7");
  await m.equal("select * from t1999 order by 1");
  await m.from(`create table later (${COLUMNS}); insert into later (id) values (1)`);
  await m.equal("select * from later");
  await m.from(names.map((it) => `update ${it} set name = 'x'`).join(";"));
  await m.equal("select * from t1999 order by 1");
  const { equal, tables } = await m.post("verify");
  assert.deepEqual([equal, tables.length], [true, COUNT + 1]);
}

testMirrors("a mirror has 2,000 tables", "installed", async (t, mirrors) => {
  await t.step("of PostgreSQL", async () => {
    await using m = await mirrors.create("pg");
    await checkManyTables(m);
  });

  await t.step("of MariaDB", async () => {
    await using server = await TestMysql.start("MariaDB");
    await using m = await MysqlMirror.create(mirrors, server, "my", "mysql", "postgres");
    await checkManyTables(m);
  });
});
