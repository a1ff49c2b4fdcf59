// Moves from PostgreSQL in which the two catalogs are compared.

import assert from "node:assert/strict";
import type { TestMirror } from "../../support/postgres/mirror.ts";
import { runTool } from "../../support/postgres/programs.ts";
import type { Cases } from "../mirror/cases.ts";
import { assertHas, cutover, expectInTarget, isEnabled, refused } from "./move.ts";

const WITH_SCHEMA = { table: "${record.metadata.schema}.${record.metadata.table}", create: false };
const T = "create table t (id int primary key, v text); insert into t values (1, 'a')";

function schemaFor(role: string): string {
  return `create role ${role}; create schema billing; create schema far; create sequence far.q;
  select setval('far.q', 41); create domain small as int; alter domain small add constraint low check (value < 9) not valid;
  create table t (id serial primary key, tenant varchar(9), n small); comment on column t.n is 'a number';
  create table heir (primary key (id)) inherits (t);
  alter table t enable row level security, force row level security;
  create policy own on t to ${role} using (tenant in ('a', 'b') and id between 0 and 99 and n is null);
  grant select, update (n) on t to ${role}; grant usage on schema billing to ${role};
  create table billing.invoices (id int primary key, t int, code int) partition by range (id);
  create table billing.rest partition of billing.invoices default;
  alter table billing.rest add foreign key (t) references t, add check (code > 0), add unique (code);
  create function touch() returns trigger language plpgsql as 'begin return new; end';
  create trigger touch before update on t for each row execute function touch();
  create materialized view z as select id from t; create view through as select * from z;
  create materialized view a as select count(*) from through; create materialized view never as select 1 with no data;
  insert into t (tenant) values ('a'), ('c'); insert into billing.invoices values (1, 1, 1)`;
}

async function dump(m: TestMirror, end: "from" | "to"): Promise<string> {
  const { dir } = m.mirrors.server;
  const file = `${m.name}_${end}.sql`;
  const url = m.mirrors.urlOf(`${m.name}_${end}`);
  await runTool("pg_dump", ["--schema-only", "--no-publications", "-f", file, url], dir);
  return (await Deno.readTextFile(`${dir}/${file}`)).replaceAll(/^\\(un)?restrict .*/gm, "");
}

async function copySchema(m: TestMirror): Promise<void> {
  await m.to(await dump(m, "from"));
}

async function missingOf(m: TestMirror): Promise<string[]> {
  return (await m.post("cutover/plan")).missing.map((it: { name: string }) => it.name);
}

