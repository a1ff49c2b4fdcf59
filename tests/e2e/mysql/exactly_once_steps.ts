import assert from "node:assert/strict";
import { StepRecord } from "../../../lib/model/record/mod.ts";
import { call, record, testContext } from "../../../lib/steps/fixtures_test.ts";
import { openStep } from "../../../lib/engine/catalog/open_step.ts";
import { MYSQL_SINK } from "../../../lib/connectors/mysql/sink.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { TestMemory } from "../../support/cluster_memory.ts";

export async function testExactlyOnce(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run("create database once");
  await using session = await server.connect("once");
  const memory = new TestMemory();
  const context = { ...testContext({ folder: server.dir }), memory };
  const options = { url: server.urlOf("once"), table: "t", create: true, exactlyOnce: true };
  const numbering = { sourceId: "s", partition: 0, input: "", generation: 1 };
  /** Each call is that of a node of its own. */
  const write = async (
    epoch: number,
    payloads: readonly { readonly n: number; extra?: unknown }[],
  ) => {
    const owner = { epoch, committedOffset: 0n, attempt: `${epoch}` };
    const records = payloads.map((payload) => {
      const id = { numbering, number: BigInt(payload.n), part: "" };
      return Object.assign(new StepRecord(record(payload).bytes), {
        delivery: { owner, idAt: () => id },
      });
    });
    const sink = openStep(MYSQL_SINK, options, context);
    return await call(sink, records).finally(() => sink.close());
  };
  const numbers = () => session.run("select cast(n as signed) from t order by 1");

  await t.step("a repeated record adds no row, also from two nodes at once", async () => {
    await write(1, [{ n: 1 }]);
    await Promise.all([1, 2, 3].map(() => write(1, [{ n: 1 }, { n: 2 }, { n: 3 }])));
    assert.deepEqual(await numbers(), ["1", "2", "3"]);
  });

  await t.step("a new column does not commit the ids of a write that fails", async () => {
    const results = await write(2, [{ n: 4, extra: 1 }, { n: 5, extra: "no number" }, { n: 6 }]);
    assert.deepEqual(results.map((it) => it === "done"), [true, false, true]);
    await write(2, [{ n: 4 }, { n: 5 }]);
    assert.deepEqual(await numbers(), ["1", "2", "3", "4", "5", "6"]);
  });

  await t.step("an earlier owner, and a table without transactions, are refused", async () => {
    await assert.rejects(write(1, [{ n: 7 }]), /another node has taken partition 0 over/);
    await session.run("alter table t engine = MyISAM");
    await assert.rejects(write(2, [{ n: 7 }]), /needs transactions.*engine = InnoDB/);
    assert.equal((await numbers()).length, 6);
  });
}
