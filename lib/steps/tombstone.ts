import type { StepRecord } from "../model/record/mod.ts";
import type { StepStatus } from "./step.ts";

/** The metadata entry that says which of `key` and `value` are empty instead of null. */
export const EMPTY_PARTS = "conveyor.kafka.empty";

/** Whether the record represents a message with a key and no value. */
export function isTombstone(record: StepRecord): boolean {
  return record.payloadSize === 0 && record.key.length > 0 &&
    !record.metadata.get(EMPTY_PARTS)?.includes("value");
}

/** For `set`. It leaves other records as they are. */
export const TOMBSTONE_AS_OBJECT =
  'size(record.payload) > 0 ? record.json : {"key": string(record.key), "deleted": true}';

const REMEDY = "drop tombstones with `filter: size(record.payload) > 0`, or keep their keys with " +
  `\`set: { ".": '${TOMBSTONE_AS_OBJECT}' }\``;

export const NO_ROW = `a Kafka tombstone has a key and no value, so it cannot be a row; ${REMEDY}`;

/** For a record that is written as a line. */
export function warnOfTombstone(record: StepRecord, status: StepStatus): void {
  if (!isTombstone(record)) return;
  status.report({
    kind: "warning",
    code: "values_missing",
    isEvent: true,
    key: "tombstones",
    text: `a Kafka tombstone was written as an empty line, without its key; ${REMEDY}`,
  });
}
