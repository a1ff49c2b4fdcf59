import assert from "node:assert/strict";
import postgres from "postgres";
import { createDatabase } from "../../../tests/support/shared_servers.ts";
import { systemClock } from "../../base/system.ts";
import { internalSourceOf } from "../../cluster/state/mod.ts";
import { StageNotices } from "../../steps/mod.ts";
import { call, record, testContext, withSink } from "../../steps/fixtures_test.ts";
import { POSTGRES_SINK } from "./sink.ts";

type Write = {
  readonly table: string;
  readonly n: number;
  readonly sourceId?: string;
  readonly clusterId?: string;
  readonly checkpoint?: string | undefined;
};

/** Writes record `n` as a node that has just started. */
async function write(
  url: string,
  { table, n, sourceId = "s", clusterId = "c", checkpoint }: Write,
) {
  const memory = {
    createdAt: 1,
    clusterId: () => Promise.resolve(clusterId),
    lastWrite: () => checkpoint,
    noteWrite: (text: string) => void (checkpoint = text),
  };
  const numbering = { sourceId, partition: 0, input: "", generation: 1 };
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
  return { checkpoint, warnings };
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
      await write(url, { table: "posts", n: 1, sourceId: internalSourceOf("s"), clusterId });
      assert.equal((await sql`select n from posts`).length, count);
    }
  });

  await t.step("the transaction of a write may be idle for at most 30 seconds", async () => {
    await sql`create table idle (n int,
      timeout interval default current_setting('idle_in_transaction_session_timeout')::interval)`;
    await write(url, { table: "idle", n: 1 });
    assert.equal((await sql`select n from idle where timeout between '1ms' and '30s'`).length, 1);
  });

  await t.step("a lost commit names its offsets reset, unless the checkpoint lags", async () => {
    await sql`create table lost (n int)`;
    const first = await write(url, { table: "lost", n: 1 });
    await sql`create table backup as table conveyor_progress`;
    const second = await write(url, { table: "lost", n: 2 });
    const warningsAfterRestore = async (checkpoint: string | undefined) => {
      await sql.unsafe("truncate conveyor_progress; insert into conveyor_progress table backup");
      return (await write(url, { table: "lost", n: 3, checkpoint })).warnings;
    };
    assert.match(
      await warningsAfterRestore(second.checkpoint),
      /`offsets reset s --partition 0 --to 1`/,
    );
    assert.equal(await warningsAfterRestore(first.checkpoint), "");
  });
});
