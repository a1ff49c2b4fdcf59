import { RecordError, type StepRecord } from "./record.ts";

/** The limit is above the columns of every target, since a null field needs none. */
const MAX_FIELDS = 50_000;
const LEAST_FIELD_BYTES = '"":0,'.length;

/** Throws RecordError for a record that is too wide for a row. A sink cannot pause while it takes a record apart. */
export function checkWidth(record: StepRecord): void {
  if (record.size < MAX_FIELDS * LEAST_FIELD_BYTES) return;
  // The sink reports invalid JSON itself.
  if ((record.findRow()?.keys.length ?? 0) <= MAX_FIELDS) return;
  throw new RecordError(
    `the record has more than ${MAX_FIELDS} fields, which is the limit for a row; select some with \`keep\``,
  );
}
