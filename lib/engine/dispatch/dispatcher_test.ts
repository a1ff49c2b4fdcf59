import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { ConveyorError, DELIVERY_LIMITS } from "../../base/mod.ts";
import type { WriteBatchRequest__Output } from "../../../proto/gen/conveyor_etl/sink/WriteBatchRequest.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { spec } from "../../cluster/state/fixtures_test.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { withTimeout } from "../../../tests/support/until.ts";
import {
  collectPayloads,
  decodeText,
  GrpcError,
  mapPayloads,
  never,
  UserService,
} from "../../../tests/support/user_services.ts";
import { freePort } from "../../../tests/support/free_port.ts";
import { sequences } from "../fixtures_test.ts";
import { TestPipeline } from "./fixtures_test.ts";

/** A sink's response that refuses every record. */
function refuseAll(error: string, retryable: boolean) {
  return ({ batch }: WriteBatchRequest__Output) => ({
    status: "WRITE_STATUS_PARTIAL" as const,
    results: (batch?.records ?? []).map(({ id }) => {
      return { record_id: id, success: false, error, retryable };
    }),
  });
}

/** `payload 1` to `payload n`. */
function payloadsUpTo(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `payload ${i + 1}`);
}

function sorted(payloads: readonly string[]): string[] {
  return [...payloads].sort((a, b) => Number(a.split(" ")[1]) - Number(b.split(" ")[1]));
}

Deno.test("records pass a filter and a mask to two sinks, and are committed", async () => {
  const received: string[][] = [[], []];
  const isEven = (payload: string) => /[02468]$/.test(payload);
  const services = {
    filter: await UserService.transform(
      mapPayloads((payload) => isEven(payload) ? payload : undefined),
    ),
    mask: await UserService.transform(
      mapPayloads((payload) => payload.replace("payload", "masked")),
    ),
    one: await UserService.sink(collectPayloads((payloads) => void received[0]?.push(...payloads))),
    two: await UserService.sink(collectPayloads((payloads) => void received[1]?.push(...payloads))),
  };
  const edges = [["src", "filter"], ["filter", "mask"], ["mask", "one"], ["mask", "two"]] as const;
  await TestPipeline.run([...edges], { services }, async ({ node }) => {
    await node.push(sequences(1, 90));
    await eventually("all records are committed", () => node.committedOffset() === 90n);
    const even = payloadsUpTo(90).filter(isEven);
    const expected = even.map((payload) => payload.replace("payload", "masked"));
    assert.deepEqual(received.map(sorted), [expected, expected]);
    assert.equal(node.ledger.waiting, 0);
    assert.equal(node.stage("filter").processed, 90);
    assert.equal(node.stage("one").processed, 45);
  });
});

Deno.test("a transform gets its stage id and config, a sink gets write options", async () => {
  let [config, id, options]: unknown[] = [];
  const map = mapPayloads((payload) => payload);
  const services = {
    a: await UserService.transform((request) => {
      [id, config] = [request.transform_id, request.transform_config];
      return map(request);
    }),
    sink: await UserService.sink(collectPayloads((_, request) => void (options = request.options))),
  };
  const changeStage = <T>(stage: T) => ({ ...stage, config: new Map([["field", "email"]]) });
  const edges = [["src", "a"], ["a", "sink"]] as const;
  await TestPipeline.run([...edges], { services, changeStage }, async ({ node }) => {
    await node.push(sequences(1, 1));
    await eventually("the record is committed", () => node.committedOffset() === 1n);
    assert.deepEqual([id, { ...config as object }], ["a", { field: "email" }]);
    assert.deepEqual({ ...options as object }, {
      require_ack: true,
      timeout_ms: 30_000,
      guarantee: "DELIVERY_GUARANTEE_AT_LEAST_ONCE",
    });
  });
});

