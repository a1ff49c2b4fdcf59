import assert from "node:assert/strict";
import fc from "fast-check";
import { nodeId } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { Partition, STATUS } from "../../buffer/mod.ts";
import { runOf, store } from "../../buffer/fixtures_test.ts";
import { type Edge, pipelineOf } from "../../../tests/support/pipelines.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { EvaluationBudget } from "../routing/evaluation_budget.ts";
import { PipelineRoutes } from "../routing/pipeline_routes.ts";
import type { StageRecord } from "../services/stage_service.ts";
import { StageTaps } from "../taps/stage_taps.ts";
import { encodeRecord } from "../fixtures_test.ts";
import { PipelineRecord } from "./pipeline_record.ts";
import { decodeRecordId } from "../wire/record_id.ts";
import { type BatchPipeline, type BatchResult, BatchRun, type PipelineStage } from "./batch_run.ts";
import type { StageResult } from "./stage_delivery.ts";
import { TurnQueue } from "./turn_queue.ts";

const numberOf = ({ id }: Pick<StageRecord, "id">) => Number(decodeRecordId(id).sequence);

function every(divisor: number) {
  const expression = `record.sequence_number % ${divisor} == 0`;
  return { type: "expression", expression } as const;
}

/** Branches of different length that meet again, and a sink that only some records reach. */
const EDGES: Edge[] = [
  ["src", "a", every(2)],
  ["src", "b"],
  ["a", "c"],
  ["b", "merge"],
  ["c", "merge"],
  ["merge", "sink"],
  ["a", "rare", every(4)],
];

/** Runs batches of one partition through stages whose calls take as long as `delays` say. */
async function runBatches(delays: readonly number[], batchCount: number) {
  const time = new VirtualTime();
  const received = new Map<string, number[]>();
  const busy = new Set<string>();
  let calls = 0;
  const routes = new PipelineRoutes(pipelineOf("p", EDGES));
  const stages = new Map(routes.stages.map(({ id, stageType }): [string, PipelineStage] => {
    const isSink = stageType === "sink";
    const deliver = async (records: readonly StageRecord[]): Promise<StageResult[]> => {
      assert.ok(!busy.has(id), `two batches are in stage ${id}`);
      busy.add(id);
      await sleep(time, delays[calls++ % delays.length] ?? 0);
      busy.delete(id);
      received.set(id, [...received.get(id) ?? [], ...records.map(numberOf)]);
      return records.map(({ bytes }) =>
        isSink ? { kind: "done" } : { kind: "outputs", records: [bytes] }
      );
    };
    const runner = { deliver, count: () => {}, isOrdered: true, sentCounts: new Map() };
    const upstreamIds = routes.stages.flatMap((stage) =>
      routes.targets(stage.id).includes(id) ? [stage.id] : []
    );
    return [
      id,
      { runner, turns: new TurnQueue(), isSink, upstreamIds } as unknown as PipelineStage,
    ];
  }));
  const pipeline: BatchPipeline = {
    routes,
    stages,
    sourceCounts: new Map(),
    budget: new EvaluationBudget(time),
    taps: new StageTaps({ nodeId: nodeId(1), clock: time, timers: time }),
    getPermission: () => "now",
    onRoutingError: () => {},
    sendDeadLetters: (letters) => Promise.resolve(letters),
  };
  const partition = new Partition("src", 0);
  const results: Promise<BatchResult>[] = [];
  for (let batch = 0; batch < batchCount; batch++) {
    const numbers = Array.from({ length: 4 }, (_, i) => 4 * batch + i + 1);
    partition.add(store(runOf(numbers)));
    const slice = partition.take("p", { records: 4, bytes: 1e6 });
    assert.ok(slice);
    const records = numbers.map((sequence, index) => {
      const bytes = encodeRecord({ sequence });
      return new PipelineRecord(bytes, index);
    });
    const run = new BatchRun(pipeline, partition, slice);
    results.push(run.run([{ kind: "behind", stageId: "src", records }]));
  }
  const all = Promise.all(results);
  await time.advance(1_000_000);
  return { received, results: await all, entered: pipeline.sourceCounts.get("src") };
}

Deno.test("every stage gets a partition's records in order, also where branches meet", async () => {
  const property = fc.asyncProperty(
    fc.array(fc.nat(100), { minLength: 1, maxLength: 12 }),
    fc.integer({ min: 1, max: 6 }),
    async (delays, batchCount) => {
      const { received, results, entered } = await runBatches(delays, batchCount);
      const all = Array.from({ length: 4 * batchCount }, (_, i) => i + 1);
      const even = all.filter((number) => number % 2 === 0);
      assert.deepEqual(received.get("a"), even);
      assert.deepEqual(received.get("b"), all);
      assert.deepEqual([entered?.get("a"), entered?.get("b")], [even.length, all.length]);
      assert.deepEqual(received.get("rare"), all.filter((number) => number % 4 === 0));
      // Even numbers come from both stages.
      const merged = all.flatMap((number) => number % 2 === 0 ? [number, number] : [number]);
      for (const id of ["merge", "sink"]) assert.deepEqual(received.get(id), merged);
      assert.ok(results.every(({ outcomes }) => outcomes === STATUS.delivered));
    },
  );
  await fc.assert(property, { numRuns: 100, seed: 7 });
});
