import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import { RECORD_LIMITS } from "../../../base/mod.ts";
import type { Slice } from "../../../engine/buffer/mod.ts";
import {
  eventually,
  type TestGrpcServer,
  withGrpcServer,
} from "../../../../tests/support/grpc_server.ts";
import { type Edge, pipelineOf } from "../../../../tests/support/pipelines.ts";
import { finishRecords, takeRecords } from "../../../../tests/support/record_delivery.ts";
import { silentLogger } from "../../../base/telemetry/mod.ts";
import { setTimeout as sleep } from "node:timers/promises";

const WAYS: readonly Edge[] = [["src", "sink"]];

async function create(grpc: TestGrpcServer, id = "p", ways = WAYS): Promise<void> {
  await grpc.plane.propose({ type: "create_pipeline", spec: pipelineOf(id, ways) });
}

const record = (sequence: number, more: Record<string, unknown> = {}) => ({
  id: { source_id: "src", partition: 0, sequence_number: sequence },
  payload: Buffer.from(`payload ${sequence}`),
  ...more,
});

const records = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => record(from + i));

type Batch = { batch_id: string; records: unknown[]; watermark?: unknown };

/** Opens a push stream and collects its responses. */
function push(grpc: TestGrpcServer) {
  const { stream, ended } = grpc.bidi(grpc.protos.source.PushRecords);
  // deno-lint-ignore no-explicit-any -- tests read single fields of responses
  const received: any[] = [];
  stream.on("data", (message: unknown) => received.push(message));
  return {
    stream,
    ended,
    send: (batch: Batch) => stream.write({ batch } as never),
    acks: () => received.flatMap(({ ack }) => ack ?? []),
    signals: () => received.flatMap(({ backpressure }) => backpressure ?? []),
    credits: () => received.flatMap(({ credits }) => credits ?? []),
    statuses: () =>
      received.flatMap(({ ack }) => ack ?? []).map(({ record_acks }) =>
        record_acks.map(({ status }: { status: string }) => status.replace("ACK_STATUS_", ""))
      ),
  };
}

const partition = (grpc: TestGrpcServer) => grpc.records.buffer.source("src").partition(0);

/** Delivers the next records to a pipeline. Returns their sequence numbers. */
async function deliver(grpc: TestGrpcServer, pipelineId = "p"): Promise<number[]> {
  const slice = takeRecords(grpc.records, partition(grpc), { pipelineId });
  if (slice === undefined) return [];
  const delivered = await finishRecords(grpc.records, partition(grpc), slice);
  return delivered.map(({ sequence }) => sequence);
}

const waiting = (grpc: TestGrpcServer, pipelineId = "p") =>
  grpc.records.buffer.backlog(pipelineId).ledger.waiting;

const committed = (grpc: TestGrpcServer) =>
  grpc.plane.state.offsets.get("src")?.get(0)?.offset ?? 0n;

Deno.test("acks list each record in order, and a repeated record is DUPLICATE", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const { send, acks, credits, statuses, stream, ended } = push(grpc);
    send({ batch_id: "one", records: records(1, 3) });
    send({ batch_id: "two", records: [...records(3, 4), record(4)] });
    send({ batch_id: "none", records: [] });
    await eventually("all batches are acknowledged", () => acks().length === 3);
    assert.deepEqual(acks().map(({ batch_id }) => batch_id), ["one", "two", "none"]);
    assert.deepEqual(statuses(), [
      ["ACCEPTED", "ACCEPTED", "ACCEPTED"],
      ["DUPLICATE", "ACCEPTED", "DUPLICATE"],
      [],
    ]);
    assert.deepEqual(acks()[0].record_acks.map((ack: { record_id: unknown }) => ack.record_id), [
      { source_id: "src", partition: 0, sequence_number: "1", idempotency_key: Buffer.alloc(0) },
      { source_id: "src", partition: 0, sequence_number: "2", idempotency_key: Buffer.alloc(0) },
      { source_id: "src", partition: 0, sequence_number: "3", idempotency_key: Buffer.alloc(0) },
    ]);
    await eventually("credits are granted", () => credits().length > 0);
    stream.end();
    assert.equal((await ended).code, Code.OK);
    assert.equal(waiting(grpc), 4);
  }));