Deno.test("a transform can split a record; outputs without an id get that of the input", async () => {
  const received: string[] = [];
  const ids: unknown[] = [];
  const services = {
    split: await UserService.transform(({ input_batch: batch }) => ({
      results: (batch?.records ?? []).map(({ id }) => ({
        original_id: id,
        status: "TRANSFORM_STATUS_SPLIT",
        output_records: ["a", "b", "c"].map((payload) => ({
          payload: new TextEncoder().encode(payload) as never,
        })),
      })),
    })),
    sink: await UserService.sink(collectPayloads((payloads, { batch }) => {
      received.push(...payloads);
      ids.push(...(batch?.records ?? []).map(({ id }) => id?.sequence_number));
    })),
  };
  const edges = [["src", "split"], ["split", "sink"]] as const;
  await TestPipeline.run([...edges], { services }, async ({ node }) => {
    await node.push(sequences(1, 2));
    await eventually("both records are committed", () => node.committedOffset() === 2n);
    assert.equal(received.sort().join(""), "aabbcc");
    assert.deepEqual(ids.sort(), ["1", "1", "1", "2", "2", "2"]);
  });
});

Deno.test("a record that succeeds late is followed again by those behind it", async () => {
  const attempts = new Map<string, number>();
  const services = {
    sink: await UserService.sink(({ batch }) => ({
      status: "WRITE_STATUS_PARTIAL",
      results: (batch?.records ?? []).map(({ id, payload }) => {
        const attempt = (attempts.get(decodeText(payload)) ?? 0) + 1;
        attempts.set(decodeText(payload), attempt);
        const success = decodeText(payload) !== "payload 2" || attempt === 3;
        return { record_id: id, success, retryable: true };
      }),
    })),
  };
  await TestPipeline.run([["src", "sink"]], { services }, async ({ node }) => {
    await node.push(sequences(1, 3));
    await eventually("all records are committed", () => node.committedOffset() === 3n);
    const expected = { "payload 1": 1, "payload 2": 3, "payload 3": 2 };
    assert.deepEqual(Object.fromEntries(attempts), expected);
    assert.equal(node.stage("sink").errors, 2);
  });
});

Deno.test("a record with a permanent failure becomes a dead letter at once", async () => {
  const services = {
    sink: await UserService.sink(({ batch }) => ({
      status: "WRITE_STATUS_PARTIAL",
      results: (batch?.records ?? []).map(({ id, payload }) =>
        decodeText(payload) === "payload 2"
          ? { record_id: id, success: false, error: "too blue" }
          : { record_id: id, success: true }
      ),
    })),
  };
  await TestPipeline.run([["src", "sink"]], { services }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 3));
    await eventually("all records are committed", () => node.committedOffset() === 3n);
    const deadLetters = pipeline.deadLetters().map(({ error, attempts, sequence }) => {
      return [error, attempts, sequence];
    });
    assert.deepEqual(deadLetters, [["too blue", 1, "2"]]);
  });
});

Deno.test("after its retries a record goes to the dead-letter service, with the error", async () => {
  const received: Record<string, string>[] = [];
  const sink = await UserService.sink(refuseAll("too large", true));
  const deadLetterSink = await UserService.sink(collectPayloads((_, { batch }) => {
    received.push(...(batch?.records ?? []).map(({ metadata }) => ({ ...metadata })));
  }));
  const deadLetter = { endpoint: deadLetterSink.endpoint, maxRetries: 2 };
  const options = { services: { sink }, deadLetter };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 2));
    await eventually("both records are committed", () => node.committedOffset() === 2n);
    const metadata = {
      "conveyor.error": "too large",
      "conveyor.pipeline": "p",
      "conveyor.stage": "sink",
      "conveyor.attempts": "3",
    };
    assert.deepEqual(received, [metadata, metadata]);
    assert.deepEqual(pipeline.deadLetters(), []);
  });
  deadLetterSink.crash();
});

Deno.test("the node stores dead letters that the dead-letter service refuses", async () => {
  const sink = await UserService.sink(refuseAll("no", false));
  const deadLetterSink = await UserService.sink(() => ({ status: "WRITE_STATUS_FAILED" }));
  const options = { services: { sink }, deadLetter: { endpoint: deadLetterSink.endpoint } };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 1));
    await eventually("the record is committed", () => node.committedOffset() === 1n);
    const [deadLetter] = pipeline.deadLetters();
    const expected = /^no; dead-letter service: .*failed/;
    assert.match(deadLetter?.error ?? "", expected);
    assert.equal(deadLetter?.attempts, 1);
  });
  deadLetterSink.crash();
});

