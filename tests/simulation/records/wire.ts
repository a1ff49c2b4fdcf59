/** Messages of simulated sources and sinks. */
import { Buffer } from "node:buffer";
import { decodeBatch, encodeRecordId, type RecordBatch } from "../../../lib/engine/mod.ts";
import {
  ProtobufReader,
  ProtobufWriter,
  tagOf,
  WIRE_TYPE,
} from "../../../lib/base/protobuf/mod.ts";

const WRITE_STATUS_SUCCESS = 1;

export function batchOf(sourceId: string, numbers: readonly number[]): RecordBatch {
  const writer = new ProtobufWriter();
  for (const number of numbers) {
    writer.message(2, () => {
      writer.message(1, () => writer.append(encodeRecordId(sourceId, 0, BigInt(number))));
      writer.string(4, `payload ${number}`);
    });
  }
  return decodeBatch(writer.finish());
}

/** The records in a `sink.WriteBatchRequest`. */
export function decodeWrites(request: Uint8Array): { sourceId: string; number: number }[] {
  const reader = new ProtobufReader(request);
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag !== tagOf(2, WIRE_TYPE.bytes)) {
      reader.skip(tag);
      continue;
    }
    return decodeBatch(reader.delimited()).records.ranges.flatMap(({ id, count }) =>
      id === undefined ? [] : Array.from({ length: count }, (_, i) => {
        return { sourceId: id.sourceId, number: Number(id.sequence) + i };
      })
    );
  }
  return [];
}

/** A `sink.WriteBatchResponse`. */
export function encodeWritten(): Buffer {
  const writer = new ProtobufWriter();
  writer.number(2, WRITE_STATUS_SUCCESS);
  return writer.finish();
}