Deno.test("an invalid record is rejected with a reason; the rest of the batch is accepted", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const { send, acks, statuses } = push(grpc);
    const of = (id: unknown) => ({ id, payload: Buffer.alloc(1) });
    send({
      batch_id: "b",
      records: [
        of(null),
        of({ source_id: "", sequence_number: 1 }),
        of({ source_id: "unknown", sequence_number: 1 }),
        of({ source_id: "src" }),
        of({ source_id: "src", idempotency_key: Buffer.alloc(RECORD_LIMITS.keyBytes) }),
        of({ source_id: "src", idempotency_key: Buffer.alloc(RECORD_LIMITS.keyBytes + 1) }),
        record(1),
      ],
    });
    await eventually("the batch is acknowledged", () => acks().length === 1);
    const [R, A] = ["REJECTED", "ACCEPTED"];
    assert.deepEqual(statuses(), [[R, R, R, R, A, R, A]]);
    const reasons = acks()[0].record_acks.map((ack: { error_message: string }) =>
      ack.error_message.slice(0, 30)
    );
    assert.deepEqual(reasons, [
      "id: is missing",
      "id.source_id: is missing",
      "no enabled pipeline takes reco",
      "id: has neither a sequence_num",
      "",
      "id.idempotency_key: is 257 byt",
      "",
    ]);
  }));

Deno.test("a record above the size limit is rejected", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const { send, acks, statuses } = push(grpc);
    const { recordBytes } = RECORD_LIMITS;
    const sized = (sequence: number, bytes: number) => {
      // The id takes 9 bytes, the payload's tag and length 5.
      const payload = Buffer.alloc(bytes - 14);
      return { id: { source_id: "src", sequence_number: sequence }, payload };
    };
    send({ batch_id: "b", records: [sized(1, recordBytes)] });
    send({ batch_id: "b", records: [sized(2, recordBytes + 1)] });
    await eventually("both batches are acknowledged", () => acks().length === 2);
    assert.deepEqual(statuses(), [["ACCEPTED"], ["REJECTED"]]);
  }, { maxMessageSize: RECORD_LIMITS.recordBytes + 1_000 }));

Deno.test("a batch of 100,000 records is accepted; a larger batch ends the stream", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const first = push(grpc);
    first.send({ batch_id: "b", records: records(1, RECORD_LIMITS.batchRecords) });
    await eventually("the batch is acknowledged", () => first.acks().length === 1);
    assert.deepEqual([...new Set(first.statuses().flat())], ["ACCEPTED"]);
    first.send({ batch_id: "c", records: records(1, RECORD_LIMITS.batchRecords + 1) });
    const { code, details } = await first.ended;
    assert.equal(code, Code.INVALID_ARGUMENT);
    assert.equal(details, "batch.records: has 100001 entries, the limit is 100000");
  }, { maxMessageSize: 16 << 20 }));

Deno.test("committed offsets and watermarks never pass an unfinished record", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const { send, acks } = push(grpc);
    const watermark = { source_id: "src", partition: 0, position: 3, timestamp: { seconds: 7 } };
    send({ batch_id: "one", records: records(1, 3), watermark });
    send({ batch_id: "two", records: records(4, 5) });
    await eventually("all batches are acknowledged", () => acks().length === 2);
    const take = () => takeRecords(grpc.records, partition(grpc), { count: 1 });
    const [one, two, three, four, five] = [take(), take(), take(), take(), take()];
    assert.ok(one && two && three && four && five);
    const finish = (slice: Slice) => finishRecords(grpc.records, partition(grpc), slice);
    for (const slice of [four, five, three, one]) await finish(slice);
    await eventually("1 is committed", () => committed(grpc) === 1n);
    assert.equal(grpc.plane.state.watermarks.get("src")?.get(0), undefined);
    await finish(two);
    await eventually("5 is committed", () => committed(grpc) === 5n);
    await eventually("the watermark is reported", () => {
      return grpc.plane.state.watermarks.get("src")?.get(0)?.position === 3n;
    });
    await eventually("the stored watermark is deleted", () => {
      return ![...grpc.disk.notes.keys()].some((key) => key.startsWith("watermark"));
    });
  }));