Deno.test("a record whose condition can't be evaluated becomes a dead letter with the reason", async () => {
  const received: string[] = [];
  const sink = await UserService.sink(collectPayloads((some) => void received.push(...some)));
  const condition = { type: "expression", expression: "record.json.id % 2 == 0" } as const;
  await TestPipeline.run([["src", "sink", condition]], { services: { sink } }, async (pipeline) => {
    const payloads = ['{"id":1}', '{"id":2}', '{"name":"x"}'];
    await pipeline.node.push(payloads.map((payload, i) => ({ sequence: i + 1, payload })));
    await eventually("all are committed", () => pipeline.node.committedOffset() === 3n);
    assert.deepEqual(received, ['{"id":2}']);
    const [dead, ...others] = pipeline.deadLetters();
    assert.match(dead?.error ?? "", /record\.json\.id % 2 == 0/);
    assert.deepEqual(others, []);
    const { delivered, filtered } = pipeline.node.ledger;
    assert.deepEqual([delivered, filtered], [1, 1]);
  });
});

Deno.test("an invalid record does not affect the others of its batch", async () => {
  const received: string[] = [];
  const services = {
    sink: await UserService.sink(({ batch }) => {
      const payloads = (batch?.records ?? []).map(({ payload }) => decodeText(payload));
      if (payloads.includes("payload 7")) throw new GrpcError(Code.INVALID_ARGUMENT, "seven");
      if (payloads.includes("payload 9")) throw new Error("a bug");
      received.push(...payloads);
      return { status: "WRITE_STATUS_SUCCESS" };
    }),
  };
  const options = { services, limits: { retries: 0 } };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 20));
    await eventually("all records are committed", () => node.committedOffset() === 20n);
    const valid = payloadsUpTo(20).filter((payload) => !/ [79]$/.test(payload));
    assert.deepEqual(sorted(received), valid);
    const deadLetters = pipeline.deadLetters().map(({ sequence }) => sequence);
    assert.deepEqual(deadLetters.sort(), ["7", "9"]);
  });
});

Deno.test("a service that was unavailable gets all records when it is back", async () => {
  const received: string[] = [];
  const collect = collectPayloads((payloads) => void received.push(...payloads));
  const first = await UserService.sink(collect, freePort());
  const { port } = first;
  first.crash();
  await TestPipeline.run([["src", "sink"]], { services: { sink: first } }, async ({ node }) => {
    await node.push(sequences(1, 50));
    await eventually("the stage is blocked", () => node.stage("sink").blockedBy !== undefined);
    assert.match(
      node.stage("sink").blockedBy ?? "",
      /^service "sink": UNAVAILABLE: .*ECONNREFUSED/,
    );
    const second = await UserService.sink(collect, port);
    await eventually("all records are committed", () => node.committedOffset() === 50n);
    assert.deepEqual(sorted(received), payloadsUpTo(50));
    assert.equal(node.stage("sink").blockedBy, undefined);
    second.crash();
  });
});

Deno.test("calls that hang time out, and are repeated on a new connection", async () => {
  let calls = 0;
  const received: string[] = [];
  const collect = collectPayloads((payloads) => void received.push(...payloads));
  const services = {
    sink: await UserService.sink((...call) => ++calls <= 3 ? never() : collect(...call)),
  };
  const options = { services, limits: { callTimeoutMs: 100 } };
  await TestPipeline.run([["src", "sink"]], options, async ({ node }) => {
    await node.push(sequences(1, 2));
    await eventually("both records are committed", () => node.committedOffset() === 2n);
    assert.deepEqual(sorted([...new Set(received)]), payloadsUpTo(2));
    assert.match(node.stage("sink").warnings.join(), /can arrive a second time: .* in time/);
  });
});

