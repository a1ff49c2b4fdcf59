import assert from "node:assert/strict";
import { eventually } from "../../tests/support/eventually.ts";
import { MemoryPlane } from "../../tests/support/memory_plane.ts";
import type { Edge } from "../../tests/support/pipelines.ts";
import { collectPayloads, UserService } from "../../tests/support/user_services.ts";
import { nodeId } from "../base/mod.ts";
import { FEATURE_VERSION } from "../cluster/state/mod.ts";
import { findAbandonedSources } from "./all_nodes/abandoned_offsets.ts";
import { RecordSelection } from "./dead_letters/record_selection.ts";
import { TestPipeline } from "./dispatch/fixtures_test.ts";
import { sequences } from "./fixtures_test.ts";

const TO_SINK: Edge[] = [["src", "sink"]];
const NOTHING = { accepted: 0, delivered: 0, filtered: 0, dead: 0, waiting: 0 };

/** Runs `test` when the pipeline has delivered and committed five records. */
async function afterFiveRecords(test: (pipeline: TestPipeline) => Promise<void>): Promise<void> {
  const plane = new MemoryPlane();
  await plane.propose({ type: "raise_feature_version", version: FEATURE_VERSION });
  const services = { sink: await UserService.sink(collectPayloads(() => {})) };
  await TestPipeline.run(TO_SINK, { services }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 5));
    await eventually("all are committed", () => node.committedOffset() === 5n);
    await eventually("all have left the disk", () => node.disk.items.size === 0);
    await test(pipeline);
  }, plane);
}

function remove({ node: { plane } }: TestPipeline): Promise<unknown> {
  return plane.propose({
    type: "delete_pipeline",
    pipelineId: "p",
    force: true,
    expectedVersion: 0n,
  });
}

function create(pipeline: TestPipeline, edges = TO_SINK): Promise<unknown> {
  return pipeline.node.plane.propose({ type: "create_pipeline", spec: pipeline.spec(edges) });
}

function notesOf({ node }: TestPipeline): string[] {
  return [...node.disk.notes.keys()].filter((key) => /^(ledger|audience|keys)/.test(key));
}

Deno.test("a deleted pipeline leaves nothing in memory or on disk", () =>
  afterFiveRecords(async (pipeline) => {
    const { node: { router } } = pipeline;
    assert.equal(notesOf(pipeline).length, 2);
    await remove(pipeline);
    await eventually("its notes are deleted", () => notesOf(pipeline).length === 0);
    assert.deepEqual([...router.buffer.backlogs()], []);
    assert.equal(pipeline.dispatcher.runner("p"), undefined);
  }));

Deno.test("a source without pipelines keeps its keys until its offsets are deleted", () =>
  afterFiveRecords(async (pipeline) => {
    const { node: { router, plane }, node } = pipeline;
    await node.push([{ key: "a" }]);
    await eventually("it is delivered", () => node.ledger.delivered === 6);
    await remove(pipeline);
    await eventually("only the keys are left", () => notesOf(pipeline).length === 1);
    await router.partitions.release([{ sourceId: "src", partition: 0 }], {});
    await plane.propose({ type: "delete_offsets", sourceId: "src", partition: undefined });
    await eventually("the keys are deleted", () => notesOf(pipeline).length === 0);
    assert.deepEqual([...router.buffer.sources()], []);
  }));

Deno.test("a pipeline that is created again at once starts from nothing", () =>
  afterFiveRecords(async (pipeline) => {
    const { node } = pipeline;
    await Promise.all([remove(pipeline), create(pipeline)]);
    await eventually("the old runner has ended", () => node.stage("sink").processed === 0);
    assert.deepEqual(node.ledger, NOTHING);
    await node.push(sequences(6, 7));
    await eventually("both are committed", () => node.committedOffset() === 7n);
    assert.equal(node.stage("sink").processed, 2);
    assert.equal(node.plane.state.finishedCounts.get("p")?.get(nodeId(1))?.delivered, 2);
    await pipeline.crash();
    assert.deepEqual(node.ledger, { ...NOTHING, accepted: 2, delivered: 2 });
  }));

Deno.test("a node that was stopped meanwhile does not count for the new pipeline", () =>
  afterFiveRecords(async (pipeline) => {
    const { node } = pipeline;
    await pipeline.dispatcher.stop(0);
    await node.router.stop();
    await remove(pipeline);
    await create(pipeline);
    await node.restart();
    pipeline.start();
    assert.deepEqual(node.ledger, NOTHING);
  }));

Deno.test("a late commit does not give the new pipeline the counts of the old one", () =>
  afterFiveRecords(async (pipeline) => {
    const { plane } = pipeline.node;
    const knownRevision = plane.state.revision;
    await remove(pipeline);
    await create(pipeline);
    const counts = [{ pipelineId: "p", delivered: 5, filtered: 0, dead: 0 }];
    const type = "commit_partition_offsets";
    await plane.propose({ type, nodeId: nodeId(2), offsets: [], counts, knownRevision });
    assert.equal(plane.state.finishedCounts.get("p"), undefined);
  }));

Deno.test("dead letters outlive their pipeline, and its successor counts their replay", () =>
  afterFiveRecords(async (pipeline) => {
    const { node } = pipeline;
    const spec = pipeline.spec([["src", "absent"]]);
    await node.plane.propose({ type: "update_pipeline", spec, expectedVersion: 0n });
    await node.push(sequences(6, 7));
    await remove(pipeline);
    await eventually("the ledger is deleted", () => notesOf(pipeline).length === 0);
    assert.equal(pipeline.deadLetters().length, 2);
    await create(pipeline);
    node.router.refresh();
    assert.deepEqual(node.ledger, NOTHING);
    const all = [{ pipelineId: "p", stageId: "" }, new RecordSelection(undefined)] as const;
    await node.router.deadLetters.replay(...all, { after: null, end: null, limit: 10 });
    await eventually("both have arrived", () => node.ledger.delivered === 2);
    assert.deepEqual(node.ledger, { ...NOTHING, accepted: 2, delivered: 2 });
  }));

Deno.test("only the offsets of a built-in source without a pipeline are abandoned", () =>
  afterFiveRecords(async (pipeline) => {
    const { plane } = pipeline.node;
    const position = { sequence: 1n, bytes: Uint8Array.of(1) };
    for (const sourceId of ["p/file", "p/pushed"]) {
      const id = { sourceId, partition: 0 };
      const claim = { type: "claim_partitions", nodeId: nodeId(2) } as const;
      const { revision: epoch } = await plane.propose({
        ...claim,
        partitions: [{ ...id, epoch: 0 }],
      });
      const offsets = [{ ...id, epoch, offset: 1n, ...sourceId === "p/file" && { position } }];
      await plane.propose({ type: "commit_partition_offsets", nodeId: nodeId(2), offsets });
    }
    assert.deepEqual([...findAbandonedSources(plane.state)], []);
    await remove(pipeline);
    assert.deepEqual([...findAbandonedSources(plane.state)], ["p/file"]);
  }));
