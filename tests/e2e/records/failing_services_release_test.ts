// Invalid records, and services that fail in every possible way. No record is lost.

import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { DELIVERY_LIMITS, RECORD_LIMITS } from "../../../lib/base/mod.ts";
import type { Record } from "../../../proto/gen/conveyor_etl/common/Record.ts";
import type { RecordId } from "../../../proto/gen/conveyor_etl/common/RecordId.ts";
import { PROTOS, type TestNode, withNode } from "../../support/nodes.ts";
import { recordsOf, SourceStream } from "../../support/source_stream.ts";
import { until } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import {
  collectPayloads,
  decodeText,
  mapPayloads,
  never,
  type Processor,
  UserService,
  type Writer,
} from "../../support/user_services.ts";
import { freePort } from "../../support/free_port.ts";

const text = (sequence: number) => new TextEncoder().encode(`${sequence}`);
const record = (id: RecordId | null, payload = 1): Record => {
  return { id, payload: new Uint8Array(payload) as never };
};

class Sink {
  readonly received: string[] = [];
  service!: UserService;

  static async start(): Promise<Sink> {
    const sink = new Sink();
    const write = collectPayloads((payloads) => {
      for (const payload of payloads) sink.received.push(payload);
    });
    sink.service = await UserService.sink(write);
    return sink;
  }
}

async function committed(node: TestNode, source_id: string): Promise<number> {
  const { offsets } = await node.call(PROTOS.checkpoint.GetSourceOffset, { source_id });
  return Number(offsets[0] ?? 0);
}

function waitForCommit(node: TestNode, source: string, sequence: number): Promise<true> {
  return until(`offset ${sequence} of ${source} is committed`, async () => {
    return await committed(node, source) === sequence || undefined;
  });
}

/** `sequence: error` of all dead letters. */
async function deadLetters(node: TestNode, pipeline_id: string): Promise<string[]> {
  const { records } = await node.call(PROTOS.admin.ListDeadRecords, { pipeline_id });
  return records.map(({ record, error }) => `${record?.id?.sequence_number}: ${error}`).sort();
}

/** Each invalid record is rejected with a reason; the others are delivered. */
async function testInvalidRecords(node: TestNode): Promise<void> {
  const sink = await Sink.start();
  const services = { sink: sink.service };
  await createPipeline(node, { id: "p", edges: [["src", "sink"]], services });
  const source = new SourceStream(node);
  const { keyBytes, recordBytes, batchRecords } = RECORD_LIMITS;
  const src = { source_id: "src" };
  source.send({
    batch_id: "mixed",
    records: [
      record(null),
      record({ sequence_number: 1 }),
      record({ source_id: "x".repeat(257), sequence_number: 1 }),
      record({ source_id: "unknown", sequence_number: 1 }),
      record(src),
      record({ ...src, idempotency_key: new Uint8Array(keyBytes + 1) as never }),
      record({ ...src, sequence_number: 9 }, recordBytes),
      ...recordsOf("src", [1, 3], text),
    ],
  });
  source.send({ batch_id: "empty", records: [] });
  source.send({});
  await source.waitForAcks(3);
  const [R, A] = ["REJECTED", "ACCEPTED"];
  assert.deepEqual(source.statuses, [[R, R, R, R, R, R, R, A, A, A], [], []]);
  assert.deepEqual(source.acks.map(({ batch_id }) => batch_id), ["mixed", "empty", ""]);
  const reasons = source.acks[0]?.record_acks.map(({ error_message: why }) => why) ?? [];
  const expected = [
    /^id: is missing/,
    /^id.source_id: is missing/,
    /^id.source_id: is \d+ bytes, the limit is 256/,
    /^no enabled pipeline takes records of this source/,
    /^id: has neither a sequence_number nor an idempotency_key/,
    /^id.idempotency_key: is \d+ bytes, the limit is 256/,
    /^is \d+ bytes, the limit is 8388608/,
  ];
  expected.forEach((reason, i) => assert.match(reasons[i] ?? "", reason));
  source.send({ batch_id: "large", records: recordsOf("src", [4, 3 + batchRecords], text) });
  await source.waitForAcks(4);
  assert.deepEqual(new Set(source.statuses[3]), new Set([A]));
  assert.equal(source.statuses[3]?.length, batchRecords);
  source.send({ records: recordsOf("src", [1, batchRecords + 1], text) });
  const { code, details } = await source.ended;
  assert.equal(code, Code.INVALID_ARGUMENT);
  assert.equal(details, "batch.records: has 100001 entries, the limit is 100000");
  await waitForCommit(node, "src", batchRecords + 3);
  assert.equal(new Set(sink.received).size, batchRecords + 3);
  sink.service.crash();
}

/** Creates a pipeline with this transform. The pipeline and its source have the same name. */
async function createWithTransform(node: TestNode, name: string, process: Processor) {
  const map = await UserService.transform(process, freePort());
  const sink = await Sink.start();
  const edges = [[name, "map"], ["map", "sink"]] as const;
  const services = { map, sink: sink.service };
  await createPipeline(node, { id: name, edges, services });
  return {
    map,
    received: sink.received,
    stop: () => [map, sink.service].forEach((it) => it.crash()),
  };
}