Deno.test("a stuck branch does not block the other branches", async () => {
  const received: string[] = [];
  const services = {
    slow: await UserService.sink(() => never()),
    fast: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  await TestPipeline.run([["src", "slow"], ["src", "fast"]], { services }, async ({ node }) => {
    await node.push(sequences(1, 60));
    await eventually("the fast branch has 60 records", () => received.length === 60);
    await node.push(sequences(61, 90));
    await eventually("the fast branch has 90 records", () => received.length === 90);
    assert.equal(node.committedOffset(), 0n);
    assert.equal(node.ledger.waiting, 90);
  });
});

Deno.test("records without an unambiguous result are retried, unknown results are ignored", async () => {
  let calls = 0;
  const map = mapPayloads((payload) => payload);
  const received: string[] = [];
  const unknownId = { source_id: "elsewhere", sequence_number: 9 };
  const services = {
    odd: await UserService.transform(async (request) => {
      const { results = [] } = await map(request);
      switch (calls++) {
        case 0:
          return { results: results.map((it) => ({ ...it, original_id: unknownId })) };
        case 1:
          return { results: [...results].reverse().slice(1) };
        case 2:
          return { results: [...results, ...results] };
        case 3:
          return {};
        default:
          return { results };
      }
    }),
    sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  const options = { services, limits: { retries: 4 } };
  await TestPipeline.run([["src", "odd"], ["odd", "sink"]], options, async ({ node }) => {
    await node.push(sequences(1, 5));
    await eventually("all records are committed", () => node.committedOffset() === 5n);
    assert.deepEqual(sorted(received), payloadsUpTo(5));
  });
});

Deno.test("an ordered stage keeps the order of a partition despite failures", async () => {
  const received: string[] = [];
  let calls = 0;
  const services = {
    a: await UserService.transform(mapPayloads((payload) => payload)),
    sink: await UserService.sink(({ batch }) => ({
      status: "WRITE_STATUS_PARTIAL",
      results: (batch?.records ?? []).map(({ id, payload }) => {
        const success = ++calls % 7 !== 0;
        if (success) received.push(decodeText(payload));
        return { record_id: id, success, retryable: true };
      }),
    })),
  };
  const options = { services, parallelism: 1 };
  await TestPipeline.run([["src", "a"], ["a", "sink"]], options, async ({ node }) => {
    for (let from = 1; from <= 81; from += 20) await node.push(sequences(from, from + 19));
    await eventually("all records are committed", () => node.committedOffset() === 100n);
    // Records after a failed one are delivered again, so the last deliveries are in order.
    const last = payloadsUpTo(100).map((payload) => received.lastIndexOf(payload));
    assert.deepEqual(last, [...last].sort((a, b) => a - b));
    assert.ok(received.length >= 100);
  });
});

Deno.test("an ordered stage keeps the order when a part of a batch cannot be read", async () => {
  const received: string[] = [];
  const sink = await UserService.sink(
    collectPayloads((payloads) => void received.push(...payloads)),
  );
  // A batch takes several calls.
  const limits = { batchBytes: 150 };
  const options = { services: { sink }, parallelism: 1, limits, paused: true };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 20));
    let reads = 0;
    const read = node.store.read.bind(node.store);
    node.store.read = async (positions) => {
      if (++reads === 1) throw new ConveyorError("unavailable", "read failed");
      return await read(positions);
    };
    pipeline.start();
    await eventually("all records are committed", () => node.committedOffset() === 20n);
    assert.deepEqual(received, payloadsUpTo(20));
    assert.ok(reads > 4);
  });
});

Deno.test("a record that is damaged on disk becomes a dead letter", async () => {
  const received: string[] = [];
  const sink = await UserService.sink(
    collectPayloads((payloads) => void received.push(...payloads)),
  );
  const options = { services: { sink }, paused: true };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 3));
    const read = node.store.read.bind(node.store);
    node.store.read = async (positions) => {
      const payloads = await read(positions);
      return payloads.map((payload, i) => (i === 1 ? undefined : payload));
    };
    pipeline.start();
    await eventually("all records are committed", () => node.committedOffset() === 3n);
    assert.deepEqual(received, ["payload 1", "payload 3"]);
    assert.match(pipeline.deadLetters()[0]?.error ?? "", /^DATA_LOSS/);
    const { accepted, delivered, dead } = node.ledger;
    assert.deepEqual([accepted, delivered, dead], [3, 2, 1]);
  });
});

