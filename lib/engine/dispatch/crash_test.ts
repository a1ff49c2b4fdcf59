/** A crash repeats only the deliveries in flight, and loses nothing. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { status as Code } from "@grpc/grpc-js";
import { eventually } from "../../../tests/support/eventually.ts";
import {
  collectPayloads,
  GrpcError,
  mapPayloads,
  never,
  UserService,
} from "../../../tests/support/user_services.ts";
import { freePort } from "../../../tests/support/free_port.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences } from "../fixtures_test.ts";
import { TestPipeline } from "./fixtures_test.ts";

/** The limits of one stage. */
const [MAX_CALLS, BATCH_RECORDS] = [2, 5];
const MAX_IN_FLIGHT = MAX_CALLS * BATCH_RECORDS;
const limits = { concurrentCalls: MAX_CALLS, batchRecords: BATCH_RECORDS };

Deno.test("while the disk is full a stage delivers only the batches in flight", async () => {
  const received: string[] = [];
  const services = {
    sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  const options = { services, limits, paused: true };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 90));
    node.disk.isFull = true;
    pipeline.start();
    await eventually("batches are delivered", () => received.length >= MAX_IN_FLIGHT);
    await eventually("a write fails", () => node.disk.failedWriteCount > 0);
    await sleep(100);
    assert.equal(received.length, MAX_IN_FLIGHT);
    await pipeline.dispatcher.stop(0);
    node.disk.isFull = false;
    await node.restart();
    pipeline.start();
    await eventually("all records are committed", () => node.committedOffset() === 90n);
    assert.equal(new Set(received).size, 90);
    assert.equal(received.length, 90 + MAX_IN_FLIGHT);
  });
});

Deno.test("a stage continues after a disk failure without repeating deliveries", async () => {
  const mapped: string[] = [];
  const received: string[] = [];
  const map = mapPayloads((payload) => payload.replace("payload", "mapped"));
  const services = {
    map: await UserService.transform((request) => {
      const records = request.input_batch?.records ?? [];
      mapped.push(...records.map(({ id }) => `${id?.sequence_number}`));
      return map(request);
    }),
    sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  const edges = [["src", "map"], ["map", "sink"]] as const;
  const options = { services, limits, paused: true };
  await TestPipeline.run([...edges], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 40));
    node.disk.isFull = true;
    pipeline.start();
    await eventually("batches are mapped", () => mapped.length >= MAX_IN_FLIGHT);
    node.disk.isFull = false;
    await eventually("all records are committed", () => node.committedOffset() === 40n);
    assert.deepEqual([mapped.length, received.length], [40, 40]);
  });
});

Deno.test("a record that two branches finish concurrently is deleted from the disk", async () => {
  const received: string[][] = [[], []];
  const services = {
    a: await UserService.sink(collectPayloads((payloads) => void received[0]?.push(...payloads))),
    b: await UserService.sink(collectPayloads((payloads) => void received[1]?.push(...payloads))),
  };
  const edges = [["src", "a"], ["src", "b"]] as const;
  await TestPipeline.run([...edges], { services, limits }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 60));
    await eventually("all records are committed", () => node.committedOffset() === 60n);
    await pipeline.crash();
    await eventually("all items are deleted", () => node.disk.items.size === 0);
    assert.equal(node.ledger.waiting, 0);
    assert.deepEqual(received.map(({ length }) => length), [60, 60]);
  });
});

Deno.test("dead letters in flight during a crash are sent after the restart", async () => {
  const received: string[] = [];
  let isHanging = true;
  let calls = 0;
  const sink = await UserService.sink(() => {
    throw new GrpcError(Code.INVALID_ARGUMENT, "no");
  });
  const collect = collectPayloads((payloads) => void received.push(...payloads));
  const deadLetterSink = await UserService.sink((request, peer) => {
    calls++;
    return isHanging ? never() : collect(request, peer);
  });
  const { endpoint } = deadLetterSink;
  const options = { services: { sink }, deadLetter: { endpoint }, limits };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 3));
    await eventually("the dead letters are sent", () => calls > 0);
    assert.equal(node.stage("sink").buffered, 3);
    await pipeline.crash();
    assert.equal(node.committedOffset(), 0n);
    isHanging = false;
    await eventually("all records are committed", () => node.committedOffset() === 3n);
    assert.deepEqual(new Set(received), new Set(["payload 1", "payload 2", "payload 3"]));
    assert.deepEqual(pipeline.deadLetters(), []);
  });
  deadLetterSink.crash();
});

