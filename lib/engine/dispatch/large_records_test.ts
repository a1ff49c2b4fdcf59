// Records that reach the limits of bytes before those of counts, on a node without late writes.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Edge } from "../../../tests/support/pipelines.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { RECORD_LIMITS } from "../../base/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { TestNode } from "../fixtures_test.ts";
import { TestPipeline } from "./fixtures_test.ts";

const PAYLOAD = Buffer.alloc(2 ** 19 - 1_000, "x");
const RECORD_COUNT = 80;
const FITTING_COUNT = Math.ceil(RECORD_LIMITS.unstoredSourceBytes / PAYLOAD.length);
/** The stage `good` filters all records. The sinks have no services. */
const HEALTHY: Edge[] = [["src", "good"], ["good", "unused"]];
const HALF_BLOCKED: Edge[] = [...HEALTHY, ["src", "blocked"]];

type JobOptions = { readonly whenFull?: PipelineSpec["whenFull"]; readonly good?: Partial<Stage> };
type Job = {
  readonly node: TestNode;
  readonly errors: readonly string[];
  readonly peakBytes: number;
};

/** Reads and delivers for 10 seconds. It removes the dead letters, as a job does. */
async function runJob(edges: Edge[], { whenFull = "pause", good }: JobOptions): Promise<Job> {
  const node = new TestNode();
  const time = node.clock = node.timers = new VirtualTime();
  node.hasLateWrites = false;
  const filter = { builtin: "filter", config: new Map([["where", "false"]]), ...good };
  const changeStage = (stage: Stage) => stage.id === "good" ? { ...stage, ...filter } : stage;
  const pipeline = new TestPipeline(node, { services: {}, whenFull, changeStage });
  await node.plane.propose({ type: "create_pipeline", spec: pipeline.spec(edges) });
  await node.restart();
  const { buffer, copies, writer } = node.router;
  void copies.claims.findOwners([{ sourceId: "src", partition: 0 }], () => false);
  await time.advance(200);
  pipeline.start();
  void readAll(node);
  const errors: string[] = [];
  let peakBytes = 0;
  for (let i = 0; i < 100; i++) {
    await time.advance(100);
    peakBytes = Math.max(peakBytes, buffer.provisional.bytes);
    errors.push(...pipeline.deadLetters().map(({ error }) => error));
    await writer.write({ removedDeadLetters: [...node.disk.deadLetters.values()] });
  }
  return { node, errors, peakBytes };
}

/** Each run has more records than a batch. */
async function readAll(node: TestNode): Promise<void> {
  const { signal } = new AbortController();
  const reading = { signal, storage: "late" as const, seal: (it: Uint8Array) => it };
  for (let count = 0; count < RECORD_COUNT; count += 4) {
    const records = [1, 2, 3, 4].map((i) => {
      return { sequence: BigInt(count + i), payload: PAYLOAD, position: Buffer.of(count + i) };
    });
    await node.router.reads.add(node.partition(), records, reading);
  }
}

Deno.test("a blocked pipeline overflows when its source has no memory, and its other branch continues", async () => {
  const { node, errors, peakBytes } = await runJob(HALF_BLOCKED, { whenFull: "dead_letter" });
  const { dead, waiting } = node.ledger;
  assert.equal(dead + waiting, RECORD_COUNT);
  assert.ok(waiting >= FITTING_COUNT - 4, `only ${waiting} records wait`);
  assert.ok(node.stage("good").processed > dead);
  assert.ok(peakBytes <= (FITTING_COUNT + 4) * PAYLOAD.length);
  assert.equal(errors.length, dead);
  for (const error of errors) assert.match(error, /^the pipeline is full: \d+ records wait; no/);
});

Deno.test("without whenFull: dead_letter, a source that has no memory waits", async () => {
  const { node } = await runJob(HALF_BLOCKED, {});
  assert.equal(node.ledger.dead, 0);
  assert.ok(node.ledger.waiting <= FITTING_COUNT + 4);
});

Deno.test("a slow stage does not overflow when its source has no memory", async () => {
  const good = { maxRecordsPerSecond: 1 };
  const { node } = await runJob(HEALTHY, { whenFull: "dead_letter", good });
  assert.equal(node.ledger.dead, 0);
  assert.ok(node.stage("good").processed >= 9);
});

Deno.test("a batch that is full by its bytes does not wait for more records", async () => {
  const good = { batch: { maxRecords: 1_000, maxWaitMs: 60_000 } };
  const { node } = await runJob(HEALTHY, { good });
  // The last batch has room, so it waits.
  assert.equal(node.stage("good").processed, RECORD_COUNT - 2);
});
