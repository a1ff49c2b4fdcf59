import assert from "node:assert/strict";
import { sleep } from "../../../lib/base/wait.ts";
import { pauseProcess } from "../faults/process_faults.ts";
import { explain } from "../mod.ts";
import { addWorker } from "../workers.ts";
import { BalanceCluster } from "./cluster.ts";
import { specOf } from "./pipelines.ts";

/** Two pipelines run on a single node, and a worker joins. */
async function countMoves(changes: object, movesPartitions = true): Promise<number> {
  const cluster = new BalanceCluster(1, 1);
  const { world } = cluster;
  world.recordEnvironment = { ...world.recordEnvironment!, movesPartitions };
  const result = await cluster.run(async () => {
    for (const id of ["a", "b"]) {
      const pipeline = { id, input: "topic", partitionCount: 1, node: 0, hasHolds: false } as const;
      const spec = specOf(pipeline, changes);
      await cluster.commit({ type: "create_pipeline", spec });
    }
    await sleep(world.time, 5_000);
    await addWorker(world);
    await sleep(world.time, 30_000);
  }, 60);
  assert.equal(result.violation, undefined, explain(result));
  return cluster.oracle.moveCount;
}

Deno.test("a worker gets one of two partitions, unless balance is off", async () => {
  assert.deepEqual([await countMoves({}), await countMoves({}, false)], [1, 0]);
});

Deno.test("a partition stays with the keys of dedupe", async () => {
  assert.equal(
    await countMoves({ steps: [{ dedupe: { key: "string(record.payload)", within: "1h" } }] }),
    0,
  );
});

Deno.test("a partition stays while its source would repeat records", async () => {
  const counter = { partitions: 1, batch: 1, ends: false, stays: true };
  assert.equal(await countMoves({ source: { id: "input", counter } }), 0);
});

Deno.test("a partition does not move to a node that lacks one of its secrets", async () => {
  // No record fails, so the pipeline flows without this sink.
  const dlq = { sink: { http: { url: { env: "DEAD_LETTER_URL" } } } };
  assert.equal(await countMoves({ dlq }), 0);
});

Deno.test("a worker whose answers are often late gets its share", async () => {
  const cluster = new BalanceCluster(1, 1);
  const { world, oracle, systems } = cluster;
  systems.isProducing = false;
  const result = await cluster.run(async () => {
    await cluster.create({ id: "a", input: "topic", partitionCount: 2, node: 0, hasHolds: false });
    await sleep(world.time, 2_000);
    const worker = await addWorker(world);
    for (let i = 0; i < 3; i++) {
      await sleep(world.time, 4_000);
      pauseProcess(world, world.random("pauses"), worker.process!, 4_000);
      await sleep(world.time, 4_000);
    }
  }, 60);
  assert.equal(result.violation, undefined, explain(result));
  assert.equal(oracle.moveCount, 1);
});
