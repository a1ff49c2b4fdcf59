/** Assigns the results in a service's response to the records of the request. */
import {
  appendTo,
  ConveyorError,
  DELIVERY_LIMITS,
  equalBytes,
  RECORD_LIMITS,
} from "../../base/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { validateRecord } from "../wire/record.ts";
import { decodeRecordId, recordIdKey } from "../../model/record/mod.ts";
import type { TransformResult, WriteResponse, WriteResult } from "../wire/service_messages.ts";

export type FailedResult = {
  readonly kind: "failed";
  readonly error: string;
  readonly isRetryable: boolean;
};

/** What a service has done with one record. */
export type ServiceResult =
  | { readonly kind: "done" }
  /** Encoded records that a transform has made from it. Each has an id. */
  | { readonly kind: "outputs"; readonly records: readonly Uint8Array[] }
  | FailedResult;

export type ServiceResults = {
  /** In the order of the request. */
  readonly results: readonly ServiceResult[];
  /** Results for records that were not in the request. */
  readonly unmatchedCount: number;
};

/** A record of the request, by its encoded id; empty for none. */
export type SentRecord = { readonly id: Uint8Array };

const DONE: ServiceResult = { kind: "done" };

function retryable(error: string): FailedResult {
  return { kind: "failed", error, isRetryable: true };
}

function permanent(error: string): FailedResult {
  return { kind: "failed", error, isRetryable: false };
}

const NO_RESULT = retryable("the response has no result for this record");
const SEVERAL_RESULTS = retryable("the response has several results for this record");

export function transformResults(
  sent: readonly SentRecord[],
  responses: readonly TransformResult[],
): ServiceResults {
  const hasFailed = ({ status }: TransformResult) => status === "error" || status === "unspecified";
  const { matches, unmatchedCount } = matchById(sent, responses, hasFailed);
  const results = matches.map((match) => {
    if (match === undefined) return NO_RESULT;
    return match === "ambiguous" ? SEVERAL_RESULTS : transformResult(match);
  });
  return { results, unmatchedCount };
}

/** All failures are retryable: the protocol has no way to say that they are not. */
function transformResult(result: TransformResult): ServiceResult {
  const { status, outputs, message } = result;
  switch (status) {
    case "success":
    case "split":
      return outputs.length === 0 ? DONE : outputsResult(result, outputs);
    case "filtered":
      return DONE;
    case "error":
      return retryable(message === "" ? "the transform failed without an error message" : message);
    case "unspecified":
      return retryable("the response has no status for this record");
    default: {
      const rest: never = status;
      return rest;
    }
  }
}

/** Invalid outputs are permanent failures: the transform would return the same again. */
function outputsResult(input: SentRecord, outputs: readonly Uint8Array[]): ServiceResult {
  const { outputsPerRecord } = DELIVERY_LIMITS;
  if (outputs.length > outputsPerRecord) {
    return permanent(
      `the transform returned ${outputs.length} outputs for one record, the limit is ` +
        `${outputsPerRecord}`,
    );
  }
  const records = outputs.slice();
  for (let i = 0; i < outputs.length; i++) {
    const output = outputs[i] as Uint8Array;
    const { recordBytes } = RECORD_LIMITS;
    if (output.length > recordBytes) {
      const message = `is ${output.length} bytes, the limit is ${recordBytes}`;
      return permanent(`output_records[${i}]: ${message}`);
    }
    try {
      if (!validateRecord(output)) records[i] = withId(output, input.id);
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      return permanent(`output_records[${i}]: ${error.message}`);
    }
  }
  return { kind: "outputs", records };
}

function withId(record: Uint8Array, id: Uint8Array): Uint8Array {
  const writer = new ProtobufWriter(record.length + id.length + 16);
  writer.delimited(1, id.length);
  writer.append(id);
  writer.append(record);
  return writer.finish();
}

/**
 * A sink reports results for individual records or only a status for the batch. `pending` counts as
 * success, so the sink must have flushed the batch.
 */
export function sinkResults(
  sent: readonly SentRecord[],
  { status, results: responses }: WriteResponse,
): ServiceResults {
  const { matches, unmatchedCount } = matchById(sent, responses, ({ success }) => !success);
  const results = matches.map((match) => {
    if (match === "ambiguous") return SEVERAL_RESULTS;
    switch (status) {
      case "success":
      case "pending":
        return match === undefined ? DONE : writeResult(match);
      case "partial":
      case "unspecified":
        return match === undefined ? NO_RESULT : writeResult(match);
      case "failed":
        return match === undefined || match.success
          ? retryable("the sink failed to write the batch")
          : writeResult(match);
      default: {
        const rest: never = status;
        return rest;
      }
    }
  });
  return { results, unmatchedCount };
}

function writeResult({ success, error, retryable: isRetryable }: WriteResult): ServiceResult {
  if (success) return DONE;
  const message = error === "" ? "the sink refused the record without an error message" : error;
  return { kind: "failed", error: message, isRetryable };
}

type Matches<T> = {
  /** By record; undefined for no result. */
  readonly matches: readonly (T | "ambiguous" | undefined)[];
  readonly unmatchedCount: number;
};

/**
 * Matches results by record id. Results in the order of the request are unambiguous, even if records
 * share an id. Else records with the same id need as many results as records, and all successful.
 */
function matchById<T extends SentRecord>(
  sent: readonly SentRecord[],
  responses: readonly T[],
  hasFailed: (response: T) => boolean,
): Matches<T> {
  // Most sinks report no individual results.
  if (responses.length === 0) return { matches: sent.map(() => undefined), unmatchedCount: 0 };
  const isInOrder = sent.length === responses.length &&
    sent.every(({ id }, i) => equalIds(id, responses[i]?.id));
  if (isInOrder) return { matches: responses, unmatchedCount: 0 };

  const indexesByKey = new Map<string, number[]>();
  sent.forEach(({ id }, i) => appendTo(indexesByKey, keyOf(id), i));
  const responsesByKey = new Map<string, T[]>();
  let unmatchedCount = 0;
  for (const response of responses) {
    const key = keyOf(response.id);
    if (indexesByKey.has(key)) appendTo(responsesByKey, key, response);
    else unmatchedCount++;
  }
  const matches: (T | "ambiguous" | undefined)[] = sent.map(() => undefined);
  for (const [key, indexes] of indexesByKey) {
    const found = responsesByKey.get(key) ?? [];
    if (found.length === 0) continue;
    const isUnambiguous = found.length === indexes.length &&
      (found.length === 1 || !found.some(hasFailed));
    indexes.forEach((index, i) => matches[index] = isUnambiguous ? found[i] : "ambiguous");
  }
  return { matches, unmatchedCount };
}

function equalIds(a: Uint8Array, b: Uint8Array | undefined): boolean {
  return b !== undefined && equalBytes(a, b);
}

/** "" for a malformed id. */
function keyOf(id: Uint8Array): string {
  try {
    return recordIdKey(decodeRecordId(id));
  } catch {
    return "";
  }
}
