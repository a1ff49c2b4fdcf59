/**
 * record: a record in all its forms, a batch of them, and the result of a step.
 *
 * In:  what a built-in source has read (`SourceBatch`), or an encoded `common.Record`.
 * Out: `RecordList`, which waits for a stage; `StepRecord`, a view of one record as text, fields or
 *      parsed JSON; `CellRows`, for tabular sinks; envelopes for services, dead letters, taps and
 *      the store.
 * Never: converts a record into a form that nothing asks for, or changes a field that was not edited.
 */
export * from "./annotation.ts";
export { addLines } from "./cells/batch_cells.ts";
export { ByteOutput, copyRange } from "./bytes/byte_output.ts";
export { type Lines, Utf8Text } from "./bytes/utf8_text.ts";
export * from "./cells/cell_reader.ts";
export * from "./cells/cell_rows.ts";
export { JsonCells } from "./cells/json_cells.ts";
export { addCellAsJson, measureJson, toJsonLines } from "./cells/json_lines.ts";
export * from "./cells/json_pages.ts";
export { StoredCells } from "./cells/stored_cells.ts";
export type { ChangeOp } from "./change.ts";
export * from "./delivery_id.ts";
export { type Origin, ReadBatch, withMetadata } from "./envelope.ts";
export { FaultSearch } from "./fault_search.ts";
export { hasFloatsAt } from "./float_fields.ts";
export {
  type Edit,
  REMOVE_VALUE,
  type RenameOutcome,
  rewriteItems,
  type Speller,
} from "./json/changes.ts";
export { type Entry, itemsOf, itemsYielding, membersOf, scanEntries } from "./json/entries.ts";
export { JsonObject } from "./json/json_object.ts";
export * from "./json/json_text.ts";
export { Layout } from "./json/layout.ts";
export { Name, NameMap } from "./json/name.ts";
export { type FieldKey, type FieldValue, joinRow, Row, type TextRow } from "./json/row.ts";
export { skipValue } from "./json/scan.ts";
export { checkWidth } from "./check_width.ts";
export { countOutputs, describeGrowth, growthOf, Outputs, outputsOf } from "./outputs.ts";
export { ENVELOPE_BYTES, RecordError, StepRecord } from "./record.ts";
export * from "./record_id.ts";
export { type Listed, RecordList, type RecordOrigin } from "./record_list.ts";
export {
  DONE,
  type InnerStep,
  isSuccess,
  rejected,
  type Result,
  type StepResult,
  type UnansweredRequest,
} from "./result.ts";
export * from "./shape.ts";
export {
  describeOversize,
  SourceBatch,
  type SourceDetails,
  type SourceRecord,
  type SourceRecords,
  toSourceBatch,
} from "./source_batch.ts";
export { ERROR as SOURCE_ERROR, ROW_HEADER, sourceErrorOf } from "./source_error.ts";
export * from "./timestamp.ts";
