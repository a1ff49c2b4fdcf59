/** What the transforms share that edit the values at some paths. */
import type { Edit, JsonObject, Row, StepRecord } from "../model/record/mod.ts";
import type { MissingFields } from "../steps/missing_fields.ts";
import type { OutputStream } from "../steps/step.ts";
import type { Transformed } from "./transform_each.ts";

export type FieldEdit = {
  readonly path: string;
  readonly edit: Edit;
  /** `edit` collects rows here, whose fields the payload gets before the next edit. */
  readonly merged?: readonly Row[] | undefined;
};

type ToOutput = (record: StepRecord, edited: JsonObject) => StepRecord;

const WITH_PAYLOAD: ToOutput = (record, edited) => record.withPayload(edited);

export function editFields(
  record: StepRecord,
  edits: readonly FieldEdit[],
  missing: MissingFields,
  toOutput: ToOutput = WITH_PAYLOAD,
): Transformed {
  if (record.isLarge) return editLarge(record, edits, missing, toOutput);
  const { object } = record;
  for (const { path, edit, merged } of edits) {
    missing.note(path, object.edit(path, edit), record);
    if (merged !== undefined) object.addMissing(merged);
  }
  return [toOutput(record, object)];
}

function* editLarge(
  record: StepRecord,
  edits: readonly FieldEdit[],
  missing: MissingFields,
  toOutput: ToOutput,
): OutputStream {
  const { object } = record;
  for (const { path, edit, merged } of edits) {
    missing.note(path, yield* object.editYielding(path, edit), record);
    if (merged !== undefined) object.addMissing(merged);
    yield;
  }
  yield toOutput(record, object);
}
