import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import {
  ConveyorError,
  integerBetween,
  RECORD_LIMITS,
  type Rng,
  seededRng,
} from "../../base/mod.ts";
import { ProtobufWriter, tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";
import { encodedIdOf } from "./record.ts";
import { decodeBatch, type RecordBatch } from "./record_batch.ts";
import { decodeRecordId, encodeRecordId } from "../../model/record/mod.ts";

type TestRecord = {
  readonly source?: string;
  readonly partition?: number;
  readonly sequence?: bigint;
  readonly key?: string;
  readonly payload?: Uint8Array;
};

function field(number: number, content: Uint8Array): Buffer {
  const writer = new ProtobufWriter();
  writer.delimited(number, content.length);
  writer.append(content);
  return writer.finish();
}

function encodeId(
  { source = "s", partition = 0, sequence = 0n, key = "" }: TestRecord,
): Uint8Array {
  const id = encodeRecordId(source, partition, sequence);
  return key === "" ? id : Buffer.concat([id, field(4, Buffer.from(key))]);
}

function encodeRecord(record: TestRecord): Buffer {
  const payload = record.payload ?? Buffer.from("payload");
  return Buffer.concat([field(1, encodeId(record)), field(4, payload)]);
}

const batchOf = (...records: Uint8Array[]): RecordBatch =>
  decodeBatch(Buffer.concat(records.map((record) => field(2, record))));

const rangesOf = ({ records }: RecordBatch) =>
  records.ranges.map(({ from, count }) => [from, count]);

/** Records `first` to `last` of partition 0. */
const sequence = (first: bigint, last: bigint) =>
  Array.from(
    { length: Number(last - first) + 1 },
    (_, i) => encodeRecord({ sequence: first + BigInt(i) }),
  );

Deno.test("records with consecutive sequence numbers form a range", () => {
  const batch = batchOf(
    ...sequence(1n, 3n),
    ...sequence(3n, 4n),
    encodeRecord({ sequence: 5n, partition: 1 }),
    encodeRecord({ sequence: 6n, partition: 1, source: "t" }),
    encodeRecord({ sequence: 7n, partition: 1, source: "t" }),
    encodeRecord({ sequence: 8n, partition: 1, source: "t", key: "k" }),
    encodeRecord({ sequence: 9n, partition: 1, source: "t" }),
  );
  assert.deepEqual(rangesOf(batch), [[0, 3], [3, 2], [5, 1], [6, 2], [8, 1], [9, 1]]);
  const ids = batch.records.ranges.map(({ id }) => [id?.sourceId, id?.partition, id?.sequence]);
  assert.deepEqual(ids[1], ["s", 0, 3n]);
  assert.deepEqual(ids[3], ["t", 1, 6n]);
});

Deno.test("records without id or sequence number, or above the size limit, are never in a range", () => {
  const batch = batchOf(
    Buffer.alloc(0),
    Buffer.alloc(0),
    encodeRecord({ sequence: 0n }),
    encodeRecord({ sequence: 1n }),
    encodeRecord({ sequence: 2n, payload: Buffer.alloc(RECORD_LIMITS.recordBytes) }),
    encodeRecord({ sequence: 3n }),
    field(1, Buffer.alloc(0)),
  );
  assert.deepEqual(rangesOf(batch), [[0, 1], [1, 1], [2, 1], [3, 1], [4, 1], [5, 1], [6, 1]]);
  assert.equal(batch.records.ranges[0]?.id, undefined);
  assert.equal(batch.records.ranges[6]?.id?.sourceId, "");
});

Deno.test("ranges work up to the largest sequence number", () => {
  const tops = [2n ** 31n, 2n ** 32n, 2n ** 49n, 2n ** 53n, 2n ** 63n, 2n ** 64n - 2n];
  for (const top of tops) {
    const batch = batchOf(...sequence(top - 2n, top + 1n));
    assert.deepEqual(rangesOf(batch), [[0, 4]], `${top}`);
    assert.equal(batch.records.ranges[0]?.id?.sequence, top - 2n);
  }
  const batch = batchOf(...sequence(2n ** 53n - 1n, 2n ** 53n), ...sequence(1n, 1n));
  assert.deepEqual(rangesOf(batch), [[0, 2], [2, 1]]);
});

Deno.test("several occurrences of an id are merged", () => {
  const parts = [encodeId({ sequence: 7n }), Buffer.from([tagOf(2, WIRE_TYPE.varint), 5])];
  const record = Buffer.concat([...parts.map((part) => field(1, part)), field(4, Buffer.alloc(9))]);
  const { records } = batchOf(record, encodeRecord({ sequence: 8n, partition: 5 }));
  assert.deepEqual(records.ranges.map(({ count, id }) => [count, id?.partition]), [[2, 5]]);
  const merged = Buffer.concat(parts);
  assert.deepEqual(Buffer.from(records.id(0)), merged);
  const copy = new Uint8Array(records.idBytes(0));
  records.copyId(0, copy, 0);
  assert.deepEqual(Buffer.from(copy), merged);
});

function randomRecord(rng: Rng): TestRecord {
  return {
    source: ["s", "source", "s"][integerBetween(rng, 0, 3)] ?? "",
    partition: integerBetween(rng, 0, 2),
    sequence: BigInt(integerBetween(rng, 0, 4)),
    key: rng.next() < 0.1 ? "key" : "",
    payload: Buffer.alloc(integerBetween(rng, 0, 90), 3),
  };
}

Deno.test("a batch returns the same ids and bytes as its records", () => {
  for (let seed = 0; seed < 60; seed++) {
    const rng = seededRng(seed);
    const encoded = Array.from(
      { length: integerBetween(rng, 1, 200) },
      () => encodeRecord(randomRecord(rng)),
    );
    const { records } = batchOf(...encoded);
    assert.equal(records.length, encoded.length);
    let next = 0;
    for (const { from, count, id } of records.ranges) {
      assert.equal(from, next);
      next += count;
      for (let i = from; i < next; i++) {
        const idBytes = encodedIdOf(encoded[i] ?? Buffer.alloc(0));
        const own = decodeRecordId(idBytes);
        assert.equal(own.sourceId, id?.sourceId);
        assert.equal(own.partition, id?.partition);
        assert.equal(own.sequence, (id?.sequence ?? 0n) + BigInt(i - from));
        assert.deepEqual(Buffer.from(own.key), Buffer.from(id?.key ?? []));
        assert.deepEqual(Buffer.from(records.id(i)), Buffer.from(idBytes));
        assert.deepEqual(Buffer.from(records.record(i)), encoded[i]);
        const copy = new Uint8Array(2 + records.recordBytes(i));
        records.copyRecord(i, copy, 2);
        assert.deepEqual(Buffer.from(copy.subarray(2)), encoded[i]);
      }
    }
    assert.equal(next, encoded.length);
  }
});

Deno.test("truncated and corrupt batches are refused", () => {
  const entry = Buffer.concat([field(1, Buffer.from("k")), field(2, Buffer.from("v"))]);
  const record = Buffer.concat([
    encodeRecord({ sequence: 300n }),
    field(2, Buffer.from("t")),
    field(5, entry),
    field(6, Buffer.from([8, 1, 16, 2])),
  ]);
  const batch = field(2, record);
  for (let length = 1; length < batch.length; length++) {
    assert.throws(() => decodeBatch(batch.subarray(0, length)), ConveyorError, `${length} bytes`);
  }
  // A wrong length can reach into the next field or beyond the end.
  for (let at = 2; at < batch.length - 1; at++) {
    const corrupt = Buffer.from(batch);
    corrupt[at] = 0x7f;
    try {
      decodeBatch(corrupt);
    } catch (error) {
      assert.ok(error instanceof ConveyorError, `${error}`);
    }
  }
  const overlapping = Buffer.from([tagOf(1, WIRE_TYPE.bytes), 2, tagOf(1, WIRE_TYPE.bytes), 9]);
  assert.throws(() => batchOf(overlapping, Buffer.alloc(20)), ConveyorError);
  assert.throws(() => batchOf(field(2, Buffer.from([0xff]))), /not UTF-8/);
  assert.throws(() => batchOf(field(5, field(2, Buffer.from([0xc0])))), /not UTF-8/);
});

Deno.test("the cost of merging does not depend on the number of occurrences", () => {
  // Copying all previous occurrences each time would take terabytes.
  const unknown = field(1, field(9, Buffer.alloc(100)));
  const occurrences = Array<Buffer>(50_000).fill(unknown);
  const record = Buffer.concat([field(1, encodeId({ sequence: 7n })), ...occurrences]);
  const watermarks = Array<Buffer>(500_000).fill(field(3, Buffer.alloc(0)));
  const encoded = Buffer.concat([field(2, record), ...watermarks, field(3, encodeId({}))]);
  const batch = decodeBatch(encoded);
  assert.equal(batch.records.ranges[0]?.id?.sequence, 7n);
  assert.equal(batch.records.idBytes(0), encodeId({ sequence: 7n }).length + 50_000 * 102);
  assert.equal(batch.watermark?.sourceId, "s");
});

Deno.test("a batch with too many records is refused", () => {
  const records = (count: number) =>
    Buffer.concat(Array<Buffer>(count).fill(field(2, Buffer.alloc(0))));
  assert.equal(decodeBatch(records(RECORD_LIMITS.batchRecords)).records.length, 100_000);
  const message = "batch.records: has 100002 entries, the limit is 100000";
  const expected = { code: "invalid_argument", message };
  assert.throws(() => decodeBatch(records(RECORD_LIMITS.batchRecords + 2)), expected);
});
