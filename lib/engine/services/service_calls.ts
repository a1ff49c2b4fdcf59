import { ConveyorError, type Millis } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import type { RecordList } from "../../model/record/mod.ts";
import { encodedIdOf } from "../wire/record.ts";
import { readMappedRecords } from "../wire/mapped_records.ts";
import {
  decodeFlush,
  decodeProcessBatch,
  decodeWriteBatch,
  encodeFlush,
  encodeProcessBatch,
  encodeWriteBatch,
  PATHS,
  type WriteResponse,
} from "../wire/service_messages.ts";
import type { Call } from "./channel.ts";
import { ServiceCallError } from "./service_call_error.ts";
import {
  type SentRecord,
  type ServiceResults,
  sinkResults,
  transformResults,
} from "./service_results.ts";
import { Code } from "./status_code.ts";

export type CallContext = {
  readonly call: Call;
  readonly batchId: string;
  readonly timeoutMs: Millis;
};

/** Fails with ServiceCallError. */
export async function callTransform(
  { id, config }: Stage,
  records: RecordList,
  { call, batchId }: CallContext,
): Promise<ServiceResults> {
  const batch = { batchId, records: records.encode() };
  const request = encodeProcessBatch(id, batch, config);
  const response = await call(PATHS.processBatch, request);
  const mapped = readMappedRecords(response, batch.records);
  if (mapped !== undefined) {
    return { results: mapped.map((it) => ({ kind: "outputs", records: [it] })), unmatchedCount: 0 };
  }
  return decode(() => transformResults(idsOf(batch.records), decodeProcessBatch(response)));
}

/** Fails with ServiceCallError. */
export async function callSink(
  sinkId: string,
  records: RecordList,
  { call, batchId, timeoutMs }: CallContext,
): Promise<ServiceResults> {
  const batch = { batchId, records: records.encode() };
  const request = encodeWriteBatch(sinkId, batch, timeoutMs);
  const bytes = await call(PATHS.writeBatch, request);
  const response = decode(() => decodeWriteBatch(bytes));
  const flushed = response.status === "pending" ? await flush(sinkId, response, call) : response;
  return sinkResults(idsOf(batch.records), flushed);
}

/** A sink that has only buffered the batch must flush it before the records count as written. */
async function flush(
  sinkId: string,
  response: WriteResponse,
  call: Call,
): Promise<WriteResponse> {
  const bytes = await call(PATHS.flush, encodeFlush(sinkId));
  return decode(() => decodeFlush(bytes)) ? response : { ...response, status: "failed" };
}

/** Most responses need no id. */
class SentBytes implements SentRecord {
  constructor(private readonly bytes: Uint8Array) {}

  get id(): Uint8Array {
    return encodedIdOf(this.bytes);
  }
}

function idsOf(records: readonly Uint8Array[]): readonly SentRecord[] {
  return records.map((bytes) => new SentBytes(bytes));
}

function decode<T>(decodeResponse: () => T): T {
  try {
    return decodeResponse();
  } catch (error) {
    if (!(error instanceof ConveyorError)) throw error;
    throw new ServiceCallError(Code.INTERNAL, `invalid response: ${error.message}`);
  }
}
