import assert from "node:assert/strict";
import type { Buffer } from "node:buffer";
import { setTimeout as sleep } from "node:timers/promises";
import { status as Code } from "@grpc/grpc-js";
import { type NodeId, nodeId } from "../../base/mod.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import type { ClusterStatus } from "../../cluster/node/api.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { spec } from "../../cluster/state/fixtures_test.ts";
import { getLostRecords } from "../../cluster/state/mod.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { PROTOS } from "../../../tests/support/nodes.ts";
import type { Edge } from "../../../tests/support/pipelines.ts";
import {
  collectPayloads,
  GrpcError,
  mapPayloads,
  UserService,
} from "../../../tests/support/user_services.ts";
import { PipelineStatsReader } from "../dispatch/pipeline_stats.ts";
import { TestPipeline } from "../dispatch/fixtures_test.ts";
import { sequences } from "../fixtures_test.ts";
import { encodeRecordId } from "../../model/record/mod.ts";
import type { Balancer } from "../balance/balancer.ts";
import { ClusterRecords } from "./cluster_records.ts";

const ALL = { pipelineId: "p", stageId: "" };

/** A sink that refuses all records until it is repaired. */
class FailingSink {
  readonly received: string[] = [];
  isRepaired = false;
  service!: UserService;

  static async start(): Promise<FailingSink> {
    const sink = new FailingSink();
    const collect = collectPayloads((payloads) => void sink.received.push(...payloads));
    sink.service = await UserService.sink((...call) => {
      if (!sink.isRepaired) throw new GrpcError(Code.INVALID_ARGUMENT, "no");
      return collect(...call);
    });
    return sink;
  }
}

/** A plane that can call other planes of this test. */
class LinkedPlane extends MemoryPlane {
  static readonly #handlers = new Map<NodeId, (request: Uint8Array) => Promise<Uint8Array>>();

  constructor(readonly id: NodeId, readonly others: readonly NodeId[]) {
    super();
  }

  override handleMemberCalls(handle: (request: Uint8Array) => Promise<Uint8Array>): void {
    LinkedPlane.#handlers.set(this.id, handle);
  }

  override callMember(member?: NodeId, request?: Uint8Array): Promise<Uint8Array> {
    const handle = member === undefined ? undefined : LinkedPlane.#handlers.get(member);
    if (handle === undefined || request === undefined) return super.callMember();
    return handle(request);
  }

  override async status(): Promise<ClusterStatus> {
    const status = await super.status();
    const [member] = status.members;
    assert.ok(member);
    const members = [this.id, ...this.others].map((nodeId) => ({ ...member, nodeId }));
    return { ...status, members };
  }
}

/** Two planes that know each other. The ids must be new in every test. */
function linkPlanes(first: number, second: number): readonly [LinkedPlane, LinkedPlane] {
  const [a, b] = [nodeId(first), nodeId(second)];
  return [new LinkedPlane(a, [b]), new LinkedPlane(b, [a])];
}

function clusterRecords({ node, dispatcher }: TestPipeline, id = nodeId(1)): ClusterRecords {
  const { plane, router: records } = node;
  const stats = new PipelineStatsReader(records, dispatcher);
  return new ClusterRecords({
    plane,
    nodeId: id,
    records,
    dispatcher,
    stats,
    balancer: {
      handlers: {} as Balancer["handlers"],
      countShare: () => 0,
      load: 0,
      problems: undefined,
    },
    readUsage: () => Promise.reject(new Error("not called")),
    clock: systemClock,
    timers: systemTimers,
  });
}

async function list(records: ClusterRecords, after = "", limit = 100) {
  const response = await records.deadLetters.listDeadLetters(ALL, after, limit, { local: false });
  return PROTOS.admin.ListDeadRecords.responseDeserialize(response);
}

function numbersOf({ records }: Awaited<ReturnType<typeof list>>): string[] {
  return records.map(({ record }) => record?.id?.sequence_number ?? "");
}

