import { StepRecord } from "../../model/record/mod.ts";

/** Returns a valid line with the content of `encoded`, a `common.Record`. Its id, place and types stay. */
export function correctLine(line: string, encoded: Uint8Array): string {
  const { payload, key, recordType, metadata } = new StepRecord(encoded);
  return JSON.stringify({
    ...JSON.parse(line),
    record_type: recordType,
    metadata: Object.fromEntries(metadata),
    key: undefined,
    key_base64: key.toBase64(),
    payload: undefined,
    payload_text: undefined,
    payload_base64: payload.toBase64(),
  });
}