Deno.test("a full stage pauses the source, and the rest of the batch is accepted as the stage drains", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const { send, acks, signals, statuses, stream } = push(grpc);
    send({ batch_id: "b", records: records(1, 25) });
    await eventually("the source has to pause", () => signals().some(({ pause }) => pause));
    const signal = signals().find(({ pause }) => pause);
    assert.deepEqual([signal.level, signal.pipeline_id], ["BACKPRESSURE_LEVEL_CRITICAL", "p"]);
    assert.equal(waiting(grpc), 10);
    // The source ignores the signal: nothing more is accepted.
    for (let i = 0; i < 50; i++) send({ batch_id: `${i}`, records: records(26, 27) });
    assert.deepEqual(acks(), []);
    const delivered: number[] = [];
    while (delivered.length < 27) {
      assert.ok(waiting(grpc) <= 10);
      delivered.push(...await deliver(grpc));
      await sleep(0);
    }
    assert.deepEqual(delivered, Array.from({ length: 27 }, (_, i) => i + 1));
    await eventually("all batches are acknowledged", () => acks().length === 51);
    assert.deepEqual(statuses().slice(0, 2), [Array(25).fill("ACCEPTED"), [
      "ACCEPTED",
      "ACCEPTED",
    ]]);
    await eventually("the source may resume", () => signals().at(-1)?.pause === false);
    stream.end();
  }, { maxRecords: 10 }));

Deno.test("a full disk pauses the source, and pushing resumes when there is space again", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const { send, acks, signals, statuses } = push(grpc);
    send({ batch_id: "one", records: records(1, 3) });
    await eventually("the batch is acknowledged", () => acks().length === 1);
    grpc.disk.isFull = true;
    send({ batch_id: "two", records: records(4, 5) });
    await eventually("the source has to pause", () => signals().some(({ pause }) => pause));
    const delivering = deliver(grpc);
    assert.equal(acks().length, 1);
    grpc.disk.isFull = false;
    await delivering;
    await eventually("the second batch is acknowledged", () => acks().length === 2);
    assert.deepEqual(statuses()[1], ["ACCEPTED", "ACCEPTED"]);
    assert.deepEqual(await deliver(grpc), [4, 5]);
    await eventually("5 is committed", () => committed(grpc) === 5n);
    await eventually("the source may resume", () => signals().at(-1)?.pause === false);
  }));

Deno.test("a source id may be the id or the name of a registered service", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const register = (name: string) =>
      grpc.call(grpc.protos.registry.Register, {
        identity: { service_id: "instance-7", name, service_type: "SERVICE_TYPE_SOURCE" },
        endpoint: { host: "h", port: 1 },
      });
    const { send, acks, statuses } = push(grpc);
    let sequence = 0;
    const pushBoth = async () => {
      sequence++;
      const of = (source_id: string) => ({ id: { source_id, sequence_number: sequence } });
      send({ batch_id: "b", records: [of("instance-7"), of("instance-8")] });
      await eventually("the batch is acknowledged", () => acks().length === sequence);
      return statuses().at(-1);
    };
    await register("src");
    assert.deepEqual(await pushBoth(), ["ACCEPTED", "REJECTED"]);
    assert.deepEqual(await pushBoth(), ["ACCEPTED", "REJECTED"]);
    await register("another");
    assert.deepEqual(await pushBoth(), ["REJECTED", "REJECTED"]);
    await create(grpc, "q", [["another", "sink"]]);
    assert.deepEqual(await pushBoth(), ["ACCEPTED", "REJECTED"]);
    await create(grpc, "r", [["instance-8", "sink"], ["another", "sink"]]);
    assert.deepEqual(await pushBoth(), ["ACCEPTED", "ACCEPTED"]);
    assert.deepEqual(["p", "q", "r"].map((id) => waiting(grpc, id)), [2, 2, 2]);
  }));

