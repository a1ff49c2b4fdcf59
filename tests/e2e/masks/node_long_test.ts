// A node that masks or excludes the tables of a database, through their migrations.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { type TestMirror, testMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { type Cases, runCases } from "../mirror/cases.ts";

const TABLES = `create table t (id int primary key, email text); insert into t values (1, 'a@x');
  create table staff (id int primary key, email text); insert into staff values (1, 'b@x')`;
const BOTH = { tables: ["t", "staff"] };
const RENAME = "alter table t rename email to contact; insert into t values (2, 'c@x')";

const REUSE = `alter table t rename email to email_old; alter table t add email text;
  insert into t values (2, 'c@x')`;

const stars = (column: string) => `select id, repeat('*', length(${column})) from t order by 1`;

async function assertNoAddress(m: TestMirror): Promise<void> {
  assert.doesNotMatch((await m.to("select t::text from t")).join(), /@/);
}

async function linesOf(path: string, count: number): Promise<string> {
  return await until(`${count} lines`, async () => {
    const text = await Deno.readTextFile(path).catch(() => "");
    return text.split("\n").length > count ? text : undefined;
  });
}

const CASES: Cases = {
  async "a renamed column blocks the mirror until its mask is corrected"(m) {
    const apply = (column: string) =>
      m.apply(BOTH, {}, { steps: [{ mask: { columns: [`t.${column}`] } }] });
    await m.from(TABLES);
    await apply("email");
    await m.equal(stars("email"), "select * from t");
    await m.equal("select * from staff");
    await m.whileStopped(() => m.from(`insert into t values (3, 'old@x'); ${RENAME}`));
    await m.says(/table t has no column email/);
    await assertNoAddress(m);
    await apply("contact");
    await m.equal(stars("contact"), "select id, contact from t order by 1");
    await assertNoAddress(m);
    await m.from("alter table t rename contact to other; insert into t values (4, 'd@x')");
    await m.says(/table t has no column contact/);
    await assertNoAddress(m);
  },

  async "a renamed column whose name is used again blocks the mirror"(m) {
    const apply = (...columns: string[]) => m.apply(BOTH, {}, { steps: [{ mask: { columns } }] });
    await m.from(TABLES);
    await apply("t.email");
    await m.equal(stars("email"), "select * from t");
    await m.from(REUSE);
    await m.says(/table t has the new column email_old/);
    await assertNoAddress(m);
    await apply("t.email", "t.email_old");
    await m.equal(stars("email_old"), "select id, email_old from t order by 1");
  },

  async "a polled table blocks at a new column that is similar to a masked one"(m) {
    const path = join(m.mirrors.folder, `${m.name}.jsonl`);
    const url = m.mirrors.urlOf(`${m.name}_from`);
    const apply = (more: object) =>
      m.apply({}, {}, {
        source: { postgres: { url, table: "t", interval: "100ms" } },
        steps: [{ mask: { columns: ["t.email"], ...more } }],
        sink: { file: path },
      });
    await m.from(TABLES);
    await apply({});
    await linesOf(path, 1);
    await m.from(REUSE);
    await m.says(/table t has the new column email_old/);
    await m.whileStopped(() => Promise.resolve());
    await m.says(/table t has the new column email_old/);
    assert.doesNotMatch(await Deno.readTextFile(path), /@/);
    await apply({ ignore: ["t.email_old"] });
    assert.match(await linesOf(path, 2), /c@x/);
  },

  async "an edit to a table that the source lacks blocks the mirror"(m) {
    await m.from(TABLES);
    await m.apply(BOTH, {}, { steps: [{ mask: { columns: ["t.email"] } }] });
    await m.equal(stars("email"), "select * from t");
    await m.apply(BOTH, {}, { steps: [{ mask: { columns: ["client.email"] } }] });
    await m.says(/client\.email names no table/);
  },

  async "a hashed key follows updates and deletes"(m) {
    await m.from("create table t (email text primary key, n int); insert into t values ('a@x', 1)");
    const secret = join(m.mirrors.folder, "secret");
    await Deno.writeTextFile(secret, "key");
    const mask = { columns: ["t.email"], with: "hash", secret: { file: secret } };
    await m.apply({}, {}, { steps: [{ mask }] });
    await m.equal("select n from t");
    await m.from(`insert into t values ('b@x', 2), ('c@x', 3); update t set n = 4 where n = 2;
      update t set email = 'd@x' where n = 3; delete from t where n = 1`);
    await m.equal("select n from t order by 1");
    await assertNoAddress(m);
  },

  async "stars on a key block the mirror"(m) {
    await m.from("create table t (email text primary key); insert into t values ('a@x'), ('b@x')");
    await m.apply({}, {}, { steps: [{ mask: ["email"] }] });
    await m.says(/email is in the key of table t/);
  },

  async "a new column blocks a mirror that lists the clear ones"(m) {
    await m.from(TABLES);
    const mask = { columns: ["t.email"], clearColumns: ["t.id"] };
    await m.apply(BOTH, {}, { steps: [{ mask }] });
    await m.equal(stars("email"), "select * from t");
    await m.from("alter table t add work text default 'w@x'; insert into t values (2, 'c@x')");
    await m.says(/neither masked nor listed as clear: work/);
    await assertNoAddress(m);
  },

  async "a table that loses a name in fields blocks the mirror, also after a restart"(m) {
    const path = join(m.mirrors.folder, `${m.name}.jsonl`);
    await m.from(TABLES);
    await m.apply(BOTH, {}, { steps: [{ mask: ["email"] }], sink: { file: path } });
    await linesOf(path, 2);
    await m.whileStopped(() => m.from(RENAME));
    await m.says(/table t has lost email/);
    await m.whileStopped(() => Promise.resolve());
    await m.says(/table t has lost email/);
    assert.doesNotMatch(await Deno.readTextFile(path), /@/);
  },

  async "a polled table that loses a name in fields blocks"(m) {
    const path = join(m.mirrors.folder, `${m.name}.jsonl`);
    const url = m.mirrors.urlOf(`${m.name}_from`);
    await m.from(TABLES);
    await m.apply({}, {}, {
      source: { postgres: { url, table: "t", interval: "100ms" } },
      steps: [{ mask: ["email"] }],
      sink: { file: path },
    });
    await linesOf(path, 1);
    await m.from(RENAME);
    await m.says(/table t has lost email/);
    assert.doesNotMatch(await Deno.readTextFile(path), /@/);
  },

  async "an excluded table that is renamed blocks the mirror"(m) {
    await m.from(TABLES);
    await m.apply({ tables: ["*"], exclude: ["staff"] });
    await m.equal();
    await m.from("alter table staff rename to people; insert into t values (2, 'c@x')");
    await m.says(/`exclude`: staff matches no table/);
    assert.deepEqual(await m.to("select to_regclass('people')"), [""]);
  },
};

testMirrors(
  "a node reads no table whose hidden data could pass",
  "installed",
  (t, mirrors) => runCases(t, mirrors, CASES),
);
