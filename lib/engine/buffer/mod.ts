/**
 * buffer: the records of one node, as references; payloads stay in the record store.
 *
 * In:  admitted records, outcomes of deliveries, committed offsets; time and random numbers as
 *      arguments.
 * Out: the next records for each pipeline, what can be committed, credits and backpressure, ledgers.
 * Owns: the limits on what a node takes in.
 * Never: delivers, stores or waits.
 *
 * A `Partition` keeps the records of a source partition in their order. Each pipeline reads them at its
 * own pace, and a record leaves when all are finished and the committed offset has passed it.
 */
export type { Backpressure, BackpressureLevel } from "./backpressure.ts";
export { CREDIT_TTL_MS, type CreditPriority } from "./credit_manager.ts";
export { type KeyWindow, transientPrefixOf } from "./key_window.ts";
export type { LedgerChange, LedgerCounts, StoredLedger } from "./ledger.ts";
export { type HandOverPart, Partition, partitionKey } from "./partition.ts";
export { type PendingWatermark, PendingWatermarks } from "./pending_watermarks.ts";
export { PipelineBacklog, type ReplayCounts } from "./pipeline_backlog.ts";
export {
  findWritten,
  type OpenRequest,
  type Part,
  type Receipt,
  type RunReceipt,
} from "./receipts.ts";
export { type BufferSettings, RecordBuffer } from "./record_buffer.ts";
export {
  concatSlices,
  isSliceBefore,
  type RecordLog,
  type RunPart,
  type Slice,
} from "./record_log.ts";
export * from "./record_run.ts";
export type { SourceState } from "./source.ts";
export { IndexSet } from "./index_set.ts";