Deno.test("dead letters are listed in pages, and can be replayed by id or all together", async () => {
  const sink = await FailingSink.start();
  const options = { services: { sink: sink.service } };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 5));
    await eventually("all records are committed", () => node.committedOffset() === 5n);
    const records = clusterRecords(pipeline);
    const first = await list(records, "", 3);
    assert.deepEqual(numbersOf(first), ["1", "2", "3"]);
    const second = await list(records, first.next, 3);
    assert.deepEqual([numbersOf(second), second.next], [["4", "5"], ""]);
    const [{ error, attempts, stage_id: stage, node_id: node_id } = {}] = first.records;
    assert.deepEqual([error, attempts, stage, node_id], ["INVALID_ARGUMENT: no", 1, "sink", "1"]);
    assert.equal((await records.progress.report("p")).stages.get("sink")?.dead, 5);
    assert.deepEqual(await records.progress.pending("p"), { records: 0, unreachable: [] });

    const id = encodeRecordId("src", 0, 2n);
    const options = { local: false, selected: [{ id }] };
    const found = await records.deadLetters.listDeadLetters(ALL, "", 1, options);
    assert.deepEqual(numbersOf(PROTOS.admin.ListDeadRecords.responseDeserialize(found)), ["2"]);

    sink.isRepaired = true;
    assert.deepEqual(await records.deadLetters.replayDeadLetters(ALL, [{ id }], {}), {
      count: 1,
      next: "",
      unreachable: [],
    });
    await eventually("the record is delivered", () => sink.received.length === 1);
    assert.deepEqual(sink.received, ["payload 2"]);
    assert.deepEqual(await records.deadLetters.replayDeadLetters(ALL, undefined, {}), {
      count: 4,
      next: "",
      unreachable: [],
    });
    await eventually("all records are delivered", () => sink.received.length === 5);
    assert.deepEqual((await list(records)).records, []);
    assert.equal(node.committedOffset(), 5n);
  });
});

Deno.test("dead letters are replayed in parts, and those that fail again not twice", async () => {
  const sink = await FailingSink.start();
  const options = { services: { sink: sink.service } };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 5));
    await eventually("all records are committed", () => node.committedOffset() === 5n);
    const records = clusterRecords(pipeline);
    const counts: number[] = [];
    let after = "";
    do {
      const { count, next } = await records.deadLetters.replayDeadLetters(ALL, undefined, {
        after,
        limit: 2,
      });
      counts.push(count);
      after = next;
      const failed = counts.reduce((sum, count) => sum + count, 0);
      await eventually("they have failed again", () => {
        const { waiting } = node.ledger;
        return waiting === 0 && pipeline.deadLetters().length === 5 && failed > 0;
      });
    } while (after !== "");
    assert.deepEqual(counts, [2, 2, 1]);
    assert.deepEqual((await records.progress.report("p")).ledger.replays, {
      waiting: 0,
      failed: 5,
    });

    await pipeline.dispatcher.stop(0);
    const discarded = await records.deadLetters.discardDeadLetters(ALL, undefined, { limit: 2 });
    assert.equal(discarded.count, 2);
    await records.deadLetters.replayDeadLetters(ALL, undefined, { after: discarded.next });
    assert.deepEqual((await records.progress.report("p")).ledger.replays, {
      waiting: 3,
      failed: 5,
    });
    await pipeline.crash();
    await eventually("they have failed again", () => pipeline.deadLetters().length === 3);
    const { ledger: { replays } } = await clusterRecords(pipeline).progress.report("p");
    assert.deepEqual(replays, { waiting: 0, failed: 3 });
  });
});

