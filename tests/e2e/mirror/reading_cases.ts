import assert from "node:assert/strict";
import { join } from "@std/path";
import { HttpApiClient } from "../../support/http_api.ts";
import { until } from "../../support/until.ts";
import { type Cases, LARGE, T } from "./cases.ts";

const rows = (count: number) =>
  `create table t (id int primary key, v text); insert into t select i, md5(i::text) from generate_series(1, ${count}) i`;
const SUM = "select count(*), sum(hashtext(t::text)) from t";

export const READING_CASES: Cases = {
  async "verify names the keys that differ while changes flow, and repairs them"(m) {
    await m.from(rows(30_000));
    await m.apply();
    await m.equal(SUM);
    let isWriting = true;
    const writes = (async () => {
      await using session = await m.mirrors.connect(`${m.name}_from`);
      for (let i = 0; isWriting; i++) {
        await session.run(`update t set v = '${i}' where id in (100, ${101 + i * 37 % 29_000});
          insert into t values (${40_000 + i}); delete from t where id = ${
          39_995 + i
        }; select pg_sleep(0.02)`);
      }
    })();
    try {
      assert.equal((await m.post("verify")).equal, true);
      await m.to(
        "update t set v = 'x' where id = 7; delete from t where id = 29999; insert into t values (-1)",
      );
      const { code, stdout } = await m.mirrors.cli("verify", m.name);
      assert.equal(code, 1);
      assert.deepEqual(stdout.match(/{.*/g)?.sort(), [
        '{"id":-1} is only in the sink',
        '{"id":29999} is missing in the sink',
        '{"id":7} differs',
      ]);
      assert.equal((await m.mirrors.cli("verify", m.name, "t", "--repair")).code, 0);
    } finally {
      isWriting = false;
      await writes;
    }
    await m.equal(SUM);
  },

  async "the first read passes the lines of COPY on, and changes follow"(m) {
    // Arrays reach COPY only as lines.
    const columns = "id int primary key, v text[]";
    await m.from(`create table t (${columns});
      insert into t select i, array['é', E'\\t' || i] from generate_series(1, 12000) i`);
    await m.to(`create table t (${columns}, via text default left(current_query(), 4))`);
    await m.apply();
    const sum = "select count(*), sum(hashtext(row(id, v)::text)) from t";
    await m.equal(sum);
    assert.deepEqual(await m.to("select bool_or(via = 'copy') from t"), ["true"]);
    await m.from("update t set v = null where id = 1; delete from t where id = 12000");
    await m.equal(sum);
  },

  async "verify says what transforms keep it from comparing"(m) {
    await m.from(T);
    await m.apply({}, {}, { steps: [{ rename: { id: "n" } }, { mask: ["v"] }] });
    await m.equal("select id from t order by 1", "select n from t order by 1");
    const api = await HttpApiClient.connect(`http://${m.mirrors.http}`);
    const { equal, tables } = await api.call("POST /api/pipelines/{id}/verify", { id: m.name });
    assert.deepEqual([equal, tables[0]?.ignored_columns], [true, ["v"]]);
    await api.call("POST /api/pipelines/{id}/reread", { id: m.name, table: "t" });
    await m.apply({}, {}, { steps: [{ filter: "record.json.id != 0" }] });
    assert.match((await m.post("verify")).tables[0].problem, /transform filter can drop/);
    await assert.rejects(m.post("reread", { table: "u" }), /reads no table .*use one of public.t/);
  },

  async "reread removes rows that are gone, and never empties the table"(m) {
    await m.from(rows(12_000));
    await m.apply();
    await m.equal(SUM);
    await m.to(
      `update t set v = 'x' where id % 1000 = 0; insert into t values (0), (20000); create table removed (id int);
      create function note() returns trigger language plpgsql as 'begin insert into removed values (old.id); return old; end';
      create trigger note before delete on t for each row execute function note(); alter table t enable always trigger note`,
    );
    assert.equal((await m.mirrors.cli("reread", m.name, "t")).code, 0);
    await m.equal(SUM);
    assert.deepEqual(await m.to("select * from removed order by 1"), ["0", "20000"]);
  },

  async "a first read holds no lock while the sink is blocked"(m) {
    await m.from(rows(60_000));
    await m.apply({}, { create: false });
    const create = await m.says(/`(create table .*?)`/);
    await m.from("set lock_timeout = '60s'; alter table t alter v set statistics 10");
    await m.to(create);
    await m.equal(SUM);
  },

  async "a migration during an interrupted first read keeps its values"(m) {
    const table = "create table u (id int primary key, n int)";
    await m.from(`${rows(60_000)}; ${table}; insert into u values (1, 1)`);
    await m.to(table);
    await m.apply({ tables: ["t", "u"] }, { create: false });
    const create = await m.says(/`(create table .*?)`/);
    await m.from("update u set n = 2");
    await m.whileStopped(() => m.from("alter table u alter n type int using 10 * n"));
    await m.to(create);
    await m.equal(SUM);
    await m.from("insert into u values (2, 2)");
    await m.equal("table u order by 1");
  },

  async "edits of the publication lose no change"(m) {
    await m.from(`${T}; create publication p for table t (id) where (id > 1)`);
    await m.apply({ publication: "p" });
    await m.equal("select id from t where id > 1", "select * from t order by 1");
    await m.from("alter publication p set table t");
    await m.equal();
    await m.from("alter publication p drop table t");
    await m.from("update t set v = 'x'; delete from t where id = 2");
    await m.from("alter publication p add table t");
    await m.equal();
    await m.from(
      "drop table t; create table t (id int primary key, v text); insert into t values (9); alter publication p add table t",
    );
    await m.equal();
  },

  async "partitions are attached, truncated and dropped"(m) {
    await m.from(
      `create table t (id int primary key) partition by list (id); create table t1 partition of t for values in (1);
      create table t2 partition of t for values in (2); create table t3 (id int primary key);
      insert into t values (1), (2); insert into t3 values (3)`,
    );
    await m.apply();
    for (
      const change of [
        "select",
        "alter table t attach partition t3 for values in (3)",
        "truncate t1",
        "drop table t2",
      ]
    ) {
      await m.from(change);
      await m.equal();
    }
  },

  async "an added table without a key has its rows once, and an idle transaction stops nothing"(m) {
    await m.from(
      `${T}; create table k (n int); alter table k replica identity full; create table heir () inherits (t)`,
    );
    await m.apply();
    await m.equal();
    await m.says(/heir inherit from public.t/);
    await using idle = await m.mirrors.connect(`${m.name}_from`);
    await idle.run("begin; select 1");
    await using writer = await m.mirrors.connect(`${m.name}_from`);
    await m.apply({ tables: ["t", "k"] });
    await until("rows of k", async () => {
      await writer.run(
        "insert into k values (1), (2); delete from k where ctid = (select min(ctid) from k)",
      );
      return Number(await m.to("select count(*) from k").catch(() => 0)) > 20 || undefined;
    });
    await m.equal("select n, count(*) from k group by 1 order by 1");
    await m.to("insert into k values (3)");
    assert.equal((await m.post("verify", { table: "k", repair: true })).tables[0].repaired, 1);
  },

  async "a table that loses its key leaves the publication"(m) {
    await m.from(T);
    await m.apply();
    await m.equal();
    await m.from("alter table t drop constraint t_pkey");
    await m.says(/table t has no replica identity/);
    await until("an update", () => m.from("update t set v = 'x'").catch(() => undefined));
    await m.from("alter table t add primary key (id)");
    await m.equal();
  },

  async "row level security blocks before a large value is lost"(m) {
    await m.from(`create role reader login replication; ${T}; update t set v = ${LARGE};
      grant select on t to reader; create publication p for table t`);
    await m.apply({
      publication: "p",
      url: m.mirrors.urlOf(`${m.name}_from`).replace("postgres@", "reader@"),
    });
    await m.equal();
    await m.from("alter table t enable row level security; update t set id = 9 where id = 1");
    await m.from(await m.says(/`(alter role reader bypassrls)`/));
    await m.equal();
  },

  async "bytes that are not UTF-8 block until their row is corrected"(m) {
    await m.from(T);
    await m.apply();
    await m.equal();
    await m.from(
      String
        .raw`update t set v = convert_from('\xff', 'SQL_ASCII') where id = 1; delete from t where id = 2`,
    );
    await m.says(/table public.t has text without a UTF-8 form/);
    await m.from("update t set v = 'x' where id = 1");
    await m.equal();
  },

  async "a file gets old values, and no records for a migration"(m) {
    const path = join(m.mirrors.folder, "changes.jsonl");
    await m.from(`${T}; alter table t replica identity full`);
    const steps = [{
      set: { op: "record.metadata.op", old: 'has(record.metadata.old) ? record.metadata.old : ""' },
    }];
    await m.apply({ oldValues: true }, {}, { steps, sink: { file: { path } } });
    const lines = (count: number) =>
      until("lines", async () => {
        const all = (await Deno.readTextFile(path).catch(() => "")).split("\n").filter(Boolean);
        return all.length >= count ? all.map((line) => JSON.parse(line)) : undefined;
      });
    await lines(3);
    await m.from("alter table t add n int default 1; update t set v = 'x' where id = 1");
    assert.deepEqual((await lines(4)).slice(3), [{
      id: 1,
      v: "x",
      n: 1,
      op: "update",
      old: '{"id":1,"v":"a","n":1}',
    }]);
  },
};

export const CASES_OF_18: Cases = {
  async "a generated column in the replica identity is refused; the slot can fail over"(m) {
    await m.from(
      `${T}; alter table t add g int generated always as (id * 2) stored, replica identity full`,
    );
    await m.apply();
    const statement = await m.says(/generated column in its replica identity.*`(.*)`/);
    await m.from(`update t set v = 'x'; ${statement}`);
    await m.equal("select id, v from t order by 1");
    assert.deepEqual(
      await m.from("select failover from pg_replication_slots where database = current_database()"),
      ["true"],
    );
  },

  async "generated columns that are published, and a publication that is created again"(m) {
    const publish = "create publication p for table t with (publish_generated_columns = stored)";
    await m.from(`${T}; alter table t add g int generated always as (id * 2) stored; ${publish};
      alter database ${m.name}_from set transaction_timeout = '2s'`);
    await m.apply({ publication: "p" });
    await m.equal();
    await m.whileStopped(async () => {
      for (const it of ["drop publication p", "delete from t where id = 1", publish]) {
        await m.from(it);
      }
    });
    await m.equal();
  },

  async "a key without overlaps"(m) {
    const table =
      "create table t (id int4range, at int4range, v text, primary key (id, at without overlaps))";
    await Promise.all([
      m.to(table),
      m.from(`${table}; insert into t values ('[1,2)', '[1,5)', 'a')`),
    ]);
    await m.apply({}, { create: false });
    await m.equal();
    await m.from("update t set v = 'b'; insert into t values ('[1,2)', '[5,9)', 'c')");
    await m.equal();
  },
};