async function push(node: TestNode, name: string, records: number): Promise<void> {
  const source = new SourceStream(node);
  source.send({ records: recordsOf(name, [1, records], text) });
  await source.waitForAcks(1);
  assert.deepEqual(new Set(source.statuses.flat()), new Set(["ACCEPTED"]));
  await source.end();
}

const numbers = (count: number) => Array.from({ length: count }, (_, i) => `${i + 1}`).sort();

/** Calls time out after 30 s, so the test runs the other cases meanwhile. */
async function startHangingTransform(node: TestNode) {
  const same = mapPayloads((payload) => payload);
  let calls = 0;
  const { received, stop } = await createWithTransform(node, "hangs", (request) => {
    return calls++ < 1 ? never() : same(request);
  });
  await push(node, "hangs", 5);
  return {
    async waitForRetry(): Promise<void> {
      await waitForCommit(node, "hangs", 5);
      assert.deepEqual(received.toSorted(), numbers(5));
      assert.ok(calls >= 2);
      stop();
    },
  };
}

async function testWrongResults(node: TestNode): Promise<void> {
  const same = mapPayloads((payload) => payload);
  let calls = 0;
  const { received, stop } = await createWithTransform(node, "strange", async (request) => {
    const { results = [] } = await same(request);
    const original_id = { source_id: "elsewhere", sequence_number: 77 };
    if (calls++ < 2) return { results: results.map((result) => ({ ...result, original_id })) };
    return { results: [...results, { original_id, status: "TRANSFORM_STATUS_SUCCESS" }] };
  });
  await push(node, "strange", 20);
  await waitForCommit(node, "strange", 20);
  assert.deepEqual(received.toSorted(), numbers(20));
  stop();
}

/** A transform can split a record into 10,000; with one more the record becomes a dead letter. */
async function testTooManyOutputs(node: TestNode): Promise<void> {
  const { received, stop } = await createWithTransform(
    node,
    "splits",
    ({ input_batch: batch }) => ({
      results: (batch?.records ?? []).map(({ id, payload }) => {
        const count = DELIVERY_LIMITS.outputsPerRecord + (decodeText(payload) === "2" ? 1 : 0);
        const output_records = Array.from({ length: count }, () => ({ id, payload }));
        return { original_id: id, status: "TRANSFORM_STATUS_SPLIT", output_records };
      }),
    }),
  );
  await push(node, "splits", 2);
  await waitForCommit(node, "splits", 2);
  assert.deepEqual(received, Array(DELIVERY_LIMITS.outputsPerRecord).fill("1"));
  const [dead, ...others] = await deadLetters(node, "splits");
  assert.match(
    dead ?? "",
    /^2: the transform returned 10001 outputs for one record, the limit is 10000/,
  );
  assert.deepEqual(others, []);
  stop();
}

async function testCrashingTransform(node: TestNode): Promise<void> {
  const started = Promise.withResolvers<void>();
  const dying = await createWithTransform(node, "dies", () => {
    started.resolve();
    return never();
  });
  await push(node, "dies", 30);
  await started.promise;
  dying.map.crash();
  const restarted = await UserService.transform(mapPayloads((payload) => payload), dying.map.port);
  await waitForCommit(node, "dies", 30);
  assert.deepEqual(dying.received.toSorted(), numbers(30));
  dying.stop();
  restarted.crash();
}

/** Retryable errors are retried, others make the record a dead letter. */
async function testPartialResults(node: TestNode): Promise<void> {
  const attempts = new Map<string, number>();
  const write: Writer = ({ batch }) => ({
    status: "WRITE_STATUS_PARTIAL",
    results: (batch?.records ?? []).flatMap(({ id, payload }) => {
      const name = decodeText(payload);
      attempts.set(name, (attempts.get(name) ?? 0) + 1);
      if (name === "7") {
        return { record_id: id, success: false, error: "never", retryable: false };
      }
      // In the first attempt half of the records fail, and some have no result.
      if (attempts.get(name) === 1 && Number(name) % 10 === 0) return [];
      const success = attempts.get(name) !== 1 || Number(name) % 2 === 1;
      return { record_id: id, success, error: "not now", retryable: !success };
    }),
  });
  const sink = await UserService.sink(write);
  await createPipeline(node, { id: "partial", edges: [["halves", "sink"]], services: { sink } });
  await push(node, "halves", 40);
  await waitForCommit(node, "halves", 40);
  // What came behind a record that succeeds late is sent again, to keep the order.
  for (let i = 2; i <= 40; i += 2) assert.ok((attempts.get(`${i}`) ?? 0) >= 2, `${i}`);
  assert.equal(attempts.get("1"), 1);
  assert.deepEqual(await deadLetters(node, "partial"), ["7: never"]);
  sink.crash();
}

Deno.test(
  "invalid records and failing services do not affect other records",
  (t) =>
    withNode(async (node) => {
      const hanging = await startHangingTransform(node);
      await t.step("invalid records are rejected one by one", () => testInvalidRecords(node));
      await t.step("wrong results of a transform are retried", () => testWrongResults(node));
      await t.step("a transform that creates too many records causes a dead letter", () =>
        testTooManyOutputs(node));
      await t.step("a crashing transform gets its records again", () =>
        testCrashingTransform(node));
      await t.step("a sink can reject single records", () => testPartialResults(node));
      await t.step("a hanging transform times out", () => hanging.waitForRetry());
      assert.deepEqual(node.process.log.filter(({ level }) => level === "error"), []);
    }),
);
