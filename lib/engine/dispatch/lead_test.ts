// A sink runs ahead of one that is down, with one record in each batch.

import assert from "node:assert/strict";
import { eventually } from "../../../tests/support/eventually.ts";
import type { Edge } from "../../../tests/support/pipelines.ts";
import { ENDLESS_MEMORY } from "../../base/memory/mod.ts";
import { MIB } from "../../base/mod.ts";
import { FEATURE_VERSION } from "../../cluster/state/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { type PipelineOptions, TestPipeline } from "./fixtures_test.ts";

const COUNT = 120;
const BUFFER = { maxTotalRecords: 1_000, maxPerStage: COUNT, backpressureThreshold: 1 };
const EDGES: Edge[] = [["src", "up"], ["src", "down"]];

/** Stores the batches that it answers with 200. */
class Target {
  readonly batches: number[][] = [];
  onRequest = (): void => {};

  constructor(public statusOf: (batch: readonly number[]) => number) {}

  get numbers(): number[] {
    return this.batches.flat();
  }
}

type Run = {
  readonly pipeline: TestPipeline;
  readonly up: Target;
  readonly down: Target;
  /** Pushes each number once `up` has got the one before. */
  readonly trickle: (numbers: readonly number[], partitionCount?: number) => Promise<void>;
};

type Options = Partial<PipelineOptions> & { readonly stage?: Partial<Stage> };

async function withOutage(options: Options, test: (run: Run) => Promise<void>): Promise<void> {
  const up = new Target(() => 200);
  const down = new Target(() => 503);
  const address = { hostname: "127.0.0.1", port: 0, onListen() {} };
  await using server = Deno.serve(address, async (request) => {
    const target = request.url.endsWith("up") ? up : down;
    const batch: number[] = await request.json();
    const status = target.statusOf(batch);
    if (status === 200) target.batches.push(batch);
    target.onRequest();
    return new Response(null, { status });
  });
  const changeStage = (stage: Stage): Stage => {
    if (stage.id === "src") return stage;
    const url = `http://127.0.0.1:${server.addr.port}/${stage.id}`;
    const config = new Map([["url", url], ["batch", "json"]]);
    return { ...stage, builtin: "http", config, ...options.stage };
  };
  const limits = { batchesBehindBlocked: 4, batchesInProgress: 10, ...options.limits };
  const all = { services: {}, buffer: BUFFER, ...options, limits, changeStage };
  await TestPipeline.run(EDGES, all, async (pipeline) => {
    const { node } = pipeline;
    await node.plane.propose({ type: "raise_feature_version", version: FEATURE_VERSION });
    const trickle: Run["trickle"] = async (numbers, partitionCount = 1) => {
      for (const n of numbers) {
        const arrived = Promise.withResolvers<void>();
        up.onRequest = arrived.resolve;
        const timer = setTimeout(() => arrived.reject(new Error(`${n} does not arrive`)), 20_000);
        const record = { partition: n % partitionCount, sequence: n, payload: `${n}` };
        await Promise.all([node.push([record]), arrived.promise])
          .finally(() => clearTimeout(timer));
      }
    };
    await test({ pipeline, up, down, trickle });
  });
}

function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}

async function recover({ pipeline: { node }, down }: Run): Promise<void> {
  down.statusOf = () => 200;
  await eventually("no record waits", () => node.ledger.waiting === 0);
}

Deno.test("a sink runs ahead until the buffer is full, and the other catches up in large batches", () =>
  withOutage({}, async (run) => {
    await run.trickle(upTo(COUNT));
    await recover(run);
    assert.deepEqual([run.up.numbers, run.down.numbers], [upTo(COUNT), upTo(COUNT)]);
    assert.ok(run.down.batches.length <= 3, `${run.down.batches.length} requests`);
    assert.equal(run.pipeline.node.ledger.delivered, COUNT);
  }));

