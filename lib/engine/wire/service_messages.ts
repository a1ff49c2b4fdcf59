/** Requests to transforms and sinks, and their responses. */
import { Buffer } from "node:buffer";
import { type Millis, NO_BYTES } from "../../base/mod.ts";
import {
  delimitedSize,
  MergedMessage,
  ProtobufReader,
  ProtobufWriter,
  tagOf,
  WIRE_TYPE,
} from "../../base/protobuf/mod.ts";

const { bytes: BYTES, varint: VARINT } = WIRE_TYPE;

export const PATHS = {
  processBatch: "/conveyor_etl.transform.TransformService/ProcessBatch",
  getCapabilities: "/conveyor_etl.transform.TransformService/GetCapabilities",
  writeBatch: "/conveyor_etl.sink.SinkService/WriteBatch",
  flush: "/conveyor_etl.sink.SinkService/Flush",
  getCapacity: "/conveyor_etl.sink.SinkService/GetCapacity",
} as const;

/** `common.RecordBatch` with encoded records. */
export type OutgoingBatch = { readonly batchId: string; readonly records: readonly Uint8Array[] };

/** `transform.ProcessBatchRequest`. */
export function encodeProcessBatch(
  transformId: string,
  batch: OutgoingBatch,
  config: ReadonlyMap<string, string>,
): Buffer {
  const writer = startRequest(transformId, batch);
  for (const [key, value] of config) writer.entry(3, key, value);
  return writer.finish();
}

const AT_LEAST_ONCE = 1;

/** `sink.WriteBatchRequest`. */
export function encodeWriteBatch(sinkId: string, batch: OutgoingBatch, timeoutMs: Millis): Buffer {
  const writer = startRequest(sinkId, batch);
  writer.message(3, () => {
    const requireAck = 1;
    writer.number(1, requireAck);
    writer.number(2, timeoutMs);
    writer.number(3, AT_LEAST_ONCE);
  });
  return writer.finish();
}

/** `sink.FlushRequest` that waits until everything is written. */
export function encodeFlush(sinkId: string): Buffer {
  const writer = new ProtobufWriter();
  writer.string(1, sinkId);
  writer.number(2, 1);
  return writer.finish();
}

/** Enough for the other fields of most requests. */
const ENVELOPE_BYTES = 1_024;

/** Writes the service's id and the batch. Sizes are computed first, so the records are copied once. */
function startRequest(serviceId: string, { batchId, records }: OutgoingBatch): ProtobufWriter {
  const id = Buffer.from(batchId);
  let batchBytes = id.length === 0 ? 0 : delimitedSize(id.length);
  for (const { length } of records) batchBytes += delimitedSize(length);
  const writer = new ProtobufWriter(batchBytes + ENVELOPE_BYTES);
  writer.string(1, serviceId);
  writer.delimited(2, batchBytes);
  writer.bytes(1, id);
  for (const record of records) {
    writer.delimited(2, record.length);
    writer.append(record);
  }
  return writer;
}

/** In the order of their enum values. */
const TRANSFORM_STATUSES = ["unspecified", "success", "filtered", "error", "split"] as const;

/** `transform.TransformResult`. */
export type TransformResult = {
  /** The encoded id of the input record. */
  readonly id: Uint8Array;
  readonly status: typeof TRANSFORM_STATUSES[number];
  /** Encoded records, not validated. */
  readonly outputs: readonly Uint8Array[];
  readonly message: string;
};

/** Decodes a `ProcessBatchResponse`. Throws ConveyorError `invalid_argument`. */
export function decodeProcessBatch(bytes: Uint8Array): TransformResult[] {
  const reader = new ProtobufReader(bytes);
  const results: TransformResult[] = [];
  while (reader.find(tagOf(2, BYTES))) results.push(readTransformResult(reader));
  return results;
}

function readTransformResult(reader: ProtobufReader): TransformResult {
  const outerEnd = reader.enter();
  let outputs: Uint8Array[] | undefined;
  const id = new MergedMessage();
  let status = 0;
  let message = NO_BYTES;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, BYTES)) id.add(reader.delimited());
    else if (tag === tagOf(2, VARINT)) status = reader.varint32();
    else if (tag === tagOf(3, BYTES)) outputs = append(outputs, reader.delimited());
    else if (tag === tagOf(4, BYTES)) message = reader.delimited();
    else reader.skip(tag);
  }
  reader.leave(outerEnd);
  return {
    id: id.bytes ?? NO_BYTES,
    status: TRANSFORM_STATUSES[status] ?? "unspecified",
    outputs: outputs ?? [],
    message: toDisplayString(message),
  };
}

/** Most lists have one member, but V8 allocates space for 17 at the first `push`. */
function append<T>(list: T[] | undefined, member: T): T[] {
  list?.push(member);
  return list ?? [member];
}

const WRITE_STATUSES = ["unspecified", "success", "partial", "failed", "pending"] as const;

/** `sink.RecordWriteResult`. */
export type WriteResult = {
  readonly id: Uint8Array;
  readonly success: boolean;
  readonly error: string;
  readonly retryable: boolean;
};

/** `sink.WriteBatchResponse`. */
export type WriteResponse = {
  readonly status: typeof WRITE_STATUSES[number];
  readonly results: readonly WriteResult[];
};

/** Throws ConveyorError `invalid_argument`. */
export function decodeWriteBatch(bytes: Uint8Array): WriteResponse {
  const reader = new ProtobufReader(bytes);
  const results: WriteResult[] = [];
  let status = 0;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(2, VARINT)) status = reader.varint32();
    else if (tag === tagOf(3, BYTES)) results.push(readWriteResult(reader));
    else reader.skip(tag);
  }
  return { status: WRITE_STATUSES[status] ?? "unspecified", results };
}

function readWriteResult(reader: ProtobufReader): WriteResult {
  const outerEnd = reader.enter();
  const id = new MergedMessage();
  let error = NO_BYTES;
  let [success, retryable] = [false, false];
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, BYTES)) id.add(reader.delimited());
    else if (tag === tagOf(2, VARINT)) success = reader.varint32() !== 0;
    else if (tag === tagOf(3, BYTES)) error = reader.delimited();
    else if (tag === tagOf(4, VARINT)) retryable = reader.varint32() !== 0;
    else reader.skip(tag);
  }
  reader.leave(outerEnd);
  return { id: id.bytes ?? NO_BYTES, success, error: toDisplayString(error), retryable };
}

/** Returns the `success` of a `FlushResponse`. Throws ConveyorError `invalid_argument`. */
export function decodeFlush(bytes: Uint8Array): boolean {
  const reader = new ProtobufReader(bytes);
  let success = false;
  while (reader.find(tagOf(1, VARINT))) success = reader.varint32() !== 0;
  return success;
}

/** Error messages are only shown, so invalid UTF-8 becomes U+FFFD. */
function toDisplayString(bytes: Uint8Array): string {
  if (bytes.length === 0) return "";
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("utf8");
}
