import assert from "node:assert/strict";
import postgres from "postgres";
import { TestPostgres } from "../../../../tests/support/postgres/start.ts";
import { until } from "../../../../tests/support/until.ts";
import { TestChanges } from "./fixtures_test.ts";

/** Opens a transaction for which a new slot must wait. */
async function begin(sql: postgres.Sql) {
  const session = await sql.reserve();
  await session`begin`;
  const [it] = await session`select pg_backend_pid() as pid, pg_current_xact_id()`;
  const waiting = () =>
    sql`select from pg_stat_activity where ${it!.pid} = any(pg_blocking_pids(pid))`;
  return {
    untilAwaited: (isOver = () => false) =>
      until("a slot that waits", async () => (await waiting())[0] ?? (isOver() || undefined)),
    end: () => session`commit`.finally(() => session.release()),
  };
}

/**
 * Commits `migration` in the phase of `create` in which the new slot notices no commit, and `write` in the next
 * phase. Each phase lasts until the transactions from before it have ended.
 */
async function interrupt(sql: postgres.Sql, create: () => void, migration: string, write: string) {
  const first = await begin(sql);
  create();
  await first.untilAwaited();
  const second = await begin(sql);
  await sql.unsafe(migration);
  await first.end();
  await second.untilAwaited();
  await sql.unsafe(write);
  await second.end();
}

/** Starts `source`, and commits a migration during each of its tries. Fails unless `isOver` becomes true. */
async function migrateUntil(
  sql: postgres.Sql,
  source: TestChanges,
  migration: (i: number) => string,
  isOver: () => boolean,
) {
  let open = await begin(sql);
  source.start();
  try {
    for (let i = 0; !isOver(); i++) {
      assert.ok(i < 40, "the source keeps trying");
      await open.untilAwaited(isOver);
      await sql.unsafe(migration(i));
      const next = await begin(sql);
      await open.end();
      open = next;
    }
  } finally {
    await open.end();
  }
}

Deno.test("postgres_changes starts during a migration", async (t) => {
  const settings = ["wal_level = logical", "autovacuum = off"];
  await using server = await TestPostgres.start("server", { settings });
  await using stack = new AsyncDisposableStack();
  const sql = stack.adopt(postgres(server.url, { onnotice() {} }), (it) => it.end());
  await sql.unsafe(`create type mood as enum ('old');
    create table t (id int primary key, mood mood); create table log (n int)`);
  const reset = () => sql.unsafe("truncate t; insert into t values (1)");

  const cases = [
    ["a new table", "create table other (n int)", "insert into other values (1)", '"mood":null'],
    ["a truncate", "truncate log", "insert into log values (1)", '"mood":null'],
    ["a new label", "alter type mood add value 'new'", "update t set mood = 'new'", '"mood":"new"'],
    ["a new name", "alter table t rename mood to m", "update t set m = 'old'", '"m":"old"'],
    ["a new column", "alter table t add n int", "update t set n = 5", '"m":null,"n":5'],
  ] as const;
  for (const [name, migration, write, fields] of cases) {
    await t.step(`with ${name}`, async () => {
      await reset();
      await using source = new TestChanges("p", { url: server.url, tables: ["t"] });
      await interrupt(sql, () => source.start(), migration, write);
      await source.waitFor(1);
      await sql.unsafe(`insert into t values (2); ${write}; delete from t where id = 2`);
      await until(
        "the delete",
        async () => (await source.waitFor(1)).find((it) => /^delete/.test(it)),
      );
      const rows = source.lines.filter((it) => it.includes('"id":1'));
      assert.deepEqual([...new Set(rows.map((it) => it.replace(/^\w+ /, "")))], [
        `t {"id":1,${fields}}`,
      ]);
    });
  }

  await t.step("also if every try meets a new table", async () => {
    await reset();
    await using source = new TestChanges("p", { url: server.url, tables: ["t"] });
    const migration = (i: number) => `create table other_${i} ()`;
    await migrateUntil(sql, source, migration, () => source.records.length > 0);
    assert.match(source.lines.join(), /^read t /);
  });

  await t.step("but waits, and says so, while its columns keep changing", async () => {
    await reset();
    await using source = new TestChanges("p", { url: server.url, tables: ["t"] });
    const isWaiting = () => /migrations keep changing/.test(source.status.wait?.reason ?? "");
    await migrateUntil(sql, source, (i) => `alter table t alter n set default ${i}`, isWaiting);
    assert.deepEqual(source.lines, []);
    assert.match((await source.waitFor(1)).join(), /^read t /);
    assert.equal(isWaiting(), false);
  });

  await t.step("and names the remedy for a slot that was created so by hand", async () => {
    await reset();
    await sql`create publication mine for table t`;
    let created: Promise<unknown> | undefined;
    const create = () => {
      created = sql`select pg_create_logical_replication_slot('mine', 'pgoutput')`.execute();
    };
    await interrupt(sql, create, "create table late (n int)", "insert into late values (1)");
    await created;
    await sql`insert into late values (2)`;
    const options = { url: server.url, tables: ["t"], slot: "mine", publication: "mine" };
    await using source = new TestChanges("p", options);
    await assert.rejects(
      source.read(),
      /cannot decode slot mine .*pg_drop_replication_slot\('mine'\).*"offsets delete p\/stage"/,
    );
    await until(
      "a free slot",
      async () => (await sql`select from pg_replication_slots where not active`)[0],
    );
    await sql`select pg_drop_replication_slot('mine')`;
    source.committed = undefined;
    assert.match((await source.read()).join(), /^read t \{"id":1,[^{]*$/);
  });
});
