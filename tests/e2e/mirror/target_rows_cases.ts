// The option `targetRows`: tables of the sink that have rows before the mirror.

import assert from "node:assert/strict";
import { jobFolder, once, writeManifest } from "../../support/jobs.ts";
import { ROUTED, type TestMirror } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { type Cases, waitForEndOfRead } from "./cases.ts";

const TABLES = `create table t (id int primary key, name varchar(9) unique);
  create table u (id int primary key, t_id int, foreign key (t_id) references t (id))`;
const ALL = { tables: undefined };
const OWN = { create: false };
const T_ROWS = "select * from t order by 1";
const U_ROWS = "select * from u order by 1";
const SLOTS = "select from pg_replication_slots where database = current_database()";

/** No order of upserts turns the sink's `t` into the source's, and `u` is empty in the source. */
async function seed(m: TestMirror): Promise<void> {
  await m.from(`${TABLES}; insert into t values (1, 'b'), (2, 'a')`);
  await m.to(`${TABLES}; insert into t values (1, 'a'), (2, 'b'); insert into u values (7, 1)`);
}

async function countDeadLetters({ mirrors, name }: TestMirror): Promise<number> {
  return (await mirrors.api(`pipelines/${name}`)).dead_letters;
}

async function run(m: TestMirror, ...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await m.mirrors.cli(...args);
  assert.equal(code, 0, stdout + stderr);
}

/** Keeps the first read from ending: the sink waits at the row with id 30000, until the result is disposed. */
async function startLongRead(m: TestMirror, targetRows: string): Promise<AsyncDisposable> {
  const holder = await m.mirrors.connect(`${m.name}_to`);
  await m.from(`create table t (id int primary key, v text);
    insert into t select i, repeat('x', 500) from generate_series(1, 60000) i`);
  await m.to(`create table t (id int primary key, v text);
    create function wait() returns trigger language plpgsql
      as 'begin perform pg_advisory_xact_lock(1); return new; end';
    create trigger wait before insert on t for each row when (new.id = 30000) execute function wait();
    alter table t enable always trigger wait`);
  if (targetRows === "replace") await m.to("insert into t values (0, 'seeded')");
  await holder.run("select pg_advisory_lock(1)");
  await m.apply({ targetRows }, OWN);
  const waiting = "select 1 from pg_locks where locktype = 'advisory' and not granted";
  await until("a sink that waits", async () => (await m.to(waiting))[0]);
  return holder;
}

export const SHORT_TARGET_ROWS_CASES: Cases = {
  async "seeded rows are refused, and then replaced on request"(m) {
    await seed(m);
    await m.apply({ ...ALL, targetRows: "refuse" }, OWN);
    await m.says(/rows from before the mirror in tables t, u, .*`targetRows: replace`/);
    assert.deepEqual(await m.to(T_ROWS), ["1,a", "2,b"]);
    await m.apply({ ...ALL, targetRows: "replace" }, OWN);
    await m.equal(T_ROWS);
    await m.equal(U_ROWS);
    assert.equal(await countDeadLetters(m), 0);
  },
};

/** The cases that run for each source. */
export const TARGET_ROWS_CASES: Cases = {
  ...SHORT_TARGET_ROWS_CASES,

  async "a mirror that seeded rows have stopped recovers with replace"(m) {
    await seed(m);
    await m.apply(ALL, OWN);
    await m.says(/rows from before the mirror in tables t, u; set `targetRows: replace`/);
    await until("dead letters", async () => await countDeadLetters(m) === 2 || undefined);
    await m.apply({ ...ALL, targetRows: "replace" }, OWN);
    for (const table of ["t", "u"]) await run(m, "reread", m.name, table);
    await run(m, "dead", "replay", m.name);
    await m.equal(T_ROWS);
    await m.equal(U_ROWS);
    await until("no dead letter", async () => await countDeadLetters(m) === 0 || undefined);
    await run(m, "verify", m.name);
    assert.equal(await countDeadLetters(m), 0);
  },

  async "a refused mirror starts once its tables are emptied"(m) {
    await seed(m);
    await m.apply({ ...ALL, targetRows: "refuse" }, OWN);
    await m.says(/empty the tables/);
    await m.to("truncate t, u");
    await m.equal(T_ROWS);
  },

  async "replace reads a table again without the loss of the rows that refer to it"(m) {
    await seed(m);
    await m.from("insert into u values (1, 2)");
    await m.to(`alter table u drop constraint u_t_id_fkey,
      add foreign key (t_id) references t on delete cascade`);
    await m.apply({ ...ALL, targetRows: "replace" }, OWN);
    await m.equal(U_ROWS);
    await waitForEndOfRead(m);
    await m.to("insert into t values (9, 'z')");
    await m.post("reread", { table: "t" });
    await m.equal(T_ROWS);
    assert.deepEqual(await m.to(U_ROWS), ["1,2"]);
  },
};

