/**
 * engine: accepts records from sources, stores them, and delivers them to the services of pipelines.
 *
 * In:  pushed batches, requests for credits; pipelines, services and committed offsets from the
 *      replicated state.
 * Out: a result for every pushed record once it is on disk, credits and backpressure; calls to services;
 *      committed offsets and watermarks to the replicated state; dead letters.
 * Owns: the buffer and the record store with everything in it (`store/`).
 * Never: acknowledges records that are not on disk. Only conditions and built-in steps read payloads.
 *
 * `RecordRouter` has the records of a node, `Dispatcher` delivers them, `ClusterRecords` combines the
 * statistics and dead letters of all nodes.
 */
export {
  type Backpressure,
  type BackpressureLevel,
  CREDIT_TTL_MS,
  type CreditPriority,
} from "./buffer/mod.ts";
export { type ClusterDeadLetters, compareReasons } from "./all_nodes/cluster_dead_letters.ts";
export type { ClusterOffsets } from "./all_nodes/cluster_offsets.ts";
export type {
  LedgerReport,
  PendingRecords,
  PipelineReport,
  SummaryReport,
} from "./all_nodes/cluster_progress.ts";
export type { ClusterRecords } from "./all_nodes/cluster_records.ts";
export { type ClusterSearch, encodeSearchResult } from "./all_nodes/cluster_search.ts";
export type { NodeUsage } from "./all_nodes/messages.ts";
export type {
  PipelineSummary,
  StageProblem,
  StageProgress,
} from "./all_nodes/pipeline_progress.ts";
export { findMissingRecords, lagOf, type MissingRecords } from "./all_nodes/pipeline_summary.ts";
export type { HeldPartition } from "./all_nodes/stranded_partitions.ts";
export type { Balancer } from "./balance/balancer.ts";
export {
  type DeadLetterFilter,
  DeadLetterReader,
  encodeDeadRecord,
  keyOf as keyOfDeadLetter,
  select as selectDeadLetter,
} from "./dead_letters/dead_letter_reader.ts";
export type {
  DeadLetterChange,
  DeadLetterRange,
  ReasonCount,
} from "./dead_letters/dead_letter_manager.ts";
export { DeadLetterSearch } from "./dead_letters/dead_letter_search.ts";
export { decodeCursor, encodeCursor, encodeResponse } from "./all_nodes/dead_letter_pages.ts";
export { compileWhere } from "./search/record_search.ts";
export { reasonOf } from "./dead_letters/reason.ts";
export { RecordSelection, type SelectedRecord } from "./dead_letters/record_selection.ts";
export { toPart } from "./dispatch/describe_part.ts";
export { Dispatcher } from "./dispatch/dispatcher.ts";
export type {
  PushClient,
  PushResult,
  RecordResult,
  ResultRange,
  ResumedOffsets,
} from "./intake/push.ts";
export { KeyFiles } from "./keys/key_files.ts";
export { NodeKeys } from "./keys/node_keys.ts";
export type { PushRouter } from "./ownership/push_router.ts";
export {
  type PipelineStats,
  PipelineStatsReader,
  type StageStats,
} from "./dispatch/pipeline_stats.ts";
export { checkStoredRecords } from "./store/check_records.ts";
export { decodeDeadLetterInfo, encodeDeadLetterInfo } from "./store/dead_letter_info.ts";
export { decodeCopyHead } from "./store/item_head.ts";
export type { TapFilter } from "./taps/tap.ts";
export type { Connect } from "./services/connection.ts";
export { ServiceCallError } from "./services/service_call_error.ts";
export { cleanUpSource } from "./sources/clean_up.ts";
export { SourceManager } from "./sources/source_manager.ts";
export { RecordRouter, type RecordRouterOptions } from "./record_router.ts";
export { withRecordId } from "./wire/record.ts";
export { decodeBatch, type RecordBatch } from "./wire/record_batch.ts";
export { decodeRecordId, encodeFullRecordId, encodeRecordId } from "../model/record/mod.ts";
export type { ClusterProblems } from "./all_nodes/cluster_problems.ts";
export { findRepeats } from "./problems/pipeline_problems.ts";
export { toAnnounced } from "./alerts/alert_message.ts";
export { AlertReceiver } from "./alerts/alert_receiver.ts";
export type { Notifier } from "./alerts/notifier.ts";
export { findDiskProblems } from "./problems/disk_problems.ts";
export { callReceiver } from "./alerts/call_receiver.ts";
export { JobKeys } from "./keys/job_keys.ts";
export type { Origin } from "./keys/origin.ts";
export type { Isolation, JobSink, WriteGate } from "./services/job_sink.ts";
export type { StepAccess, StepService } from "./services/step_service.ts";
export { type Delivered, Feed } from "./sources/feed.ts";
