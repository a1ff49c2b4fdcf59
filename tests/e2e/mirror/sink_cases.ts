import assert from "node:assert/strict";
import { type Cases, T, waitForEndOfRead } from "./cases.ts";

export const SINK_CASES: Cases = {
  async "a copy stays in place if another table takes the name of its source"(m) {
    await m.from(`${T}; create publication p for all tables`);
    await m.apply({ publication: "p" });
    await m.equal();
    await waitForEndOfRead(m);
    await m.to("create view seen as table t");
    await m.from(`create table t_new (like t including all);
      insert into t_new values (1, 'new'), (4, 'd')`);
    await m.equal("table t_new order by 1");
    await m.from("alter table t rename to a_old; alter table t_new rename to t");
    await m.equal("table t order by 1", "table seen order by 1");
    await m.equal("table a_old order by 1");
    await waitForEndOfRead(m);
    // The copy of `t_new` is of the same table, and must not be the one that follows.
    await m.from("alter table t rename to u; insert into u values (5, 'e')");
    await m.equal("table u order by 1", "table seen order by 1");
  },

  async "a pipeline with a publication shares only the tables that it fills"(m) {
    const other = `${m.name}_other`;
    await m.from(`${T}; create table u (id int primary key); insert into u values (1);
      create schema s; create table s.t (like t including all); insert into s.t values (9, 's');
      create publication p for table u`);
    try {
      await Promise.all([m.apply(), m.apply({ publication: "p" }, {}, {}, other)]);
      await m.equal("table u");
      await m.equal();
      await m.from(
        `create table staging (like t including all); insert into staging values (7, 'g');
        drop table t; alter table staging rename to t`,
      );
      await m.equal();
      assert.equal((await m.post("verify")).equal, true);
      assert.doesNotMatch(await m.status(), /other tables/);
      await m.from("alter publication p add table s.t");
      await m.equal("table t union table s.t order by 1", "table t order by 1");
      assert.match((await m.post("verify")).tables[0].problem, /_other writes to the same table/);
    } finally {
      await m.mirrors.api(`pipelines/${other}?force=true`, undefined, "DELETE");
    }
  },

  async "a sink with deletes: false keeps deleted rows"(m) {
    await m.from(T);
    await m.apply({}, { key: ["id"], deletes: false });
    await m.equal();
    await m.from("delete from t where id < 3; insert into t (id) values (9)");
    await m.equal("values (1), (2), (3), (9)", "select id from t order by 1");
  },

  async "a refused change is left out once its row is corrected in the source"(m) {
    await m.from(T);
    await m.to("create table t (id int primary key, v text check (v <> 'b'))");
    await m.apply();
    await m.says(/refuses a change.*in the row \{"id":2\}.*correct the row in the source/);
    await m.from("update t set v = 'x' where id = 2");
    await m.equal();
  },
};
