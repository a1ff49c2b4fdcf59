import { RecordError, type StepRecord } from "../../model/record/mod.ts";

/** Returns the record with `json` in the field `into`. Throws RecordError. */
export function withRow(record: StepRecord, into: string, json: string): StepRecord {
  const { object } = record;
  if (object.set(into, json)) return record.withPayload(object);
  throw new RecordError(`cannot set ${into}: a part of the path is not a JSON object`);
}
