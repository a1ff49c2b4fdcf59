import type { RecordId } from "../../../proto/gen/conveyor_etl/common/RecordId.ts";
import { UsageError } from "../errors.ts";

/** The source id can contain slashes. */
const PATTERN = /^(.+)\/(\d{1,10})\/(\d{1,20})$/;

export function isRecordId(text: string): boolean {
  return PATTERN.test(text);
}

/** Parses `SOURCE/PARTITION/SEQUENCE`. */
export function parseRecordId(text: string): RecordId {
  const [, source_id, partition, sequence_number] = PATTERN.exec(text) ?? [];
  if (source_id === undefined || sequence_number === undefined) {
    throw new UsageError(`ID: must be SOURCE/PARTITION/SEQUENCE, got ${JSON.stringify(text)}`);
  }
  return { source_id, partition: Number(partition), sequence_number };
}

/** "" without an id. */
export function formatRecordId(id: RecordId | null | undefined): string {
  return id ? `${id.source_id}/${id.partition}/${id.sequence_number}` : "";
}