Deno.test("replayed records that fail again do not pause their stage", async () => {
  const sink = await FailingSink.start();
  const options = { services: { sink: sink.service }, limits: { deadLettersInARow: 3 } };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    // Two failures, a success, two failures.
    for (const [from, to] of [[1, 2], [3, 3], [4, 5]] as const) {
      sink.isRepaired = from === 3;
      await node.push(sequences(from, to));
      await eventually("they are finished", () => node.committedOffset() === BigInt(to));
    }
    const records = clusterRecords(pipeline);
    assert.equal((await records.deadLetters.replayDeadLetters(ALL, undefined, {})).count, 4);
    await eventually("they have failed again", () => pipeline.deadLetters().length === 4);
    assert.equal(node.stage("sink").blockedBy, undefined);
  });
});

Deno.test("a replay stops when the pipeline is full", async () => {
  const sink = await FailingSink.start();
  const buffer = { maxTotalRecords: 30, maxPerStage: 30, backpressureThreshold: 0.8 };
  const options = { services: { sink: sink.service }, buffer };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    for (const from of [1, 21]) {
      await node.push(sequences(from, from + 19));
      await eventually("they are finished", () => node.committedOffset() === BigInt(from + 19));
    }
    await pipeline.dispatcher.stop(0);
    const records = clusterRecords(pipeline);
    const { count, next } = await records.deadLetters.replayDeadLetters(ALL, undefined, {});
    assert.deepEqual([count, pipeline.deadLetters().length, node.ledger.waiting], [30, 10, 30]);
    await assert.rejects(
      records.deadLetters.replayDeadLetters(ALL, undefined, { after: next }),
      /is full/,
    );
    sink.isRepaired = true;
    await pipeline.crash();
    await eventually("there is room again", () => node.ledger.waiting === 0);
    const rest = await clusterRecords(pipeline).deadLetters.replayDeadLetters(ALL, undefined, {
      after: next,
    });
    assert.deepEqual(rest, { count: 10, next: "", unreachable: [] });
    await eventually("all are delivered", () => sink.received.length === 40);
  });
});

Deno.test("replayed records survive a crash, and do not change the committed offset", async () => {
  const sink = await FailingSink.start();
  const options = { services: { sink: sink.service } };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 2));
    await eventually("both records are committed", () => node.committedOffset() === 2n);
    await pipeline.dispatcher.stop(0);
    assert.deepEqual(
      await clusterRecords(pipeline).deadLetters.replayDeadLetters(ALL, undefined, {}),
      {
        count: 2,
        next: "",
        unreachable: [],
      },
    );
    sink.isRepaired = true;
    await pipeline.crash();
    await eventually("both records are delivered", () => sink.received.length === 2);
    assert.deepEqual(await node.push(sequences(2, 3)), ["duplicate", "accepted"]);
    await eventually("the next record is committed", () => node.committedOffset() === 3n);
  });
});

Deno.test("a replay waits while the disk is full, and does not hold back watermarks", async () => {
  const sink = await FailingSink.start();
  const options = { services: { sink: sink.service } };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 2));
    await eventually("both records are committed", () => node.committedOffset() === 2n);
    node.disk.isFull = true;
    sink.isRepaired = true;
    let hasReplayed = false;
    const replaying = clusterRecords(pipeline).deadLetters.replayDeadLetters(ALL, undefined, {})
      .finally(() => hasReplayed = true);
    await eventually("a write fails", () => node.disk.failedWriteCount > 0);
    await sleep(20);
    assert.deepEqual([hasReplayed, sink.received], [false, []]);
    node.disk.isFull = false;
    assert.equal((await replaying).count, 2);
    await node.push(sequences(3, 3), 3);
    await eventually("the watermark is reached", () => node.watermark() === 3n);
    await eventually("all records are delivered", () => sink.received.length === 3);
    assert.deepEqual(pipeline.deadLetters(), []);
    const { accepted, delivered, dead, waiting } = node.ledger;
    assert.deepEqual([accepted, delivered, dead, waiting], [3, 3, 0, 0]);
  });
});