Deno.test("an invalid message ends the stream with INVALID_ARGUMENT", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const method = { ...grpc.protos.source.PushRecords, requestSerialize: (it: Buffer) => it };
    const { stream, ended } = grpc.bidi(method);
    // A batch with a record whose type is not UTF-8.
    stream.write(Buffer.from([10, 5, 18, 3, 18, 1, 0xff]) as never);
    const { code, details } = await ended;
    assert.equal(code, Code.INVALID_ARGUMENT);
    assert.equal(details, "not a valid protobuf message: a string is not UTF-8");
  }));

Deno.test("registering a source returns initial credits", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const { Register } = grpc.protos.registry;
    const register = async (service_id: string, service_type: string) => {
      const identity = { service_id, name: service_id, service_type };
      const endpoint = { host: "h", port: 1 };
      return (await grpc.call(Register, { identity, endpoint } as never)).initial_credits;
    };
    assert.equal(await register("src", "SERVICE_TYPE_SOURCE"), "10");
    assert.equal(await register("unknown", "SERVICE_TYPE_SOURCE"), "0");
    assert.equal(await register("sink", "SERVICE_TYPE_SINK"), "0");
    const { send, acks } = push(grpc);
    send({ batch_id: "b", records: records(1, 3) });
    await eventually("the batch is acknowledged", () => acks().length === 1);
    assert.equal(waiting(grpc), 3);
  }, { maxRecords: 10 }));

Deno.test("credits are limited by the buffer's capacity; an unknown source is NOT_FOUND", () =>
  withGrpcServer(async (grpc) => {
    await create(grpc);
    const { RequestCredits } = grpc.protos.source;
    const request = (source_id: string, more = {}) =>
      grpc.call(RequestCredits, { source_id, requested_credits: 1_000, ...more });
    assert.deepEqual(await request("src"), {
      granted_credits: "10",
      total_available: "10",
      expires_in_ms: "10000",
      current_pressure: "BACKPRESSURE_LEVEL_NONE",
    });
    assert.equal((await request("src", { requested_credits: 3 })).granted_credits, "3");
    assert.equal((await request("src", { pipeline_id: "p" })).granted_credits, "10");
    await assert.rejects(request("unknown"), { code: Code.NOT_FOUND });
    await assert.rejects(request("src", { pipeline_id: "q" }), { code: Code.NOT_FOUND });
    await assert.rejects(request(""), { code: Code.INVALID_ARGUMENT });
    await assert.rejects(request("src", { priority: 9 }), { code: Code.INVALID_ARGUMENT });
  }, { maxRecords: 10 }));

Deno.test("a source that pushes only finished records is logged once per stream", () => {
  const warnings: unknown[] = [];
  const warn = (message: string, fields: unknown) => void warnings.push([message, fields]);
  const logger = { ...silentLogger(), enabled: () => true, warn };
  return withGrpcServer(async (grpc) => {
    await create(grpc);
    const first = push(grpc);
    first.send({ batch_id: "a", records: records(1, 2) });
    await eventually("the batch is acknowledged", () => first.acks().length === 1);
    await deliver(grpc);
    await eventually("the offset is committed", () => committed(grpc) === 2n);
    const second = push(grpc);
    second.send({ batch_id: "new", records: records(2, 3) });
    await eventually("the batch is acknowledged", () => second.acks().length === 1);
    assert.deepEqual(warnings, []);
    for (const count of [2, 3]) {
      second.send({ batch_id: "old", records: records(1, 2) });
      await eventually("the batch is acknowledged", () => second.acks().length === count);
    }
    const fields = { source: "src", reason: "the committed offset is 2", suppressed: undefined };
    assert.deepEqual(warnings, [["a source pushes only finished records", fields]]);
  }, { logger });
});