Deno.test("a crash neither loses nor duplicates stored dead letters", async () => {
  const sink = await UserService.sink(() => {
    throw new GrpcError(Code.INVALID_ARGUMENT, "no");
  });
  const options = { services: { sink }, limits, paused: true };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 4));
    node.disk.isFull = true;
    pipeline.start();
    await eventually("all records have failed", () => node.stage("sink").deadLettered === 4);
    await pipeline.dispatcher.stop(0);
    assert.deepEqual(pipeline.deadLetters(), []);
    node.disk.isFull = false;
    await node.restart();
    pipeline.start();
    await eventually("all records are committed", () => node.committedOffset() === 4n);
    await pipeline.crash();
    const numbers = pipeline.deadLetters().map(({ sequence }) => sequence).sort();
    assert.deepEqual(numbers, ["1", "2", "3", "4"]);
    assert.equal(node.ledger.waiting, 0);
  });
});

Deno.test("after a crash with a blocked branch, the last deliveries are in order again", async () => {
  const received: string[] = [];
  let isBlocked = true;
  const collect = collectPayloads(() => {});
  const services = {
    all: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
    third: await UserService.sink((...call) => isBlocked ? never() : collect(...call)),
  };
  const isThird = { type: "expression", expression: "record.sequence_number == 3" } as const;
  const edges = [["src", "all"], ["src", "third", isThird]] as const;
  await TestPipeline.run([...edges], { services, limits }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 5));
    await eventually("the first batch is delivered", () => received.length === 5);
    await node.push(sequences(6, 10));
    await eventually("the second batch is delivered", () => received.length === 10);
    await sleep(50);
    isBlocked = false;
    await pipeline.crash();
    await eventually("all records are committed", () => node.committedOffset() === 10n);
    const last = received.filter((payload, i) => received.lastIndexOf(payload) === i);
    assert.deepEqual(last, Array.from({ length: 10 }, (_, i) => `payload ${i + 1}`));
  });
});

for (const ordering of ["partition", "none"] as const) {
  Deno.test(`a batch is not finished before one that waits in a branch with ordering ${ordering}`, async () => {
    const received: string[] = [];
    const sink = await UserService.sink(collectPayloads((all) => void received.push(...all)));
    const onlyFirst = { type: "expression", expression: "record.sequence_number == 1" } as const;
    await TestPipeline.run([["src", "absent", onlyFirst], ["src", "sink"]], {
      services: { sink },
      limits: { batchRecords: 1 },
      changeStage: (stage) => stage.id === "absent" ? { ...stage, ordering } : stage,
    }, async (pipeline) => {
      const { node } = pipeline;
      await node.push(sequences(1, 2));
      await eventually("the sink has both records", () => node.stage("sink").processed === 2);
      await pipeline.crash();
      await node.push(sequences(3, 3));
      await eventually("the sink has the third", () => received.includes("payload 3"));
      assert.deepEqual(received.slice(2), ["payload 1", "payload 2", "payload 3"]);
    });
  });
}

Deno.test("a record that is replayed in two branches counts once, also after a crash", async () => {
  const refusing = await UserService.sink(() => {
    throw new GrpcError(Code.INVALID_ARGUMENT);
  }, freePort());
  const services = { a: refusing, b: refusing };
  await TestPipeline.run([["src", "a"], ["src", "b"]], { services }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 1));
    await eventually("the record is committed", () => node.committedOffset() === 1n);
    refusing.crash();
    const all = [{ pipelineId: "p", stageId: "" }, new RecordSelection(undefined)] as const;
    await node.router.deadLetters.replay(...all, { after: null, end: null, limit: 10 });
    await pipeline.crash();
    assert.deepEqual(node.ledger, { accepted: 1, delivered: 0, filtered: 0, dead: 0, waiting: 1 });
    let writeCount = 0;
    using _ = await UserService.sink(collectPayloads(() => void writeCount++), refusing.port);
    await eventually("both are delivered", () => node.router.buffer.backlog("p").waiting === 0);
    assert.equal(writeCount, 2);
    assert.deepEqual(node.ledger, { accepted: 1, delivered: 1, filtered: 0, dead: 0, waiting: 0 });
  });
});