Deno.test("a sink runs ahead without ordering, and with many partitions", async () => {
  for (const [ordering, partitionCount] of [["none", 1], ["partition", 20]] as const) {
    const limits = { leadBytes: 300_000 };
    await withOutage({ stage: { ordering }, limits }, async (run) => {
      await run.trickle(upTo(COUNT), partitionCount);
      await recover(run);
      assert.deepEqual(run.up.numbers, upTo(COUNT));
      assert.deepEqual(run.down.numbers.toSorted((a, b) => a - b), upTo(COUNT));
    });
  }
});

Deno.test("a stop repeats nothing of a lead, and keeps its dead letters", () =>
  withOutage({}, async (run) => {
    const { pipeline, up, down } = run;
    up.statusOf = (batch) => batch.includes(7) || batch.includes(30) ? 422 : 200;
    await run.trickle(upTo(20));
    await eventually("all are answered", () => pipeline.node.stage("up").processed === 19);
    await pipeline.dispatcher.stop(1);
    await pipeline.node.router.stop();
    await pipeline.node.restart();
    pipeline.start();
    await run.trickle(upTo(40).slice(20));
    await recover(run);
    assert.deepEqual(up.numbers, upTo(40).filter((n) => n !== 7 && n !== 30));
    assert.deepEqual(down.numbers, upTo(40));
    assert.deepEqual([pipeline.node.ledger.dead, pipeline.deadLetters().length], [2, 2]);
  }));

Deno.test("a lead ends at its limit of memory, with a warning", () => {
  const limits = { pipelineBytes: 1, leadBytes: 10e6, recordOverheadBytes: 1e6 };
  return withOutage({ limits }, async (run) => {
    const { node } = run.pipeline;
    await run.trickle(upTo(10));
    await node.push([{ sequence: 11, payload: "11" }]);
    const warning = "gets no more records while stage down is blocked";
    await eventually("the sink waits", () => node.stage("up").warnings.includes(warning));
    assert.deepEqual(run.up.numbers, upTo(10));
    await recover(run);
    assert.deepEqual([run.up.numbers, run.down.numbers], [upTo(11), upTo(11)]);
  });
});

/** A budget in which every batch needs its turn, and none fits beside another claim. */
const FULL = { ...ENDLESS_MEMORY, budgetBytes: () => 1, hasRoom: (bytes: number) => bytes === 0 };

Deno.test("a blocked pipeline gives its memory to others, stays blocked, and repeats nothing", () =>
  withOutage({ gauge: FULL }, async (run) => {
    const { pipeline: { node }, up, down } = run;
    await run.trickle([1]);
    await eventually("the sink is blocked", () => node.stage("down").blockedBy !== undefined);
    const other = node.router.memory.open("delivery");
    await other.take(10 * MIB);
    assert.match(node.stage("down").blockedBy ?? "", /503/);
    await node.push([{ sequence: 2, payload: "2" }]);
    other.close();
    await recover(run);
    assert.deepEqual([up.numbers, down.numbers], [[1, 2], [1, 2]]);
  }));

Deno.test("a stop does not wait for a pipeline that has given its memory away, and repeats nothing", () =>
  withOutage({ gauge: FULL }, async (run) => {
    const { pipeline, up, down } = run;
    await run.trickle([1]);
    await pipeline.node.router.memory.open("delivery").take(10 * MIB);
    await pipeline.dispatcher.stop(3_600_000);
    await pipeline.node.router.stop();
    await pipeline.node.restart();
    pipeline.start();
    await recover(run);
    assert.deepEqual([up.numbers, down.numbers], [[1], [1]]);
  }));

Deno.test("an overflow makes dead letters only for the sink that is down", async () => {
  const buffer = { ...BUFFER, maxPerStage: 20 };
  const limits = { overflowGraceMs: 10, batchRecords: 10 };
  await withOutage({ whenFull: "dead_letter", buffer, limits }, async (run) => {
    const { node } = run.pipeline;
    await run.trickle(upTo(60));
    await recover(run);
    assert.deepEqual(run.up.numbers, upTo(60));
    assert.ok(node.ledger.dead >= 40);
    assert.equal(node.stage("down").dead, node.ledger.dead);
    assert.deepEqual(run.down.numbers, upTo(60).slice(node.ledger.dead));
  });
});
