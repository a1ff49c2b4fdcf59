import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Record } from "../../../proto/gen/conveyor_etl/common/Record.ts";
import { PROTOS } from "../../../tests/support/nodes.ts";
import { encodeRecord } from "../../api/grpc/records/encode_record.ts";
import { changeRecord } from "./record.ts";

const { ReplayDeadRecords } = PROTOS.admin;

function normalize(record: Record) {
  const request = ReplayDeadRecords.requestSerialize({ records: [record] });
  const [decoded] = ReplayDeadRecords.requestDeserialize(request).records;
  assert.ok(decoded);
  return decoded;
}

Deno.test("changes of a record replace its fields; its id and the others stay", () => {
  const record = normalize({
    id: { source_id: "shop", partition: 1, sequence_number: 7, idempotency_key: Buffer.from("k") },
    record_type: "order",
    key: Buffer.from("a"),
    payload: Buffer.from("wrong"),
    metadata: { region: "eu", team: "a" },
    event_time: { seconds: "5", nanos: 1 },
  });
  const changes = {
    id: { source_id: "shop" },
    payload: Buffer.from("right"),
    metadata: { team: "b" },
  };
  const bytes = changeRecord(encodeRecord(record), encodeRecord(normalize(changes)));
  assert.ok(!bytes.includes("wrong"));
  const request = Buffer.concat([Buffer.from([0x92, 0x03]), Buffer.from([bytes.length]), bytes]);
  const [changed] = ReplayDeadRecords.requestDeserialize(request).records;
  assert.deepEqual(changed, {
    ...record,
    payload: Buffer.from("right"),
    metadata: { region: "eu", team: "b" },
  });
});