Deno.test("a stage gets batches of its size, after a wait for more records", async () => {
  const batches: number[] = [];
  const sink = await UserService.sink(
    collectPayloads((payloads) => void batches.push(payloads.length)),
  );
  const changeStage = (stage: Stage): Stage => ({
    ...stage,
    batch: { maxRecords: 4, maxWaitMs: 60_000 },
  });
  await TestPipeline.run(
    [["src", "sink"]],
    { services: { sink }, changeStage },
    async ({ node }) => {
      await node.push(sequences(1, 3));
      await node.push(sequences(4, 4));
      await eventually("all records are committed", () => node.committedOffset() === 4n);
      assert.deepEqual(batches, [4]);
    },
  );
});

Deno.test("a stage gets no more records per second than it may", async () => {
  const times: number[] = [];
  const sink = await UserService.sink(
    collectPayloads((payloads) => void times.push(...payloads.map(() => performance.now()))),
  );
  const changeStage = (stage: Stage): Stage => ({ ...stage, maxRecordsPerSecond: 50 });
  await TestPipeline.run(
    [["src", "sink"]],
    { services: { sink }, changeStage },
    async ({ node }) => {
      await node.push(sequences(1, 75));
      await eventually("all records are committed", () => node.committedOffset() === 75n);
      const [first = 0, last = 0] = [times[0], times.at(-1)];
      assert.ok(last - first >= 900, `${last - first} ms`);
    },
  );
});

Deno.test("records that a sink has only buffered are finished after a flush", async () => {
  let flushes = 0;
  const write = () => ({ status: "WRITE_STATUS_PENDING" } as const);
  const flush = () => ({ success: ++flushes >= 2 });
  const sink = await UserService.sink(write, 0, { flush });
  await TestPipeline.run([["src", "sink"]], { services: { sink } }, async ({ node }) => {
    await node.push(sequences(1, 3));
    await eventually("all records are committed", () => node.committedOffset() === 3n);
    assert.ok(flushes >= 2);
  });
});

Deno.test("large batches use several connections, and each is flushed on its own", async () => {
  const partitions = [0, 1, 2];
  const writePeers: string[] = [];
  const flushPeers: string[] = [];
  const allArrived = Promise.withResolvers<void>();
  const sink = await UserService.sink(
    async (_, peer) => {
      if (writePeers.push(peer) === partitions.length) allArrived.resolve();
      await allArrived.promise;
      return { status: "WRITE_STATUS_PENDING" };
    },
    0,
    { flush: (_, peer) => ({ success: flushPeers.push(peer) > 0 }) },
  );
  const payload = "x".repeat(DELIVERY_LIMITS.requestWindowBytes);
  const options = { services: { sink }, limits: { batchRecords: 1 } };
  await TestPipeline.run([["src", "sink"]], options, async ({ node }) => {
    await node.push(partitions.map((partition) => ({ partition, sequence: 1, payload })));
    await eventually("all records are delivered", () => node.ledger.waiting === 0);
    assert.equal(new Set(writePeers).size, partitions.length);
    assert.deepEqual(flushPeers.toSorted(), writePeers.toSorted());
  });
});

/** A transform with `count` outputs per record, and a sink that counts them. */
async function multiplyingServices(count: number, received: { count: number }) {
  return {
    many: await UserService.transform(({ input_batch: batch }) => ({
      results: (batch?.records ?? []).map(({ id }) => ({
        original_id: id,
        status: "TRANSFORM_STATUS_SPLIT",
        output_records: Array.from({ length: count }, () => ({ id })),
      })),
    })),
    sink: await UserService.sink(
      collectPayloads((payloads) => void (received.count += payloads.length)),
    ),
  };
}

