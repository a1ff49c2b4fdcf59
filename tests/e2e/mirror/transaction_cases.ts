import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { ROUTED, type TestMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { type Cases, T, waitForEndOfRead } from "./cases.ts";
import {
  ACCOUNT_TABLES,
  checkSums,
  checkTransfers,
  createAccounts,
  transfers,
} from "./transfers.ts";

/** The commits of the sink that have written the rows as they are now. */
const COMMITS = "select count(distinct at) from (select at from a union all select at from b) rows";

export const TRANSACTION_CASES: Cases = {
  async "readers see whole transactions"(m) {
    await createAccounts(m);
    await m.apply(ACCOUNT_TABLES);
    await using reader = await m.mirrors.connect(`${m.name}_to`);
    await checkTransfers(m, reader.run);
  },
};

export const RARE_TRANSACTION_CASES: Cases = {
  async "readers of SQLite see whole transactions, also behind a filter and with small batches"(m) {
    const path = join(m.mirrors.folder, `${m.name}.db`);
    await createAccounts(m);
    await m.apply(ACCOUNT_TABLES, {}, {
      steps: [
        { filter: 'record.metadata.op != "update" || record.json.id != 7' },
        { set: { seen: "true" } },
      ],
      sink: { sqlite: { path, ...ROUTED, create: true }, batch: { maxRecords: 300 } },
    });
    await checkTransfers(m, async (select) => {
      using database = new DatabaseSync(path, { readOnly: true, timeout: 10_000 });
      return await Promise.resolve(Object.values(database.prepare(select).get()!).map(String));
    });
  },

  async "a transaction with a refused change arrives whole without it"(m) {
    await m.from(
      `create table a (id int primary key, v int); create table b (like a including all)`,
    );
    await m.to(`create table a (id int primary key, v int unique, at timestamptz default now());
      create table b (like a including all); insert into a values (0, 0)`);
    await m.apply({ ...ACCOUNT_TABLES, snapshot: false });
    await until("the slot", async () => {
      await m.from("insert into b values (0, 0) on conflict (id) do update set v = 0");
      return (await m.to("table b"))[0];
    }, { everyMs: 200 });
    await m.to("update b set at = null; update a set at = null");
    await m.from(`insert into a select i, i % 20 from generate_series(1, 21) i;
      insert into b select i, i from generate_series(1, 20) i`);
    await m.equal("select count(*) from b");
    assert.deepEqual(await m.to("select count(*) from a"), ["20"]);
    assert.deepEqual(await m.to(COMMITS), ["1"]);
    await until("two dead letters", async () => {
      const { stdout } = await m.mirrors.cli("dead", "list", m.name);
      return stdout.match(/duplicate key/g)?.length === 2 || undefined;
    }, { everyMs: 200 });
  },

  async "no part of a transaction arrives while one of its changes blocks"(m) {
    await m.from(T);
    await m.apply();
    await m.equal();
    await waitForEndOfRead(m);
    await m.to("alter table t add constraint short check (length(v) < 2)");
    await m.from("insert into t values (4, 'd'), (5, 'e'), (6, 'long'), (7, 'g')");
    await m.says(/table t refuses a change/);
    assert.deepEqual(await m.to("select max(id) from t"), ["3"]);
    await m.to("alter table t drop constraint short");
    await m.equal();
  },

  async "a transaction above the limit arrives in parts, with a warning"(m) {
    await m.from(T);
    await m.apply();
    await m.equal();
    await waitForEndOfRead(m);
    await m.from("insert into t select generate_series(10, 10010)");
    await m.says(/more than 10000 changes/);
    await m.equal("select count(*) from t");
  },
};

/** It restarts the node. */
export async function testStoredTransactions(mirrors: TestMirrors): Promise<void> {
  await using m = await mirrors.create("stored");
  await createAccounts(m);
  await m.apply(ACCOUNT_TABLES);
  await m.equal("select count(*) from b");
  await waitForEndOfRead(m);
  await m.to("alter table a add constraint closed check (round = 0)");
  await m.from(transfers(1, 20));
  await m.says(/refuses a change/);
  await mirrors.node.stop();
  await m.to("alter table a drop constraint closed");
  await using reader = await mirrors.connect("stored_to");
  await Promise.all([mirrors.startNode(), checkSums(reader.run, 20)]);
}
