import assert from "node:assert/strict";
import { join } from "@std/path";
import { read } from "../../support/jobs.ts";
import { testMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { SHORT_CONVERSION_CASES } from "../conversions/from_postgres.ts";
import { SHORT_CASES } from "../cutover/cases.ts";
import { type Cases, runCases, T, waitForEndOfRead } from "./cases.ts";
import { JOB_CASES } from "./job_cases.ts";
import { SINK_CASES } from "./sink_cases.ts";
import { SHORT_TARGET_ROWS_CASES } from "./target_rows_cases.ts";
import { TRANSACTION_CASES } from "./transaction_cases.ts";

const CASES: Cases = {
  async "a dropped table stays in the sink, and is named while the others flow"(m) {
    await m.from(`${T}; create table u (id int primary key); insert into u values (1)`);
    await m.apply({ tables: ["t", "u"] });
    await m.equal("table u");
    await waitForEndOfRead(m);
    await m.from("drop table u");
    await m.says(/there is no table u/);
    await m.from("insert into t values (4, 'd')");
    await m.equal();
    assert.deepEqual(await m.to("table u"), ["1"]);
  },

  async "all tables are read by default, and none is published whose writes would fail"(m) {
    await m.from(`${T}; create table bare (n int); insert into bare values (1);
      create table log_1 (id int primary key); create extension pg_stat_statements`);
    await m.apply({ tables: undefined, exclude: ["log_*"] });
    await m.equal();
    const remedy = await m.says(/public.bare is left out: .*run `(alter table [^`]+)`/);
    assert.match((await m.post("verify")).tables.at(-1).problem, /bare has no replica identity/);
    await m.from(`update bare set n = 2; create table later (id int primary key);
      insert into later values (1); alter table t drop constraint t_pkey`);
    await m.equal("table later");
    await m.says(/public.t is left out/);
    await m.from(`update t set v = 'x'; ${remedy}; alter table t add primary key (id)`);
    await m.equal("table bare");
    await m.equal();
    assert.doesNotMatch(await m.status(), /left out/);
    assert.deepEqual(await m.to("select to_regclass('log_1')"), [""]);
  },

  async "a new table that is locked holds up no other"(m) {
    await m.from(T);
    await m.apply({ tables: undefined });
    await m.equal();
    await using holder = await m.mirrors.connect(`${m.name}_from`);
    await holder.run(`create table later (id int primary key); insert into later values (1);
      commit; begin; lock table later in share mode`);
    await m.says(/process \d+ locks table public.later/);
    await m.from("insert into t values (4, 'd')");
    await m.equal();
    await holder.run("commit");
    await m.equal("table later");
  },

  async "the lag is the distance to the end of the log, also while the sink waits"(m) {
    const waitForLag = (what: string, holds: (lag: { bytes: number; ms: number }) => boolean) =>
      until(what, async () => {
        const { stages: [{ log_lag: lag }] } = await m.mirrors.api(`pipelines/${m.name}`);
        return (lag !== null && holds(lag)) || undefined;
      }, { everyMs: 200 });
    await m.from(T);
    await m.apply();
    await m.equal();
    await using holder = await m.mirrors.connect(`${m.name}_to`);
    await holder.run("begin; lock table t");
    await m.from("insert into t select i, md5(i::text) from generate_series(4, 5000) i");
    await waitForLag("a lag", ({ bytes, ms }) => bytes > 500_000 && ms > 3_000);
    const { stdout } = await m.mirrors.cli("describe", "pipeline", m.name);
    assert.match(stdout, /BEHIND THE LOG.*\nsource +\d+\.\d s +\d{6,} bytes/);
    await holder.run("commit");
    await waitForLag("no lag", ({ ms }) => ms < 3_000);
  },

  async "the rows of a detached partition are deleted"(m) {
    await m.from(`create table t (id int primary key) partition by list (id);
      create table t1 partition of t for values in (1);
      create table t2 partition of t for values in (2);
      insert into t values (1), (2)`);
    await m.apply();
    await m.equal();
    await waitForEndOfRead(m);
    await m.to("insert into t values (9)");
    await m.from("alter table t detach partition t1");
    await m.equal();
    await m.says(/public.t was read again, which deleted 2 rows that the source lacks/);
  },

  async "rows that are gone stay if a transform changes the key"(m) {
    await m.from(T);
    await m.apply({}, {}, { steps: [{ set: { id: "record.json.id + 10" } }] });
    await m.equal("select count(*) from t");
    await waitForEndOfRead(m);
    await m.to("insert into t (id, v) values (99, 'gone')");
    await m.post("reread", { table: "t" });
    await m.says(/can remain in the sink, since its key/);
    await waitForEndOfRead(m);
    assert.deepEqual(await m.to("select v from t where id = 99"), ["gone"]);
  },

  async "reread removes the repeated rows of a table without a key"(m) {
    await m.from(
      "create table t (n int); alter table t replica identity full; insert into t values (1), (1), (2)",
    );
    await m.apply();
    await m.equal();
    await waitForEndOfRead(m);
    await m.to("insert into t values (1), (2)");
    await m.post("reread", { table: "t" });
    await m.equal();
  },

  async "rows of a pipeline without create stay in a shared target until it is deleted"(m) {
    const other = `${m.name}_other`;
    await m.from(`${T}; create table u (like t including all); insert into u values (9, 'u')`);
    await m.apply();
    await m.equal();
    await waitForEndOfRead(m);
    try {
      await m.apply({ tables: ["u"] }, { table: "t", create: false }, {}, other);
      await m.equal("table t union table u order by 1", "table t order by 1");
      await m.to("update t set v = 'stale' where id = 1");
      await m.post("reread", { table: "t" });
      await m.says(/can remain in the sink/);
      await waitForEndOfRead(m);
      await m.equal("table t union table u order by 1", "table t order by 1");
      await m.mirrors.api(`pipelines/${other}/disable`, {});
      // A running source remembers a shared target until it reads the catalog again.
      await m.whileStopped(() => Promise.resolve());
      await m.to("update t set v = 'stale' where id = 1");
      await m.post("reread", { table: "t" });
      await m.equal("table t union table u order by 1", "table t order by 1");
      await waitForEndOfRead(m);
      await m.equal("table t union table u order by 1", "table t order by 1");
    } finally {
      await m.mirrors.api(`pipelines/${other}?force=true`, undefined, "DELETE");
    }
    await m.whileStopped(() => Promise.resolve());
    await m.post("reread", { table: "t" });
    await m.equal();
  },

  async "a file gets a truncate before the rows that are read again"(m) {
    const { folder } = m.mirrors;
    const waitForOps = (count: number) =>
      until(`${count} lines`, async () => {
        const lines = (await read(folder, "ops.jsonl")).split("\n").slice(0, -1);
        return lines.length >= count ? lines.map((line) => JSON.parse(line).op) : undefined;
      });
    await m.from(T);
    await m.apply({}, {}, {
      steps: [{ set: { op: "record.metadata.op" } }],
      sink: { file: join(folder, "ops.jsonl") },
    });
    await waitForOps(3);
    await waitForEndOfRead(m);
    await m.post("reread", { table: "t" });
    assert.deepEqual((await waitForOps(7)).slice(3), ["truncate", "read", "read", "read"]);
  },
};

testMirrors(
  "rows that the source has lost, whole transactions and shared tables",
  "installed",
  (t, mirrors) =>
    runCases(t, mirrors, {
      ...CASES,
      ...SHORT_CASES,
      ...SHORT_CONVERSION_CASES,
      ...TRANSACTION_CASES,
      ...JOB_CASES,
      ...SINK_CASES,
      ...SHORT_TARGET_ROWS_CASES,
    }),
);