const MULTIPLYING = [["src", "many"], ["many", "sink"]] as const;

Deno.test("a record with too many outputs becomes a dead letter", async () => {
  const buffer = { maxTotalRecords: 1_000, maxPerStage: 10_000, backpressureThreshold: 0.8 };
  const { outputsPerRecord: limit } = DELIVERY_LIMITS;
  for (const [outputs, deadLetters] of [[limit, 0], [limit + 1, 2]] as const) {
    const received = { count: 0 };
    const options = { services: await multiplyingServices(outputs, received), buffer };
    await TestPipeline.run([...MULTIPLYING], options, async (pipeline) => {
      const { node } = pipeline;
      await node.push(sequences(1, 2));
      await eventually("both records are committed", () => node.committedOffset() === 2n);
      assert.equal(pipeline.deadLetters().length, deadLetters);
      assert.equal(received.count, deadLetters === 0 ? 2 * limit : 0);
    });
  }
});

Deno.test("a restarted node repeats unfinished deliveries", async () => {
  const received: string[] = [];
  let isHanging = true;
  const collect = collectPayloads((payloads) => void received.push(...payloads));
  const services = {
    a: await UserService.transform(mapPayloads((payload) => payload.replace("payload", "mapped"))),
    sink: await UserService.sink((...call) => isHanging ? never() : collect(...call)),
  };
  await TestPipeline.run([["src", "a"], ["a", "sink"]], { services }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 40));
    await eventually("all records are in flight", () => node.stage("sink").inFlight === 40);
    assert.equal(node.committedOffset(), 0n);
    isHanging = false;
    await pipeline.crash();
    await eventually("all records are committed", () => node.committedOffset() === 40n);
    assert.equal(new Set(received).size, 40);
  });
});

Deno.test("a disabled pipeline accepts no records, but delivers those that it has", async () => {
  const received: string[] = [];
  const gate = Promise.withResolvers<void>();
  const collect = collectPayloads((payloads) => void received.push(...payloads));
  const sink = await UserService.sink(async (...call) => {
    await gate.promise;
    return collect(...call);
  });
  await TestPipeline.run([["src", "sink"]], { services: { sink } }, async ({ node }) => {
    await node.push(sequences(1, 30));
    await node.plane.propose({ type: "set_pipeline_enabled", pipelineId: "p", enabled: false });
    assert.deepEqual(await node.push(sequences(31, 31)), ["rejected"]);
    assert.equal(node.ledger.waiting, 30);
    gate.resolve();
    await eventually("all records are committed", () => node.committedOffset() === 30n);
    assert.deepEqual(sorted(received), payloadsUpTo(30));
  });
});

Deno.test("a pause of an idle pipeline holds the next record, and its end is noticed", async () => {
  const received: string[] = [];
  let gate = Promise.withResolvers<void>();
  gate.resolve();
  const collect = collectPayloads((payloads) => void received.push(...payloads));
  const sink = await UserService.sink(async (...call) => {
    const result = collect(...call);
    await gate.promise;
    return result;
  });
  const stage = { pipelineId: "p", stageId: "sink" };
  await TestPipeline.run(
    [["src", "sink"]],
    { services: { sink } },
    async ({ node, dispatcher }) => {
      const isPaused = () => dispatcher.runner("p")?.driver.core.statusOf("sink").blockage;
      await node.push(sequences(1, 1));
      await eventually("the record is committed", () => node.committedOffset() === 1n);
      await node.plane.propose({ type: "pause_pipeline", ...stage, reason: "" });
      await node.push(sequences(2, 2));
      await eventually("the stage is paused", () => isPaused()?.reason === "paused");
      assert.equal(received.length, 1);
      await node.plane.propose({ type: "resume_pipeline", ...stage });
      await eventually("the record is committed", () => node.committedOffset() === 2n);

      gate = Promise.withResolvers<void>();
      await node.push(sequences(3, 3));
      await eventually("the record is in flight", () => received.length === 3);
      await node.plane.propose({ type: "pause_pipeline", ...stage, reason: "" });
      await eventually("the stage is paused", () => isPaused()?.reason === "paused");
      gate.resolve();
      await eventually("the record is committed", () => node.committedOffset() === 3n);
      await node.plane.propose({ type: "resume_pipeline", ...stage });
      await node.push(sequences(4, 4));
      await eventually("the next record is committed", () => node.committedOffset() === 4n);
    },
  );
});

