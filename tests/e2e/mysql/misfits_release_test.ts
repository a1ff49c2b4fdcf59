// Schemas and values of MySQL that PostgreSQL cannot take as they are.

import assert from "node:assert/strict";
import type { MysqlMirror } from "../../support/mysql/mirror.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { waitForEndOfRead } from "../mirror/cases.ts";
import { type Case, testMirrors } from "./mirror_steps.ts";

const LAX = "set sql_mode = '', time_zone = '+00:00'";
const DATES = `${LAX};
  create table t (id int primary key, d date not null, at datetime(3) not null, ts timestamp null);
  insert into t values (1, '2026-03-01', '2026-03-01 12:00:00.5', '2026-03-01 12:00:00')`;
const ZERO = "'0000-00-00'";

async function verified(m: MysqlMirror, table = "t"): Promise<void> {
  await m.equal(`select count(*) from ${table}`);
  await waitForEndOfRead(m);
  const verification = await m.post("verify");
  assert(verification.equal, JSON.stringify(verification));
}

async function checkZeroDates(m: MysqlMirror): Promise<void> {
  await m.from(`${DATES}, (2, '2021-00-00', ${ZERO}, ${ZERO});
    create table bare (d date); insert into bare values (${ZERO}), ('2021-03-00')`);
  await m.apply({ tables: ["t", "bare"], zeroDates: null });
  await m.equal("select count(*) from bare");
  await m.from(
    `${LAX}; insert into t values (3, ${ZERO}, ${ZERO}, ${ZERO}); delete from bare limit 1`,
  );
  await m.equal("select count(*) from bare");
  await m.to("delete from t where id = 2");
  await m.post("reread", { table: "t" });
  await verified(m);
  assert.deepEqual(await m.to("select count(d), count(at), count(ts) from t"), ["1,1,1"]);
}

const CASES: Record<string, Case> = {
  "zero dates become null in PostgreSQL": ["mysql", "postgres", checkZeroDates],
  "zero dates become null in MySQL": ["mysql", "mysql", checkZeroDates],
  "zero dates block until they are corrected, or read as null": ["mysql", "postgres", async (m) => {
    await m.from(
      `${DATES}, (2, ${ZERO}, now(), null), (3, now(), ${ZERO}, null), (4, now(), ${ZERO}, null)`,
    );
    await m.apply();
    await m.says(
      /field "d" is "0000-00-00", in the row \{"id":2\}; give the source `zeroDates: null`/,
    );
    await m.from("update t set d = now() where id = 2");
    await m.says(/field "at" is .*, in the row \{"id":3\}/);
    await m.apply({ zeroDates: null });
    await verified(m);
  }],
  "zero dates verify equal after the statements of the messages": [
    "mysql",
    "postgres",
    async (m) => {
      await m.from(`${DATES}, (2, ${ZERO}, ${ZERO}, ${ZERO});
      create table a (id int primary key, took time); insert into a values (1, '-30:00:00')`);
      await m.apply({ tables: ["a", "t"] });
      for (const name of ["took", "d", "at", "ts"]) {
        await m.to(await m.says(new RegExp(`field "${name}" is .*run \`(.*?)\``)));
      }
      await verified(m);
    },
  ],
  "a name that no column can have blocks until it is renamed": ["mysql", "postgres", async (m) => {
    const long = "я".repeat(32);
    await m.from(`create table t (id int primary key, xmin int, ${long} int);
      insert into t values (1, 2, 3)`);
    await m.apply();
    await m.says(/cannot be mirrored: "xmin" cannot be a column.*`rename` step/);
    await m.apply({}, {}, { steps: [{ rename: { xmin: "x_min" } }] });
    await m.says(/cannot be mirrored: "яя/);
    await m.apply({}, {}, { steps: [{ rename: { xmin: "x_min", [long]: "ya" } }] });
    await verified(m);
  }],
  "an online schema change leaves the copy in place": ["mysql", "postgres", async (m) => {
    await m.from("create table t (id int primary key); insert into t values (1), (2)");
    await m.apply({ tables: undefined });
    await verified(m);
    await m.to("create view seen as table t");
    await m.from(`create table _t_new (id int primary key, n int);
      insert into _t_new select id, 7 from t`);
    await verified(m, "_t_new");
    await m.from(`rename table t to _t_old, _t_new to t; insert into _t_old values (9);
      insert into t values (3, 7); delete from t where id = 1`);
    await m.equal("select id from t order by 1", "table seen order by 1");
    await verified(m, "_t_old");
    await m.from("rename table t to u; insert into u values (4, 7)");
    await m.equal("select id from u order by 1", "table seen order by 1");
  }],
};

testWithMysql("mirrors of ordinary schemas", (t, server) => testMirrors(t, server, CASES));