export const POSTGRES_TARGET_ROWS_CASES: Cases = {
  async "keep accepts seeded rows without naming the option"(m) {
    await seed(m);
    await m.apply({ tables: ["u"], targetRows: "keep" }, OWN);
    await m.says(/public.u had rows in the sink before/);
    await waitForEndOfRead(m);
    assert.doesNotMatch(await m.status(), /targetRows/);
    assert.deepEqual(await m.to(U_ROWS), ["7,1"]);
  },

  async "refuse finds rows that cannot be sorted, and creates no slot"(m) {
    await m.from("create table t (v json); alter table t replica identity full");
    await m.to("create table t (v json); insert into t values ('1')");
    await m.apply({ targetRows: "refuse" }, OWN);
    await m.says(/rows from before the mirror in table t,/);
    assert.deepEqual(await m.from(SLOTS), []);
  },

  async "refuse takes neither hidden rows nor an unreachable sink for an empty table"(m) {
    await seed(m);
    await m.to(`create role ${m.name} login; grant all on t to ${m.name};
      alter table t enable row level security`);
    const url = new URL(m.mirrors.urlOf(`${m.name}_to`));
    await m.apply({ targetRows: "refuse" }, { ...OWN, url: `${url.href}_missing` });
    await m.says(/cannot check that table t of stage sink is empty: .*does not exist/);
    url.username = m.name;
    await m.apply({ targetRows: "refuse" }, { ...OWN, url: url.href });
    await m.says(/cannot check that table t of stage sink is empty: .*row-level security/);
    assert.deepEqual(await m.from(SLOTS), []);
  },

  async "replace blocks rather than cascade if the role cannot turn foreign keys off"(m) {
    const tables = `create table t (id int primary key);
      create table u (id int primary key, t_id int references t on delete cascade)`;
    await m.from(`${tables}; insert into t values (1); insert into u values (1, 1)`);
    await m.to(`${tables}; create role ${m.name} login; grant all on t, u to ${m.name}`);
    const url = m.mirrors.urlOf(`${m.name}_to`).replace("postgres@", `${m.name}@`);
    const apply = (more: object = {}) =>
      m.apply({ ...ALL, targetRows: "replace" }, { ...OWN, url, ...more });
    await apply();
    await m.says(/foreign keys of table t would fire.*`triggers: true`/);
    await apply({ triggers: true });
    await m.equal(U_ROWS);
    await waitForEndOfRead(m);
    await m.post("reread", { table: "t" });
    const grant = await m.says(/would change rows of table u through a foreign key; run `(.+?)`/);
    assert.deepEqual(await m.to(U_ROWS), ["1,1"]);
    await m.to(`${grant}; insert into t values (9)`);
    await apply();
    await m.whileStopped(() => Promise.resolve());
    await m.equal(T_ROWS);
    assert.deepEqual(await m.to(U_ROWS), ["1,1"]);
  },

  async "refuse and replace need a sink with deletes"(m) {
    await seed(m);
    for (const targetRows of ["refuse", "replace"]) {
      await m.apply({ targetRows }, { ...OWN, deletes: false });
      await m.says(new RegExp(`${targetRows}\` needs a SQL sink with \`deletes: true\``));
    }
  },

  async "replace empties no copy that another table or pipeline writes to"(m) {
    const other = `${m.name}_other`;
    await m.from(`create table t (id int primary key); create table u (id int primary key);
      insert into t values (1); insert into u values (2)`);
    await m.to("create table t (id int primary key); insert into t values (9)");
    const steps = [{ set: { id: "record.json.id" } }];
    await m.apply({ ...ALL, targetRows: "replace" }, { ...OWN, table: "t" }, { steps });
    await m.says(/cannot empty the copy of table public.t, since another table of the source/);
    assert.deepEqual(await m.to(T_ROWS), ["9"]);
    await m.apply({ targetRows: "replace" }, OWN);
    await m.equal();
    try {
      await m.apply({ tables: ["u"] }, { ...OWN, table: "t" }, {}, other);
      await m.equal("table t union table u order by 1", T_ROWS);
      await m.post("reread", { table: "t" });
      await m.says(/cannot empty the copy of table public.t, since pipeline \w+_other/);
      assert.deepEqual(await m.to(T_ROWS), ["1", "2"]);
    } finally {
      await m.mirrors.api(`pipelines/${other}?force=true`, undefined, "DELETE");
    }
  },

  async "a job fails with refuse, and gives equal tables with replace"(m) {
    await seed(m);
    await using folder = await jobFolder();
    const runJob = async (targetRows: string) => {
      const spec = {
        source: { postgres_changes: { url: m.mirrors.urlOf(`${m.name}_from`), targetRows } },
        sink: { postgres: { url: m.mirrors.urlOf(`${m.name}_to`), ...ROUTED } },
      };
      await writeManifest(folder.path, JSON.stringify(spec).slice(1, -1), m.name);
      return await once(folder.path, [], m.name);
    };
    const refused = await runJob("refuse");
    assert.equal(refused.code, 1, refused.err);
    assert.match(refused.err, /rows from before the mirror in tables t, u/);
    const { code, err } = await runJob("replace");
    assert.deepEqual([code, await m.to(T_ROWS), await m.to(U_ROWS)], [0, ["1,b", "2,a"], []], err);
  },
};

/** The case crashes the node, so no other case may run beside it. */
export async function testCrashInFirstRead(m: TestMirror, targetRows: string): Promise<void> {
  {
    await using _ = await startLongRead(m, targetRows);
    assert.notDeepEqual(await m.to("select 1 from t where id = 1"), []);
    await m.mirrors.node.crash();
  }
  await m.from("delete from t where id = 1; update t set v = 'new' where id in (2, 50000)");
  await m.mirrors.startNode();
  await m.equal("select count(*), sum(id), sum(length(v)) from t");
}
