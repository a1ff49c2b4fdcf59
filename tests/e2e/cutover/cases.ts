// Cut-overs that are refused or interrupted, and targets that are not as the mirror creates them.

import assert from "node:assert/strict";
import { runTool } from "../../support/postgres/programs.ts";
import type { TestMirror, TestMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { type Cases, waitForEndOfRead } from "../mirror/cases.ts";
import { assertHas, cutover, expectInTarget, isEnabled, refused } from "./move.ts";

const T = `create table t (id serial primary key, v text not null unique, parent int references t);
  insert into t (v) values ('a'), ('b'), ('c'); delete from t where id = 3`;
const INDEXES =
  "select indexrelid::regclass::text, indisvalid from pg_index where indrelid = 't'::regclass order by 1";
const BUILDS =
  "select pid from pg_stat_activity where datname = current_database() and query ~ '^create unique' and state = 'active'";

async function start(m: TestMirror): Promise<void> {
  await m.from(T);
  await m.apply();
  await m.equal();
  await waitForEndOfRead(m);
}

function waitForRows(m: TestMirror, select: string, count: number): Promise<unknown> {
  return until(select, async () => (await m.to(select)).length === count || undefined, {
    everyMs: 100,
  });
}

/** For CI. It uses the HTTP API, which starts no process. */
export const SHORT_CASES: Cases = {
  async "a cut-over stops at rows that differ, and then lets the application insert"(m) {
    await start(m);
    assert.match((await m.post("cutover/plan")).sql, /create unique index concurrently "t_v_key"/);
    assert.deepEqual(await m.to(INDEXES), ["t_pkey,true"]);
    await m.to("update t set v = 'x' where id = 1");
    assert.deepEqual((await m.post("cutover")).problems, [
      `table public.t differs in the row {"id":1}, in column v; run \`verify ${m.name} --repair\``,
    ]);
    assert.equal((await m.post("verify", { repair: true })).equal, true);
    assert.deepEqual((await m.post("cutover")).problems, []);
    assert.equal(await isEnabled(m), false);
    await expectInTarget(m, [
      ["insert into t (v) values ('d') returning id", "4"],
      ["insert into t (v) values ('d')", /t_v_key/],
      ["insert into t (v, parent) values ('e', 99)", /t_parent_fkey/],
    ]);
  },
};

export const CASES: Cases = {
  async "a cut-over can be repeated after its end, and turns no counter back"(m) {
    await start(m);
    await cutover(m);
    await m.to("select nextval('t_id_seq')");
    await cutover(m);
    assert.deepEqual(await m.to("insert into t (v) values ('d') returning id"), ["5"]);
    const { problems } = await m.post("cutover");
    assert.match(problems.join(), /public\.t is not equal, and the pipeline is disabled/);
  },

  async "a sequence of another schema arrives once, and a key keeps its name"(m) {
    await m.from(`create schema s; create sequence s.q;
      create table t (id int default nextval('s.q'), constraint my_key primary key (id));
      insert into t default values`);
    await m.apply();
    await m.equal();
    await cutover(m);
    await expectInTarget(m, [
      ["select count(*) from pg_sequence", "1"],
      [
        "insert into t default values on conflict on constraint my_key do nothing returning id",
        "2",
      ],
    ]);
  },

  async "an orphan that arrives after --prepare stops it"(m) {
    await start(m);
    await cutover(m, "--prepare");
    await m.from("set session_replication_role = replica; insert into t values (9, 'x', 777)");
    await refused(m, /rows violate foreign key t_parent_fkey/);
    const { stdout } = await m.mirrors.cli("get", "audit");
    assert.match(stdout, new RegExp(`FinishCutover +${m.name} .*FAILED_PRECONDITION`));
  },

  async "an uncommitted change and a dead letter stop it"(m) {
    await start(m);
    await cutover(m, "--prepare");
    {
      await using session = await m.mirrors.connect(`${m.name}_from`);
      await session.run("begin; insert into t (v) values ('open')");
      await refused(m, /still written to: process \d+ has an open transaction on table public\.t/);
    }
    await m.to("insert into t values (50, 'taken')");
    await m.from("insert into t (v) values ('taken')");
    await m.says(/has refused changes/);
    await refused(m, /a dead letter of table public\.t waits.*dead replay/);
    await m.to("delete from t where id = 50");
    await m.mirrors.cli("dead", "replay", m.name);
    await m.equal();
    await cutover(m);
  },

  async "a unique index that fails is dropped, and the mirror continues"(m) {
    await start(m);
    await m.to("update t set v = 'a'");
    await refused(
      m,
      /rows violate unique index t_v_key of table public\.t: .*\(v\)=\(a\).*--repair/,
      "--prepare",
    );
    assert.deepEqual(await m.to(INDEXES), ["t_pkey,true"]);
    await m.from("update t set v = v || '!'");
    await m.equal();
    await cutover(m);
  },

  async "a client that goes away cancels its build"(m) {
    await start(m);
    // The build waits for this snapshot.
    await using session = await m.mirrors.connect(`${m.name}_to`);
    await session.run("begin isolation level repeatable read; select 1");
    const client = new AbortController();
    const response = fetch(`http://${m.mirrors.http}/api/pipelines/${m.name}/cutover/prepare`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: "{}",
      signal: client.signal,
    });
    await waitForRows(m, INDEXES, 2);
    client.abort();
    await assert.rejects(response);
    await waitForRows(m, INDEXES, 1);
    await session.run("commit");
    await cutover(m);
  },

  async "a role that cannot mute triggers gets foreign keys last, and needs the counters"(m) {
    await m.from(`${T}; create role ${m.name} login replication; grant select on t to ${m.name};
      create publication own for table t`);
    await m.to(`grant create on schema public to ${m.name}`);
    const urlOf = (end: string) =>
      m.mirrors.urlOf(`${m.name}_${end}`).replace(/\/\/[^@:]*/, `//${m.name}`);
    await m.apply({ url: urlOf("from"), publication: "own" }, { url: urlOf("to") });
    await m.equal();
    await refused(
      m,
      /may not read sequence public\.t_id_seq; in the source, run `grant select on sequence/,
      "--prepare",
    );
    await m.from(`grant select on t_id_seq to ${m.name}`);
    await cutover(m, "--prepare");
    assertHas(await cutover(m, "--plan"), [
      /^-- After the last change[^]*foreign key \(/,
      /grant set on parameter/,
    ]);
    await cutover(m);
    await expectInTarget(m, [["insert into t (v, parent) values ('e', 99)", /t_parent_fkey/]]);
  },

  async "the grants of the guide suffice"(m) {
    const owner = `${m.name}_shop`;
    await m.from(
      `create role ${owner} login; create role ${m.name} login replication in role ${owner};
      grant create on database ${m.name}_from to ${m.name}; alter database ${m.name}_from owner to ${owner};
      alter database ${m.name}_to owner to ${owner}; grant set on parameter session_replication_role to ${owner};
      set role ${owner}; create extension citext; ${T}; alter table t add mail citext unique`,
    );
    const urlOf = (end: string, role: string) =>
      m.mirrors.urlOf(`${m.name}_${end}`).replace(/\/\/[^@:]*/, `//${role}`);
    await m.apply({ url: urlOf("from", m.name), tables: undefined }, { url: urlOf("to", owner) });
    await cutover(m, "--prepare");
    assert.doesNotMatch(await cutover(m, "--plan"), /foreign key/);
    await cutover(m);
    await expectInTarget(m, [[
      `set role ${owner}; insert into t (v) values ('d') returning id`,
      "4",
    ]]);
  },

  async "renamed columns keep their constraints, and removed ones are named"(m) {
    await m.from(
      `create table t (id serial primary key, v text not null check (v <> 'v'), gone int unique);
      create index on t (lower(v)); insert into t (v) values ('a')`,
    );
    await m.apply({}, {}, {
      steps: [{ rename: { v: "New V" } }, { remove: { fields: ["gone"] } }],
    });
    await m.equal("select id from t");
    assert.match(
      await cutover(m),
      /index t_gone_key of table public\.t: column gone is not the same/,
    );
    await expectInTarget(m, [
      [`insert into t ("New V") values ('b') returning id`, "2"],
      [`insert into t ("New V") values ('v')`, /t_v_check/],
      [`select count(*) from pg_indexes where indexdef ~ 'lower."New V"'`, "1"],
    ]);
  },

  async "a migration and a restart of the mirror keep what is prepared"(m) {
    await m.from(
      "create type mood as enum ('a'); create table u (id int primary key, mood mood not null)",
    );
    await m.from(`${T}; insert into u values (1, 'a')`);
    await m.apply({ tables: ["t", "u"] });
    await m.equal("table u");
    await cutover(m, "--prepare");
    await m.whileStopped(() =>
      m.from(
        "alter table t add n int default 1; alter table u add n int default 1; insert into u values (2, 'a')",
      )
    );
    await m.equal();
    await m.equal("table u order by 1");
    assert.doesNotMatch(await cutover(m, "--plan"), /While changes flow/);
  },

  async "a default that the target refuses fails before the application stops"(m) {
    await start(m);
    await m.to("alter table t alter parent type uuid using null");
    await m.from("alter table t drop constraint t_parent_fkey, alter parent set default 1");
    await refused(m, /cannot add defaults of table public\.t: .*uuid/, "--prepare");
    await m.to("alter table t alter parent set default gen_random_uuid()");
    await cutover(m, "--prepare");
  },

  async "a table that the source cannot mirror stops it"(m) {
    await m.from(`${T}; create table keyless (n int)`);
    await m.apply({ tables: undefined });
    await m.equal();
    await refused(m, /table keyless has no replica identity/);
  },

  async "a mirror that stands still ends the wait, with its reason"(m) {
    await start(m);
    await m.post("pause");
    await m.from("insert into t (v) values ('late')");
    await refused(
      m,
      /the mirror does not catch up; stage \w+ is blocked: paused/,
      "--prepare",
    );
  },

  async "a target from pg_dump gets only its counters"(m) {
    await m.from(
      `${T}; create table p (id int generated always as identity primary key, t int references t)
      partition by hash (id); create table p0 partition of p for values with (modulus 1, remainder 0);
      create index on p (t); insert into p (t) values (1)`,
    );
    const [from, to] = ["from", "to"].map((end) => m.mirrors.urlOf(`${m.name}_${end}`)) as [
      string,
      string,
    ];
    await runTool("pg_dump", ["--schema-only", "-f", `${m.name}.sql`, from], m.mirrors.server.dir);
    await runTool("psql", ["-q", "-f", `${m.name}.sql`, to], m.mirrors.server.dir);
    await m.apply({ tables: ["t", "p"] }, { create: false });
    await m.equal("table p");
    assert.deepEqual(
      (await m.post("cutover/plan")).steps.map((it: { phase: string }) => it.phase),
      ["counter", "counter"],
    );
    await cutover(m);
    await expectInTarget(m, [["insert into p (t) values (1) returning id", "2"]]);
  },

  async "the plan is a script that psql can run"(m) {
    await start(m);
    await m.from(
      `alter table t add "a\n\x1bb" text default E'\\\\q\\n:x \\x1b'; create view "v\ndrop table t;" as select 1`,
    );
    await m.equal();
    const script = `${m.mirrors.server.dir}/${m.name}.sql`;
    await Deno.writeTextFile(script, await cutover(m, "--plan"));
    await runTool("psql", [
      "-q",
      "-v",
      "ON_ERROR_STOP=1",
      "-f",
      script,
      m.mirrors.urlOf(`${m.name}_to`),
    ], m.mirrors.server.dir);
    assert.deepEqual((await m.post("cutover/plan")).steps, []);
    await expectInTarget(m, [[
      `insert into t (v) values ('d') returning "a\n\x1bb"`,
      "\\q\n:x \x1b",
    ]]);
  },

  async "a pipeline without an equal copy in PostgreSQL is refused"(m) {
    await m.from(T);
    await m.apply({}, {}, { steps: [{ filter: "record.json.id > 1" }] });
    await refused(m, /table public\.t cannot be compared: transform \w+ can drop or change rows/);
    await m.apply({}, {}, { sink: { stdout: {} } });
    await refused(m, /has no sink to move to/);
    assert.equal((await m.mirrors.cli("cutover", m.name, "--plan", "--prepare")).code, 2);
  },
};

export async function testKilledNode(mirrors: TestMirrors): Promise<void> {
  await using m = await mirrors.create("killed");
  await start(m);
  await using session = await mirrors.connect(`${m.name}_to`);
  await session.run("begin isolation level repeatable read; select 1");
  const client = mirrors.cli("cutover", m.name, "--prepare");
  await waitForRows(m, INDEXES, 2);
  await mirrors.node.crash();
  assert.match((await client).stderr, /\[\d\/\d\] unique index t_v_key of table public\.t/);
  await waitForRows(m, BUILDS, 0);
  await session.run("commit");
  assert.deepEqual(await m.to(INDEXES), ["t_pkey,true", "t_v_key,false"]);
  await mirrors.startNode();
  await cutover(m);
  assert.deepEqual(await m.to(INDEXES), ["t_pkey,true", "t_v_key,true"]);
}
