import { StepRecord } from "../record.ts";

/** Metadata of a record whose payload is a line as it was in the file. */
export const PARSE_ERROR = "parse_error";

const OPENING_BRACE = 0x7b;

/** Why the source `file` could not decode an encoded record; undefined if it could, or it was corrected. */
export function parseErrorOf(bytes: Uint8Array): string | undefined {
  const record = new StepRecord(bytes);
  return record.payload[0] === OPENING_BRACE ? undefined : record.metadata.get(PARSE_ERROR);
}