Deno.test("a list includes the dead letters of all nodes, and names unreachable nodes", async () => {
  const sink = await FailingSink.start();
  const options = { services: { sink: sink.service } };
  const [planeA, planeB] = linkPlanes(1, 2);
  await TestPipeline.run([["src", "sink"]], options, async (a) => {
    const records = clusterRecords(a, planeA.id);
    await a.node.push(sequences(1, 2));
    await eventually("both records are committed", () => a.node.committedOffset() === 2n);
    const firstPage = await list(records);
    assert.deepEqual(numbersOf(firstPage), ["1", "2"]);
    assert.deepEqual([firstPage.next, firstPage.unreachable_nodes], ["", ["2"]]);
    assert.deepEqual(await records.progress.pending("p"), { records: 0, unreachable: [2] });
    assert.deepEqual((await records.deadLetters.deadLetterReasons("p")).unreachable, [2]);
    await TestPipeline.run([["src", "sink"]], options, async (b) => {
      clusterRecords(b, planeB.id);
      await b.node.push(sequences(1, 3));
      await eventually("all records are committed", () => b.node.committedOffset() === 3n);
      const listed: string[] = [];
      let after = "";
      do {
        const page = await list(records, after, 2);
        listed.push(...page.records.map(({ node_id: node, record }) => {
          return `${node}/${record?.id?.sequence_number}`;
        }));
        after = page.next;
      } while (after !== "");
      assert.deepEqual(listed, ["1/1", "1/2", "2/1", "2/2", "2/3"]);
      assert.equal((await records.progress.report("p")).stages.get("sink")?.dead, 5);
      sink.isRepaired = true;
      assert.deepEqual(await records.deadLetters.replayDeadLetters(ALL, undefined, {}), {
        count: 5,
        next: "",
        unreachable: [],
      });
      await eventually("all records are delivered", () => sink.received.length === 5);
    }, planeB);
  }, planeA);
});

Deno.test("records in flight of a service are summed over all nodes", async () => {
  const gate = Promise.withResolvers<void>();
  const collect = collectPayloads(() => {});
  const sink = await UserService.sink(async (...call) => {
    await gate.promise;
    return collect(...call);
  });
  const changeStage = (stage: Stage): Stage => ({ ...stage, endpoint: undefined });
  const options = { services: { sink }, changeStage };
  const { endpoint } = sink;
  const service = spec("sink-1", { serviceType: "sink", name: "sink", endpoint });
  const [planeA, planeB] = linkPlanes(3, 4);
  const startDeliveries = async ({ node, dispatcher }: TestPipeline, count: number) => {
    await node.plane.propose({ type: "register", service });
    await node.push(sequences(1, count));
    await eventually("all are in flight", () => dispatcher.recordsInFlight("sink-1") === count);
  };
  await TestPipeline.run([["src", "sink"]], options, async (a) => {
    const records = clusterRecords(a, planeA.id);
    await startDeliveries(a, 2);
    assert.equal(
      await records.progress.recordsInFlight("sink-1"),
      2,
      "unreachable nodes are not counted",
    );
    await TestPipeline.run([["src", "sink"]], options, async (b) => {
      clusterRecords(b, planeB.id);
      await startDeliveries(b, 3);
      assert.equal(await records.progress.recordsInFlight("sink-1"), 5);
      assert.equal(await records.progress.recordsInFlight("other"), 0);
      gate.resolve();
      await eventually("all are delivered", () => b.dispatcher.recordsInFlight("sink-1") === 0);
    }, planeB);
  }, planeA);
});

