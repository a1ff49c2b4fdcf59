import assert from "node:assert/strict";
import postgres from "postgres";
import { createDatabase } from "../../../tests/support/shared_servers.ts";
import { systemClock } from "../../base/system.ts";
import { internalSourceOf } from "../../cluster/state/mod.ts";
import { StageNotices } from "../../steps/mod.ts";
import { call, record, testContext, withSink } from "../../steps/fixtures_test.ts";
import { POSTGRES_SINK } from "./sink.ts";
import { TestMemory } from "../../../tests/support/cluster_memory.ts";

type Write = {
  readonly table: string;
  readonly n: number;
  readonly sourceId?: string;
  readonly clusterId?: string;
  readonly partition?: number;
  readonly memory?: Partial<TestMemory>;
};

/** Writes record `n` as a node that has just started. */
async function write(
  url: string,
  { table, n, sourceId = "s", clusterId = "c", partition = 0, memory: given }: Write,
) {
  const memory = Object.assign(new TestMemory(), { cluster: clusterId }, given);
  const numbering = { sourceId, partition, input: "", generation: 1 };
  const delivery = {
    owner: { epoch: 1, committedOffset: 0n, attempt: "1" },
    idAt: () => ({ numbering, number: BigInt(n), part: "" }),
  };
  const status = new StageNotices(systemClock);
  const context = testContext({ status, memory });
  let warnings = "";
  await withSink(POSTGRES_SINK, { url, table, exactlyOnce: true }, context, async (sink) => {
    assert.deepEqual(await call(sink, [Object.assign(record({ n }), { delivery })]), ["done"]);
    warnings = status.warnings.join();
  });
  return { memory: { checkpoint: memory.checkpoint }, rewinds: memory.rewinds.sort(), warnings };
}

Deno.test("the limits of exactlyOnce in PostgreSQL", async (t) => {
  await using stack = new AsyncDisposableStack();
  const { url } = stack.use(await createDatabase());
  const sql = stack.adopt(postgres(url, { onnotice() {} }), (it) => it.end());

  await t.step("unlogged and foreign tables are refused", async () => {
    await sql.unsafe(`create unlogged table fast (n int);
      create foreign data wrapper stub;
      create server other foreign data wrapper stub;
      create foreign table remote (n int) server other`);
    for (const table of ["fast", "remote"]) {
      await assert.rejects(write(url, { table, n: 1 }), /needs transactions/);
    }
  });

  await t.step("a restored cluster writes a waiting post again", async () => {
    await sql`create table posts (n int)`;
    for (const [clusterId, count] of [["old", 1], ["old", 1], ["restored", 2]] as const) {
      const sourceId = internalSourceOf("s");
      const { warnings } = await write(url, { table: "posts", n: 1, sourceId, clusterId });
      assert.equal(/the cluster was restored/.test(warnings), clusterId === "restored");
      assert.equal((await sql`select n from posts`).length, count);
    }
  });

  await t.step("the transaction of a write may be idle for at most 30 seconds", async () => {
    await sql`create table idle (n int,
      timeout interval default current_setting('idle_in_transaction_session_timeout')::interval)`;
    await write(url, { table: "idle", n: 1 });
    assert.equal((await sql`select n from idle where timeout between '1ms' and '30s'`).length, 1);
  });

  const countOf = async (table: string) => (await sql.unsafe(`select n from ${table}`)).length;

  await t.step("lost commits take their partitions back, unless the checkpoint lags", async () => {
    const table = "lost";
    await sql`create table lost (n int)`;
    let last = await write(url, { table, n: 11, partition: 3 });
    const saved = last = await write(url, { table, n: 11, memory: last.memory });
    await sql`create table backup as table conveyor_progress`;
    for (const partition of [0, 1, 2]) {
      last = await write(url, { table, n: 21, partition, memory: last.memory });
    }
    const writeAfterRestore = async ({ memory }: typeof last) => {
      await sql.unsafe("truncate conveyor_progress; insert into conveyor_progress table backup");
      return await write(url, { table, n: 31, partition: 3, memory });
    };
    const { rewinds, warnings } = await writeAfterRestore(last);
    assert.deepEqual(rewinds, ["0 to 10", "1 to 20", "2 to 20"]);
    assert.match(warnings, /set 3 of 4 partitions back/);
    assert.equal((await writeAfterRestore(saved)).warnings, "");
  });

  await t.step("a source goes back only to what was finished, or blocks if it cannot", async () => {
    const table = "audited";
    await sql`create table audited (n int)`;
    const first = await write(url, { table, n: 5 });
    const second = await write(url, {
      table,
      n: 10,
      memory: { ...first.memory, finishedOffset: 9n },
    });
    await sql`create table audited_backup as table conveyor_progress`;
    const { memory } = await write(url, { table, n: 20, memory: second.memory });
    const writeAfterRestore = async (earliestOffset: bigint) => {
      await sql.unsafe(
        "truncate conveyor_progress; insert into conveyor_progress table audited_backup",
      );
      return await write(url, { table, n: 30, memory: { ...memory, earliestOffset } });
    };
    assert.deepEqual((await writeAfterRestore(9n)).rewinds, ["0 to 9"]);
    await assert.rejects(writeAfterRestore(15n), /rows are missing.*rotated file/);
  });

  await t.step("without any progress the stage blocks, until the operator decides", async () => {
    const table = "emptied";
    await sql`create table emptied (n int)`;
    const { memory } = await write(url, { table, n: 5 });
    for (const [warning, rewinds] of [[null, []], ["resume", ["0 to 4"]]] as const) {
      await sql`truncate conveyor_progress, emptied`;
      await assert.rejects(write(url, { table, n: 6, memory }), /was emptied.*'resume'.*= null/);
      await assert.rejects(write(url, { table, n: 6, memory }), /was emptied/);
      assert.equal(await countOf(table), 0);
      await sql`update conveyor_progress set warning = ${warning} where warning is not null`;
      assert.deepEqual((await write(url, { table, n: 6, memory })).rewinds, rewinds);
    }
    await sql`truncate conveyor_progress`;
    const edited = await write(url, { table, n: 7, memory: { ...memory, key: "another url" } });
    assert.deepEqual([edited.rewinds, edited.warnings], [[], ""]);
  });

  await t.step("tables of one name in two schemas have their own ids", async () => {
    const urlOf = (schema: string) => `${url}?search_path=${schema},public`;
    for (const schema of ["live", "audit"]) {
      await sql.unsafe(`create schema ${schema}; create table ${schema}.pay (n int)`);
    }
    // As 0.4.0 writes it.
    await write(urlOf("live"), { table: "pay", n: 1, memory: { key: undefined } });
    for (const n of [1, 2, 2]) {
      for (const key of ["live", "audit"]) {
        await write(urlOf(key), { table: "pay", n, memory: { key } });
      }
    }
    assert.deepEqual([await countOf("live.pay"), await countOf("audit.pay")], [2, 2]);
    const twin = { table: "pay", n: 2, memory: { otherSinks: { live: "first" } } };
    await assert.rejects(write(urlOf("live,audit"), twin), /stage first writes to the same table/);
  });
});
