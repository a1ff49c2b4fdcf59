import assert from "node:assert/strict";
import type { TestMirror } from "../../support/postgres/mirror.ts";
import { type Cases, LARGE, T, waitForEndOfRead } from "./cases.ts";

function applyFilter(m: TestMirror, where: string, tables = ["t"], ...rest: object[]) {
  return m.apply({ tables }, {}, { steps: [{ filter: { where, deletes: true } }, ...rest] });
}

function equalWhere(m: TestMirror, where: string): Promise<void> {
  return m.equal(
    `select t::text from t where ${where} order by 1`,
    "select t::text from t order by 1",
  );
}

export const FILTER_CASES: Cases = {
  async "deletes pass a lookup, and verify leaves out its field"(m) {
    await m.from(
      `${T}; create table names (v text, name text); insert into names values ('a', 'A')`,
    );
    const postgres = { url: m.mirrors.urlOf(`${m.name}_from`), table: "names" };
    const lookup = { postgres, column: "v", key: "record.json.v", into: "found", missing: null };
    await m.apply({ tables: ["t"] }, {}, { steps: [{ lookup }] });
    const both = [
      "select concat(id, v, name) from t left join names using (v) order by 1",
      "select concat(id, v, found->>'name') from t order by 1",
    ] as const;
    await m.equal(...both);
    await m.from("delete from t where id = 1; update t set v = 'a' where id = 2");
    await m.equal(...both);
    assert.equal((await m.post("verify")).equal, true);
    await m.to("update t set v = 'x'");
    assert.equal((await m.post("verify")).equal, false);
  },

  async "a row that stops passing a filter with deletes is deleted"(m) {
    await m.from(T);
    await applyFilter(m, 'record.json.v != "a"');
    await equalWhere(m, "v <> 'a'");
    await m.from(`update t set v = case id when 1 then 'x' else 'a' end where id < 3;
      delete from t where id = 3; insert into t values (4, 'a'), (5, 'b'), (6, 'c')`);
    await equalWhere(m, "v <> 'a'");
    await waitForEndOfRead(m);
    await applyFilter(m, 'record.json.v != "b"');
    await m.post("reread", { table: "t" });
    await equalWhere(m, "v <> 'b'");
    assert.match((await m.post("verify")).tables[0].problem, /can drop or change rows/);
    await m.from("truncate t");
    await m.equal();
    assert.doesNotMatch((await m.mirrors.cli("dead", "list", m.name)).stdout, /filter/);
  },

  async "a filter with deletes gets the large values that an update lacks"(m) {
    await m.from(`create table t (id int primary key, n int, big text);
      insert into t values (1, 0, ${LARGE}), (2, 1, ${LARGE}), (3, 1, ${LARGE})`);
    await applyFilter(m, "record.json.n > 0 && size(record.json.big) > 0");
    await equalWhere(m, "n > 0");
    await waitForEndOfRead(m);
    await m.from("update t set n = case id when 2 then 0 else 2 end");
    await equalWhere(m, "n > 0");
  },

  async "without a key, a filter with deletes keeps the twin of a row that did not pass"(m) {
    await m.from(`create table t (v text, n int); alter table t replica identity full;
      insert into t values ('a', 0), ('a', 1), ('b', 1)`);
    await applyFilter(m, "record.json.n > 0", ["t"], { keep: ["v"] });
    const both = ["select v from t where n > 0 order by 1", "select v from t order by 1"] as const;
    await m.equal(...both);
    await m.from("delete from t where n = 0; update t set n = 0 where v = 'b'");
    await m.equal(...both);
  },
};