Deno.test("dead letters of a removed stage are kept, and can't be replayed", async () => {
  const removed = await FailingSink.start();
  const sink = await FailingSink.start();
  sink.isRepaired = true;
  const services = { removed: removed.service, sink: sink.service };
  await TestPipeline.run([["src", "removed"], ["src", "sink"]], { services }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 2));
    await eventually("both are dead letters", () => pipeline.deadLetters().length === 2);
    const spec = pipeline.spec([["src", "sink"]]);
    await node.plane.propose({ type: "update_pipeline", spec, expectedVersion: 0n });
    const records = clusterRecords(pipeline);
    const replaying = records.deadLetters.replayDeadLetters(ALL, undefined, {});
    await assert.rejects(replaying, /has no stage "removed"; restore the stage/);
    assert.equal((await records.progress.report("p")).stages.get("removed")?.dead, 2);
    assert.deepEqual(await records.deadLetters.discardDeadLetters(ALL, undefined, {}), {
      count: 2,
      next: "",
      unreachable: [],
    });
    assert.deepEqual(pipeline.deadLetters(), []);
    assert.equal(node.ledger.dead, 2, "the ledger goes on counting them");
  });
});

Deno.test("a tap shows records of all nodes, where they go, and which node is missing", async () => {
  const transform = await UserService.transform(mapPayloads((payload) => payload));
  const sink = await UserService.sink(collectPayloads(() => {}));
  const even = { type: "expression", expression: "record.sequence_number % 2 == 0" } as const;
  const edges: Edge[] = [["src", "copy"], ["copy", "sink", even]];
  const options = { services: { copy: transform, sink } };
  const [planeA, planeB] = linkPlanes(5, 6);
  await TestPipeline.run(edges, options, async (a) => {
    const abort = new AbortController();
    const filter = { pipelineId: "p", stageId: "", recordsPerSecond: 1_000 };
    const events = clusterRecords(a, planeA.id).tapPipeline(filter, abort.signal);
    const next = async () => {
      const { value } = await events.next();
      return PROTOS.admin.TapPipeline.responseDeserialize(value as Buffer);
    };
    const missing = await next();
    assert.deepEqual([missing.node_id, missing.input], ["6", null]);
    assert.match(missing.error, /.+/);
    await TestPipeline.run(edges, options, async (b) => {
      clusterRecords(b, planeB.id);
      const first = next();
      await eventually("the tap reads the other node", () => b.dispatcher.taps.isOpen);
      await Promise.all([a.node.push(sequences(1, 2)), b.node.push(sequences(3, 4))]);
      const seen: string[] = [];
      while (seen.length < 6) {
        const event = await (seen.length === 0 ? first : next());
        const { stage_id: stage, result, next_stages: stages, input, outputs } = event;
        const number = input?.id?.sequence_number;
        seen.push(`${number} ${stage} ${result} ${stages} ${outputs.length}`);
      }
      assert.deepEqual(seen.sort(), [
        "1 copy TAP_RESULT_FILTERED  1",
        "2 copy TAP_RESULT_SENT sink 1",
        "2 sink TAP_RESULT_WRITTEN  0",
        "3 copy TAP_RESULT_FILTERED  1",
        "4 copy TAP_RESULT_SENT sink 1",
        "4 sink TAP_RESULT_WRITTEN  0",
      ]);
    }, planeB);
    abort.abort();
    await events.return(undefined);
  }, planeA);
});

Deno.test("a partition has no lost records any more once its offset was reset", async () => {
  await TestPipeline.run([["src", "sink"]], { services: {} }, async (pipeline) => {
    const { node: { plane } } = pipeline;
    const [partition, removed] = [{ sourceId: "src", partition: 0 }, nodeId(9)];
    const partitions = [{ ...partition, epoch: 0 }];
    await plane.propose({ type: "claim_partitions", nodeId: removed, partitions });
    await plane.propose({ type: "forget_node", nodeId: removed });
    const losses = () => getLostRecords(plane.localState, "src").length;
    assert.equal(losses(), 1);
    const command = { type: "commit_offset", ...partition, offset: 7n, reset: true } as const;
    await clusterRecords(pipeline).offsets.resetOffset({ ...command, timestamp: undefined }, {});
    assert.equal(losses(), 0);
  });
});
