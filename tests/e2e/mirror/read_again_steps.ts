// The ids, dead letters and counts of rows depend on where reading continues.

import assert from "node:assert/strict";
import type { TestMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";

/** The sink gets 500 rows at a time, so it stops within a batch of the source. */
const [COUNT, BLOCKED_ID, DEAD_COUNT] = [1_500, 900, 15];
const SOURCES = {
  postgres: { table: "t", cursor: ["id"], interval: "100ms" },
  postgres_changes: { tables: ["t"], snapshot: false },
};

/** It crashes the node, so it runs alone. */
export async function testReadAgain(mirrors: TestMirrors): Promise<void> {
  const pipelines = await Promise.all(
    Object.entries(SOURCES).map(async ([kind, options]) => {
      const m = await mirrors.create(`again_${kind}`);
      await m.from("create table t (id int primary key)");
      await m.to(`create table t (id int primary key, share int, number text);
        create table seen (id int, share int, number text);
        create function outage() returns trigger language plpgsql as 'begin raise cannot_connect_now; end';
        create trigger outage before insert on t for each row when (new.id = ${BLOCKED_ID}) execute function outage()`);
      const postgres = { url: mirrors.urlOf(`${m.name}_to`), table: "t", key: ["id"] };
      await m.apply({}, {}, {
        source: { [kind]: { url: mirrors.urlOf(`${m.name}_from`), ...options } },
        steps: [{
          set: {
            share: "int(1 / (int(record.json.id) % 100 - 2))",
            number: "string(record.sequence_number)",
          },
        }],
        sink: undefined,
        // The second one gets ahead, so the crash repeats rows for it.
        sinks: [postgres, { url: postgres.url, table: "seen" }].map((postgres) => ({
          postgres: { ...postgres, deletes: false },
          batch: { maxRecords: 500 },
        })),
      });
      const slot = `select from pg_replication_slots
        where database = current_database() and confirmed_flush_lsn is not null`;
      const isReady = async () => kind === "postgres" || (await m.from(slot)).length > 0;
      await until("the slot", async () => await isReady() || undefined, { everyMs: 100 });
      await m.from(`insert into t select generate_series(1, ${COUNT})`);
      return m;
    }),
  );
  const ledgersOnce = (what: string, isReached: (ledger: Ledger) => boolean) =>
    Promise.all(pipelines.map(({ name }) => {
      let ledger: Ledger;
      return until(`${name}: ${what}`, async () => {
        const { accepted, delivered, dead } = (await mirrors.api(`pipelines/${name}`)).ledger;
        return isReached(ledger = { accepted, delivered, dead }) ? ledger : undefined;
      }, { state: () => JSON.stringify(ledger) });
    }));
  await ledgersOnce("the first rows", ({ delivered, dead }) => delivered + dead >= 400);

  for (const m of pipelines) {
    const results = await m.from(`select pg_terminate_backend(pid, 60000) from pg_stat_activity
      where datname = current_database() and pid <> pg_backend_pid()`);
    assert.ok(results.includes("true"), `${m.name}: no connection was cut`);
    await m.from(`insert into t values (${COUNT + 1})`);
  }
  for (const { accepted } of await ledgersOnce("the new row", (it) => it.accepted > COUNT)) {
    assert.equal(
      accepted,
      COUNT + 1,
      "a source that starts again continues after the waiting rows",
    );
  }

  for (const m of pipelines) {
    await until(
      "the blocked row is seen",
      async () => (await m.to(`select id from seen where id = ${BLOCKED_ID}`))[0],
    );
  }
  await mirrors.node.crash();
  for (const m of pipelines) await m.to("drop trigger outage on t");
  await mirrors.startNode();
  const isDone = ({ accepted, delivered, dead }: Ledger) =>
    accepted > COUNT && delivered + dead === accepted;
  for (const ledger of await ledgersOnce("all rows", isDone)) {
    assert.deepEqual(ledger, {
      accepted: COUNT + 1,
      delivered: COUNT + 1 - DEAD_COUNT,
      dead: DEAD_COUNT,
    });
  }
  for (const m of pipelines) {
    // The ledger counts a dead letter before it is stored.
    const storedCount = await until(`${m.name}: the dead letters are stored`, async () => {
      const { dead_letters } = await mirrors.api(`pipelines/${m.name}`);
      return dead_letters >= DEAD_COUNT ? dead_letters : undefined;
    });
    assert.equal(storedCount, DEAD_COUNT);
    assert.deepEqual([
      ...await m.to("select id from seen group by id having count(distinct number) > 1"),
    ], []);
    assert.deepEqual([
      ...await m.to("select number from seen group by number having count(distinct id) > 1"),
    ], []);
    assert.ok((await m.to(`select id from seen where id = ${BLOCKED_ID}`)).length > 1);
    await m[Symbol.asyncDispose]();
  }
}

/** It restarts the node, so it runs alone. */
export async function testDeletedRows(mirrors: TestMirrors): Promise<void> {
  const pipelines = await Promise.all([400, 1_000, COUNT].map(async (deletedUpTo) => {
    const m = await mirrors.create(`deleted_${deletedUpTo}`);
    await m.from(
      `create table t (id int primary key); insert into t select generate_series(1, ${COUNT})`,
    );
    await m.to(`create table t (id int primary key check (id <> 300));
      create function outage() returns trigger language plpgsql as 'begin raise cannot_connect_now; end';
      create trigger outage before insert on t for each row when (new.id = ${BLOCKED_ID}) execute function outage()`);
    const postgres = { url: mirrors.urlOf(`${m.name}_to`), table: "t", key: ["id"] };
    await m.apply({}, {}, {
      source: { postgres: { url: mirrors.urlOf(`${m.name}_from`), ...SOURCES.postgres } },
      sink: { postgres, batch: { maxRecords: 500 } },
    });
    const read = () => mirrors.api(`pipelines/${m.name}`);
    await until("the dead letter", async () => (await read()).dead_letters || undefined);
    await until("all rows", async () => (await read()).ledger.accepted === COUNT || undefined);
    await m.from(`delete from t where id <= ${deletedUpTo}`);
    return { m, read };
  }));
  await mirrors.node.stop();
  for (const { m } of pipelines) await m.to("drop trigger outage on t");
  await mirrors.startNode();
  for (const { m, read } of pipelines) {
    await until(
      `${m.name} ends`,
      async () => (await read()).ledger.delivered === COUNT - 1 || undefined,
    );
    assert.equal((await read()).dead_letters, 1);
    assert.equal((await m.to("select id from t")).length, COUNT - 1);
    await m[Symbol.asyncDispose]();
  }
}

type Ledger = { readonly accepted: number; readonly delivered: number; readonly dead: number };
