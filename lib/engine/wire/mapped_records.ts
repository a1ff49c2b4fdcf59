import { ConveyorError, RECORD_LIMITS } from "../../base/mod.ts";
import { ProtobufReader, tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";
import { validateRecordAt } from "./record.ts";

const RESULT = tagOf(2, WIRE_TYPE.bytes);
/** The same in a result and in a record. */
const ID = tagOf(1, WIRE_TYPE.bytes);
const STATUS = tagOf(2, WIRE_TYPE.varint);
const OUTPUT = tagOf(3, WIRE_TYPE.bytes);
const SUCCESS = 1;

/**
 * Reads the usual `ProcessBatchResponse` in one pass: one valid output with an id for each input, in
 * order. Returns undefined for any other response, which needs `decodeProcessBatch`.
 */
export function readMappedRecords(
  response: Uint8Array,
  inputs: readonly Uint8Array[],
): Uint8Array[] | undefined {
  const reader = new ProtobufReader(response);
  const outputs: Uint8Array[] = [];
  try {
    for (const input of inputs) {
      const output = reader.find(RESULT) ? readResult(reader, input) : undefined;
      if (output === undefined) return undefined;
      outputs.push(output);
    }
    return reader.find(RESULT) ? undefined : outputs;
  } catch (error) {
    if (error instanceof ConveyorError) return undefined;
    throw error;
  }
}

function readResult(reader: ProtobufReader, input: Uint8Array): Uint8Array | undefined {
  const outerEnd = reader.enter();
  const { end } = reader;
  const isSuccess = startsWithIdOf(reader, input) && reader.tag() === STATUS &&
    reader.varint32() === SUCCESS;
  if (!isSuccess || reader.isAtEnd || reader.tag() !== OUTPUT) return undefined;
  reader.enter();
  const { offset: from } = reader;
  if (reader.end !== end || end - from > RECORD_LIMITS.recordBytes) return undefined;
  if (!validateRecordAt(reader)) return undefined;
  reader.leave(outerEnd);
  return reader.bytes.subarray(from, end);
}

/** Skips the first field of a result. Returns whether it is the id field that `input` starts with. */
function startsWithIdOf(reader: ProtobufReader, input: Uint8Array): boolean {
  const { bytes, offset: from } = reader;
  if (reader.tag() !== ID) return false;
  reader.skip(ID);
  const length = reader.offset - from;
  for (let i = 0; i < length; i++) if (bytes[from + i] !== input[i]) return false;
  return true;
}
