/** What all SQL sinks do with rows that their table refuses. */
import assert from "node:assert/strict";
import { RecordList } from "../../../model/record/mod.ts";
import { call, record, testContext, withSink } from "../../../steps/fixtures_test.ts";
import { StepUnavailableError } from "../../../steps/step.ts";
import type { ValueSystem } from "../values_steps_test.ts";
import type { OpenStep } from "../../../engine/catalog/open_step.ts";

const rowsOf = (...payloads: readonly object[]) => payloads.map((it) => record(it));

/** Fails unless all records wait for a later one to succeed. */
async function assertWaiting(
  sink: OpenStep,
  payloads: readonly object[],
  reason: RegExp,
): Promise<void> {
  const calling = sink.call(RecordList.of(rowsOf(...payloads)), new AbortController().signal);
  await assert.rejects(calling, (error) => {
    assert.ok(error instanceof StepUnavailableError);
    assert.match(error.message, reason);
    const waiting = error.results.filter((it) => it?.kind === "failed" && it.isOfTarget);
    return waiting.length === payloads.length;
  });
}

export async function testRefusals(t: Deno.TestContext, system: ValueSystem): Promise<void> {
  const { kind, run, folder = "/nonexistent" } = system;
  const withTable = async (definition: string, body: (sink: OpenStep) => Promise<void>) => {
    await run("drop table if exists r");
    await run(`create table r ${definition}`);
    await withSink(kind, { ...system.options, table: "r" }, testContext({ folder }), body);
  };
  const ids = async (): Promise<number[]> =>
    (await run("select id from r order by id")).map(Number);

  await t.step(
    "refused rows get their own errors, and the others are written once",
    () =>
      withTable("(id int, n int check (n > 0), u int unique)", async (sink) => {
        const payloads = Array.from({ length: 60 }, (_, id) => ({ id, n: id % 3, u: id % 42 }));
        const results = await call(sink, rowsOf(...payloads));
        const kinds = results.map((it) =>
          /check|constraint.*\bn\b/i.test(it)
            ? "check"
            : /unique|duplicate/i.test(it)
            ? "unique"
            : it
        );
        const expected = payloads.map(({ id, n }) =>
          n === 0 ? "check" : id < 42 ? "done" : "unique"
        );
        assert.deepEqual(kinds, expected);
        assert.deepEqual(await ids(), [...expected.keys()].filter((id) => expected[id] === "done"));
      }),
  );

  await t.step(
    "rows wait for a new not null column, unless a later one has it",
    () =>
      withTable("(id int)", async (sink) => {
        assert.deepEqual(await call(sink, rowsOf({ id: 0 })), ["done"]);
        await run("drop table r");
        await run("create table r (id int, tenant int not null)");
        const lacking = [1, 2, 3, 4, 5].map((id) => ({ id }));
        await assertWaiting(sink, lacking.slice(0, 1), /tenant/);
        await assertWaiting(sink, lacking, /tenant/);
        const results = await call(sink, rowsOf(...lacking, { id: 6, tenant: 1 }, { id: 7 }));
        assert.deepEqual(results.map((it) => it === "done"), [
          ...Array(5).fill(false),
          true,
          false,
        ]);
        assert.match((await call(sink, rowsOf({ id: 8 }))).join(), /^(?!retryable).*tenant/);
        assert.deepEqual(await ids(), [6]);
      }),
  );

  if (kind.name === "sqlite") return;
  const isMysql = kind.name === "mysql";
  const addPartition = (name: string, from: number, to: number) =>
    run(
      isMysql
        ? `alter table r add partition (partition ${name} values less than (${to}))`
        : `create table ${name} partition of r for values from (${from}) to (${to})`,
    );
  const first = isMysql ? "(partition r0 values less than (0))" : "";

  await t.step(
    "rows wait for their partition, unless a later one has one",
    () =>
      withTable(`(id int) partition by range (id) ${first}`, async (sink) => {
        await addPartition("r1", 0, 10);
        assert.deepEqual(await call(sink, rowsOf({ id: 1 })), ["done"]);
        const later = [11, 12, 13, 14].map((id) => ({ id }));
        await assertWaiting(sink, later.slice(0, 1), /no partition/);
        await assertWaiting(sink, later, /no partition/);
        await addPartition("r2", 10, 20);
        const [stray = "", ...others] = await call(sink, rowsOf({ id: 99 }, ...later));
        assert.match(stray, /^(?!retryable).*no partition/);
        assert.deepEqual([others, await ids()], [Array(4).fill("done"), [1, 11, 12, 13, 14]]);
      }),
  );
}
