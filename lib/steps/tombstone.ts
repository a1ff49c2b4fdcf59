import type { StepRecord } from "../model/record/mod.ts";

/** The metadata entry that says which of `key` and `value` are empty instead of null. */
export const EMPTY_PARTS = "conveyor.kafka.empty";

/** Whether the record represents a message with a key and no value. */
export function isTombstone(record: StepRecord): boolean {
  return record.payloadSize === 0 && record.key.length > 0 &&
    !record.metadata.get(EMPTY_PARTS)?.includes("value");
}
