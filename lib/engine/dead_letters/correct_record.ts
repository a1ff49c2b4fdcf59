import { equalBytes, messageOf } from "../../base/mod.ts";
import { readCorrectedRow } from "../../formats/mod.ts";
import {
  isJson,
  ROW_HEADER,
  SOURCE_ERROR,
  StepRecord,
  withMetadata,
} from "../../model/record/mod.ts";
import { changeRecord } from "../wire/record.ts";

/** Applies a correction. A row of CSV becomes the JSON object that its source would have made of it. */
export function correctRecord(record: Uint8Array, changes: Uint8Array): Uint8Array {
  const bytes = changeRecord(record, changes);
  const corrected = new StepRecord(bytes);
  const header = corrected.metadata.get(ROW_HEADER);
  const isUnchanged = equalBytes(corrected.payload, new StepRecord(record).payload);
  if (header === undefined || isUnchanged) return bytes;
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(corrected.payload);
    if (text.trimStart().startsWith("{") && isJson(text)) return bytes;
    return corrected.withPayload(readCorrectedRow(text, header)).bytes;
  } catch (error) {
    // The record fails at its source again, now with this error.
    const message = `the correction cannot be read: ${messageOf(error)}`;
    return withMetadata(bytes, new Map(corrected.metadata).set(SOURCE_ERROR, message));
  }
}
