import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import { DELIVERY_LIMITS } from "../../../base/mod.ts";
import { decodeRecordId, type SelectedRecord } from "../../../engine/mod.ts";
import { ProtobufWriter } from "../../../base/protobuf/mod.ts";
import { withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import type { Record } from "../../../../proto/gen/conveyor_etl/common/Record.ts";
import { loadProtos } from "../rpc/protos.ts";
import type { DeadRecordAccess } from "./dead_records.ts";

type Calls = unknown[][];

/** Records the calls. Ids and corrected records are decoded again. */
function fakeDeadRecords(calls: Calls): DeadRecordAccess {
  return {
    deadLetterReasons: () => Promise.reject(new Error("not called")),
    listDeadLetters: () => Promise.reject(new Error("not called")),
    replayDeadLetters: (filter, records) => {
      calls.push(["replay", filter, records?.map(decodeSelected)]);
      return Promise.resolve({ count: records?.length ?? 100, next: "", unreachable: [] });
    },
    discardDeadLetters: (filter, records) => {
      calls.push(["discard", filter, records?.map(decodeSelected)]);
      return Promise.resolve({ count: records?.length ?? 100, next: "", unreachable: [] });
    },
  };
}

function decodeSelected({ id, record }: SelectedRecord): unknown[] {
  const { sourceId, partition, sequence, key } = decodeRecordId(id);
  const name = `${sourceId}/${partition}/${sequence}/${key.toHex()}`;
  return record === undefined ? [name] : [name, decodeRecord(record)];
}

function decodeRecord(bytes: Uint8Array): unknown {
  const page = new ProtobufWriter();
  page.message(1, () => page.bytes(1, bytes));
  const { ListDeadRecords } = loadProtos().admin;
  return ListDeadRecords.responseDeserialize(page.finish()).records[0]?.record;
}

const ID = (sequence: number) => ({
  source_id: "shop",
  partition: 3,
  sequence_number: String(sequence),
  idempotency_key: Buffer.from([9]),
});

const RECORD: Record = {
  id: ID(7),
  record_type: "order.created",
  key: Buffer.from([1]),
  payload: Buffer.from("corrected".repeat(1_000)),
  metadata: { region: "eu", "": "ä" },
  event_time: { seconds: "-5", nanos: 7 },
  ingestion_time: { seconds: "0", nanos: 0 },
};

const ORDERS = { pipeline_id: "orders", stage_id: "mask" };
const FILTER = { pipelineId: "orders", stageId: "mask" };

Deno.test("corrected records are replayed instead of the dead letters with their ids", () => {
  const calls: Calls = [];
  return withGrpcServer(async (grpc) => {
    const { ReplayDeadRecords } = grpc.protos.admin;
    const replay = (request: object) => grpc.call(ReplayDeadRecords, { ...ORDERS, ...request });
    assert.deepEqual(await replay({ records: [RECORD] }), {
      replayed: "1",
      next: "",
      unreachable_nodes: [],
    });
    assert.deepEqual(await replay({ records: [RECORD], ids: [ID(7), ID(8)] }), {
      replayed: "3",
      next: "",
      unreachable_nodes: [],
    });
    assert.deepEqual(await replay({}), { replayed: "100", next: "", unreachable_nodes: [] });
    const corrected = ["shop/3/7/09", RECORD];
    assert.deepEqual(calls, [
      ["replay", FILTER, [corrected]],
      // The first one with an id counts.
      ["replay", FILTER, [corrected, ["shop/3/7/09"], ["shop/3/8/09"]]],
      ["replay", FILTER, undefined],
    ]);
  }, { deadRecords: fakeDeadRecords(calls) });
});

Deno.test("dead letters are discarded by id, or all of a stage", () => {
  const calls: Calls = [];
  return withGrpcServer(async (grpc) => {
    const { DiscardDeadRecords } = grpc.protos.admin;
    const discard = (ids: object[]) => grpc.call(DiscardDeadRecords, { ...ORDERS, ids });
    assert.deepEqual(await discard([ID(7)]), { discarded: "1", next: "", unreachable_nodes: [] });
    assert.deepEqual(await discard([]), { discarded: "100", next: "", unreachable_nodes: [] });
    assert.deepEqual(calls, [
      ["discard", FILTER, [["shop/3/7/09"]]],
      ["discard", FILTER, undefined],
    ]);
    const error = await grpc.callError(DiscardDeadRecords, {});
    assert.deepEqual([error.code, error.details], [
      Code.INVALID_ARGUMENT,
      "pipeline_id: is missing",
    ]);
  }, { deadRecords: fakeDeadRecords(calls) });
});

Deno.test("invalid corrections are rejected together, and nothing is replayed", () => {
  const calls: Calls = [];
  return withGrpcServer(async (grpc) => {
    const { ReplayDeadRecords } = grpc.protos.admin;
    const payload = Buffer.alloc(8 << 20);
    const records = [RECORD, { payload }, RECORD, { id: ID(8), payload }];
    const error = await grpc.callError(ReplayDeadRecords, { ...ORDERS, records });
    assert.equal(error.code, Code.INVALID_ARGUMENT);
    assert.match(
      error.details,
      /^records\[1\]\.id: is missing; records\[2\]\.id: is a duplicate; records\[3\]: is 83886\d+ bytes, the limit is 8388608$/,
    );
    const many = Array.from({ length: DELIVERY_LIMITS.replayIds + 1 }, () => ({}));
    const tooMany = await grpc.callError(ReplayDeadRecords, { ...ORDERS, records: many });
    assert.equal(tooMany.details, "records: has 10001 entries, the limit is 10000");
    assert.deepEqual(calls, []);
  }, { deadRecords: fakeDeadRecords(calls), maxMessageSize: 32 << 20 });
});