export const CATALOG_CASES: Cases = {
  async "rows are checked for the keys that only the target has"(m) {
    await m.from(`create table t (id int primary key, parent int, kind int, v text);
      insert into t values (1, 99, 7, 'a'), (2, null, null, 'a')`);
    await m.to(`create table "Kinds" (id int primary key);
      create table t (id int primary key, parent int references t, kind int references "Kinds", v text unique deferrable)`);
    await m.apply({ tables: ["t"] }, WITH_SCHEMA);
    await refused(m, /rows violate foreign key t_kind_fkey .*"kind": 7/, "--prepare");
    await m.to(`insert into "Kinds" values (7)`);
    await refused(m, /rows violate foreign key t_parent_fkey .* the source lacks this constraint/);
    await m.from("update t set parent = 2");
    await refused(m, /rows violate constraint t_v_key/);
    await m.from("update t set v = null");
    await cutover(m);
  },

  async "after pg_dump nothing is missing, and the schemas are equal"(m) {
    await m.from(schemaFor(m.name));
    await copySchema(m);
    const schema = await dump(m, "to");
    await m.apply({ tables: ["t", "heir", "billing.invoices"] }, WITH_SCHEMA);
    assert.doesNotMatch(await cutover(m, "--prepare", "--strict"), /Missing/);
    const { left_out, difference_topics } = await m.post("cutover/plan");
    assert.deepEqual([left_out, difference_topics], [[], Array(2).fill("materialized views")]);
    assert.match(await cutover(m, "--strict"), /^the application can start on the target$/m);
    assert.equal(await dump(m, "to"), schema);
    await expectInTarget(m, [
      ["table a", "2"],
      ["table never", /not been populated/],
      ["select nextval('far.q')", "42"],
      [`set role ${m.name}; select tenant from t`, "a"],
      ["select count(*) > 0 from pg_stats where tablename = 't'", "true"],
    ]);
  },

  async "the grants and the settings of roles in the database are missing until they are set"(m) {
    const statements = (end: string) =>
      `grant create on database ${m.name}_${end} to ${m.name};
      alter role ${m.name} in database ${m.name}_${end} set search_path = app`;
    await m.from(`${T}; create role ${m.name}; ${statements("from")}`);
    await copySchema(m);
    await m.apply({}, WITH_SCHEMA);
    assert.deepEqual(await missingOf(m), [
      `privileges of role ${m.name}`,
      `setting search_path of role ${m.name} in the database`,
    ]);
    await m.to(statements("to"));
    assert.deepEqual(await missingOf(m), []);
  },

  async "what the target lacks of a dump is missing, and another body is a difference"(m) {
    await m.from(`${schemaFor(m.name)}; select lo_create(70001), lo_create(70002);
      alter database ${m.name}_from set app.secret = 'hidden';
      alter database ${m.name}_from set timezone = 'Asia/Tokyo'`);
    await copySchema(m);
    await m.to(`alter table t no force row level security, disable trigger touch;
      alter table heir no inherit t; alter policy own on t using (true); revoke update (n) on t from ${m.name};
      alter table billing.rest drop constraint rest_code_check, drop constraint rest_code_key;
      alter domain small drop constraint low; drop sequence far.q; comment on column t.n is null;
      create or replace function touch() returns trigger language plpgsql as 'begin return null; end';
      select lo_create(70002)`);
    await m.apply({ tables: ["t", "heir", "billing.invoices"] }, WITH_SCHEMA);
    assert.deepEqual(await missingOf(m), [
      "forced row level security of table public.t",
      "inheritance of table public.heir from public.t",
      "large objects",
      `privileges of role ${m.name}`,
      "setting app.secret of the database",
      "sequence far.q",
      "check low of domain public.small",
      "constraint rest_code_check of partition billing.rest",
      "unique index rest_code_key of partition billing.rest",
    ]);
    const plan = await cutover(m, "--plan");
    assert.doesNotMatch(plan, /hidden/);
    assertHas(plan, [
      /large objects: the target has 1 of 2/,
      /policy own on public\.t has another definition/,
      /function public\.touch\(\) has another definition/,
      /trigger touch on public\.t is enabled in the source, and disabled in the target/,
      /^-- Left out\n-- {3}comments$/m,
    ]);
    await m.to(`select lo_create(70001); ${/`(alter database .* timezone.*)`/.exec(plan)?.[1]}`);
    assert.deepEqual(await m.to("show timezone"), ["Asia/Tokyo"]);
    assert.match(await cutover(m, "--plan"), /large objects are compared only by their ids/);
  },

  async "--strict stops at what is missing until it is accepted"(m) {
    await m.from(`${T}; create index by_v on t (v); alter table t enable row level security;
      create policy "it's" on t using (true); create view w as select 1`);
    await m.apply();
    await m.equal();
    await refused(m, /create index concurrently[^]*-- Missing\n.*row level/, "--plan", "--strict");
    await refused(
      m,
      /^Missing:\n {2}row level security[^]*--accept 'policy "it'\\''s" on/,
      "--strict",
    );
    const indexes = "select count(*) from pg_indexes where indexname = 'by_v'";
    assert.deepEqual(await m.to(indexes), ["0"]);
    await refused(m, /--accept 'view public\.w'/, "--prepare", "--strict");
    assert.deepEqual(await m.to(indexes), ["1"]);
    assert.match(await cutover(m, "--prepare"), /^Missing:[^]*create what is missing/);
    const { ok, missing } = await m.post("cutover", { strict: true, accept: ["view *", "policy"] });
    assert.equal(ok, false);
    assert.deepEqual(missing.map((it: { accepted: boolean }) => it.accepted), [false, false, true]);
    const output = await cutover(
      m,
      "--strict",
      "--accept",
      "view public.w",
      "--accept",
      "* public.t",
    );
    assert.match(output, /view public\.w \(accepted\)[^]*the target lacks 3 objects/);
    assert.doesNotMatch(output, /can start/);
    assert.equal(await isEnabled(m), false);
  },

  async "rows in another schema are missing, and beside the target's own table a problem"(m) {
    await m.from(`create schema billing; set search_path = billing; ${T}`);
    await m.apply({ tables: ["billing.t"] });
    await m.equal("table billing.t", "table t");
    assert.deepEqual(await missingOf(m), ["schema of table billing.t"]);
    await copySchema(m);
    await refused(
      m,
      /are in table public\.t, not in the target's own billing\.t; .*metadata\.schema/,
    );
    await m.apply({ tables: ["billing.t"] }, WITH_SCHEMA);
    await m.mirrors.cli("reread", m.name, "billing.t");
    await m.equal("table billing.t");
    await cutover(m, "--strict");
  },

  async "a twin of a table or column stops it"(m) {
    await m.from(T);
    await m.apply();
    await m.equal();
    await m.to(`create table "T" (id int); alter table t add "V" text`);
    await refused(
      m,
      /also has table public\.T, [^]*also has column V, which differs only in letter case/,
    );
    await m.to(`drop table "T"; alter table t drop "V"`);
    await cutover(m, "--strict");
  },

  async "surplus columns and tables are named, and the sink's marks are removed"(m) {
    await m.from(`create table t (id int primary key, ssn text, v text,
      low text collate "C" generated always as (lower(v)) stored); insert into t values (1, 'x', 'a')`);
    await m.apply();
    await m.equal("select ssn from t");
    await m.from("alter table t drop ssn; insert into t values (2, 'b')");
    await m.to("create table old (); comment on column t.id is 'mine'");
    const output = await cutover(m, "--strict");
    assert.match(output, /table public\.old is only in the target/);
    await expectInTarget(m, [
      [/column ssn .* run `(.*)`/.exec(output)?.[1] ?? "?", ""],
      ["insert into t values (9, 'Z') returning v, low, pg_collation_for(low)", 'Z,z,"C"'],
      ["select description from pg_description where objoid = 't'::regclass", "mine"],
      ["select to_regclass('conveyor_tables') is null", "true"],
      ["select count(*) > 0 from pg_stats where tablename = 't'", "true"],
    ]);
  },

  async "a mark that cannot be removed is only a note"(m) {
    await m.from(T);
    await m.apply();
    await m.equal();
    await m.to("create view notes as table conveyor_tables");
    assert.match(await cutover(m), /^Notes:\n {2}cannot remove the rows of conveyor_tables/m);
    assert.equal(await isEnabled(m), false);
  },

  async "the notes of another pipeline stay"(m) {
    await m.from(T);
    await m.apply();
    await m.equal();
    await m.to(`insert into conveyor_tables values ('${m.name}2 u', 'u', '{}')`);
    await cutover(m);
    assert.deepEqual(await m.to("select name from conveyor_tables"), ["u"]);
  },
};
