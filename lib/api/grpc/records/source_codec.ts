/**
 * Codec of SourceRouter.PushRecords without the generated types: a node receives up to 100,000
 * records per second.
 */
import { Buffer } from "node:buffer";
import { NO_BYTES } from "../../../base/mod.ts";
import {
  decodeBatch,
  type RecordBatch,
  type RecordResult,
  type ResultRange,
} from "../../../engine/mod.ts";
import {
  delimitedSize,
  ProtobufReader,
  ProtobufWriter,
  tagOf,
  WIRE_TYPE,
} from "../../../base/protobuf/mod.ts";

/** `source.PushRequest`. */
export type PushMessage =
  & {
    /**
     * Committed offsets by partition: the source resumes right after them, and sends every later
     * record on this stream. Undefined if the request has none.
     */
    readonly resumed?: ReadonlyMap<number, bigint>;
  }
  & (
    | { readonly kind: "batch"; readonly batch: RecordBatch }
    /** A heartbeat, or a request without known fields. */
    | { readonly kind: "heartbeat" }
  );

/** Throws ConveyorError `invalid_argument` for a malformed request. */
export function decodePush(bytes: Uint8Array): PushMessage {
  const reader = new ProtobufReader(bytes);
  let message: PushMessage = { kind: "heartbeat" };
  let resumed: Map<number, bigint> | undefined;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, WIRE_TYPE.bytes)) {
      message = { kind: "batch", batch: decodeBatch(reader.delimited()) };
    } else if (tag === tagOf(2, WIRE_TYPE.bytes)) {
      reader.delimited();
      message = { kind: "heartbeat" };
    } else if (tag === tagOf(50, WIRE_TYPE.bytes)) {
      readOffset(reader, resumed ??= new Map());
    } else reader.skip(tag);
  }
  return resumed === undefined ? message : { ...message, resumed };
}

/** Reads an entry of a `map<uint32, uint64>`. */
function readOffset(reader: ProtobufReader, offsets: Map<number, bigint>): void {
  const outerEnd = reader.enter();
  let [partition, offset] = [0, 0n];
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, WIRE_TYPE.varint)) partition = reader.varint32();
    else if (tag === tagOf(2, WIRE_TYPE.varint)) offset = reader.varint64();
    else reader.skip(tag);
  }
  reader.leave(outerEnd);
  offsets.set(partition, offset);
}

/** `source.AckStatus`. */
const ACK_STATUS_NUMBERS = { accepted: 1, duplicate: 2, rejected: 3 } as const satisfies Record<
  RecordResult["status"],
  number
>;

/** Encodes a `source.PushResponse` with the ack of a batch. Record ids are copied as received. */
export function encodeAck(
  { batchId, records }: RecordBatch,
  results: readonly ResultRange[],
): Buffer {
  const encodedBatchId = Buffer.from(batchId);
  const ranges = results.map(({ result, count }) => ({
    count,
    status: ACK_STATUS_NUMBERS[result.status],
    reason: "reason" in result ? Buffer.from(result.reason ?? "") : NO_BYTES,
  }));
  let size = encodedBatchId.length === 0 ? 0 : delimitedSize(encodedBatchId.length);
  let index = 0;
  for (const { count, reason } of ranges) {
    for (let i = 0; i < count; i++) {
      size += delimitedSize(recordAckSize(records.idBytes(index++), reason));
    }
  }
  const writer = new ProtobufWriter(delimitedSize(size));
  writer.delimited(1, size);
  writer.bytes(1, encodedBatchId);
  index = 0;
  for (const { count, status, reason } of ranges) {
    for (let i = 0; i < count; i++, index++) {
      const idBytes = records.idBytes(index);
      writer.delimited(2, recordAckSize(idBytes, reason));
      if (idBytes > 0) {
        writer.delimited(1, idBytes);
        records.appendId(index, writer);
      }
      writer.number(2, status);
      writer.bytes(3, reason);
    }
  }
  return writer.finish();
}

/** Encoded size of a `source.RecordAck`. */
function recordAckSize(idBytes: number, reason: Uint8Array): number {
  const idSize = idBytes === 0 ? 0 : delimitedSize(idBytes);
  const statusSize = 2;
  return idSize + statusSize + (reason.length === 0 ? 0 : delimitedSize(reason.length));
}