Deno.test("a deregistered service gets no more records", async () => {
  const received: string[][] = [[], []];
  let delivery = Promise.withResolvers<void>();
  const startSink = (i: number) =>
    UserService.sink(collectPayloads((payloads) => {
      received[i]?.push(...payloads);
      delivery.resolve();
    }));
  const sinks = [await startSink(0), await startSink(1)] as const;
  try {
    await TestPipeline.run([["src", "sink"]], { services: {} }, async ({ node }) => {
      const register = async (i: 0 | 1) => {
        const { endpoint } = sinks[i];
        const service = spec(`sink-${i}`, { name: "sink", serviceType: "sink", endpoint });
        await node.plane.propose({ type: "register", service });
      };
      let last = 0;
      const deliverOne = async () => {
        delivery = Promise.withResolvers<void>();
        await node.push(sequences(++last, last));
        await delivery.promise;
      };
      await register(0);
      for (let round = 0; round < 10; round++) {
        await register(1);
        // Round robin: a service that still counts as registered gets every other record.
        while (received[1]?.length === 0) await deliverOne();
        const service = { serviceId: "sink-1", registrationId: "" };
        await node.plane.propose({ type: "deregister", ...service });
        received[1]?.splice(0);
        for (let i = 0; i < 3; i++) await deliverOne();
        assert.deepEqual(received[1], []);
      }
    });
  } finally {
    for (const sink of sinks) sink.crash();
  }
});

Deno.test("when a blocked stage is removed, all batches behind it go on in order", async () => {
  const received: string[] = [];
  const services = {
    sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  const options = { services, limits: { batchRecords: 5 } };
  await TestPipeline.run([["src", "removed"], ["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    for (let from = 1; from <= 16; from += 5) await node.push(sequences(from, from + 4));
    await eventually("all records have reached the sink", () => received.length === 20);
    assert.equal(node.ledger.waiting, 20);
    const spec = pipeline.spec([["src", "sink"]]);
    await node.plane.propose({ type: "update_pipeline", spec, expectedVersion: 0n });
    await eventually("all records are committed", () => node.committedOffset() === 20n);
    const last = received.filter((payload, i) => received.lastIndexOf(payload) === i);
    assert.deepEqual(last, payloadsUpTo(20));
  });
});

Deno.test("a stop does not wait for a service that is unavailable", async () => {
  const sink = await UserService.sink(collectPayloads(() => {}));
  sink.crash();
  await TestPipeline.run([["src", "sink"]], { services: { sink } }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 20));
    await eventually("the stage is blocked", () => node.stage("sink").blockedBy !== undefined);
    await withTimeout("the dispatcher stops", pipeline.dispatcher.stop(600_000));
    assert.equal(node.ledger.waiting, 20);
  });
});

Deno.test("a stop waits for records in flight, and leaves the others on disk", async () => {
  const gate = Promise.withResolvers<void>();
  const received: string[] = [];
  const collect = collectPayloads((payloads) => void received.push(...payloads));
  const sink = await UserService.sink(async (...call) => {
    await gate.promise;
    return collect(...call);
  });
  await TestPipeline.run([["src", "sink"]], { services: { sink } }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 20));
    await eventually("all records are in flight", () => node.stage("sink").inFlight === 20);
    const stopping = pipeline.dispatcher.stop(60_000);
    await node.push(sequences(21, 22));
    gate.resolve();
    await stopping;
    await eventually("the records are committed", () => node.committedOffset() === 20n);
    assert.deepEqual(sorted(received), payloadsUpTo(20));
    assert.equal(node.stage("sink").buffered, 2);
  });
});
